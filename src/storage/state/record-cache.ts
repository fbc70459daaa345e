// Versions and hash shares of recently used records, so that checking and applying a write of such a key
// reads nothing. Equals the store's content plus writes in flight; bounded, oldest evicted first. Records
// change in place: a new object for each write would be most of the garbage in the old generation.
import type { StateStore } from "./applied-state.ts";
import { ELEMENT_BYTES, storedElement, storedVersion } from "./stored-value.ts";

/** Each takes 400 bytes. */
const MAX_KNOWN = 8192;
/** Of all keys, since one can be 32 KiB long. */
const MAX_CHARACTERS = MAX_KNOWN * 512;

export interface RecentRecord {
  /** 0: the record does not exist. */
  readonly version: number;
  /** The record's share of the set hash, while it exists. */
  readonly element: Uint8Array;
}

class Known implements RecentRecord {
  version = 0;
  readonly element = new Uint8Array(ELEMENT_BYTES);
}

export class RecordCache {
  readonly #store: Pick<StateStore, "getRaw">;
  readonly #known = new Map<string, Known>();
  #characters = 0;

  constructor(store: Pick<StateStore, "getRaw">) {
    this.#store = store;
  }

  /** Valid until the next change of `key`. */
  of(key: string): RecentRecord {
    return this.#known.get(key) ?? this.#read(key);
  }

  /** The result of an applied write of `key`. */
  put(key: string, version: number, element: Uint8Array): void {
    const known = this.#known.get(key) ?? this.#add(key);
    known.version = version;
    known.element.set(element);
  }

  drop(key: string): void {
    const known = this.#known.get(key) ?? this.#add(key);
    known.version = 0;
  }

  /** Call once the store holds all puts and deletes. Only then may they be evicted. */
  written(): void {
    for (const oldest of this.#known.keys()) {
      if (this.#known.size <= MAX_KNOWN && this.#characters <= MAX_CHARACTERS) break;
      this.#known.delete(oldest);
      this.#characters -= oldest.length;
    }
  }

  #read(key: string): Known {
    const bytes = this.#store.getRaw(key);
    // Only writes evict entries, so checks alone must not grow the cache without bound.
    const hasRoom = this.#known.size < 2 * MAX_KNOWN && this.#characters < 2 * MAX_CHARACTERS;
    const known = hasRoom ? this.#add(key) : new Known();
    if (bytes) {
      known.version = storedVersion(bytes);
      known.element.set(storedElement(bytes));
    }
    return known;
  }

  #add(key: string): Known {
    const known = new Known();
    this.#known.set(key, known);
    this.#characters += key.length;
    return known;
  }
}
