// Random bytes from the operating system. Small requests are cut from a pool, since one call to the generator
// costs more (4 µs) than encrypting a small record; bytes are zeroed in the pool once handed out.
import { randomFillSync } from "node:crypto";
import type { Random } from "#lib/base/random.ts";

const POOL_BYTES = 4096;
const pool = new Uint8Array(POOL_BYTES);
let used = POOL_BYTES;

/**
 * Random bytes in a dedicated buffer outside V8's heap, where the garbage collector would leave copies that
 * cannot be wiped. @throws if the operating system has no entropy
 */
export function randomBytes(length: number): Uint8Array {
  const bytes = new Uint8Array(new ArrayBuffer(length));
  fillRandom(bytes);
  return bytes;
}

export function fillRandom(target: Uint8Array): void {
  const length = target.length;
  if (length > POOL_BYTES / 8) {
    randomFillSync(target);
    return;
  }
  if (used + length > POOL_BYTES) {
    randomFillSync(pool);
    used = 0;
  }
  // Byte by byte: two views of the pool would cost more than the usual request, twelve bytes.
  for (let at = 0; at < length; at++) {
    target[at] = pool[used] as number;
    pool[used++] = 0;
  }
}

export const secureRandom: Random = { bytes: randomBytes };

/** A whole number in [0, bound), for bounds up to 2^48. */
export function randomBelow(bound: number): number {
  const view = new DataView(randomBytes(6).buffer);
  const bits48 = view.getUint16(0) * 2 ** 32 + view.getUint32(2);
  return Math.floor((bits48 / 2 ** 48) * bound);
}
