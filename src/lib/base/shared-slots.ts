// Slots shared by all threads, granted in order: each `take` draws a ticket and waits for enough releases.
const DRAWN = 0;
const GIVEN_BACK = 1;
const SLOTS = 2;
const WORDS = 3;

export class SharedSlots {
  readonly #words: Int32Array;

  /** @param memory created by `forSlots` on one thread and passed to the others */
  constructor(memory: SharedArrayBuffer) {
    this.#words = new Int32Array(memory);
  }

  static forSlots(count: number): SharedArrayBuffer {
    const memory = new SharedArrayBuffer(WORDS * Int32Array.BYTES_PER_ELEMENT);
    new Int32Array(memory)[SLOTS] = count;
    return memory;
  }

  async run<T>(work: () => Promise<T>): Promise<T> {
    await this.take();
    try {
      return await work();
    } finally {
      this.give();
    }
  }

  /** Resolves when a slot is taken. Give it back with `give`. */
  async take(): Promise<void> {
    const number = Atomics.add(this.#words, DRAWN, 1);
    for (;;) {
      const givenBack = Atomics.load(this.#words, GIVEN_BACK);
      // The counters overflow after 2^31, but their difference stays right.
      if (((number - givenBack) | 0) < Atomics.load(this.#words, SLOTS)) return;
      await Atomics.waitAsync(this.#words, GIVEN_BACK, givenBack).value;
    }
  }

  give(): void {
    Atomics.add(this.#words, GIVEN_BACK, 1);
    Atomics.notify(this.#words, GIVEN_BACK);
  }
}
