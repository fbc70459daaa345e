// Converts readings of a clock to ticks. Time that was not counted while the process was stopped is a gap,
// not ticks: it proves nothing about the other nodes.

export type Elapsed = { readonly kind: "ticks"; readonly count: number } | { readonly kind: "gap" };

export class TickCounter {
  readonly #tickMs: number;
  #countedMs: number;
  /** When the next reading for a tick is due. */
  #dueMs: number;

  constructor(tickMs: number, nowMs: number) {
    this.#tickMs = tickMs;
    this.#countedMs = nowMs;
    this.#dueMs = nowMs + tickMs;
  }

  /** How long the next tick has been overdue. */
  latenessMs(nowMs: number): number {
    return Math.max(0, nowMs - this.#dueMs);
  }

  get dueMs(): number {
    return this.#dueMs;
  }

  /** When this many more ticks will have passed. */
  timeAfter(ticks: number): number {
    return this.#countedMs + ticks * this.#tickMs;
  }

  /** Moves the next reading. An overdue one stays, or the input that ends a pause would hide the pause. */
  sleepUntil(dueMs: number, nowMs: number): void {
    if (this.#dueMs > nowMs) this.#dueMs = Math.max(dueMs, nowMs);
  }

  /** Counts elapsed ticks between calls of `advance`, which alone reports gaps. */
  passed(nowMs: number, mostTicks: number): number {
    const count = Math.max(0, Math.floor((nowMs - this.#countedMs) / this.#tickMs));
    if (this.#isGap(nowMs, mostTicks)) return 0;
    this.#countedMs += count * this.#tickMs;
    return count;
  }

  /** @param mostTicks a reading that is overdue by more than this indicates a gap */
  advance(nowMs: number, mostTicks: number): Elapsed {
    const count = Math.floor((nowMs - this.#countedMs) / this.#tickMs);
    if (this.#isGap(nowMs, mostTicks)) {
      this.#countedMs = nowMs;
      this.#dueMs = nowMs + this.#tickMs;
      return { kind: "gap" };
    }
    // The remainder of a tick is kept, so that a timer that fires a little late does not slow time down.
    this.#countedMs += Math.max(0, count) * this.#tickMs;
    this.#dueMs = nowMs + this.#tickMs;
    return { kind: "ticks", count: Math.max(0, count) };
  }

  #isGap(nowMs: number, mostTicks: number): boolean {
    return nowMs - this.#dueMs > mostTicks * this.#tickMs;
  }
}
