// gcp/config, and the Google Cloud client.

import { ROOT, rootKeyCredential } from "#integrations/clouds/access-keys/credentials.ts";
import { ringOf, secretOf } from "#integrations/clouds/access-keys/key-ring.ts";
import {
  describeFederation,
  FEDERATION_FIELDS,
  withFederationFields,
} from "#integrations/clouds/gcp/federation-fields.ts";
import { type FederatedAccount, GoogleApi } from "#integrations/clouds/gcp/google-api.ts";
import { givenKey, ownKeys } from "#integrations/clouds/gcp-own-key.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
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
import { holdingPem, narrowing } from "#sdk/logical/fields/field.ts";
import { multiline } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, seconds, secretText } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { namesSet, type Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

/** Egress queue name. */
export const GCP = "gcp";
/** Changes of accounts keep their slots while they wait for replication, so revocations of keys get more. */
export const WIDTHS = { accounts: 10, keys: 16 };

export class GcpMount {
  readonly context: MountContext;
  /** Cached because it holds an access token. */
  readonly #google = new CachedByKey<GoogleApi>();

  constructor(context: MountContext) {
    this.context = context;
  }

  /** @throws VaultError invalid_request if the server cannot supply credentials */
  google({ credentials, cachedStorage }: Pick<ExternalCall, "credentials" | "cachedStorage">): GoogleApi {
    const keyFile = ringOf(credentials.find(ROOT, ROOT)?.current).current?.secret ?? "";
    const used = { keyFile, federated: readConfig(cachedStorage).federated };
    return this.#google.get(JSON.stringify(used), () => GoogleApi.forMount(used, this.context));
  }
}

const fields = {
  credentials: holdingPem(
    multiline(
      secretText("JSON key file of a service account that can manage others. Never returned."),
      false,
    ),
  ),
  ttl: setting("ttlSeconds", seconds("Lifetime of keys, unless the lease is renewed. Default: the mount's.")),
  max_ttl: setting("maxTtlSeconds", narrowing(seconds("Maximum lifetime of keys. Default: the mount's."))),
  disable_automated_rotation: setting("isRotationSuspended", boolean("Do not rotate the key automatically.")),
  ...ROTATION_FIELDS,
  rotation_policy: ignored("Vault Enterprise only"),
  ...FEDERATION_FIELDS,
};
type ConfigFields = typeof fields;

export interface ConfigRecord extends SettingsOf<ConfigFields> {
  /** For the key in `config`. */
  rotation: RotationSchedule;
  /** The service account that trusts identity tokens. Absent: a key, or the server's own identity. */
  federated?: FederatedAccount | undefined;
}

const configSettings = settingsOf(fields);
const NEW_CONFIG: ConfigRecord = { ...configSettings.first, rotation: NO_ROTATION };
const configRecord = jsonRecord<ConfigRecord>("gcp-config", 1);
const CONFIG = "config";

export function readConfig(cachedStorage: ReadStorageView): ConfigRecord {
  return cachedStorage.read(configRecord, CONFIG) ?? NEW_CONFIG;
}

export const configPath = definePath<GcpMount>()(fields, {
  pattern: "config",
  keepsOmitted: true,
  takesBounds: true,
  summary: "Connection to Google Cloud.",
  operations: {
    read: reads(showConfig, { summary: "Read the configuration, without the key." }),
    update: writes(saveConfig, {
      summary: "Set the service account that the engine uses. Omitted settings are kept.",
    }),
  },
});

function showConfig(
  _mount: GcpMount,
  { cachedStorage, credentials }: ReadCall<ConfigFields>,
): Response | undefined {
  if (!cachedStorage.has(CONFIG)) return undefined;
  const config = readConfig(cachedStorage);
  return {
    secretsSet: namesSet({ credentials: credentials.find(ROOT, ROOT) }),
    data: {
      ...configSettings.describe(config),
      ...describeFederation(config.federated),
      ...describeWholeRotation(config.rotation),
    },
  };
}

function saveConfig(
  { context }: GcpMount,
  { cachedStorage, credentials, fields: sent, warn }: WriteCall<ConfigFields>,
): undefined {
  const before = readConfig(cachedStorage);
  const config: ConfigRecord = {
    ...configSettings.after(before, sent),
    rotation: withRotationFields(before.rotation, sent),
    federated: withFederationFields(before.federated, sent),
  };
  if (config.federated && sent.credentials)
    throwInvalid("only one of 'credentials' or 'identity_token_audience' can be set");
  cachedStorage.write(configRecord, CONFIG, config);
  if (sent.credentials) {
    const value = secretOf({ current: givenKey(sent.credentials, context.wallMs(), warn) });
    credentials.put(ROOT, ROOT, { connection: GCP, value });
  } else if (config.federated || sent.credentials === "") credentials.delete(ROOT, ROOT);
  credentials.reschedule(ROOT, ROOT);
  credentials.retryRejected(GCP);
}

export const rootCredential = rootKeyCredential<GcpMount>(
  async (mount, externalCall) => {
    const { current } = ringOf(externalCall.credentials.find(ROOT, ROOT)?.current);
    return ownKeys(mount.google(externalCall), current?.secret ?? "", {
      context: mount.context,
      signal: externalCall.signal,
    });
  },
  (cachedStorage) => {
    const { isRotationSuspended, rotation } = readConfig(cachedStorage);
    return isRotationSuspended ? undefined : rotation;
  },
);
