// An incremental hash of a set of records: the lanes of the elements' hashes, added modulo 2^32. It detects
// records that LevelDB lost or resurrected. It does not protect against an attacker who can choose records;
// the barrier does.
import { setUint32At, uint32At } from "#lib/base/bytes.ts";
import { ELEMENT_BYTES } from "./stored-value.ts";

const LANES = ELEMENT_BYTES / 4;

export class SetHash {
  readonly #lanes = new Uint32Array(LANES);

  static decode(bytes: Uint8Array): SetHash {
    const hash = new SetHash();
    hash.#move(bytes, 1);
    return hash;
  }

  add(element: Uint8Array): void {
    this.#move(element, 1);
  }

  remove(element: Uint8Array): void {
    this.#move(element, -1);
  }

  encode(): Uint8Array {
    const bytes = new Uint8Array(ELEMENT_BYTES);
    this.#lanes.forEach((lane, at) => {
      setUint32At(bytes, at * 4, lane);
    });
    return bytes;
  }

  equals(other: SetHash): boolean {
    return this.#lanes.every((lane, at) => lane === other.#lanes[at]);
  }

  #move(element: Uint8Array, sign: 1 | -1): void {
    for (let at = 0; at < LANES; at++) {
      this.#lanes[at] = ((this.#lanes[at] ?? 0) + sign * uint32At(element, at * 4)) >>> 0;
    }
  }
}
