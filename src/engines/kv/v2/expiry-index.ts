// The index of secrets that have `expires_at` in their custom metadata. An entry holds the secret's path at
// `x/<stage>/<seconds>/<digest>`, so each stage is sorted by time, and the longest path still fits. Earlier
// releases do not maintain the index, so an entry may be stale, and its readers compare it with the secret.
import { encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { SecretKey } from "./secret-key.ts";
import { isGone } from "./version-infos.ts";

export const EXPIRY_INDEX = "x/";
/** Named after the last event that was sent. Their names sort the most urgent first. */
export const STAGES = ["expired", "expiring", "pending"] as const;
export type Stage = (typeof STAGES)[number];

export interface ExpiryEntry {
  readonly stage: Stage;
  /** Unix time. */
  readonly seconds: number;
  readonly path: string;
}

const entryRecord = bytesRecord("kv-expiry", 1);
const MEMBER = Buffer.from('"expires_at"');
/** Enough for the year 9999. */
const DIGITS = 12;
const DIGEST_BYTES = 18;

/** The value of `expires_at`. Every write calls this, so other metadata is not parsed. */
export function expiryText({ settings: { customMetadata } }: SecretKey): string | undefined {
  if (!customMetadata) return undefined;
  const { buffer, byteOffset, length } = customMetadata.bytes;
  if (!Buffer.from(buffer, byteOffset, length).includes(MEMBER)) return undefined;
  return (customMetadata.parse() as { expires_at?: string }).expires_at;
}

/** Unix time; `undefined`: `expires_at` is absent or not a time. A date lasts until its end in UTC. */
export function expirySeconds(key: SecretKey): number | undefined {
  const text = expiryText(key);
  const timeMs = text ? parseRfc3339(text.replace(/^\d{4}-\d\d-\d\d$/, "$&T23:59:59Z")) : undefined;
  return timeMs === undefined ? undefined : Math.max(0, Math.floor(timeMs / 1000));
}

/** A secret whose current version is deleted is out of use, and gets no notices. */
export function isRetired({ currentVersion, infos }: SecretKey, nowMs: number): boolean {
  return currentVersion > 0 && isGone(infos.at(currentVersion), nowMs);
}

/** Call with every write of a key. */
export function indexExpiry(storage: StorageView, path: string, key: SecretKey): void {
  const seconds = expirySeconds(key);
  if (seconds === undefined) return;
  if (isRetired(key, storage.nowMs)) unindexExpiry(storage, path, key);
  else addEntry(storage, path, seconds);
}

/** Call before a key is deleted or its `expires_at` changes. */
export function unindexExpiry(storage: StorageView, path: string, key: SecretKey): void {
  const seconds = expirySeconds(key);
  if (seconds !== undefined) for (const stage of STAGES) deleteEntry(storage, { stage, seconds, path });
}

export function isIndexed(storage: ReadStorageView, path: string, seconds: number): boolean {
  return STAGES.some((stage) => storage.has(keyOf({ stage, seconds, path })));
}

/** An existing entry keeps its stage, so that no event is repeated. */
export function addEntry(storage: StorageView, path: string, seconds: number): void {
  if (!isIndexed(storage, path, seconds)) writeEntry(storage, { stage: "pending", seconds, path });
}

export function writeEntry(storage: StorageView, entry: ExpiryEntry): void {
  storage.write(entryRecord, keyOf(entry), utf8(entry.path));
}

export function deleteEntry(storage: StorageView, entry: ExpiryEntry): void {
  storage.delete(keyOf(entry));
}

/** The earliest entries of a stage. */
export async function firstEntries(storage: ReadStorageView, stage: Stage, limit: number) {
  const names = await storage.scan(`${EXPIRY_INDEX}${stage}/`, { after: "", limit });
  return names.flatMap((name) => entryAt(storage, `${stage}/${name}`) ?? []);
}

/** @param name below `EXPIRY_INDEX` @returns undefined if it was deleted after it was listed */
export function entryAt(storage: ReadStorageView, name: string): ExpiryEntry | undefined {
  const [stage, seconds] = name.split("/");
  const path = storage.read(entryRecord, EXPIRY_INDEX + name);
  return path && { stage: stage as Stage, seconds: Number(seconds), path: utf8Text(path) };
}

function keyOf({ stage, seconds, path }: ExpiryEntry): string {
  const digest = encodeBase64Url(sha256(path).subarray(0, DIGEST_BYTES));
  return `${EXPIRY_INDEX}${stage}/${String(seconds).padStart(DIGITS, "0")}/${digest}`;
}
