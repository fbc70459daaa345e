// auth/<mount>/config: access to Google Cloud, aliases and metadata.
import {
  NO_AUTOMATIC_ROTATION,
  ROOT,
  rootKeyCredential,
} from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { accountKeyFacts } from "#integrations/clouds/gcp/account-key.ts";
import {
  describeFederation,
  FEDERATION_FIELDS,
  withFederationFields,
} from "#integrations/clouds/gcp/federation-fields.ts";
import {
  type FederatedAccount,
  GoogleApi,
  type GoogleCredentials,
} from "#integrations/clouds/gcp/google-api.ts";
import {
  addsForeignEndpoint,
  type GoogleEndpoints,
  withEndpoints,
} from "#integrations/clouds/gcp/google-endpoints.ts";
import { givenKey, ownKeys } from "#integrations/clouds/gcp-own-key.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { KeySet } from "#sdk/framework/jwt/key-set.ts";
import type { CachedByKey, OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { type SettingsOf, setting, settingsOf, unlessEmpty } from "#sdk/framework/setting.ts";
import type { Credentials, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import { textList, textMap } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, holdingPem } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice, multiline } from "#sdk/logical/fields/form.ts";
import { ignored, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

const OF_ACCOUNT = ["project_id", "role", "service_account_id", "service_account_email"];
const OF_MACHINE = [
  ...["instance_creation_timestamp", "instance_id", "instance_name", "project_id", "project_number"],
  ...["role", "service_account_id", "service_account_email", "zone"],
];
/** The allowed token metadata fields, by the parameter that selects them. */
const FACTS = { iam_metadata: OF_ACCOUNT, gce_metadata: OF_MACHINE } as const;

export interface GcpLogin {
  readonly context: MountContext;
  /** The keys that verify machine tokens. */
  readonly googleKeys: KeySet;
  /** Caches the token for account and machine lookups. */
  readonly google: CachedByKey<GoogleApi>;
  /** Caches the cloud's responses across the attempts of one request. */
  readonly asked: OncePerRequest;
}

/** Egress queue name for key changes. */
export const GCP = "gcp";

interface Views {
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
}

/** The current key file's JSON: the configured one, or that from rotate-root. "": there is none. */
function keyFileOf({ cachedStorage, credentials }: Views): string {
  return (
    ringOf(credentials.find(ROOT, ROOT)?.current).current?.secret ?? readConfig(cachedStorage).credentials
  );
}

export function credentialsOf(views: Views): GoogleCredentials {
  const { federated, endpoints } = readConfig(views.cachedStorage);
  return { keyFile: keyFileOf(views), federated, endpoints };
}

/** Turns a configured key into a rotatable credential. */
export function adoptKey(
  { context }: GcpLogin,
  { cachedStorage, credentials }: { cachedStorage: ReadStorageView; credentials: Credentials },
): void {
  const keyFile = keyFileOf({ cachedStorage, credentials });
  if (keyFile === "" || credentials.find(ROOT, ROOT)) return;
  credentials.put(ROOT, ROOT, {
    connection: GCP,
    value: secretOf({ current: givenKey(keyFile, context.wallMs()) }),
  });
}

export const rootCredential = rootKeyCredential<GcpLogin>(
  async ({ context }, externalCall) => {
    const keyFile = keyFileOf(externalCall);
    const { endpoints } = readConfig(externalCall.cachedStorage);
    const google = GoogleApi.byKey(keyFile, context, endpoints);
    return ownKeys(google, keyFile, { context, signal: externalCall.signal });
  },
  () => undefined,
);

// auth/<mount>/config: the service account for lookups, and the token metadata.
const LICENSED = "Vault Enterprise only";

const fields = {
  credentials: setting(
    "credentials",
    holdingPem(
      multiline(
        secretText(
          "JSON key file of a service account that can look up accounts and machines. Never returned.",
        ),
        false,
      ),
    ),
    { show: () => undefined },
  ),
  iam_alias: setting(
    "accountAlias",
    choice(
      ["unique_id", "role_id"],
      'Name of the entity\'s alias for roles of the type iam: "unique_id" (default) or "role_id".',
    ),
    { take: (given) => aliasOf("iam_alias", given, ["role_id", "unique_id"]), show: unlessEmpty },
  ),
  gce_alias: setting(
    "machineAlias",
    choice(
      ["instance_id", "role_id"],
      'Alias of the entity for roles of type gce: "instance_id" (default) or "role_id".',
    ),
    { take: (given) => aliasOf("gce_alias", given, ["instance_id", "role_id"]), show: unlessEmpty },
  ),
  iam_metadata: setting(
    "accountFacts",
    textList("Metadata of tokens for roles of type iam: `default`, or a list of fields."),
    { first: OF_ACCOUNT, take: (given) => factsOf("iam_metadata", given) },
  ),
  gce_metadata: setting(
    "machineFacts",
    textList("Metadata of tokens for roles of type gce: `default`, or a list of fields."),
    { first: OF_MACHINE, take: (given) => factsOf("gce_metadata", given) },
  ),
  custom_endpoint: textMap(
    "Addresses of Google's services in private networks. Keys: api, iam, crm and compute.",
  ),
  endpoint: apiOnly(text("Not supported: use custom_endpoint.")),
  google_certs_endpoint: ignored("For old Vault versions only"),
  ...FEDERATION_FIELDS,
  rotation_period: ignored(LICENSED),
  rotation_schedule: ignored(LICENSED),
  rotation_window: ignored(LICENSED),
  rotation_policy: ignored(LICENSED),
  disable_automated_rotation: ignored(LICENSED),
};
type ConfigFields = typeof fields;
export interface Config extends SettingsOf<ConfigFields> {
  /** The service account that trusts identity tokens, in place of `credentials`. */
  federated?: FederatedAccount | undefined;
  endpoints: GoogleEndpoints;
}

const configSettings = settingsOf(fields);
const NEW: Config = { ...configSettings.first, endpoints: {} };
const configRecord = jsonRecord<Config>("gcp-login-config", 1, { defaults: NEW });
const KEY = "config";

export function readConfig(cachedStorage: ReadStorageView): Config {
  return cachedStorage.read(configRecord, KEY) ?? NEW;
}

export const configPath = definePath<GcpLogin>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  changesAccess: true,
  takesBounds: true,
  summary: "Access to Google Cloud, aliases and metadata.",
  operations: {
    read: reads(showConfig, { summary: "Read the configuration, without the key." }),
    update: writes(
      (_gcp, { cachedStorage, credentials, fields: sent, warn }) => {
        if (sent.credentials) accountKeyFacts("credentials", sent.credentials, warn);
        cachedStorage.write(configRecord, KEY, changed(readConfig(cachedStorage), sent));
        // A configured key replaces one from rotate-root.
        if (sent.credentials !== undefined || sent.identity_token_audience) credentials.delete(ROOT, ROOT);
      },
      { summary: "Update the configuration. Omitted settings are kept." },
    ),
  },
});

function showConfig(_gcp: GcpLogin, call: ReadCall<ConfigFields>): Response {
  const config = readConfig(call.cachedStorage);
  const keyFile = keyFileOf(call);
  return {
    secretsSet: namesSet({ credentials: keyFile }),
    data: {
      ...(keyFile !== "" && accountKeyFacts("credentials", keyFile)),
      ...configSettings.describe(config),
      ...(Object.keys(config.endpoints).length > 0 && { custom_endpoint: config.endpoints }),
      ...describeFederation(config.federated),
      ...NO_AUTOMATIC_ROTATION,
    },
  };
}

function changed(before: Config, sent: FieldValues<ConfigFields>): Config {
  if (sent.endpoint) throwInvalid("endpoint is not supported: use custom_endpoint");
  const federated = withFederationFields(before.federated, sent);
  const { credentials = federated ? "" : before.credentials } = sent;
  if (federated && credentials !== "")
    throwInvalid("only one of 'credentials' or 'identity_token_audience' can be set");
  const endpoints = withEndpoints(before.endpoints, sent.custom_endpoint ?? {});
  if (credentials !== "" && !sent.credentials && addsForeignEndpoint(before.endpoints, endpoints))
    throwInvalid("credentials is required to set a custom_endpoint outside googleapis.com");
  return { ...configSettings.after(before, sent), credentials, federated, endpoints };
}

/** @param given "": the default */
function aliasOf(name: string, given: string, known: readonly string[]): string {
  if (given === "" || known.includes(given)) return given;
  throwInvalid(`invalid ${name}: must be one of: ${known.join(", ")}`);
}

function factsOf(name: keyof typeof FACTS, given: readonly string[]): readonly string[] {
  const names = given.flatMap((one) => (one === "default" ? FACTS[name] : [one]));
  if (!names.every((one) => FACTS[name].includes(one)))
    throwInvalid(`${name} contains an unavailable field, please select from: ${FACTS[name].join(", ")}`);
  return [...new Set(names)];
}
