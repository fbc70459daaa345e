import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { SecretMetadata } from "#sdk/logical/searched-names.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { isRetired } from "./expiry-index.ts";
import { keySettings } from "./metadata-change.ts";
import { deletersOf, deletionTime, type SecretKey } from "./secret-key.ts";
import { allInfos, infoOf, readKey } from "./stored-keys.ts";

export function describeKey(storage: ReadStorageView, key: SecretKey): JsonObject {
  const { settings } = key;
  const versions: Record<string, JsonObject> = {};
  const deleters = deletersOf(key);
  const lastUpdatedBy = lastAuthorOf(key);
  for (const [version, info] of allInfos(storage, key)) {
    const writer = key.writers.at(version);
    versions[version] = {
      ...(writer && { created_by: new RawJson(writer) }),
      created_time: formatRfc3339(info.createdMs),
      deleted_by: deleters[version] ?? null,
      deletion_time: deletionTime(info, storage),
      destroyed: info.isDestroyed,
    };
  }
  return {
    ...keySettings.describe(settings),
    created_time: formatRfc3339(key.createdMs),
    current_metadata_version: key.metadataVersion,
    current_version: key.currentVersion,
    ...customOf(key),
    ...(lastUpdatedBy && { last_updated_by: lastUpdatedBy }),
    // As in Vault, 0 until the key has had as many versions as it keeps.
    oldest_version: key.hasBeenFull ? key.oldestVersion : 0,
    updated_time: formatRfc3339(key.updatedMs),
    versions,
  };
}

export function customOf({ settings }: SecretKey): JsonObject {
  return { custom_metadata: settings.customMetadata ?? null };
}

function lastAuthorOf(key: SecretKey): JsonObject | RawJson | undefined {
  const newest = key.writers.at(key.currentVersion);
  return deletersOf(key)[key.currentVersion] ?? (newest && new RawJson(newest));
}

/** As in Vault, deleting a version does not change `updated_time`. */
function timeOfLastChange(storage: ReadStorageView, key: SecretKey): number {
  if (!deletersOf(key)[key.currentVersion]) return key.updatedMs;
  return Math.max(key.updatedMs, storage.wallOf(infoOf(storage, key, key.currentVersion)?.deletionMs ?? 0));
}

/** `undefined` after a metadata change or a destroy, which record no author. */
function authorOfLastChange(storage: ReadStorageView, key: SecretKey): JsonObject | RawJson | undefined {
  const [, info] = [...allInfos(storage, key)].at(-1) ?? [];
  if (!info || info.isDestroyed) return undefined;
  const changedMs = timeOfLastChange(storage, key);
  return changedMs === info.createdMs || changedMs === storage.wallOf(info.deletionMs)
    ? lastAuthorOf(key)
    : undefined;
}

export function metadataOf(storage: ReadStorageView, path: string): SecretMetadata | undefined {
  const key = readKey(storage, path);
  return (
    key && {
      custom: key.settings.customMetadata,
      changedMs: timeOfLastChange(storage, key),
      changedBy: () => authorOfLastChange(storage, key),
      currentVersion: () => describeCurrentVersion(storage, key),
      isDeleted: (nowMs) => isRetired(key, nowMs),
    }
  );
}

function describeCurrentVersion(storage: ReadStorageView, key: SecretKey): JsonObject {
  const info = infoOf(storage, key, key.currentVersion);
  return {
    current_version: key.currentVersion,
    deletion_time: info ? deletionTime(info, storage) : "",
    destroyed: info?.isDestroyed === true,
  };
}
