// azure/config, and the Microsoft Graph and Azure Resource Manager clients.

import { ROOT, rootKeyCredential } from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { type AzureClient, type AzurePart, azureClient } from "#integrations/clouds/azure/azure-client.ts";
import { azureCloud } from "#integrations/clouds/azure/azure-cloud.ts";
import { mountAccount } from "#integrations/clouds/azure/mount-account.ts";
import { givenSecret, ownSecrets } from "#integrations/clouds/azure-own-secret.ts";
import type { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  describeIdentity,
  IDENTITY_TOKEN_FIELDS,
  withIdentityFields,
} from "#sdk/framework/identity-token-fields.ts";
import { CachedByKey } from "#sdk/framework/once-per-request.ts";
import {
  describeWholeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  type RotationSchedule,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, seconds, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { IdentityTokenRequest, MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

/** Egress queue name. */
export const AZURE = "azure";

const HALF_YEAR_SECONDS = 4380 * 3600;
export const configFields = {
  tenant_id: setting("tenantId", text("ID of the tenant.")),
  subscription_id: setting(
    "subscriptionId",
    text("ID of the subscription in which the names in azure_roles are looked up."),
  ),
  client_id: setting("clientId", text("Client ID of the application that the engine uses.")),
  client_secret: secretText("Client secret of the application. Never returned."),
  environment: setting(
    "environment",
    choice(
      ["AzurePublicCloud", "AzureUSGovernmentCloud", "AzureChinaCloud"],
      "AzurePublicCloud (default), AzureUSGovernmentCloud or AzureChinaCloud.",
    ),
  ),
  root_password_ttl: setting(
    "secretLifeSeconds",
    seconds("Lifetime of a secret that rotate-root creates. Default: 6 months."),
    { first: HALF_YEAR_SECONDS, take: (given) => given || HALF_YEAR_SECONDS },
  ),
  disable_automated_rotation: setting(
    "isRotationSuspended",
    boolean("Do not rotate the secret automatically."),
  ),
  ...ROTATION_FIELDS,
  rotation_policy: ignored("Vault Enterprise only"),
  ...IDENTITY_TOKEN_FIELDS,
  password_policy: ignored("Azure creates the passwords"),
  use_microsoft_graph_api: ignored("Microsoft Graph is always used"),
};
type ConfigFields = typeof configFields;

/** The client secret is a separate credential, so it can be rotated safely. */
interface ConfigRecord extends SettingsOf<ConfigFields> {
  /** For the client secret. */
  rotation: RotationSchedule;
  /** Workload identity federation. Absent: a secret, or the server's identity. */
  identity?: IdentityTokenRequest | undefined;
}

const configSettings = settingsOf(configFields);
const NEW_CONFIG: ConfigRecord = { ...configSettings.first, rotation: NO_ROTATION };
const configRecord = jsonRecord<ConfigRecord>("azure-config", 1, { defaults: configSettings.first });
const CONFIG = "config";

function readConfig(cachedStorage: ReadStorageView): ConfigRecord | undefined {
  return cachedStorage.read(configRecord, CONFIG);
}

export interface AzureClients {
  readonly config: ConfigRecord;
  readonly graph: AzureClient;
  readonly manager: AzureClient;
}

interface Accounts {
  readonly graph: CloudAccount<string>;
  readonly manager: CloudAccount<string>;
}

export class AzureMount {
  readonly context: MountContext;
  /** Cached because they hold access tokens. */
  readonly #accounts = new CachedByKey<Accounts>();

  constructor(context: MountContext) {
    this.context = context;
  }

  /** @throws VaultError invalid_request when `config` is missing */
  clients({
    cachedStorage,
    credentials,
    signal,
  }: Pick<ExternalCall, "cachedStorage" | "credentials" | "signal">): AzureClients {
    const config = readConfig(cachedStorage);
    if (!config) throwInvalid("config is missing: write it first");
    const { tenantId, clientId, environment, identity } = config;
    if (tenantId === "") throwInvalid("config has no tenant_id");
    const clientSecret = ringOf(credentials.find(ROOT, ROOT)?.current).current?.secret ?? "";
    const used = { tenantId, clientId, environment, clientSecret, identity };
    const of = (part: AzurePart) => mountAccount(used, part, this.context);
    const { graph, manager } = this.#accounts.get(JSON.stringify(used), () => ({
      graph: of("graph"),
      manager: of("manager"),
    }));
    return {
      config,
      graph: azureClient(graph, config, "graph", signal),
      manager: azureClient(manager, config, "manager", signal),
    };
  }
}

export const configPath = definePath<AzureMount>()(configFields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Connection to Azure.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(CONFIG),
  operations: {
    read: reads(showConfig, { summary: "Read the configuration, without the secret." }),
    update: writes(saveConfig, {
      summary: "Set the application and its secret. Omitted settings are kept.",
    }),
    delete: writes((_mount, { cachedStorage, credentials }) => {
      cachedStorage.delete(CONFIG);
      credentials.delete(ROOT, ROOT);
    }),
  },
});

/** Returns empty fields if unconfigured, as Vault does. */
function showConfig(_mount: AzureMount, { cachedStorage, credentials }: ReadCall<ConfigFields>): Response {
  const config = readConfig(cachedStorage) ?? { ...NEW_CONFIG, secretLifeSeconds: 0 };
  const { disable_automated_rotation, ...own } = configSettings.describe(config);
  return {
    secretsSet: namesSet({ client_secret: credentials.find(ROOT, ROOT) }),
    data: {
      ...own,
      ...describeIdentity(config.identity),
      disable_automated_rotation,
      ...describeWholeRotation(config.rotation),
    },
  };
}

function saveConfig(
  { context }: AzureMount,
  { cachedStorage, credentials, fields: sent, warn }: WriteCall<ConfigFields>,
): undefined {
  const before = readConfig(cachedStorage) ?? NEW_CONFIG;
  const config = changed(before, sent);
  const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
  if (config.identity && sent.client_secret)
    throwInvalid("only one of 'client_secret' or 'identity_token_audience' can be set");
  for (const [name, id] of [
    ["tenant_id", config.tenantId],
    ["subscription_id", config.subscriptionId],
  ])
    if (id === "") warn(`cannot call Azure yet: ${name} is missing`);
  cachedStorage.write(configRecord, CONFIG, config);
  if (sent.client_secret) {
    if (config.clientId === "") warn("cannot call Azure yet: client_secret requires a client_id");
    const value = secretOf({ current: givenSecret(sent.client_secret, context.wallMs()) });
    credentials.put(ROOT, ROOT, { connection: AZURE, value });
  } else if (config.identity || sent.client_secret === "" || sent.client_id === "")
    credentials.delete(ROOT, ROOT);
  else if (current && before.clientId !== "" && !isSameApplication(before, config))
    throwInvalid("client_secret is required when client_id or tenant_id changes");
  credentials.reschedule(ROOT, ROOT);
  credentials.retryRejected(AZURE);
}

function isSameApplication(one: ConfigRecord, other: ConfigRecord): boolean {
  return one.clientId === other.clientId && one.tenantId === other.tenantId;
}

function changed(before: ConfigRecord, sent: FieldValues<ConfigFields>): ConfigRecord {
  const config: ConfigRecord = {
    ...configSettings.after(before, sent),
    rotation: withRotationFields(before.rotation, sent),
    identity: withIdentityFields(before.identity, sent),
  };
  const { tenantId, subscriptionId, clientId, identity } = config;
  if (identity && clientId === "") throwInvalid("client_id is required with identity_token_audience");
  const ids = { tenant_id: tenantId, subscription_id: subscriptionId, client_id: clientId };
  for (const [name, id] of Object.entries(ids)) {
    if (id !== "" && !/^\w[\w.-]*$/.test(id)) throwInvalid(`${name}: expected an ID`);
  }
  azureCloud(config.environment);
  return config;
}

export const rootCredential = rootKeyCredential<AzureMount>(
  (mount, externalCall) => {
    const { graph, config } = mount.clients(externalCall);
    return ownSecrets({ application: config, graph, lifeSeconds: config.secretLifeSeconds }, mount.context);
  },
  (cachedStorage) => {
    const config = readConfig(cachedStorage);
    return config?.isRotationSuspended ? undefined : config?.rotation;
  },
);
