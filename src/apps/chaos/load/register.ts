// A value that clients share. Values are unique within a load; 0 means absent.

export interface Register {
  readonly key: string;
  /** All values that were sent, whatever the outcome. */
  readonly values: number[];
  /** Set to have it replaced before it reaches the maximum number of writes. */
  isRetired?: boolean;
}

/**
 * A few registers at a time, each replaced after some writes, which keeps the linearizability search short.
 */
export class Registers<R extends Register> {
  readonly all: R[] = [];
  readonly #create: (index: number) => R;
  readonly #maxWrites: number;
  readonly #slots = new Map<number, R>();

  constructor(maxWrites: number, create: (index: number) => R) {
    this.#create = create;
    this.#maxWrites = maxWrites;
  }

  get current(): R[] {
    return [...this.#slots.values()];
  }

  at(slot: number): R {
    const current = this.#slots.get(slot);
    if (current && !current.isRetired && current.values.length < this.#maxWrites) return current;
    const fresh = this.#create(this.all.length);
    this.#slots.set(slot, fresh);
    this.all.push(fresh);
    return fresh;
  }
}
