// Lets one thread wait for a cell of shared memory to change. The writing thread must notify.

export class CellWaiters {
  readonly #cells: BigInt64Array;
  readonly #at: number;
  readonly #waiting = new Set<() => void>();
  #isListening = false;

  constructor(cells: BigInt64Array, at: number) {
    this.#cells = cells;
    this.#at = at;
  }

  /**
   * Resolves when the cell differs from `seen`, or `signal` aborts; occasionally sooner. Does not keep the
   * thread alive.
   */
  wait(seen: bigint, signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      if (signal.aborted || Atomics.load(this.#cells, this.#at) !== seen) {
        resolve();
        return;
      }
      const done = (): void => {
        this.#waiting.delete(done);
        signal.removeEventListener("abort", done);
        resolve();
      };
      this.#waiting.add(done);
      signal.addEventListener("abort", done);
      this.#listen(seen);
    });
  }

  /** All callers share one `Atomics.waitAsync`, since it cannot be canceled. */
  async #listen(seen: bigint): Promise<void> {
    if (this.#isListening) return;
    this.#isListening = true;
    await Atomics.waitAsync(this.#cells, this.#at, seen).value;
    this.#isListening = false;
    for (const done of [...this.#waiting]) done();
  }
}
