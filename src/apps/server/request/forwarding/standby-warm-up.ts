// A standby also runs some of the requests that it forwards, and discards the result. So its caches are
// filled and its code is compiled when it becomes the leader.
import type { Clock } from "#lib/base/clock.ts";
import type { Request } from "#sdk/logical/request.ts";
import { sizeOf } from "../large-bodies.ts";

export interface StandbyWarmUpOptions {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Runs the request without effects. */
  readonly warmUp: (request: Request) => Promise<void>;
}

/** Often enough to stay warm, too rarely to cost noticeable time. */
const EVERY_MS = 50;
const MAX_BYTES = 16 * 1024;

export class StandbyWarmUp {
  readonly #options: StandbyWarmUpOptions;
  #lastMs = Number.NEGATIVE_INFINITY;
  #isInProgress = false;

  constructor(options: StandbyWarmUpOptions) {
    this.#options = options;
  }

  /** `request` is on its way to the leader. */
  consider(request: Request): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (this.#isInProgress || nowMs - this.#lastMs < EVERY_MS) return;
    // A batch may take seconds, during which this thread could neither serve nor forward another request.
    if (sizeOf(request) > MAX_BYTES) return;
    this.#lastMs = nowMs;
    this.#isInProgress = true;
    // The client gets any error from the leader.
    setImmediate(() => {
      const done = (): void => {
        this.#isInProgress = false;
      };
      this.#options.warmUp(request).then(done, done);
    });
  }
}
