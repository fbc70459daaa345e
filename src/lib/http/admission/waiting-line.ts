// One line of an admission queue: decides who is next, and who cannot be served in time.

export interface Waiter {
  readonly sinceMs: number;
  /** How much longer the caller waits; 0 once it has left. */
  remainingMs(): number;
  start(): void;
  reject(reason: string): void;
}

export interface LineRules {
  readonly maxWaitMs: number;
  /** Once the oldest has waited this long, the newest goes first. */
  readonly inOrderMs: number;
  /** Absent: only memory and time limit the line. */
  readonly maxLength?: number;
}

export const SWEEP_MS = 250;
const RATE_WINDOW_MS = 5000;
/** A burst begins slowly, with handshakes and compilation, so a lower rate predicts nothing. */
const MIN_STARTS_PER_MS = 0.08;
/** Until a line has lasted, it admits at least this many, or what this multiple of its rate could serve. */
const EARLY = { minLength: 4000, speedup: 2 };
/** Single callers leave for other reasons than the length of the line. */
const MANY_LEAVERS = 4;

export class WaitingLine {
  running = 0;
  readonly #rules: LineRules;
  /** Oldest first. */
  #waiters: Waiter[] = [];
  #order: "oldest-first" | "newest-first" = "oldest-first";
  #window: { readonly sinceMs: number; started: number };
  /** Measured under a lasting backlog. Without one, the rate shows the demand instead of the capacity. */
  #startsPerMs: number | undefined;
  #earlyCapacity = Number.POSITIVE_INFINITY;

  constructor(rules: LineRules, nowMs: number) {
    this.#rules = rules;
    this.#window = { sinceMs: nowMs, started: 0 };
  }

  get length(): number {
    return this.#waiters.length;
  }

  /** Why a further waiter would not start in time. */
  get lateness(): string | undefined {
    if (this.length < this.#capacity) return undefined;
    return `the ${this.length} requests ahead would take more than ${this.#rules.maxWaitMs / 1000} s`;
  }

  get #capacity(): number {
    const { maxWaitMs, maxLength = Number.POSITIVE_INFINITY } = this.#rules;
    const inTime = this.#startsPerMs === undefined ? this.#earlyCapacity : this.#startsPerMs * maxWaitMs;
    return Math.min(maxLength, Math.ceil(inTime));
  }

  add(waiter: Waiter): void {
    if (this.#waiters.push(waiter) > 1) return;
    this.#window = { sinceMs: waiter.sinceMs, started: 0 };
    this.#startsPerMs = undefined;
  }

  startNext(): void {
    this.#window.started++;
    const waiter = this.#order === "oldest-first" ? this.#waiters.shift() : this.#waiters.pop();
    if (waiter?.remainingMs()) waiter.start();
    else waiter?.reject("the client is no longer waiting");
  }

  /** Rejects waiters before their time is up, so that they learn that nothing was executed. */
  sweep(nowMs: number): void {
    const { maxWaitMs, inOrderMs } = this.#rules;
    const before = this.length;
    this.#waiters = this.#waiters.filter((waiter) => {
      const waitedMs = nowMs - waiter.sinceMs;
      if (waitedMs < SWEEP_MS || (waitedMs < maxWaitMs && waiter.remainingMs() > 2 * SWEEP_MS)) return true;
      waiter.reject(`the request has waited for ${Math.ceil(waitedMs / 1000)} s`);
      return false;
    });
    // While callers give up, the oldest are about to, and work on them would be wasted.
    const isTooLong = before - this.length >= MANY_LEAVERS || this.#ageMs(nowMs) >= inOrderMs;
    this.#order = isTooLong ? "newest-first" : "oldest-first";
    this.#measure(nowMs);
  }

  #measure(nowMs: number): void {
    const { sinceMs, started } = this.#window;
    const rate = started / Math.max(1, nowMs - sinceMs);
    this.#earlyCapacity = Math.max(EARLY.minLength, EARLY.speedup * rate * this.#rules.maxWaitMs);
    if (nowMs - sinceMs < RATE_WINDOW_MS) return;
    const isBacklogged = this.#ageMs(nowMs) >= 2 * RATE_WINDOW_MS;
    this.#startsPerMs = isBacklogged ? Math.max(MIN_STARTS_PER_MS, rate) : undefined;
    this.#window = { sinceMs: nowMs, started: 0 };
    if (!isBacklogged) return;
    // Those that joined before the rate was known need not wait for their timeout either.
    const reason = this.lateness;
    if (reason !== undefined)
      for (const waiter of this.#waiters.splice(this.#capacity)) waiter.reject(reason);
  }

  #ageMs(nowMs: number): number {
    return nowMs - (this.#waiters[0]?.sinceMs ?? nowMs);
  }
}
