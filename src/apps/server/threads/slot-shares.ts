// How many threads' slots for logins and outbound calls a request thread has (docs/decisions/threads.md).
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { ResourcePlan } from "../main/resource-plan.ts";

const CHECK_MS = 250;

export interface SlotSharesOptions {
  readonly plan: Pick<ResourcePlan, "requestThreads" | "initialThreads">;
  readonly threadIndex: number;
  /** Whether work waits for one of this thread's slots. */
  hasWaiters(): boolean;
}

/** The first thread also has the slots of the planned threads that do not run yet. */
export class SlotShares {
  readonly #options: SlotSharesOptions;
  #running: number;
  #stopWaiting: (() => void) | undefined;

  constructor(options: SlotSharesOptions) {
    this.#options = options;
    this.#running = options.plan.initialThreads;
  }

  get count(): number {
    const { plan, threadIndex } = this.#options;
    return threadIndex === 0 ? plan.requestThreads - this.#running + 1 : 1;
  }

  /** A burst stays on the thread that has accepted it, so that thread keeps its slots until none waits. */
  threadsChanged(running: number): void {
    this.#stopWaiting?.();
    this.#stopWaiting = alignedInterval(CHECK_MS, () => {
      if (this.#options.hasWaiters()) return;
      this.#running = running;
      this.#stopWaiting?.();
    });
  }
}
