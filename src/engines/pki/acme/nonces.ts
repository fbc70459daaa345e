// Single-use ACME nonces (RFC 8555 §6.5). Any node creates them without a write and verifies them by their
// MAC. Only used ones are stored, until they expire.
import { utf8 } from "#lib/base/bytes.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { hmacOf } from "#lib/crypto/hash-function.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { nonceKey } from "./acme-config.ts";

const FOLDER = "acme/nonce/";
const LIFE_MS = 60 * 60_000;
const TIME_DIGITS = 12;
const RANDOM_BYTES = 12;
const PART = 500;

const usedRecord = jsonRecord<Record<string, never>>("pki-acme-nonce", 1);

/** @param nowMs log time, as below. "": ACME was never configured */
export function newNonce(cachedStorage: ReadStorageView, nowMs: number): string {
  const key = nonceKey(cachedStorage);
  if (!key) return "";
  const text = `${timeText(nowMs)}${secureRandom.bytes(RANDOM_BYTES).toHex()}`;
  return `${text}${codeOf(key, text)}`;
}

/** Begins each nonce, so that they sort by time. */
function timeText(ms: number): string {
  return Math.floor(ms).toString(16).padStart(TIME_DIGITS, "0");
}

function codeOf(key: Uint8Array, text: string): string {
  return Buffer.from(hmacOf("sha2-256", key, utf8(text)))
    .toString("hex")
    .slice(0, 32);
}

/** Consumes the nonce. @returns whether it was valid */
export function useNonce(
  cachedStorage: ReadStorageView,
  storage: StorageView,
  nonce: string,
  nowMs: number,
): boolean {
  const key = nonceKey(cachedStorage);
  const text = nonce.slice(0, TIME_DIGITS + 2 * RANDOM_BYTES);
  if (!key || !/^[0-9a-f]+$/.test(nonce) || !equalSecrets(codeOf(key, text), nonce.slice(text.length)))
    return false;
  if (Number.parseInt(text.slice(0, TIME_DIGITS), 16) < nowMs - LIFE_MS || storage.has(FOLDER + text))
    return false;
  storage.write(usedRecord, FOLDER + text, {});
  return true;
}

/** @returns whether there may be more */
export async function forgetNonces(storage: StorageView, nowMs: number): Promise<boolean> {
  const oldest = timeText(nowMs - LIFE_MS);
  const names = await storage.list(FOLDER, { limit: PART });
  const old = names.filter((name) => name < oldest);
  for (const name of old) storage.delete(FOLDER + name);
  return old.length === PART;
}
