// auth/<mount>/config/client: the STS endpoint that verifies identities, and the access key for IAM.
import { NO_AUTOMATIC_ROTATION, ROOT } from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf } from "#integrations/clouds/access-keys/key-ring.ts";
import {
  describeRole,
  ROLE_IDENTITY_FIELDS,
  type RoleIdentity,
  withRoleFields,
} from "#integrations/clouds/aws/role-identity.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { secretHalf } from "#sdk/framework/stored-secret.ts";
import { addressOf, isWebAddress } from "#sdk/framework/web-address.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord, shared } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { AwsLogin } from "./role.ts";

const OF_LICENSED = "Vault Enterprise only";
const fields = {
  access_key: text("ID of the access key that is used to look up users, roles and instances."),
  secret_key: secretText("Secret of the access key. Never returned."),
  iam_endpoint: setting("iamEndpoint", text("URL of IAM. Default: https://iam.amazonaws.com/")),
  sts_endpoint: setting(
    "stsEndpoint",
    text(
      "URL of the STS that verifies identities. Default: the one that the client has signed its request for.",
    ),
  ),
  sts_region: setting("stsRegion", text("Region of sts_endpoint.")),
  iam_server_id_header_value: setting(
    "serverId",
    text(
      "Value that clients must sign in the header X-Vault-AWS-IAM-Server-ID, so that a login cannot be replayed on another server.",
    ),
  ),
  allowed_sts_header_values: textList("Additional headers that clients may sign."),
  ...ROLE_IDENTITY_FIELDS,
  endpoint: setting("ec2Endpoint", text("URL of EC2. Default: the one for the region of the instance.")),
  use_sts_region_from_client: setting(
    "usesClientRegion",
    boolean("Use the STS region that the client has signed for. Always the case without sts_endpoint."),
  ),
  max_retries: setting(
    "maxRetries",
    apiOnly(integer("Stored, but not used: each call is tried three times.")),
    { first: -1 },
  ),
  rotation_period: ignored(OF_LICENSED),
  rotation_schedule: ignored(OF_LICENSED),
  rotation_window: ignored(OF_LICENSED),
  rotation_policy: ignored(OF_LICENSED),
  disable_automated_rotation: ignored(OF_LICENSED),
};

type ConfigFields = typeof fields;

export interface ClientConfig extends SettingsOf<ConfigFields> {
  accessKey: string;
  secretKey: string;
  /** Additional headers that clients may sign, case-insensitive. Absent: not set. */
  allowedHeaders?: readonly string[] | undefined;
  /** The role that trusts identity tokens. Absent: an access key, or the server's own keys. */
  identity?: RoleIdentity | undefined;
}

const clientSettings = settingsOf(fields);
const NEW: ClientConfig = { ...clientSettings.first, accessKey: "", secretKey: "" };
const clientRecord = shared(jsonRecord<ClientConfig>("aws-login-client", 1, { defaults: NEW }));
const CLIENT = "config/client";

export function readClientConfig(storage: ReadStorageView): ClientConfig {
  return storage.read(clientRecord, CLIENT) ?? NEW;
}

export const clientPath = definePath<AwsLogin>()(fields, {
  pattern: "config/client",
  keepsOmitted: true,
  changesAccess: true,
  takesBounds: true,
  summary: "Connection to AWS, for verifying logins.",
  exists: (_aws, { storage }) => storage.has(CLIENT),
  operations: {
    read: reads(showClient, { summary: "Read the configuration, without the secret." }),
    update: writes(saveClient, {
      summary: "Update the configuration. Omitted settings are kept.",
    }),
    delete: writes((_aws, { storage, credentials }) => {
      storage.delete(CLIENT);
      credentials.delete(ROOT, ROOT);
    }),
  },
});

function showClient(_aws: AwsLogin, { storage, credentials }: ReadCall<ConfigFields>): Response | undefined {
  const config = storage.read(clientRecord, CLIENT);
  if (!config) return undefined;
  const { endpoint, use_sts_region_from_client, max_retries, ...own } = clientSettings.describe(config);
  return {
    secretsSet: namesSet({ secret_key: config.secretKey }),
    data: {
      access_key: ringOf(credentials.find(ROOT, ROOT)?.current).current?.id ?? config.accessKey,
      ...own,
      allowed_sts_header_values: config.allowedHeaders ?? null,
      use_sts_region_from_client,
      endpoint,
      max_retries,
      ...describeRole(config.identity),
      ...NO_AUTOMATIC_ROTATION,
    },
  };
}

function saveClient(
  _aws: AwsLogin,
  { storage, credentials, fields: sent, warn }: WriteCall<ConfigFields>,
): undefined {
  const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
  const key = current && { accessKey: current.id, secretKey: current.secret };
  const before = { ...readClientConfig(storage), ...key };
  const config = changed(before, sent);
  if ((config.accessKey === "") !== (config.secretKey === ""))
    warn("cannot call AWS: access_key and secret_key must be set together");
  storage.write(clientRecord, CLIENT, config);
  // A key from rotate-root stays in effect until another one is configured.
  const isSame = config.accessKey === before.accessKey && config.secretKey === before.secretKey;
  if (!isSame) credentials.delete(ROOT, ROOT);
}

function changed(before: ClientConfig, sent: FieldValues<ConfigFields>): ClientConfig {
  for (const name of ["endpoint", "iam_endpoint", "sts_endpoint"] as const) {
    if (sent[name] && !isWebAddress(addressOf(sent[name])))
      throwInvalid(`${name}: expected an http or https URL`);
  }
  const identity = withRoleFields(before.identity, sent);
  if (sent.role_arn && !identity) throwInvalid("role_arn is used only with identity_token_audience");
  if (identity && sent.access_key)
    throwInvalid("only one of 'access_key' or 'identity_token_audience' can be set");
  const { access_key: accessKey = before.accessKey } = sent;
  const secretKey = secretHalf({ shown: sent.access_key, secret: sent.secret_key }, before.secretKey);
  return {
    ...clientSettings.after(before, sent),
    ...(identity ? { accessKey: "", secretKey: "" } : { accessKey, secretKey }),
    identity,
    allowedHeaders: sent.allowed_sts_header_values ?? before.allowedHeaders,
  };
}
