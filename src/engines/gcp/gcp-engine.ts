// gcp: leased service account keys, and access tokens.
import { rotateRootPath } from "#integrations/clouds/access-keys/credentials.ts";
import { BRIEF_WAIT_MS, eventually } from "#integrations/clouds/eventually.ts";
import { federationOfVault } from "#integrations/clouds/gcp/federation-fields.ts";
import {
  createKey,
  deleteKey,
  hasKey,
  KEY_FILE,
  type NewKey,
  RSA_2048,
} from "#integrations/clouds/gcp/service-accounts.ts";
import { explained, explainedToSender } from "#integrations/clouds/rejected-call.ts";
import { ServiceRejection } from "#integrations/clouds/service-call.ts";
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { rotationOfVault } from "#sdk/framework/rotation-schedule.ts";
import { delegates } from "#sdk/logical/effects/delegated.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { defineExternalSecret } from "#sdk/logical/effects/leased-secret.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall } from "#sdk/logical/path.ts";
import type { ImportedMount, VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { listOf, secondsOf } from "#sdk/vault-format/values.ts";
import { accountCredential } from "./accounts/account-credential.ts";
import { nameFields } from "./accounts/account-operations.ts";
import { rolesetPaths, staticAccountPaths } from "./accounts/account-paths.ts";
import {
  ACCOUNT,
  type Account,
  accountRecord,
  findAccount,
  isReplicating,
  KEY,
  ROLESETS,
  readAccount,
  STATIC_ACCOUNTS,
  secretOf,
  TOKEN,
  wasDeleted,
  whyNoAccount,
} from "./accounts/account-state.ts";
import type { Bindings } from "./bindings.ts";
import { configPath, GCP, GcpMount, readConfig, rootCredential, WIDTHS } from "./gcp-mount.ts";
import { callsOf } from "./iam-resource.ts";
import { IMPERSONATED, impersonatedPaths, impersonatedRecord } from "./impersonated-paths.ts";
import { tokenPaths } from "./token-paths.ts";

/** Stored with the lease. */
interface KeyFacts extends JsonObject {
  /** Such as `roleset/web`. */
  readonly owner: string;
  readonly account: string;
  readonly id: string;
  /** For imported leases: the old server's hash of the owner's bindings when it created the key. */
  readonly importedBindings?: string;
}

const fields = {
  ...nameFields,
  key_algorithm: text(`Algorithm of the key. Default: ${RSA_2048}.`),
  key_type: text(`Format of the key. Default: ${KEY_FILE}, the JSON file that Google's tools use.`),
  ttl: seconds("Lifetime of the key, unless the lease is renewed."),
};
type KeyFields = typeof fields;

/** Google assigns key IDs, so the lease is recorded with the response. */
const accountKey = defineExternalSecret<GcpMount>()({
  name: KEY,
  terms(_mount, { owner, importedBindings }: KeyFacts, cachedStorage) {
    if (importedBindings !== undefined) {
      const record = readAccount(cachedStorage, owner);
      if (!record || (record.importedBindings ?? importedBindings) !== importedBindings)
        throwInvalid(`${owner} was deleted or its bindings have changed, not renewing`);
    }
    return readConfig(cachedStorage);
  },
  create: () => Promise.reject(new TypeError("a key is made with an answer")),
  exists: (mount, key, externalCall) =>
    explained("finding the key", hasKey(mount.google(externalCall), key, externalCall.signal)),
  revoke: (mount, key, externalCall) => endKey(mount, key, externalCall),
});

interface Given {
  readonly key: NewKey;
  readonly facts: KeyFacts;
}

/** `key/:name` is an old name for `roleset/:name/key`. */
const keyPaths: AnyPath<GcpMount>[] = [
  keyPath(`${ROLESETS}:name/key`, ROLESETS),
  keyPath("key/:name", ROLESETS),
  keyPath(`${STATIC_ACCOUNTS}:name/key`, STATIC_ACCOUNTS),
];

/** Makes no calls to Google Cloud: the source has already created everything. */
const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config)
      await mount.write("config", {
        ...(config.CredentialsRaw && { credentials: config.CredentialsRaw }),
        ttl: secondsOf(config.TTL),
        max_ttl: secondsOf(config.MaxTTL),
        ...federationOfVault(config),
        ...rotationOfVault(config),
      });
    for await (const [name, record] of mount.data.records(ROLESETS))
      await fillAccount(mount, ROLESETS + name, { record, place: record.AccountId ?? {}, isOwn: true });
    for await (const [name, record] of mount.data.records(STATIC_ACCOUNTS))
      await fillAccount(mount, STATIC_ACCOUNTS + name, { record, place: record, isOwn: false });
    for await (const [name, record] of mount.data.records(IMPERSONATED)) {
      const { EmailOrId: email, Project: project, TokenScopes, Ttl = 0 } = record;
      const ttlSeconds = impersonationSeconds(Ttl, config ?? {});
      const kept = { email, project, scopes: listOf(TokenScopes), ttlSeconds };
      const path = IMPERSONATED + name;
      await mount.change(({ cachedStorage }) => cachedStorage.write(impersonatedRecord, path, kept), path);
      mount.imported("Google Cloud accounts");
    }
  },
  lease(type, { key_name: name, role_set: roleset, static_account: account, ...hashes }) {
    const [, email, id] = /serviceAccounts\/([^/]+)\/keys\/([^/]+)$/.exec(name ?? "") ?? [];
    if (type !== "service_account_key" || email === undefined || id === undefined) return undefined;
    const owner = roleset ? ROLESETS + roleset : STATIC_ACCOUNTS + (account ?? "");
    const importedBindings = hashes.role_set_bindings ?? hashes.static_account_bindings ?? "";
    return {
      secret: type,
      internal: { owner, account: email, id, importedBindings },
      server: { connection: GCP, account: id },
    };
  },
};

const GOOGLE_DEFAULT_SECONDS = 3600;

/** Vault defaults to the mount's `ttl`, and ignores the account's unless the mount has a `max_ttl`. */
function impersonationSeconds(own: number, config: VaultRecord): number {
  if (own > 0) return secondsOf(config.MaxTTL) > 0 ? own : Math.min(own, GOOGLE_DEFAULT_SECONDS);
  const ofMount = secondsOf(config.TTL);
  return ofMount < GOOGLE_DEFAULT_SECONDS ? ofMount : 0;
}

interface StoredAccount {
  readonly record: VaultRecord;
  /** Holds the account's email and project. */
  readonly place: VaultRecord;
  readonly isOwn: boolean;
}

export const gcpEngine = defineEngine<GcpMount>({
  type: "gcp",
  kind: "secret",
  isTransactional: true,
  awaitsReplication: true,
  paths: [
    configPath,
    rotateRootPath(rootCredential, { connection: GCP, idMember: "private_key_id" }),
    ...rolesetPaths,
    ...staticAccountPaths,
    ...impersonatedPaths,
    ...keyPaths,
    ...tokenPaths,
  ],
  secrets: [accountKey],
  credentials: [rootCredential, accountCredential],
  vaultImport,
  open: (context) => new GcpMount(context),
});

function keyPath(pattern: string, folder: string): AnyPath<GcpMount> {
  const operation = delegates<GcpMount, KeyFields, Given>(
    {
      async ask(mount, call, externalCall) {
        const { owner, stored } = requireAccount(call, folder);
        const account = stored.email;
        const { key_algorithm: algorithm, key_type: type } = call.fields;
        const make = () =>
          createKey(mount.google(externalCall), account, { algorithm, type, signal: externalCall.signal });
        const isNew = isReplicating(stored, mount.context.wallMs());
        const isEarly = ({ status }: ServiceRejection, waitedMs: number) =>
          status === 404 && (isNew || waitedMs < BRIEF_WAIT_MS);
        const making = eventually({ context: mount.context, externalCall, isEarly }, make);
        const key = await explainedToSender("creating a key", making);
        return { key, facts: { owner, account, id: key.id } };
      },
      commitOutcome(_mount, { key, facts }, { cachedStorage, fields: sent }) {
        const { ttlSeconds, maxTtlSeconds } = readConfig(cachedStorage);
        return {
          data: { private_key_data: key.data, key_algorithm: key.algorithm, key_type: key.type },
          secret: {
            kind: accountKey.name,
            connection: GCP,
            width: WIDTHS.keys,
            ttlSeconds: sent.ttl || ttlSeconds,
            maxTtlSeconds,
            renewable: true,
            internal: facts,
          },
        };
      },
      async withdraw(mount, { facts }, externalCall) {
        if ((await endKey(mount, facts, externalCall)) === "absent")
          throw new RejectedCallError("not yet known", "the key is not yet visible in Google Cloud");
      },
    },
    { summary: "Create a key. It is deleted when its lease expires or is revoked." },
  );
  return definePath<GcpMount>()(fields, {
    pattern,
    summary: "A key of a service account.",
    operations: { read: operation, update: operation },
  });
}

function requireAccount(
  { cachedStorage, credentials, fields: { name = "" } }: ReadCall<KeyFields>,
  folder: string,
): { owner: string; stored: Account } {
  const kind = folder === ROLESETS ? "role set" : "static account";
  const owner = folder + name;
  const record = readAccount(cachedStorage, owner);
  if (!record) throwInvalid(`${kind} "${name}" does not exists`);
  if (record.secretType !== KEY)
    throwInvalid(
      `${kind} "${name}" cannot generate service account keys (has secret type ${record.secretType})`,
    );
  const stored = findAccount(credentials, owner);
  return stored?.email
    ? { owner, stored }
    : throwInvalid(`${kind} "${name}" has no service account: ${whyNoAccount(credentials, owner)}`);
}

async function endKey(
  mount: GcpMount,
  key: KeyFacts,
  externalCall: ExternalCall,
): Promise<"absent" | undefined> {
  const { owner, account } = key;
  try {
    return (await deleteKey(mount.google(externalCall), key, externalCall.signal)) ? undefined : "absent";
  } catch (error) {
    // Google also returns 403 for deleted accounts, whose keys are gone too.
    const isForbidden = error instanceof ServiceRejection && error.status === 403;
    if (isForbidden && wasDeleted(externalCall.credentials, owner, account)) return undefined;
    return await explained("deleting a key", Promise.reject(error));
  }
}

async function fillAccount(
  mount: ImportedMount,
  path: string,
  { record, place, isOwn }: StoredAccount,
): Promise<void> {
  const { SecretType: secretType = TOKEN, TokenGen: token, Bindings: bindings } = record;
  const unsupported = Object.keys(bindings ?? {}).find((resource) => !isSupported(resource));
  if (unsupported !== undefined)
    return mount.skipped(
      path,
      `Coffer cannot remove roles from ${unsupported}, so it could not delete the account or revoke its permissions`,
    );
  const importedBindings = encodeBase64(sha256(record.RawBindings ?? ""));
  const account: Account = {
    email: place.EmailOrId ?? "",
    project: place.Project ?? "",
    isOwn,
    bindings: bindingsOf(bindings),
    ...(token?.B64KeyJSON && {
      key: {
        id: String(token.KeyName).split("/").at(-1) ?? "",
        file: Buffer.from(token.B64KeyJSON, "base64").toString(),
      },
    }),
  };
  await mount.change(({ cachedStorage, credentials }) => {
    cachedStorage.write(accountRecord, path, { secretType, scopes: listOf(token?.Scopes), importedBindings });
    credentials.put(ACCOUNT, path, { connection: GCP, value: secretOf({ account, remainders: [] }) });
  }, path);
  mount.imported("Google Cloud accounts");
}

function isSupported(resource: string): boolean {
  try {
    callsOf(resource);
    return true;
  } catch {
    return false;
  }
}

/** A set is stored as an object whose members have no content. */
function bindingsOf(stored: Readonly<Record<string, object>> | null): Bindings {
  return Object.fromEntries(
    Object.entries(stored ?? {}).map(([resource, roles]) => [resource, Object.keys(roles)]),
  );
}
