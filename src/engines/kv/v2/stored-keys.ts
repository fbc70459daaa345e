// Reads and writes keys and their versions. The key's record holds small values, the newest and as many
// earlier ones as fit, so most writes are one record. Older values move to separate records and older infos
// to chunks, so the size of a write does not grow with the number of versions.
import { assert } from "#lib/base/assert.ts";
import { encodeBase64Url } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { bytesCodec, bytesRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { indexExpiry, unindexExpiry } from "./expiry-index.ts";
import { keyRecord, type StoredKey, withNewest } from "./key-record.ts";
import type { SecretKey } from "./secret-key.ts";
import { type VersionInfo, VersionInfos } from "./version-infos.ts";
import type { VersionValues } from "./version-values.ts";

/** Larger values get a separate record. */
const INLINE_BYTES = 4096;
/** Limits of what a key's record holds of earlier versions, since every write of the key writes it again. */
const EARLIER_BYTES = 2048;
const WRITERS_BYTES = 1280;
/** Infos in one chunk. The key's record holds at most twice as many. */
const CHUNK = 64;
const MAX_INFOS = 2 * CHUNK;
/** Versions that one write removes at most after `max_versions` was lowered. The next writes continue. */
const MAX_REMOVED_BY_WRITE = 256;

const valueRecord = bytesRecord("kv-version", 1);
const chunkRecord = bytesCodec<Uint8Array>("kv-infos", 1, {
  encode: (out, bytes) => out.raw(bytes),
  decode: (bytes) => bytes,
});

const KEYS = "k/";

/** Storage key of the key at `path`; for a folder, the prefix of its keys. */
export function keyPath(path: string): string {
  return KEYS + path;
}

export function readKey(storage: ReadStorageView, path: string): StoredKey | undefined {
  return storage.read(keyRecord, keyPath(path));
}

/** @param described result of `describeNewest`, if the caller has it */
export function writeKey(storage: StorageView, path: string, key: SecretKey, described?: JsonObject): void {
  storage.write(keyRecord, keyPath(path), withNewest(key, described));
  indexExpiry(storage, path, key);
}

/** `undefined`: the version does not exist or was removed. */
export function infoOf(storage: ReadStorageView, key: SecretKey, version: number): VersionInfo | undefined {
  if (version < key.oldestVersion || version > key.currentVersion) return undefined;
  return infosWith(storage, key, version).at(version);
}

/** Infos of all versions that are kept, in order. */
export function* allInfos(storage: ReadStorageView, key: SecretKey): Generator<[number, VersionInfo]> {
  for (let version = key.oldestVersion; version <= key.currentVersion;) {
    const infos = infosWith(storage, key, version).since(version);
    yield* infos;
    version = infos.from + infos.count;
  }
}

/** The value of a version that is not destroyed, as the bytes that were written. */
export function versionBytes(storage: ReadStorageView, key: SecretKey, version: number): Uint8Array {
  if (version === key.currentVersion && key.inline) return key.inline;
  const value = key.earlier.at(version) ?? storage.read(valueRecord, valuePath(key, version));
  assert(value, "a version that is not destroyed has a value");
  return value;
}

interface NewVersion {
  value: Uint8Array;
  /** The author, as JSON. */
  writer?: Uint8Array | undefined;
  info: VersionInfo;
  maxVersions: number;
}

/** Writes everything but the key's record. @returns the key with the new version, which the caller writes */
export function addVersion(storage: StorageView, key: SecretKey, added: NewVersion): SecretKey {
  const version = key.currentVersion + 1;
  const oldest = oldestAfter(key, added.maxVersions);
  const earlier = key.earlier.append(key.currentVersion, key.inline).since(oldest);
  removeVersions(storage, key, oldest);
  const isSmall = added.value.length <= INLINE_BYTES;
  if (!isSmall) storage.write(valueRecord, valuePath(key, version), added.value);
  const infos = key.infos.append(added.info).since(oldest);
  const writers = key.writers.append(version, added.writer);
  return {
    ...key,
    updatedMs: added.info.createdMs,
    currentVersion: version,
    oldestVersion: oldest,
    hasBeenFull: key.hasBeenFull || version >= added.maxVersions,
    infos: infos.count > MAX_INFOS ? moveChunk(storage, key, infos) : infos,
    inline: isSmall ? added.value : undefined,
    earlier: moveValues(storage, key, earlier),
    writers: writers.since(Math.max(oldest, writers.firstWithin(WRITERS_BYTES))),
  };
}

/** Moves values that no longer fit into the key's record to separate records. @returns the others */
function moveValues(storage: StorageView, key: SecretKey, values: VersionValues): VersionValues {
  const first = values.firstWithin(EARLIER_BYTES);
  for (let version = values.from; version < first; version++) {
    const value = values.at(version);
    if (value) storage.write(valueRecord, valuePath(key, version), value);
  }
  return values.since(first);
}

function oldestAfter(key: SecretKey, maxVersions: number): number {
  const wanted = key.currentVersion + 2 - maxVersions;
  return Math.max(key.oldestVersion, Math.min(wanted, key.oldestVersion + MAX_REMOVED_BY_WRITE));
}

function removeVersions(storage: StorageView, key: SecretKey, oldest: number): void {
  for (let version = key.oldestVersion; version < oldest; version++) {
    if (!holdsValue(key, version)) storage.delete(valuePath(key, version));
    const endsChunk = (version + 1) % CHUNK === 0 && version < key.infos.from;
    if (endsChunk) storage.delete(chunkPath(key, version));
  }
}

/** @returns the changed key, which the caller writes */
export function changeInfo(
  storage: StorageView,
  key: SecretKey,
  version: number,
  info: VersionInfo,
): SecretKey {
  if (key.infos.has(version)) return { ...key, infos: key.infos.with(version, info) };
  const infos = infosWith(storage, key, version).with(version, info);
  storage.write(chunkRecord, chunkPath(key, version), infos.bytes);
  return key;
}

/** Deletes the value of a version that is kept. @returns the changed key, which the caller writes */
export function removeValue(storage: StorageView, key: SecretKey, version: number): SecretKey {
  if (!holdsValue(key, version)) storage.delete(valuePath(key, version));
  else if (version === key.currentVersion) return { ...key, inline: undefined };
  else return { ...key, earlier: key.earlier.without(version) };
  return key;
}

function holdsValue(key: SecretKey, version: number): boolean {
  return version === key.currentVersion ? key.inline !== undefined : key.earlier.at(version) !== undefined;
}

/** Copies the separate records unchanged. @param to the same key with another ID */
export function copyVersions(
  from: ReadStorageView,
  key: SecretKey,
  storage: StorageView,
  to: SecretKey,
): void {
  for (let version = key.oldestVersion; version <= key.currentVersion; version++) {
    const value = from.get(valuePath(key, version));
    if (value) storage.put(valuePath(to, version), value);
    const infos = version < key.infos.from ? from.get(chunkPath(key, version)) : undefined;
    if (infos) storage.put(chunkPath(to, version), infos);
  }
}

/** Deletes a key with all its versions, whose number is limited. */
export function removeKey(storage: StorageView, path: string, key: SecretKey): void {
  removeVersions(storage, key, key.currentVersion + 1);
  unindexExpiry(storage, path, key);
  storage.delete(keyPath(path));
}

/** The infos that contain `version`. */
function infosWith(storage: ReadStorageView, key: SecretKey, version: number): VersionInfos {
  if (version >= key.infos.from) return key.infos;
  const bytes = storage.read(chunkRecord, chunkPath(key, version));
  assert(bytes, "infos of a version that is kept are kept");
  return new VersionInfos(version - (version % CHUNK), bytes);
}

/** Moves the oldest infos to a chunk. @returns the others */
function moveChunk(storage: StorageView, key: SecretKey, infos: VersionInfos): VersionInfos {
  const start = infos.from - (infos.from % CHUNK);
  const moved = infos.before(start + CHUNK);
  const padded = new Uint8Array(
    (infos.from - start) * (moved.bytes.length / moved.count) + moved.bytes.length,
  );
  padded.set(moved.bytes, padded.length - moved.bytes.length);
  storage.write(chunkRecord, chunkPath(key, infos.from), padded);
  return infos.since(start + CHUNK);
}

function valuePath(key: SecretKey, version: number): string {
  return `d/${encodeBase64Url(key.id)}/${version}`;
}

function chunkPath(key: SecretKey, version: number): string {
  return `d/${encodeBase64Url(key.id)}/i${Math.floor(version / CHUNK)}`;
}
