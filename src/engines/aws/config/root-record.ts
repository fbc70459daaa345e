// AWS connection settings. The root access key is a separate credential, so it can be rotated safely.
import { ROLE_IDENTITY_FIELDS, type RoleIdentity } from "#integrations/clouds/aws/role-identity.ts";
import { NO_ROTATION, ROTATION_FIELDS, type RotationSchedule } from "#sdk/framework/rotation-schedule.ts";
import { type SettingsOf, setting, settingsOf } from "#sdk/framework/setting.ts";
import { textList, urlList } from "#sdk/logical/fields/collections.ts";
import { apiOnly, longText } from "#sdk/logical/fields/form.ts";
import { boolean, integer, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

/** Vault's default: at most 64 characters, 32 for GetFederationToken. */
export const DEFAULT_NAMES =
  '{{ if (eq .Type "STS") }}{{ printf "vault-%s-%s"  (unix_time) (random 20) | truncate 32 }}{{ else }}{{ printf "vault-%s-%s-%s" (printf "%s-%s" (.DisplayName) (.PolicyName) | truncate 42) (unix_time) (random 20) | truncate 64 }}{{ end }}';

export const fields = {
  access_key: text(
    "ID of the access key that the engine uses. It needs permissions for IAM and STS. If empty: the server's own credentials.",
  ),
  secret_key: secretText("Secret of the access key. Never returned."),
  region: setting(
    "region",
    text('Region for API calls. Default: AWS_REGION with the server\'s own credentials, else "us-east-1".'),
  ),
  iam_endpoint: setting("iamEndpoint", text("IAM endpoint URL. Default: the regional endpoint.")),
  sts_endpoint: setting("stsEndpoint", text("STS endpoint URL. Default: the regional endpoint.")),
  sts_region: setting("stsRegion", text("Region of STS, if it is not `region`.")),
  sts_fallback_endpoints: urlList("STS endpoints to try in order if sts_endpoint is unreachable."),
  sts_fallback_regions: textList("Region of each URL in sts_fallback_endpoints."),
  username_template: setting("usernameTemplate", longText("Template for the names of users and sessions."), {
    first: DEFAULT_NAMES,
    take: (given) => given || DEFAULT_NAMES,
  }),
  disable_automated_rotation: setting(
    "isRotationSuspended",
    boolean("Do not rotate the access key automatically."),
  ),
  ...ROTATION_FIELDS,
  ...ROLE_IDENTITY_FIELDS,
  rotation_policy: apiOnly(text("Not supported: must be empty.")),
  max_retries: setting(
    "maxRetries",
    apiOnly(integer("Stored, but not used: each call is tried three times.")),
    { first: -1 },
  ),
};
export const rootSettings = settingsOf(fields);

export interface RootRecord extends SettingsOf<typeof fields> {
  /** Tried in order while earlier endpoints are unreachable. */
  stsFallbacks: readonly { region: string; endpoint: string }[];
  /** For the root access key. */
  rotation: RotationSchedule;
  /** Workload identity federation. Absent: an access key, or the server's identity. */
  identity?: RoleIdentity | undefined;
  /** AWS_REGION is the default with the server's credentials. Absent in older records: us-east-1. */
  usesServerRegion?: boolean;
}

export const NEW_ROOT: RootRecord = {
  ...rootSettings.first,
  stsFallbacks: [],
  rotation: NO_ROTATION,
  usesServerRegion: true,
};

export const rootRecord = jsonRecord<RootRecord>("aws-root", 1, { defaults: rootSettings.first });
export const ROOT_KEY = "config/root";

/** Egress queue name. */
export const AWS = "aws";

export function readRoot(cachedStorage: ReadStorageView): RootRecord | undefined {
  return cachedStorage.read(rootRecord, ROOT_KEY);
}
