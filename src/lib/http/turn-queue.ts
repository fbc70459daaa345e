// Batches work until the end of an event loop turn. Requests are then read, served and written stage by
// stage, which keeps each stage's code in the CPU cache. Under load this nearly halves the time per request
// (Harizopoulos and Ailamaki, "A case for staged database systems").

export interface TurnQueueOptions<T> {
  /** `setImmediate` runs after all that was read in this turn, `process.nextTick` after the caller. */
  schedule(drain: () => void): void;
  /** Must not throw. */
  take(item: T): void;
  /** Absent: a turn takes all items. */
  readonly pace?: Pace;
}

/**
 * A turn ends after `perTurn` items or `turnMs`, unless over `maxWaiting` would remain. If other work has
 * made the queue wait for longer, it gets as much time, or it would fall behind.
 */
interface Pace {
  readonly perTurn: number;
  readonly turnMs: number;
  readonly maxWaiting: number;
  monotonicMs(): number;
}

export class TurnQueue<T> {
  readonly #options: TurnQueueOptions<T>;
  readonly #drain = (): void => this.#takeTurn();
  #waiting: T[] = [];
  /** When the last turn ended, if it left items behind. */
  #interruptedAtMs: number | undefined;

  constructor(options: TurnQueueOptions<T>) {
    this.#options = options;
  }

  get isBehind(): boolean {
    return this.#interruptedAtMs !== undefined;
  }

  add(item: T): void {
    if (this.#waiting.push(item) === 1) this.#options.schedule(this.#drain);
  }

  #takeTurn(): void {
    const { pace, schedule, take } = this.#options;
    const due = this.#waiting;
    this.#waiting = [];
    const nowMs = pace?.monotonicMs() ?? 0;
    const endMs = nowMs + Math.max(pace?.turnMs ?? 0, nowMs - (this.#interruptedAtMs ?? nowMs));
    this.#interruptedAtMs = undefined;
    let count = 0;
    for (const item of due) {
      take(item);
      count++;
      if (!pace || count === due.length || due.length - count > pace.maxWaiting) continue;
      if (count < pace.perTurn && pace.monotonicMs() < endMs) continue;
      if (this.#waiting.length === 0) schedule(this.#drain);
      this.#waiting = due.slice(count).concat(this.#waiting);
      this.#interruptedAtMs = pace.monotonicMs();
      return;
    }
  }
}
