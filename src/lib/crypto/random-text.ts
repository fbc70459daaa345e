import { randomInt, randomUUID } from "node:crypto";
import { fillRandom } from "./secure-random.ts";

const BASE62 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
// 248 = 4 × 62: bytes from 248 on are discarded so that every letter is equally likely.
const MAX_FAIR_BYTE = 248;

/** `length` letters of base62, each equally likely. */
export function randomBase62(length: number): string {
  // A string built letter by letter would take 32 bytes for each.
  const letters = Buffer.alloc(length);
  let made = 0;
  while (made < length) {
    const random = letters.subarray(made);
    fillRandom(random);
    for (const byte of random) {
      if (byte < MAX_FAIR_BYTE) letters[made++] = BASE62.charCodeAt(byte % 62);
    }
  }
  return letters.toString("latin1");
}

/** A version 4 UUID (RFC 9562 §5.4). */
export function randomUuid(): string {
  return randomUUID();
}

/** From 0 to below `limit`, each equally likely. @throws RangeError when `limit` is not above 0 */
export function randomBelow(limit: number): number {
  return randomInt(limit);
}
