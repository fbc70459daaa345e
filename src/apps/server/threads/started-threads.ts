// How many request threads read the state. They start in the order of their indexes, and run until the node
// stops (docs/decisions/threads.md).

export class StartedThreads {
  /** Those beyond the first. */
  readonly #further: Int32Array;

  static memory(): SharedArrayBuffer {
    return new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  }

  constructor(memory: SharedArrayBuffer) {
    this.#further = new Int32Array(memory);
  }

  get count(): number {
    return 1 + Atomics.load(this.#further, 0);
  }

  /** Must precede the thread's opening of the state, so that it is told of every later replacement. */
  add(): void {
    Atomics.add(this.#further, 0, 1);
  }
}
