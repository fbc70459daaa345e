// Schedules a node's requests to the shared store: one read at a time, and retries while the store is
// unreachable. After each response, the node's `work` runs.
import type { Clock } from "#lib/base/clock.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import { ConfirmedWrites } from "./confirmed-writes.ts";
import { type LeaseTimes, leaseTimesOf, type SharedStore } from "./shared-store.ts";
import { StoreHealth, type StoreHealthOptions } from "./store-health.ts";

export interface StoreAccessOptions extends Omit<StoreHealthOptions, "faultOf"> {
  readonly store: SharedStore;
  readonly clock: Clock;
  readonly pause: (ms: number) => Promise<void>;
  /** Processes the results, as after any other input. */
  readonly work: () => void;
  /** Called for invalid data in the store or a broken invariant: the process must exit. */
  readonly fail: (error: unknown) => void;
}

const REPEAT_MS = 50;

export class StoreAccess {
  readonly store: SharedStore;
  readonly writes: ConfirmedWrites;
  readonly health: StoreHealth;
  readonly #options: StoreAccessOptions;
  #isReading = false;
  #polledAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: StoreAccessOptions) {
    const { store, clock } = options;
    this.#options = options;
    this.store = store;
    this.health = new StoreHealth({ ...options, faultOf: (error) => store.faultOf(error) });
    this.writes = new ConfirmedWrites({
      store,
      nowMs: () => clock.monotonicMs(),
      responded: () => this.health.written(),
      mayRepeat: (error, sinceMs) => this.#mayRepeat(error, sinceMs),
    });
  }

  get leaseTimes(): LeaseTimes {
    return leaseTimesOf(this.store);
  }

  nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  isPollDue(everyMs: number): boolean {
    return !this.#isReading && this.nowMs() >= this.#polledAtMs + everyMs;
  }

  pollNow(): void {
    this.#polledAtMs = Number.NEGATIVE_INFINITY;
  }

  pollLater(): void {
    this.#polledAtMs = this.nowMs();
  }

  /** Waits for a request to the store. No other poll is due before `take` was called. */
  request<T>(question: Promise<T>, take: (response: T) => void): void {
    this.#isReading = true;
    const done = (response: T): void => {
      this.#isReading = false;
      this.health.responded();
      take(response);
    };
    const failed = (error: unknown): void => {
      if (error instanceof UnknownFormatError) throw error;
      this.#isReading = false;
      this.pollLater();
      this.health.failed(error);
    };
    this.after(question.then(done, failed));
  }

  /** Calls `work` after `step`, which must not reject. */
  after(step: Promise<unknown>): void {
    step.then(this.#options.work).catch(this.#options.fail);
  }

  /** Retrying is pointless once the lease has expired. */
  async #mayRepeat(error: unknown, sinceMs: number): Promise<boolean> {
    this.health.failed(error);
    await this.#options.pause(REPEAT_MS);
    return this.nowMs() - sinceMs < this.leaseTimes.durationMs;
  }
}
