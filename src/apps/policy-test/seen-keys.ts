// Remembers millions of keys in fixed memory. After a failover, a standby sends a request again under the
// same ID, so its copies can be in the logs of different nodes, any distance apart.
import { sha256 } from "#lib/crypto/sha256.ts";

/** 32 MiB. A 2 GB log has about a million requests. */
const SLOTS = 2 ** 22;
const MAX_PROBES = 64;

export class SeenKeys {
  readonly #fingerprints = new BigUint64Array(SLOTS);

  /** @returns whether the key is new. A full table forgets keys, which can only count a request twice. */
  add(key: string): boolean {
    const { slot, fingerprint } = this.#placeOf(key);
    const isNew = this.#fingerprints[slot] !== fingerprint;
    this.#fingerprints[slot] = fingerprint;
    return isNew;
  }

  has(key: string): boolean {
    const { slot, fingerprint } = this.#placeOf(key);
    return this.#fingerprints[slot] === fingerprint;
  }

  #placeOf(key: string): { slot: number; fingerprint: bigint } {
    const { buffer, byteOffset } = sha256(key);
    const hash = new DataView(buffer, byteOffset);
    const fingerprint = hash.getBigUint64(0) | 1n;
    let slot = hash.getUint32(8) % SLOTS;
    for (let probe = 0; probe < MAX_PROBES; probe++, slot = (slot + 1) % SLOTS)
      if (this.#fingerprints[slot] === fingerprint || this.#fingerprints[slot] === 0n) break;
    return { slot, fingerprint };
  }
}
