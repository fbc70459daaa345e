// Collects work of one turn of the event loop for its end. So requests are read, served and answered stage by
// stage, and the processor finds each stage's code in its caches. Under load this nearly halves the time of a
// request (Harizopoulos and Ailamaki, "A case for staged database systems").

export interface TurnQueueOptions<T> {
  /** `setImmediate` runs after all that was read in this turn, `process.nextTick` after the caller. */
  schedule(drain: () => void): void;
  /** Must not throw. */
  take(item: T): void;
}

export class TurnQueue<T> {
  readonly #options: TurnQueueOptions<T>;
  readonly #drain = (): void => this.#takeAll();
  #waiting: T[] = [];

  constructor(options: TurnQueueOptions<T>) {
    this.#options = options;
  }

  add(item: T): void {
    if (this.#waiting.push(item) === 1) this.#options.schedule(this.#drain);
  }

  #takeAll(): void {
    const taken = this.#waiting;
    this.#waiting = [];
    for (const item of taken) this.#options.take(item);
  }
}
