// auth/<mount>/config: the accepted tokens, and the application that looks up machines.

import {
  NO_AUTOMATIC_ROTATION,
  ROOT,
  rootKeyCredential,
} from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { applicationAccount, azureClient } from "#integrations/clouds/azure/azure-client.ts";
import { azureCloud } from "#integrations/clouds/azure/azure-cloud.ts";
import { givenSecret, ownSecrets } from "#integrations/clouds/azure-own-secret.ts";
import type { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  describeIdentity,
  IDENTITY_TOKEN_FIELDS,
  withIdentityFields,
} from "#sdk/framework/identity-token-fields.ts";
import type { PublishedIssuer } from "#sdk/framework/jwt/published-issuer.ts";
import type { CachedByKey, OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { secretHalf } from "#sdk/framework/stored-secret.ts";
import type { Credentials, ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { apiOnly, choice } from "#sdk/logical/fields/form.ts";
import { ignored, integer, seconds, secretText, text, unsupported } from "#sdk/logical/fields/scalars.ts";
import type { IdentityTokenRequest, MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, reads, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

interface Retries {
  most: number;
  firstDelaySeconds: number;
  longestDelaySeconds: number;
}

export interface Config {
  tenantId: string;
  /** The audience that tokens must have. */
  resource: string;
  environment: string;
  clientId: string;
  clientSecret: string;
  /** Tokens that the application trusts in place of a secret. */
  identity?: IdentityTokenRequest | undefined;
  /** The lifetime in Azure of a secret from rotate-root. */
  secretLifeSeconds: number;
  /** Returned on read, but without effect. */
  retries: Retries;
}

const HALF_YEAR_SECONDS = 4380 * 3600;

const RETRIES: Retries = { most: 3, firstDelaySeconds: 4, longestDelaySeconds: 60 };

const configRecord = jsonRecord<Config>("azure-login-config", 1, {
  defaults: { secretLifeSeconds: HALF_YEAR_SECONDS, retries: RETRIES },
});
const KEY = "config";

const LICENSED = "Vault Enterprise only";
const fields = {
  tenant_id: text("ID of the tenant whose identities can log in."),
  resource: text("Audience that the tokens must have, for example https://vault.example.org."),
  environment: choice(
    ["AzurePublicCloud", "AzureUSGovernmentCloud", "AzureChinaCloud"],
    "AzurePublicCloud (default), AzureUSGovernmentCloud or AzureChinaCloud.",
  ),
  client_id: text(
    "Client ID of the application that looks up machines. Required for roles with machine constraints.",
  ),
  client_secret: secretText("Client secret of the application. Never returned."),
  ...IDENTITY_TOKEN_FIELDS,
  auth_type: unsupported("the credentials follow from client_secret and identity_token_audience, so omit it"),
  root_password_ttl: seconds("Lifetime of a secret that rotate-root creates. Default: 6 months."),
  rotation_period: ignored(LICENSED),
  rotation_schedule: ignored(LICENSED),
  rotation_window: ignored(LICENSED),
  rotation_policy: ignored(LICENSED),
  disable_automated_rotation: ignored(LICENSED),
  max_retries: apiOnly(integer("Stored, but not used: each call is tried three times.")),
  max_retry_delay: apiOnly(seconds("Stored, but not used.")),
  retry_delay: apiOnly(seconds("Stored, but not used.")),
};
type ConfigFields = typeof fields;

/** As Vault shows them: delays are nanoseconds. */
function describeRetries({ most, firstDelaySeconds, longestDelaySeconds }: Retries) {
  return {
    max_retries: most,
    retry_delay: firstDelaySeconds * 1e9,
    max_retry_delay: longestDelaySeconds * 1e9,
  };
}

export const configPath = definePath<AzureLogin>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  changesAccess: true,
  takesBounds: true,
  summary: "Tenant and audience of the tokens, and access to Azure.",
  exists: (_azure, { cachedStorage }) => cachedStorage.has(KEY),
  operations: {
    read: reads(
      (_azure, { cachedStorage }) => {
        const config = cachedStorage.read(configRecord, KEY);
        if (!config) return undefined;
        const { tenantId, resource, environment, clientId, secretLifeSeconds, identity, retries } = config;
        const own = { tenant_id: tenantId, resource, environment, client_id: clientId };
        const tokens = describeIdentity(identity);
        return {
          secretsSet: namesSet({ client_secret: config.clientSecret }),
          data: {
            ...own,
            ...tokens,
            root_password_ttl: secretLifeSeconds,
            ...describeRetries(retries),
            ...NO_AUTOMATIC_ROTATION,
          },
        };
      },
      { summary: "Read the configuration, without the secret." },
    ),
    update: writes(
      (_azure, { cachedStorage, credentials, fields: sent }) => {
        const given = cachedStorage.read(configRecord, KEY);
        const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
        const before = given && current ? { ...given, clientSecret: current.secret } : given;
        const config = changed(before, sent);
        cachedStorage.write(configRecord, KEY, config);
        // A secret from rotate-root stays in effect until the application or secret changes.
        const isSame = config.clientId === before?.clientId && config.clientSecret === before.clientSecret;
        if (!isSame) credentials.delete(ROOT, ROOT);
      },
      { summary: "Update the configuration. Omitted settings are kept." },
    ),
    delete: writes((_azure, { cachedStorage, credentials }) => {
      cachedStorage.delete(KEY);
      credentials.delete(ROOT, ROOT);
    }),
  },
});

function requireConfig(cachedStorage: ReadStorageView): Config {
  return (
    cachedStorage.read(configRecord, KEY) ??
    throwInvalid("config is missing: set tenant_id and resource first")
  );
}

function changed(before: Config | undefined, sent: FieldValues<ConfigFields>): Config {
  const identity = withIdentityFields(before?.identity, sent);
  const config: Config = {
    tenantId: sent.tenant_id ?? before?.tenantId ?? "",
    resource: sent.resource ?? before?.resource ?? "",
    environment: sent.environment ?? before?.environment ?? "",
    clientId: sent.client_id ?? before?.clientId ?? "",
    clientSecret: secretHalf(
      { shown: sent.client_id, secret: sent.client_secret },
      identity ? "" : before?.clientSecret,
    ),
    identity,
    secretLifeSeconds: (sent.root_password_ttl ?? before?.secretLifeSeconds) || HALF_YEAR_SECONDS,
    retries: {
      most: sent.max_retries ?? before?.retries.most ?? RETRIES.most,
      firstDelaySeconds: sent.retry_delay ?? before?.retries.firstDelaySeconds ?? RETRIES.firstDelaySeconds,
      longestDelaySeconds:
        sent.max_retry_delay ?? before?.retries.longestDelaySeconds ?? RETRIES.longestDelaySeconds,
    },
  };
  if (identity && config.clientSecret !== "")
    throwInvalid("only one of 'client_secret' or 'identity_token_audience' can be set");
  if (identity && config.clientId === "") throwInvalid("client_id is required with identity_token_audience");
  if (config.tenantId === "") throwInvalid("tenant_id is required");
  if (!/^[\w.-]+$/.test(config.tenantId)) throwInvalid("tenant_id: expected an ID or a domain");
  if (config.resource === "") throwInvalid("resource is required");
  azureCloud(config.environment);
  return config;
}

/** Egress queue name for secret changes. */
export const AZURE = "azure";

interface Views {
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
}

/** With the current secret, configured or from rotate-root. @throws VaultError invalid_request if none */
export function currentConfig({ cachedStorage, credentials }: Views): Config {
  const config = requireConfig(cachedStorage);
  const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
  return current ? { ...config, clientSecret: current.secret } : config;
}

/** Turns a configured secret into a rotatable credential. */
export function adoptSecret(
  { context }: AzureLogin,
  { cachedStorage, credentials }: { cachedStorage: ReadStorageView; credentials: Credentials },
): void {
  const { clientId, clientSecret } = requireConfig(cachedStorage);
  if (clientId === "" || clientSecret === "") throwInvalid("config has no client_id and client_secret yet");
  if (credentials.find(ROOT, ROOT)) return;
  const value = secretOf({ current: givenSecret(clientSecret, context.wallMs()) });
  credentials.put(ROOT, ROOT, { connection: AZURE, value });
}

export const rootCredential = rootKeyCredential<AzureLogin>(
  ({ context }, externalCall) => {
    const config = currentConfig(externalCall);
    const account = applicationAccount(config, config.clientSecret, "graph", context);
    const graph = azureClient(account, config, "graph", externalCall.signal);
    return ownSecrets({ application: config, graph, lifeSeconds: config.secretLifeSeconds }, context);
  },
  () => undefined,
);

export interface AzureLogin {
  readonly context: MountContext;
  readonly issuer: PublishedIssuer;
  /** Caches the token for machine lookups. */
  readonly manager: CachedByKey<CloudAccount<string>>;
  /** Caches the cloud's responses across the attempts of one request. */
  readonly asked: OncePerRequest;
}
