// Wakes the log thread: a word of shared memory to block on. Half the latency of a port's event, which needs
// a turn of an event loop (measured: 30 µs against 50).

const RINGS = 0;

export class WakeSignal {
  readonly #words: Int32Array<SharedArrayBuffer>;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.#words = new Int32Array(memory);
  }

  get memory(): SharedArrayBuffer {
    return this.#words.buffer;
  }

  /** Changes with every ring. Read it before looking for work, so that a ring in between cancels the wait. */
  get rings(): number {
    return Atomics.load(this.#words, RINGS);
  }

  ring(): void {
    Atomics.add(this.#words, RINGS, 1);
    Atomics.notify(this.#words, RINGS);
  }

  /** Blocks until a ring since `rings` was read. `false` when `timeoutMs` passed first. */
  wait(rings: number, timeoutMs: number): boolean {
    return Atomics.wait(this.#words, RINGS, rings, timeoutMs) !== "timed-out";
  }
}
