// One line of an admission queue: decides who is next, and who cannot be served in time.
import { ABANDONED, type QueueName, type Refusal } from "./queue-observer.ts";

export interface Waiter {
  readonly sinceMs: number;
  /** How much longer the caller waits; 0 once it has left. */
  remainingMs(): number;
  start(): void;
  reject(refusal: Refusal): void;
}

export interface LineRules {
  readonly name: QueueName;
  /** Absent: work waits as long as its caller. */
  readonly maxWaitMs?: number;
  /** Once the oldest has waited this long, the newest goes first. */
  readonly inOrderMs?: number;
  /** Absent: only memory and time limit the line. */
  readonly maxLength?: number;
}

/** For work that has not begun. Vault's Go client waits 60 s, and must learn that nothing was executed. */
export const MAX_WAIT_MS = 50_000;
export const SWEEP_MS = 250;
const RATE_WINDOW_MS = 5000;
/** A burst begins slowly, with handshakes and compilation, so a lower rate predicts nothing. */
const MIN_STARTS_PER_MS = 0.08;
/** Until a line has lasted, it admits at least this many, or what this multiple of its rate could serve. */
const EARLY = { minLength: MIN_STARTS_PER_MS * MAX_WAIT_MS, speedup: 2 };
/** In a fast line, single callers leave for other reasons than its length. */
const MANY_LEAVERS = 4;

export class WaitingLine {
  running = 0;
  readonly #rules: LineRules;
  /** Oldest first. */
  #waiters: Waiter[] = [];
  #order: "oldest-first" | "newest-first" = "oldest-first";
  /** Since the last sweep that followed a start. */
  #recent = { started: 0, left: 0 };
  #window: { readonly sinceMs: number; started: number };
  /** Measured under a lasting backlog. Without one, the rate shows the demand instead of the capacity. */
  #startsPerMs: number | undefined;
  #earlyCapacity = Number.POSITIVE_INFINITY;

  constructor(rules: LineRules, nowMs: number) {
    this.#rules = rules;
    this.#window = { sinceMs: nowMs, started: 0 };
  }

  get queue(): QueueName {
    return this.#rules.name;
  }

  get length(): number {
    return this.#waiters.length;
  }

  /** Why a further waiter would not start in time. */
  get lateness(): Refusal | undefined {
    const { maxWaitMs } = this.#rules;
    if (maxWaitMs === undefined || this.length < this.#capacity(maxWaitMs)) return undefined;
    const detail = `the ${this.length} requests ahead would take more than ${maxWaitMs / 1000} s`;
    return { reason: "backlog", detail };
  }

  /** Estimates how long a further waiter would wait. */
  backlogMs(nowMs: number): number {
    return Math.max(this.#ageMs(nowMs), this.length / Math.max(MIN_STARTS_PER_MS, this.#rate(nowMs)));
  }

  #capacity(maxWaitMs: number): number {
    const { maxLength = Number.POSITIVE_INFINITY } = this.#rules;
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
    const isAwaited = waiter !== undefined && waiter.remainingMs() > 0;
    this.#recent[isAwaited ? "started" : "left"]++;
    if (isAwaited) waiter.start();
    else waiter?.reject(ABANDONED);
  }

  rejectNewest(refusal: Refusal): void {
    this.#waiters.pop()?.reject(refusal);
  }

  /** Rejects waiters before their time is up, so that they learn that nothing was executed. */
  sweep(nowMs: number): void {
    const { maxWaitMs = Number.POSITIVE_INFINITY, inOrderMs = maxWaitMs } = this.#rules;
    this.#waiters = this.#waiters.filter((waiter) => {
      const waitedMs = nowMs - waiter.sinceMs;
      if (waitedMs < SWEEP_MS || (waitedMs < maxWaitMs && waiter.remainingMs() > 2 * SWEEP_MS)) return true;
      const detail = `the request has waited for ${Math.ceil(waitedMs / 1000)} s`;
      waiter.reject({ reason: waiter.remainingMs() > 0 ? "timeout" : "abandoned", detail });
      this.#recent.left++;
      return false;
    });
    // While callers give up, the oldest are about to, and work on them would be wasted.
    const { started, left } = this.#recent;
    const isTooLong = left >= Math.min(MANY_LEAVERS, started || 1) || this.#ageMs(nowMs) >= inOrderMs;
    this.#order = isTooLong ? "newest-first" : "oldest-first";
    if (started > 0) this.#recent = { started: 0, left: 0 };
    if (Number.isFinite(maxWaitMs)) this.#measure(nowMs, maxWaitMs);
  }

  #rate(nowMs: number): number {
    return this.#window.started / Math.max(1, nowMs - this.#window.sinceMs);
  }

  #measure(nowMs: number, maxWaitMs: number): void {
    const { sinceMs } = this.#window;
    const rate = this.#rate(nowMs);
    this.#earlyCapacity = Math.max(EARLY.minLength, EARLY.speedup * rate * maxWaitMs);
    if (nowMs - sinceMs < RATE_WINDOW_MS) return;
    const isBacklogged = this.#ageMs(nowMs) >= 2 * RATE_WINDOW_MS;
    this.#startsPerMs = isBacklogged ? Math.max(MIN_STARTS_PER_MS, rate) : undefined;
    this.#window = { sinceMs: nowMs, started: 0 };
    if (!isBacklogged) return;
    // Those that joined before the rate was known need not wait for their timeout either.
    const reason = this.lateness;
    if (reason !== undefined)
      for (const waiter of this.#waiters.splice(this.#capacity(maxWaitMs))) waiter.reject(reason);
  }

  #ageMs(nowMs: number): number {
    return nowMs - (this.#waiters[0]?.sinceMs ?? nowMs);
  }
}
