// sys/storage/raft/snapshot-auto: snapshots at an interval, with the fields of Vault Enterprise.

import { type SystemWriteCall, systemPath, systemReads, systemWrites } from "#core/model/system-path.ts";
import { accountKeyFacts } from "#integrations/clouds/gcp/account-key.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Fields, FieldValues } from "#sdk/logical/fields/field.ts";
import { keepFlag, keptOnRequest } from "#sdk/logical/fields/keep-flag.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { Response } from "#sdk/logical/response.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { LoadedSnapshots } from "../loaded/loaded-snapshots.ts";
import { bucketOf, locationOf, requireOutsideData } from "./destination.ts";
import { withDirectoryDeadline } from "./directory-deadline.ts";
import { prunePath } from "./prune-path.ts";
import {
  COMMON_FIELDS,
  type DeclaredSchedules,
  FILE_PREFIX,
  MAX_RETAINED,
  MAX_SCHEDULES,
  madeDue,
  type NamedSchedule,
  NO_STATUS,
  SCHEDULES,
  type Schedule,
  STORAGE_FIELDS,
  STORAGE_TYPES,
  type StorageType,
  scheduleKey,
  scheduleRecord,
  statusKey,
  statusRecord,
  storedSchedules,
} from "./schedule-record.ts";

const NAME = { name: text("Name of the schedule.") };
const ALL_STORAGES: Fields = Object.assign({}, ...Object.values(STORAGE_FIELDS));
const SECRETS = Object.keys(ALL_STORAGES).filter((name) => ALL_STORAGES[name]?.sensitive);
const KEEP_FLAGS: Fields = Object.fromEntries(SECRETS.map((name) => [`${name}_set`, keepFlag(name)]));
const FIELDS = { ...NAME, ...COMMON_FIELDS, ...ALL_STORAGES, ...KEEP_FLAGS } as typeof NAME &
  typeof COMMON_FIELDS;
type WriteCall = SystemWriteCall<typeof FIELDS>;

const LEAST_SECONDS = 60;
/** The fields that identify the destination. */
const REQUIRED: Readonly<Record<StorageType, readonly string[]>> = {
  local: ["local_max_space"],
  "aws-s3": ["aws_s3_bucket", "aws_s3_region"],
  "google-gcs": ["google_gcs_bucket"],
  "azure-blob": ["azure_container_name", "azure_account_name"],
};

type Loaded = Pick<LoadedSnapshots, "present" | "problemOf">;

const statusPath = (loaded: Loaded) =>
  systemPath(NAME, {
    pattern: "storage/raft/snapshot-auto/status/:name",
    summary: "Read a schedule's newest snapshot and the result of its last run.",
    operations: {
      read: systemReads(({ fields: { name = "" }, transaction }) => {
        if (!transaction.has(scheduleKey(name))) return undefined;
        const status = transaction.read(statusRecord, statusKey(name)) ?? NO_STATUS;
        const { kept, error, startedMs, url, dueMs } = status;
        return {
          data: {
            last_snapshot_start: timeOf(kept.startedMs),
            last_snapshot_end: timeOf(kept.endedMs),
            last_snapshot_url: kept.url,
            last_snapshot_node: kept.node ?? "",
            last_snapshot_bytes: kept.bytes,
            last_snapshot_warning: kept.warning,
            last_snapshot_error: error,
            consecutive_errors: status.failures,
            snapshot_start: timeOf(startedMs),
            snapshot_url: url,
            next_snapshot_start: timeOf(transaction.wallOf(Math.max(dueMs, transaction.nowMs))),
            ...(kept.earlierSeries?.length && { earlier_series: kept.earlierSeries }),
            ...loadedBy(loaded, name),
            ...(status.loadingError && { loading_error: status.loadingError }),
          },
        };
      }),
    },
  });

function loadedBy(loaded: Loaded, name: string): JsonObject | undefined {
  const { present } = loaded;
  if (present?.source?.schedule !== name) return undefined;
  const problem = loaded.problemOf(present);
  return {
    loaded_snapshot_id: present.id,
    loaded_snapshot_status: problem === "" ? "ready" : "error",
    loaded_snapshot_expires_at: formatRfc3339(present.expiresMs),
    ...(problem !== "" && { loading_error: problem }),
  };
}

export function schedulePaths(
  dataDirectory: string,
  loaded: Loaded,
  declared: DeclaredSchedules = new Map(),
): AnyPath<unknown>[] {
  return [
    systemPath({
      pattern: "storage/raft/snapshot-auto/config",
      access: "sudo",
      summary: "List the snapshot schedules.",
      operations: {
        list: systemReads(async ({ transaction }) => ({
          data: { keys: await transaction.children(SCHEDULES, { limit: MAX_SCHEDULES }) },
        })),
      },
    }),
    systemPath(FIELDS, {
      pattern: "storage/raft/snapshot-auto/config/:name",
      access: "sudo",
      summary: "Take snapshots at an interval.",
      description:
        "The active node writes each snapshot to a directory or a bucket, verifies it, and deletes the schedule's old snapshots. A write replaces all settings and takes a snapshot immediately.",
      operations: {
        read: systemReads(({ fields, transaction }) => show(transaction.read(scheduleRecord, keyOf(fields)))),
        update: systemWrites((call) => {
          requireUndeclared(call.fields, declared);
          return save(call, dataDirectory);
        }),
        delete: systemWrites(
          ({ fields, transaction }) => {
            requireUndeclared(fields, declared);
            transaction.delete(keyOf(fields));
            const key = statusKey(fields.name ?? "");
            const { failedUploadsMs = [] } = transaction.read(statusRecord, key) ?? {};
            // A new schedule with this name inherits the objects, and must know which are unverified.
            if (failedUploadsMs.length > 0)
              transaction.write(statusRecord, key, { ...NO_STATUS, failedUploadsMs });
            else transaction.delete(key);
          },
          { summary: "Delete a schedule. Its snapshots remain." },
        ),
      },
    }),
    statusPath(loaded),
    prunePath,
  ];
}

function requireUndeclared({ name = "" }: { readonly name?: string }, declared: DeclaredSchedules): void {
  if (declared.has(name))
    throwInvalid(
      `the server's configuration declares the schedule ${name}: change or remove its snapshot_schedule block`,
    );
}

function keyOf({ name = "" }: { readonly name?: string }): string {
  return scheduleKey(name);
}

function timeOf(ms: number): string {
  return ms === 0 ? "" : formatRfc3339(ms);
}

/** Omits the schedule's secrets. */
function show(schedule: Schedule | undefined): Response | undefined {
  if (!schedule) return undefined;
  const { storage, pruned: _, ...common } = schedule;
  const fields: Fields = STORAGE_FIELDS[schedule.storage_type];
  const shown = Object.entries(storage).filter(([name]) => fields[name]?.sensitive !== true);
  return {
    data: { ...common, ...Object.fromEntries(shown) },
    secretsSet: SECRETS.filter((name) => storage[name]),
  };
}

const GENERATION_KEY = clusterKey("guard", "snapshot-schedules");
const generationRecord = jsonRecord<Record<string, never>>("schedules-guard", 1);

async function save(call: WriteCall, dataDirectory: string): Promise<undefined> {
  const { fields, transaction } = call;
  const { name = "" } = fields;
  // The rules below cover all schedules, and listing them adds no commit condition.
  transaction.requireUnchanged(GENERATION_KEY);
  transaction.write(generationRecord, GENERATION_KEY, {});
  const names = await transaction.children(SCHEDULES, { limit: MAX_SCHEDULES });
  if (!names.includes(name) && names.length >= MAX_SCHEDULES)
    throwInvalid(`the limit of ${MAX_SCHEDULES} schedules is reached`);
  const stored = await storedSchedules(transaction);
  const loading = stored.find(({ schedule }) => schedule.autoload_enabled)?.name;
  if (fields.autoload_enabled && loading !== undefined && loading !== name)
    throwInvalid(`autoload_enabled: already enabled for ${otherSchedule(call, loading)}`);
  const schedule = scheduleOf(withKeptSecrets(fields, transaction.read(scheduleRecord, scheduleKey(name))));
  if (schedule.storage_type === "local")
    await withDirectoryDeadline(schedule, () => requireOutsideData(schedule.path_prefix, dataDirectory));
  else bucketOf(schedule);
  await requireOwnLocation(call, { name, schedule }, stored);
  transaction.write(scheduleRecord, scheduleKey(name), schedule);
  const status = transaction.read(statusRecord, statusKey(name)) ?? NO_STATUS;
  transaction.write(statusRecord, statusKey(name), madeDue(status, transaction.nowMs));
}

/** Settings that decide where a secret is sent, or whose it is. Region and bucket can be part of the host. */
const DESTINATION =
  /endpoint|disable_tls|environment|region|bucket|container|path_style|account_name|access_key_id/;

function withKeptSecrets(fields: WriteCall["fields"], before: Schedule | undefined): WriteCall["fields"] {
  const sent: Readonly<Record<string, unknown>> = fields;
  const isSame = (name: string): boolean => (sent[name] || "") === (before?.storage[name] || "");
  const isSamePlace = Object.keys(ALL_STORAGES).every((name) => !DESTINATION.test(name) || isSame(name));
  // The secrets of the previous storage type have no use.
  if (before && before.storage_type !== fields.storage_type) return fields;
  const kept = SECRETS.flatMap((name) => {
    const value = keptOnRequest(sent, name, { value: before?.storage[name]?.toString(), isSamePlace });
    return value === undefined ? [] : [[name, value]];
  });
  return { ...fields, ...Object.fromEntries(kept) };
}

/** Stored schedules that already share a location can still be updated. */
async function requireOwnLocation(
  call: WriteCall,
  { name, schedule }: Pick<NamedSchedule, "name" | "schedule">,
  stored: readonly NamedSchedule[],
): Promise<void> {
  let followsLinks = true;
  const locate = (one: Schedule): Promise<string> =>
    followsLinks ? withDirectoryDeadline(one, () => locationOf(one)) : locationOf(one, { followsLinks });
  const location = await locate(schedule);
  const sharing: string[] = [];
  // Resolving a directory hangs if its file system does, so only possible matches are resolved.
  const similar = stored.filter(
    ({ schedule: { storage_type, file_prefix } }) =>
      storage_type === schedule.storage_type && file_prefix === schedule.file_prefix,
  );
  // A stored schedule with invalid settings or a hanging directory writes nowhere.
  for (const one of similar) {
    const found = await locate(one.schedule).catch(() => undefined);
    // The other directories may be on the same file system, and each would block another thread.
    if (found === undefined) followsLinks = false;
    if (found === location) sharing.push(one.name);
  }
  const [other] = sharing;
  if (other !== undefined && !sharing.includes(name))
    throwInvalid(`file_prefix: ${otherSchedule(call, other)} already uses this prefix in the same location`);
}

/** Names it only to a caller who may read it. */
function otherSchedule({ requests }: WriteCall, name: string): string {
  const path = `sys/storage/raft/snapshot-auto/config/${name}`;
  return requests.check({ operation: "read", path }) ? `the schedule ${name}` : "another schedule";
}

/** @throws VaultError that names the field */
export function scheduleOf(fields: FieldValues<typeof FIELDS>): Schedule {
  const { interval = 0, retain = 1, max_age = 0, path_prefix = "", file_prefix = FILE_PREFIX } = fields;
  const type = STORAGE_TYPES.find((known) => known === fields.storage_type);
  if (!type) throwInvalid(`storage_type: expected one of ${STORAGE_TYPES.join(", ")}`);
  if (interval < LEAST_SECONDS) throwInvalid(`interval: expected at least ${LEAST_SECONDS} seconds`);
  if (retain < 1 || retain > MAX_RETAINED) throwInvalid(`retain: expected 1 to ${MAX_RETAINED}`);
  if (max_age < 0) throwInvalid("max_age: expected a positive duration");
  if (!/^[\w.-]{1,100}$/.test(file_prefix))
    throwInvalid("file_prefix: expected up to 100 letters, digits and . _ -");
  if (type === "local" && !path_prefix.startsWith("/"))
    throwInvalid("path_prefix: expected the absolute path of a directory");
  if (path_prefix.includes("\0")) throwInvalid("path_prefix: expected a path");
  if (type !== "local" && path_prefix.split("/").some((segment) => /^\.\.?$/.test(segment)))
    throwInvalid('path_prefix: must not contain "." or ".." segments');
  return {
    interval,
    retain,
    max_age,
    path_prefix,
    file_prefix,
    storage_type: type,
    ...(fields.autoload_enabled !== undefined && { autoload_enabled: fields.autoload_enabled }),
    storage: storageOf(type, fields),
  };
}

function storageOf(type: StorageType, fields: Readonly<Record<string, unknown>>): Schedule["storage"] {
  for (const name of REQUIRED[type])
    if (!fields[name]) throwInvalid(`${name}: is required for storage_type ${type}`);
  const known = Object.keys(STORAGE_FIELDS[type]).filter((name) => fields[name] !== undefined);
  const storage = Object.fromEntries(known.map((name) => [name, fields[name] as string | number | boolean]));
  requireCredentials(type, storage);
  if (storage.aws_s3_enable_kms && storage.aws_s3_server_side_encryption)
    throwInvalid("aws_s3_enable_kms and aws_s3_server_side_encryption: expected at most one of them");
  if (storage.aws_s3_kms_key && !storage.aws_s3_enable_kms)
    throwInvalid("aws_s3_kms_key: requires aws_s3_enable_kms");
  if (Number(storage.local_max_space) < 0)
    throwInvalid("local_max_space: expected a positive number of bytes");
  return storage;
}

function requireCredentials(type: StorageType, storage: Schedule["storage"]): void {
  const { azure_auth_mode: mode = "shared", google_service_account_key: key } = storage;
  if (type === "google-gcs" && key) accountKeyFacts("google_service_account_key", String(key));
  if (type === "aws-s3" && !storage.aws_access_key_id !== !storage.aws_secret_access_key)
    throwInvalid("aws_access_key_id and aws_secret_access_key: expected both or neither");
  if (type !== "azure-blob") return;
  if (!["shared", "managed", "environment"].includes(String(mode)))
    throwInvalid("azure_auth_mode must be one of shared, managed, environment");
  if (mode === "shared" && !storage.azure_account_key) throwInvalid("azure_account_key is required");
  if (mode === "managed" && !storage.azure_client_id) throwInvalid("azure_client_id is required");
}
