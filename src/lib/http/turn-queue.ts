// Batches work until the end of an event loop turn. Requests are then read, served and written stage by
// stage, which keeps each stage's code in the CPU cache. Under load this nearly halves the time per request
// (Harizopoulos and Ailamaki, "A case for staged database systems").

export interface TurnQueueOptions<T> {
  /** `setImmediate` runs after all that was read in this turn, `process.nextTick` after the caller. */
  schedule(drain: () => void): void;
  /** Must not throw. */
  take(item: T): void;
  /** A turn takes `perTurn` items, or more if over `maxWaiting` would remain. Absent: all. */
  readonly pace?: { readonly perTurn: number; readonly maxWaiting: number };
}

export class TurnQueue<T> {
  readonly #options: TurnQueueOptions<T>;
  readonly #drain = (): void => this.#takeTurn();
  #waiting: T[] = [];

  constructor(options: TurnQueueOptions<T>) {
    this.#options = options;
  }

  add(item: T): void {
    if (this.#waiting.push(item) === 1) this.#options.schedule(this.#drain);
  }

  #takeTurn(): void {
    const { pace } = this.#options;
    const taken = this.#waiting;
    this.#waiting = pace ? taken.splice(Math.max(pace.perTurn, taken.length - pace.maxWaiting)) : [];
    if (this.#waiting.length > 0) this.#options.schedule(this.#drain);
    for (const item of taken) this.#options.take(item);
  }
}
