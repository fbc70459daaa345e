// RSA keys take most of the processor time of the tests that need some. So all cores of a process get the same ones in the same
// order, and no core gets one twice.
import { generateRsaOnPool, type RsaGenerator } from "#lib/crypto/rsa-generation.ts";

/** By their bits. */
const made = new Map<number, Promise<Uint8Array>[]>();
const counts = new WeakMap<object, Map<number, number>>();

/** @param owner the disk of the core: a restarted one goes on where it was */
export function rsaKeysFor(owner: object): RsaGenerator {
  const taken = counts.get(owner) ?? new Map<number, number>();
  counts.set(owner, taken);
  return async (bits) => {
    const at = taken.get(bits) ?? 0;
    taken.set(bits, at + 1);
    const keys = made.get(bits) ?? [];
    made.set(bits, keys);
    keys[at] ??= generateRsaOnPool(bits);
    // Whoever gets it may overwrite it with zeros.
    return Uint8Array.from(await keys[at]);
  };
}
