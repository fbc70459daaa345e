// The stored configuration and status of snapshot schedules.
import type { Transaction } from "#core/state/transaction.ts";
import { type Fields, type FieldValues, holdingPem } from "#sdk/logical/fields/field.ts";
import { choice, multiline, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, secretText, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

export const STORAGE_TYPES = ["local", "aws-s3", "google-gcs", "azure-blob"] as const;
export type StorageType = (typeof STORAGE_TYPES)[number];

export const FILE_PREFIX = "vault-snapshot";

/** Field names match Vault's API. */
export const COMMON_FIELDS = {
  interval: seconds("Time between snapshots."),
  retain: withDefault(1, integer("Number of snapshots to keep.")),
  max_age: seconds("Delete snapshots older than this, except the newest. Default: no limit."),
  path_prefix: text("Directory on the active node or in the bucket."),
  file_prefix: text(`Prefix of the file names. Default: "${FILE_PREFIX}".`),
  storage_type: choice(STORAGE_TYPES),
  autoload_enabled: boolean(
    "Load new snapshots in place of the previous one, at most hourly, so that individual secrets can be recovered immediately.",
  ),
} satisfies Fields;

/** By storage type. */
export const STORAGE_FIELDS = {
  local: {
    local_max_space: integer("Maximum total size of this schedule's snapshots, in bytes."),
  },
  "aws-s3": {
    aws_s3_bucket: text("Name of the bucket."),
    aws_s3_region: text("Region of the bucket."),
    aws_access_key_id: text("Access key ID. Default: the server's own credentials."),
    aws_secret_access_key: secretText("Secret access key."),
    aws_session_token: secretText("Session token of temporary credentials."),
    aws_s3_endpoint: text("Host or URL of an S3-compatible store."),
    aws_s3_disable_tls: boolean("Use HTTP if the endpoint has no scheme."),
    aws_s3_force_path_style: boolean("Use path-style URLs instead of virtual-hosted ones."),
    aws_s3_enable_kms: boolean("Use server-side encryption with AWS KMS."),
    aws_s3_server_side_encryption: boolean("Use server-side encryption with AES-256."),
    aws_s3_kms_key: text("AWS KMS key for aws_s3_enable_kms."),
  },
  "google-gcs": {
    google_gcs_bucket: text("Name of the bucket."),
    google_service_account_key: holdingPem(
      multiline(secretText("Key file of a service account. Default: the server's own credentials."), false),
    ),
    google_endpoint: text("Host or URL of a custom endpoint."),
    google_disable_tls: boolean("Use HTTP if the endpoint has no scheme."),
  },
  "azure-blob": {
    azure_container_name: text("Name of the container."),
    azure_account_name: text("Name of the storage account."),
    azure_account_key: secretText('Key of the storage account, for azure_auth_mode "shared".'),
    azure_blob_environment: text("AzurePublicCloud, AzureUSGovernmentCloud or AzureChinaCloud."),
    azure_endpoint: text("URL of the account's blob service."),
    azure_client_id: text('Managed identity, for azure_auth_mode "managed".'),
    azure_auth_mode: choice(["shared", "managed", "environment"]),
  },
} satisfies Record<StorageType, Fields>;

export type StorageValues<Type extends StorageType> = FieldValues<(typeof STORAGE_FIELDS)[Type]>;

export interface Schedule {
  readonly interval: number;
  readonly retain: number;
  readonly max_age: number;
  readonly path_prefix: string;
  readonly file_prefix: string;
  readonly storage_type: StorageType;
  /** Absent: never set. */
  readonly autoload_enabled?: boolean;
  /** Tags of the earlier series that an operator has pruned. */
  readonly pruned?: readonly string[];
  /** The fields of its storage type. */
  readonly storage: Readonly<Record<string, string | number | boolean>>;
}

export interface StartedSeries {
  readonly tag: string;
  readonly lineageId: string;
  readonly startedMs: number;
}

/** The remaining files of a series from before a restore or failover. */
export type EarlierSeries = { readonly series: string; readonly files: number; readonly prunable: boolean };

/** All times are log time. 0: never. */
export interface ScheduleStatus {
  /** Start of the latest attempt. */
  readonly startedMs: number;
  readonly url: string;
  /** The newest snapshot that was kept. */
  readonly kept: {
    readonly startedMs: number;
    readonly endedMs: number;
    readonly url: string;
    readonly bytes: number;
    /** Total size of the snapshots in a local directory; 0: unknown. */
    readonly allBytes: number;
    /** Problems that did not fail the run, such as a denied deletion; "": none. */
    readonly warning: string;
    readonly earlierSeries?: readonly EarlierSeries[];
    /** The node that wrote it. Absent in older records. */
    readonly node?: string;
  };
  /** Oldest first. A restore replaces it with the snapshot's, which may be of another cluster. */
  readonly history?: readonly StartedSeries[];
  /** The last attempt's error, or "". */
  readonly error: string;
  /** How many attempts have failed since the last success. */
  readonly failures: number;
  /** Start times of the runs that may have left an unverified object in a bucket. */
  readonly failedUploadsMs?: readonly number[];
  /** Why the newest snapshot failed to load, if it did. */
  readonly loadingError?: string;
  /** Identifies the last seal key replacement before the latest attempt, by its wall time. */
  readonly sealReplacedMs?: number | undefined;
  /** The root key as the seal had wrapped it at the latest attempt, in base64. */
  readonly wrappedRootKey?: string | undefined;
  /** The last snapshot that was found missing, and the log time at which its replacement became due. */
  readonly missing?: { readonly url: string; readonly replaceMs: number };
  readonly dueMs: number;
}

export function isMissing({ missing, kept }: ScheduleStatus): boolean {
  return missing?.url === kept.url;
}

/** A first snapshot is due now rather than always, so that it can be reported as overdue. */
export function madeDue(status: ScheduleStatus, nowMs: number): ScheduleStatus {
  return { ...status, dueMs: status.kept.url === "" ? nowMs : 0 };
}

export const NO_STATUS: ScheduleStatus = {
  startedMs: 0,
  url: "",
  kept: { startedMs: 0, endedMs: 0, url: "", bytes: 0, allBytes: 0, warning: "" },
  error: "",
  failures: 0,
  dueMs: 0,
};

export interface NamedSchedule {
  readonly name: string;
  readonly schedule: Schedule;
  readonly status: ScheduleStatus;
  /** Of the stored schedule. Every write changes it, also one with the same settings. */
  readonly version: number;
}

/** The schedules of the configuration, by name. */
export type DeclaredSchedules = ReadonlyMap<string, Schedule>;

const DAY_SECONDS = 86_400;

/** A new cluster's default schedule. */
export function firstSchedule(folder: string): Schedule {
  const storage = { local_max_space: 5 * 1024 ** 3 };
  const when = { interval: DAY_SECONDS, retain: 7, max_age: 0 };
  return { ...when, path_prefix: folder, file_prefix: FILE_PREFIX, storage_type: "local", storage };
}

export const scheduleRecord = jsonRecord<Schedule>("snapshot-schedule", 1);
export const statusRecord = jsonRecord<ScheduleStatus>("snapshot-status", 1);

/** Marks that the default schedule was created, so that it stays deleted if an operator removes it. */
export const BEGUN_KEY = clusterKey("core", "snapshots-begun");
export const begunRecord = jsonRecord<Record<string, never>>("snapshots-begun", 1);

export const MAX_RETAINED = 1000;
export const MAX_SCHEDULES = 20;
export const SCHEDULES = clusterKey("core", "snapshot-schedule/");

export function scheduleKey(name: string): string {
  return SCHEDULES + name;
}

export function statusKey(name: string): string {
  return clusterKey("core", `snapshot-status/${name}`);
}

export async function storedSchedules(transaction: Transaction): Promise<NamedSchedule[]> {
  const names = await transaction.children(SCHEDULES, { limit: MAX_SCHEDULES });
  return names.flatMap((name) => {
    const version = transaction.peekVersion(scheduleKey(name));
    const schedule = transaction.peek(scheduleRecord, scheduleKey(name));
    const status = transaction.peek(statusRecord, statusKey(name)) ?? NO_STATUS;
    return schedule ? [{ name, schedule, status, version }] : [];
  });
}
