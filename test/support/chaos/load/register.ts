// A register that clients share, and what each of them knows of it. Values are unique in a run; 0: absent.

/** The content that a client saw last. */
export interface Seen {
  readonly value: number;
  readonly version: number;
}

export class Register {
  readonly key: string;
  /** Sent, whatever became of them. */
  readonly values: number[] = [];
  readonly seen = new Map<number, Seen>();
  /** Value by version, as clients were told. */
  readonly acknowledged = new Map<number, number>();
  readonly rejected = new Set<number>();

  constructor(key: string) {
    this.key = key;
  }
}

/** A few at a time, each replaced after so many writes: the search for an order of all operations stays short. */
export class Registers {
  readonly all: Register[] = [];
  readonly #name: string;
  readonly #mostWrites: number;
  readonly #slots: Register[] = [];

  constructor(name: string, mostWrites: number) {
    this.#name = name;
    this.#mostWrites = mostWrites;
  }

  at(slot: number): Register {
    const current = this.#slots[slot];
    if (current && current.values.length < this.#mostWrites) return current;
    const fresh = new Register(`${this.#name}-${this.all.length}`);
    this.#slots[slot] = fresh;
    this.all.push(fresh);
    return fresh;
  }
}
