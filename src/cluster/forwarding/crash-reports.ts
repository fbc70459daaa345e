// The nodes that have reported an exit because of their own error, in memory that all threads share.

/** Far more than can crash while one request waits. */
const SLOTS = 32;

/** Whether the node has reported a crash since this function was created. */
export type CrashWatch = () => boolean;

export class CrashReports {
  /** The number of reports, and then a ring of Raft IDs. */
  readonly #cells: BigInt64Array;

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new BigInt64Array(memory);
  }

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer((1 + SLOTS) * BigInt64Array.BYTES_PER_ELEMENT);
  }

  add(id: number): void {
    Atomics.store(this.#cells, slotOf(Number(Atomics.add(this.#cells, 0, 1n))), BigInt(id));
  }

  /** Earlier reports do not count, because the node may have restarted. */
  watch(id: number): CrashWatch {
    const from = this.#count;
    return () => {
      const to = this.#count;
      for (let report = Math.max(from, to - SLOTS); report < to; report++)
        if (Number(Atomics.load(this.#cells, slotOf(report))) === id) return true;
      return false;
    };
  }

  get #count(): number {
    return Number(Atomics.load(this.#cells, 0));
  }
}

function slotOf(report: number): number {
  return 1 + (report % SLOTS);
}
