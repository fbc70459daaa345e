// alicloud/config, and the RAM and STS clients.
import { ROOT } from "#integrations/clouds/access-keys/credentials.ts";
import { type AccessKey, ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import { aliCloudCredentialSource } from "#integrations/clouds/alicloud/alicloud-credentials.ts";
import {
  type AliCloudCredentials,
  aliCloudRejection,
  aliCloudRequest,
} from "#integrations/clouds/alicloud/alicloud-request.ts";
import { CloudAccount } from "#integrations/clouds/cloud-account.ts";
import { responseObject } from "#integrations/clouds/metadata-service.ts";
import { type ServiceCall, ServiceRejection } from "#integrations/clouds/service-call.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  describeRotation,
  NO_ROTATION,
  ROTATION_FIELDS,
  type RotationSchedule,
  withRotationFields,
} from "#sdk/framework/rotation-schedule.ts";
import { type SettingsOf, setting, settingsOf, unlessEmpty } from "#sdk/framework/setting.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import type { ReadCredentials } from "#sdk/logical/effects/credentials.ts";
import { boolean, secretText, text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

interface Views {
  readonly cachedStorage: ReadStorageView;
  readonly credentials: ReadCredentials;
  readonly signal: AbortSignal;
}

interface AliCloudQuery extends Pick<ServiceCall, "onDate"> {
  readonly action: string;
  readonly parameters?: Readonly<Record<string, string>>;
  /** Whether the call is idempotent. */
  readonly isRepeatable: boolean;
}

/** @returns the response's JSON. @throws ServiceRejection, EgressError */
export type AliCloudClient = (query: AliCloudQuery) => Promise<Record<string, unknown>>;

export interface AliCloudClients {
  readonly ram: AliCloudClient;
  readonly sts: AliCloudClient;
  /** An STS client that uses the given key. */
  readonly stsWith: (key: AccessKey) => AliCloudClient;
}

type Account = CloudAccount<AliCloudCredentials>;

const RAM = { url: "https://ram.aliyuncs.com/", version: "2015-05-01" };
const STS = { url: "https://sts.aliyuncs.com/", version: "2015-04-01" };

export class AliCloudMount {
  readonly context: MountContext;

  constructor(context: MountContext) {
    this.context = context;
  }

  /** @throws VaultError invalid_request when `config` has no keys */
  clients({ cachedStorage, credentials, signal }: Views): AliCloudClients {
    const config = readConfig(cachedStorage);
    const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
    if (!config || !current) throwInvalid("unable to create secret because no credentials are configured");
    const ram = { ...RAM, url: config.ramEndpoint || RAM.url };
    const sts = { ...STS, url: config.stsEndpoint || STS.url };
    const client =
      (account: Account, api: typeof RAM): AliCloudClient =>
      (query) =>
        callApi(account, { api, query, signal });
    const account = this.#accountOf(current);
    return {
      ram: client(account, ram),
      sts: client(account, sts),
      stsWith: (key) => client(this.#accountOf(key), sts),
    };
  }

  #accountOf({ id, secret }: AccessKey): Account {
    const value = (text: string) => ({ kind: "value", secret: Secret.ofText(text) }) as const;
    const keys = { id: value(id), secret: value(secret), securityToken: undefined };
    const settings = { keys, oidc: undefined, metadataAddress: undefined, stsEndpoint: STS.url };
    const source = aliCloudCredentialSource(settings, this.context);
    // There are no fallback credentials.
    return new CloudAccount({ ...source, isAboutCredentials: () => false }, this.context);
  }
}

interface Call {
  readonly api: typeof RAM;
  readonly query: AliCloudQuery;
  readonly signal: AbortSignal;
}

async function callApi(account: Account, { api, query, signal }: Call): Promise<Record<string, unknown>> {
  const { action, parameters = {}, isRepeatable, onDate } = query;
  const place = `${api.version === RAM.version ? "RAM" : "STS"} at ${new URL(api.url).host}`;
  const { bytes } = await account.call((credentials) => ({
    request: async (nowMs) => ({
      ...aliCloudRequest({ ...api, action, parameters }, nowMs, credentials),
      signal,
    }),
    rejectionOf: (result) => aliCloudRejection(place, result),
    isRepeatable,
    onDate,
  }));
  return responseObject(place, bytes);
}

/** Such as `EntityNotExist.User`. */
export function isAbsent(error: unknown): boolean {
  return error instanceof ServiceRejection && /^EntityNotExist\b/.test(error.code);
}

/** A nested object of a response. */
export function part(result: Record<string, unknown>, name: string): Record<string, unknown> {
  const value = result[name];
  return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};
}

/** The items of `{"AccessKeys": {"AccessKey": […]}}`. */
export function itemsOf(
  result: Record<string, unknown> | undefined,
  list: string,
  item: string,
): Record<string, unknown>[] {
  const items = part(result ?? {}, list)[item];
  return Array.isArray(items) ? items : [];
}

/** Egress queue name. */
export const ALICLOUD = "alicloud";
const CONFIG = "config";

const fields = {
  access_key: text("ID of the access key that the engine uses. Its user needs permissions for RAM and STS."),
  secret_key: secretText("Secret of the access key. Never returned."),
  ram_endpoint: setting("ramEndpoint", text("RAM endpoint URL. Default: https://ram.aliyuncs.com/"), {
    take: (given) => endpointOf("ram_endpoint", given),
    show: unlessEmpty,
  }),
  sts_endpoint: setting(
    "stsEndpoint",
    text("STS endpoint URL, such as a regional one. Default: https://sts.aliyuncs.com/"),
    { take: (given) => endpointOf("sts_endpoint", given), show: unlessEmpty },
  ),
  disable_automated_rotation: setting(
    "isRotationSuspended",
    boolean("Do not rotate the access key automatically."),
    { show: (isSuspended) => isSuspended || undefined },
  ),
  ...ROTATION_FIELDS,
};
type ConfigFields = typeof fields;

interface ConfigRecord extends SettingsOf<ConfigFields> {
  /** For the root access key. */
  rotation: RotationSchedule;
}

const configSettings = settingsOf(fields);
const NEW_CONFIG: ConfigRecord = { ...configSettings.first, rotation: NO_ROTATION };
const configRecord = jsonRecord<ConfigRecord>("alicloud-config", 1);

export function readConfig(cachedStorage: ReadStorageView): ConfigRecord | undefined {
  return cachedStorage.read(configRecord, CONFIG);
}

function endpointOf(name: string, given: string): string {
  if (given === "" || isWebAddress(given)) return given;
  throwInvalid(`${name} must begin with https:// or http://`);
}

export const configPath = definePath<AliCloudMount>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Connection to Alibaba Cloud.",
  exists: (_mount, { cachedStorage }) => cachedStorage.has(CONFIG),
  createsWithUpdate: true,
  operations: {
    read: reads(showConfig, { summary: "Read the configuration, without the secret." }),
    update: writes(saveConfig, { summary: "Set the access key and the endpoints." }),
    delete: writes((_mount, { cachedStorage, credentials }) => {
      cachedStorage.delete(CONFIG);
      credentials.delete(ROOT, ROOT);
    }),
  },
});

function showConfig(
  _mount: AliCloudMount,
  { cachedStorage, credentials }: ReadCall<ConfigFields>,
): Response | undefined {
  const config = readConfig(cachedStorage);
  if (!config) return undefined;
  return {
    secretsSet: namesSet({ secret_key: credentials.find(ROOT, ROOT) }),
    data: {
      access_key: ringOf(credentials.find(ROOT, ROOT)?.current).current?.id ?? "",
      ...configSettings.describe(config),
      ...describeRotation(config.rotation),
    },
  };
}

function saveConfig(
  { context }: AliCloudMount,
  { cachedStorage, credentials, fields: sent }: WriteCall<ConfigFields>,
): undefined {
  const before = readConfig(cachedStorage) ?? NEW_CONFIG;
  const config = configSettings.after(before, sent);
  const { current } = ringOf(credentials.find(ROOT, ROOT)?.current);
  const { access_key: id = current?.id ?? "", secret_key: secret } = sent;
  if (id === "") throwInvalid("access_key is required");
  if (!secret && id !== current?.id) throwInvalid("secret_key is required");
  cachedStorage.write(configRecord, CONFIG, {
    ...config,
    rotation: withRotationFields(before.rotation, sent),
  });
  if (secret) {
    const value = secretOf({ current: { id, secret, madeAtMs: context.wallMs() } });
    credentials.put(ROOT, ROOT, { connection: ALICLOUD, value });
  }
  credentials.reschedule(ROOT, ROOT);
  credentials.retryRejected(ALICLOUD);
}
