import { ByteReader } from "#lib/base/byte-reader.ts";
import { bytesCodec, jsonRecord } from "#sdk/logical/record.ts";
import type { ListOptions, ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { keyRecord, readVersions, writeVersions } from "./key-record.ts";
import type { KeyMaterial, KeyVersion } from "./key-settings.ts";
import type { TransitKey } from "./transit-key.ts";

/** A version with certificates takes up to 28 KiB: a chunk is less than half of a log entry. */
const CHUNK_VERSIONS = 16;

/**
 * The archive holds old versions, so that the key's record stays small. A chunk has versions n+1 … n+16 and
 * is written when the last of them leaves the key's record. Later it changes only when versions are trimmed,
 * or when an imported public key gets its private key.
 */
const chunkRecord = bytesCodec<readonly KeyVersion[]>("transit-versions", 1, {
  encode: writeVersions,
  decode: (content) => readVersions(new ByteReader(content)),
});

/** Number of versions in a key's record above which the oldest are archived. */
const MAX_RECENT = 2 * CHUNK_VERSIONS;
const KEYS = "key/";
/** Names of keys with automatic rotation, which is the only list that the periodic task reads. */
export const ROTATING_KEYS = "rotating/";
const rotatingRecord = jsonRecord<Record<string, never>>("transit-rotating", 1);

function keyPath(name: string): string {
  return KEYS + name;
}

export function readKey(cachedStorage: ReadStorageView, name: string): TransitKey | undefined {
  return cachedStorage.read(keyRecord, keyPath(name));
}

export function writeKey(cachedStorage: StorageView, key: TransitKey): void {
  const wasRotating = isRotating(readKey(cachedStorage, key.name));
  cachedStorage.write(keyRecord, keyPath(key.name), key);
  if (isRotating(key) === wasRotating) return;
  if (wasRotating) cachedStorage.delete(ROTATING_KEYS + key.name);
  else cachedStorage.write(rotatingRecord, ROTATING_KEYS + key.name, {});
}

function isRotating(key: TransitKey | undefined): boolean {
  return key !== undefined && key.settings.autoRotateSeconds > 0;
}

export function listKeys(cachedStorage: ReadStorageView, options: ListOptions): Promise<string[]> {
  return cachedStorage.list(KEYS, options);
}

export function deleteKey(cachedStorage: StorageView, key: TransitKey): void {
  const range = { from: key.settings.minAvailable, to: key.archived };
  trimArchive(cachedStorage, key.name, range, key.archived + 1);
  cachedStorage.delete(keyPath(key.name));
  if (isRotating(key)) cachedStorage.delete(ROTATING_KEYS + key.name);
}

/** `undefined`: the version does not exist or was deleted. */
export function findVersion(
  cachedStorage: ReadStorageView,
  key: TransitKey,
  number: number,
): KeyVersion | undefined {
  if (number > key.archived) return key.recent[number - (key.recent[0]?.number ?? 1)];
  return number < 1 ? undefined : readArchived(cachedStorage, key.name, number);
}

/** All versions from the minimum for decryption on. */
export function usableVersions(cachedStorage: ReadStorageView, key: TransitKey): KeyVersion[] {
  const versions: KeyVersion[] = [];
  for (let number = Math.max(1, key.settings.minDecryption); number <= key.latest; number++) {
    const version = findVersion(cachedStorage, key, number);
    if (version) versions.push(version);
  }
  return versions;
}

export interface NewVersion {
  material: KeyMaterial;
  hmacKey: Uint8Array;
  createdMs: number;
}

/** Adds a version to a key and archives the oldest ones when there are many. The caller writes the key. */
export function withVersion(cachedStorage: StorageView, key: TransitKey, added: NewVersion): TransitKey {
  const number = key.latest + 1;
  const version: KeyVersion = {
    number,
    createdMs: added.createdMs,
    hmacKey: added.hmacKey,
    ...added.material,
    certificateChain: "",
  };
  return archiveOldest(cachedStorage, { ...key, latest: number, recent: [...key.recent, version] });
}

/** Only whole chunks are archived, so each is written once. */
export function archiveOldest(cachedStorage: StorageView, key: TransitKey): TransitKey {
  let { archived, recent } = key;
  while (recent.length > MAX_RECENT) {
    const end = archived - (archived % CHUNK_VERSIONS) + CHUNK_VERSIONS;
    const leaving = recent.filter(({ number }) => number <= end);
    if (leaving.length > 0) writeArchived(cachedStorage, key.name, leaving);
    recent = recent.slice(leaving.length);
    archived = end;
  }
  return { ...key, archived, recent };
}

/** Changes a version, and writes it when it is archived. @returns the changed key */
export function withChanged(cachedStorage: StorageView, key: TransitKey, changed: KeyVersion): TransitKey {
  if (changed.number <= key.archived) {
    replaceArchived(cachedStorage, key.name, changed);
    return key;
  }
  const recent = key.recent.map((version) => (version.number === changed.number ? changed : version));
  return { ...key, recent };
}

/** Deletes the versions before `minAvailable` from the archive. @returns the changed key */
export function trimmed(cachedStorage: StorageView, key: TransitKey, minAvailable: number): TransitKey {
  trimArchive(cachedStorage, key.name, { from: key.settings.minAvailable, to: key.archived }, minAvailable);
  const recent = key.recent.filter(({ number }) => number >= minAvailable);
  return { ...key, recent, settings: { ...key.settings, minAvailable } };
}

function chunkOf(version: number): number {
  return Math.floor((version - 1) / CHUNK_VERSIONS);
}

function chunkKey(name: string, chunk: number): string {
  return `archive/${name}/${chunk}`;
}

function readArchived(cachedStorage: ReadStorageView, name: string, version: number): KeyVersion | undefined {
  const chunk = cachedStorage.read(chunkRecord, chunkKey(name, chunkOf(version)));
  return chunk?.find(({ number }) => number === version);
}

/** @param versions all available versions of one chunk, at least one */
function writeArchived(cachedStorage: StorageView, name: string, versions: readonly KeyVersion[]): void {
  cachedStorage.write(chunkRecord, chunkKey(name, chunkOf(versions[0]?.number ?? 1)), versions);
}

function replaceArchived(cachedStorage: StorageView, name: string, version: KeyVersion): void {
  const key = chunkKey(name, chunkOf(version.number));
  const chunk = cachedStorage.read(chunkRecord, key) ?? [];
  const changed = chunk.map((old) => (old.number === version.number ? version : old));
  cachedStorage.write(chunkRecord, key, changed);
}

interface ArchivedRange {
  /** The oldest available version; 0 or 1: from the first on. */
  from: number;
  /** The newest archived version; 0: none. */
  to: number;
}

function trimArchive(
  cachedStorage: StorageView,
  name: string,
  { from, to }: ArchivedRange,
  keepFrom: number,
): void {
  for (let chunk = chunkOf(Math.max(1, from)); chunk * CHUNK_VERSIONS < Math.min(to, keepFrom - 1); chunk++) {
    const key = chunkKey(name, chunk);
    const left = (cachedStorage.read(chunkRecord, key) ?? []).filter(({ number }) => number >= keepFrom);
    if (left.length === 0) cachedStorage.delete(key);
    else cachedStorage.write(chunkRecord, key, left);
  }
}
