// okta: users log in with their Okta passwords, factors and groups.
import { utf8Text } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { isWithin } from "#sdk/framework/bound-cidrs.ts";
import { mappedLogins } from "#sdk/framework/granted-roles.ts";
import { namesPath, scanNames } from "#sdk/framework/list-names.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { requireSamePolicies, settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { anyPolicies, textList } from "#sdk/logical/fields/collections.ts";
import { givesAnyRight } from "#sdk/logical/fields/field.ts";
import { ignored, secret, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { grantablePolicies } from "#sdk/logical/policy-names.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { VaultImport } from "#sdk/logical/vault-import.ts";
import { listOf } from "#sdk/vault-format/values.ts";
import { configPath, type Okta, readConfig } from "./config.ts";
import { publishNumber, removeOldNumbers, verifyPath } from "./number-challenge.ts";
import { logInAtOkta, type OktaCredentials, OktaRejection } from "./okta-api.ts";

const fields = {
  username: text("Okta username."),
  password: secret("The password."),
  totp: secretText("Passcode of an authenticator app. Without one, Okta sends a notification."),
  provider: text("MFA provider, if there are several: OKTA or GOOGLE."),
  nonce: text("A random string. If Okta shows several numbers, verify/<nonce> returns the one to tap."),
};

const loginPath = definePath<Okta>()(fields, {
  pattern: "login/:username*",
  // Okta sends a push notification, or consumes a passcode.
  isTransactional: false,
  caseless: ["username"],
  printable: ["username"],
  access: "none",
  summary: "Log in with an Okta username and password.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    if (config) {
      await mount.write("config", {
        org_name: config.organization,
        api_token: config.token ?? "",
        ...(config.base_url && { base_url: config.base_url }),
        ...(typeof config.is_production === "boolean" && { production: config.is_production }),
        bypass_okta_mfa: config.bypass_okta_mfa === true,
        require_mfa_on_renewal: true,
        ...tokenParameters(config),
      });
    }
    const written = new Set<string>();
    const write = async (path: string, parameters: JsonObject): Promise<void> => {
      if (written.has(path.toLowerCase())) mount.stop(path, "another entry's name differs only in case");
      written.add(path.toLowerCase());
      await mount.write(path, parameters);
    };
    for await (const [name, record] of mount.data.records("group/"))
      await write(`groups/${name}`, { policies: listOf(record.Policies) });
    for await (const [name, record] of mount.data.records("user/")) {
      const groups = listOf(record.Groups);
      await write(`users/${name}`, { groups, policies: listOf(record.Policies) });
      mount.imported("Okta users");
    }
  },
  login: ({ metadata, internal, policies }) => ({
    username: (metadata.username ?? "").toLowerCase(),
    password: internal.password ?? "",
    policies,
  }),
};

interface Mapping {
  readonly policies: readonly string[];
  /** Only for users. */
  readonly groups: readonly string[];
}

const mappingRecord = jsonRecord<Mapping>("okta-mapping", 1);
const FOLDERS = ["groups", "users"] as const;

const policyFields = {
  name: text("Name at Okta. Not case-sensitive."),
  policies: anyPolicies("Policies of the group's members, or of the user."),
  groups: givesAnyRight(textList("Additional groups of a user.")),
};

const groupFields = { ...policyFields, groups: ignored("Only for users") };

const policyPaths: readonly AnyPath<Okta>[] = FOLDERS.flatMap((folder) => [
  namesPath<Okta>({
    pattern: folder,
    summary: `Names of ${folder} with policies.`,
    list: ({ storage, fields: part }) => scanNames(storage, `${folder}/`, part),
  }),
  definePath<Okta>()(folder === "groups" ? groupFields : policyFields, {
    pattern: `${folder}/:name*`,
    caseless: ["name"],
    printable: ["name"],
    summary: folder === "groups" ? "Policies of a group." : "Policies and additional groups of a user.",
    operations: {
      read: reads((_okta, { storage, fields: { name } }) => {
        const found = storage.read(mappingRecord, `${folder}/${name}`);
        if (!found) return undefined;
        const { policies, groups } = found;
        return { data: folder === "groups" ? { policies } : { policies, groups } };
      }),
      update: writes((_okta, { storage, fields: sent }) => {
        const { name, policies = [], groups = [] } = sent;
        const granted = grantablePolicies(policies);
        storage.write(mappingRecord, `${folder}/${name}`, { policies: granted, groups });
      }),
      delete: writes((_okta, { storage, fields: { name } }) => void storage.delete(`${folder}/${name}`)),
    },
  }),
]);

const grantedLogins = mappedLogins(
  { folders: FOLDERS, record: mappingRecord, groupOf: (name) => name.toLowerCase() },
  ({ cachedStorage }) => readConfig(cachedStorage)?.tokens.settings,
  ({ storage }, name, groups) => policiesOf(storage, name.toLowerCase(), groups).policies,
);

export const oktaEngine = defineEngine<Okta>({
  type: "okta",
  kind: "auth",
  isTransactional: true,
  grantedLogins,
  paths: [configPath, ...policyPaths, loginPath, verifyPath],
  vaultImport,
  open: (context) => ({ context, calls: new OncePerRequest() }),
  renew: renewLogin,
  periodicTask: { isDeferrable: true, step: (_okta, { storage }, after) => removeOldNumbers(storage, after) },
});

async function login(okta: Okta, call: WriteCall<typeof fields>): Promise<Response> {
  const { username = "", password: given, totp: passcode = "", nonce = "" } = call.fields;
  const provider = (call.fields.provider ?? "").toUpperCase();
  if (!["", "OKTA", "GOOGLE"].includes(provider)) throwInvalid("provider must be OKTA or GOOGLE");
  const password = given ? utf8Text(given.reveal()) : "";
  given?.wipe();
  const onNumber = (result: number): Promise<void> => {
    if (nonce === "")
      throw new OktaRejection(
        "nonce must be provided during login request when presented with number challenge",
      );
    return publishNumber(okta.context, nonce, result);
  };
  const credentials = { username, password, passcode, provider, onNumber, isRenewal: false };
  return { auth: await grantFor(okta, call, credentials) };
}

async function grantFor(
  { context, calls }: Okta,
  call: ReadCall,
  credentials: OktaCredentials,
): Promise<AuthGrant> {
  const { cachedStorage, request } = call;
  const config = readConfig(cachedStorage) ?? throwInvalid("Okta auth method not configured");
  const { username, password } = credentials;
  if (password === "") throwInvalid("password is missing");
  const granted = config.tokens.settings;
  const { remoteAddress } = request.connection;
  // Clients with other addresses must not trigger notifications.
  if (!isWithin(granted.boundCidrs, remoteAddress))
    throw permissionDenied("the client's address is not in token_bound_cidrs");
  const { egress, pause } = context;
  const remainingMs = (): number => request.remainingMs?.() ?? Number.POSITIVE_INFINITY;
  const logIn = () => logInAtOkta({ egress, pause, remainingMs }, config, credentials);
  const atOkta = await calls.run(request, logIn, JSON.stringify(config)).catch(rejectLogin);
  if (config.apiToken !== "" && atOkta.length === 0)
    call.warn("no Okta groups found; only policies from locally-defined groups available");
  const { policies: mapped, groups } = policiesOf(call.storage, username, atOkta);
  const policies = [...new Set([...granted.policies, ...mapped])];
  return {
    settings: { ...settingsAt(granted, remoteAddress), policies },
    displayName: username,
    metadata: { username, policies: mapped.join(",") },
    alias: { name: username, metadata: {} },
    groupAliases: groups,
    directoryGroups: atOkta,
    renewable: true,
    // A renewal checks Okta again, as in Vault: tokens of former users are not renewed.
    internal: { username, password, policies },
  };
}

function rejectLogin(error: unknown): never {
  if (error instanceof OktaRejection) throw new VaultError("invalid_credentials", error.message);
  if (error instanceof EgressError) throw new VaultError("upstream_failed", error.message, { cause: error });
  throw error;
}

/** @throws VaultError if the password or the policies have changed */
async function renewLogin(okta: Okta, internal: JsonObject, call: ReadCall): Promise<AuthGrant> {
  const { username, password, policies } = internal as unknown as {
    readonly username: string;
    readonly password: string;
    readonly policies: readonly string[];
  };
  const onNumber = (): never => {
    throw new OktaRejection("a renewal cannot show Okta's number challenge: log in again");
  };
  const credentials = { username, password, passcode: "", provider: "", onNumber, isRenewal: true };
  const grant = await grantFor(okta, call, credentials);
  requireSamePolicies(policies, grant.settings.policies);
  return grant;
}

/** All groups of a user, and the policies of the groups and the user. */
function policiesOf(
  storage: ReadStorageView,
  username: string,
  atOkta: readonly string[],
): { readonly policies: readonly string[]; readonly groups: readonly string[] } {
  const own = storage.read(mappingRecord, `users/${username}`);
  const groups = [...new Set([...atOkta, ...(own?.groups ?? [])])];
  const ofGroups = groups.flatMap(
    (name) => storage.read(mappingRecord, `groups/${name.toLowerCase()}`)?.policies ?? [],
  );
  return { policies: [...new Set([...ofGroups, ...(own?.policies ?? [])])], groups };
}
