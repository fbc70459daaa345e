// A key of kv v2 with its settings, versions and small values. All of that is one record: reading the newest
// value is one read, and adding a version is one write.

import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { WallTime } from "#lib/base/clock.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import { type VersionInfo, VersionInfos } from "./version-infos.ts";
import { VersionValues } from "./version-values.ts";

export interface KeySettings {
  /** Applies where it is larger than the mount's. */
  maxVersions: number;
  casRequired: boolean;
  /** 0: the mount's. */
  deleteAfterSeconds: number;
  metadataCasRequired: boolean;
  /** A JSON object of strings; undefined: none. */
  customMetadata: RawJson | undefined;
}

export interface SecretKey {
  /** Part of the storage keys of its versions. A later key at the same path has another id. */
  id: Uint8Array;
  settings: KeySettings;
  /** Number of changes of the settings. */
  metadataVersion: number;
  createdMs: number;
  updatedMs: number;
  /** 0: no version was written yet. */
  currentVersion: number;
  /** The first version that is still kept; initially 1. */
  oldestVersion: number;
  /** The key has had as many versions as it keeps. */
  hasBeenFull: boolean;
  /** Infos of the newest versions. Older ones are separate records. */
  infos: VersionInfos;
  /** Bytes of the newest value; undefined: destroyed, or in a separate record. */
  inline: Uint8Array | undefined;
  /** Small values of earlier versions. The others are separate records, or destroyed. */
  earlier: VersionValues;
  /** The author of each recent version as JSON, if known. */
  writers: VersionValues;
  /** The authors of deletions, as a JSON object by version. Empty: none. */
  deleters: RawJson;
}

export const ID_BYTES = 12;
export const NOTHING = new RawJson(EMPTY_BYTES);

export function newSecretKey(id: Uint8Array, nowMs: number): SecretKey {
  return {
    id,
    settings: {
      maxVersions: 0,
      casRequired: false,
      deleteAfterSeconds: 0,
      metadataCasRequired: false,
      customMetadata: undefined,
    },
    metadataVersion: 0,
    createdMs: nowMs,
    updatedMs: nowMs,
    currentVersion: 0,
    oldestVersion: 1,
    hasBeenFull: false,
    infos: VersionInfos.none,
    inline: undefined,
    earlier: VersionValues.none,
    writers: VersionValues.none,
    deleters: NOTHING,
  };
}

export function describeVersion(
  key: SecretKey,
  version: number,
  info: VersionInfo,
  time: WallTime,
): JsonObject {
  return {
    created_time: formatRfc3339(info.createdMs),
    custom_metadata: key.settings.customMetadata ?? null,
    deletion_time: deletionTime(info, time),
    destroyed: info.isDestroyed,
    version,
  };
}

/** "" when it has none. */
export function deletionTime({ deletionMs }: VersionInfo, time: WallTime): string {
  return deletionMs === 0 ? "" : formatRfc3339(time.wallOf(deletionMs));
}

/** Limited because every write of the key rewrites its record. */
const MAX_DELETERS = 16;

export function authorOf({ caller }: Pick<WriteCall, "caller">, operation: string): JsonObject | undefined {
  if (!caller) return undefined;
  const { displayName: actor, entityId } = caller;
  return { actor, operation, ...(entityId && { client_id: entityId }) };
}

export function deletersOf({ deleters }: SecretKey): Readonly<Record<string, JsonObject>> {
  return deleters.bytes.length === 0 ? {} : (deleters.parse() as Record<string, JsonObject>);
}

/** @param author undefined: the version is not deleted any more */
export function withDeleter(key: SecretKey, version: number, author: JsonObject | undefined): SecretKey {
  const { [version]: _, ...others } = deletersOf(key);
  const known = Object.entries(others).filter(([other]) => Number(other) >= key.oldestVersion);
  if (author) known.push([String(version), author]);
  const kept = Object.fromEntries(known.slice(-MAX_DELETERS));
  return { ...key, deleters: new RawJson(known.length === 0 ? new Uint8Array(0) : encodeJson(kept)) };
}
