// Detects that a request thread limits its node, so that further threads would help.
import { readFileSync } from "node:fs";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import type { QueueName } from "#lib/queues/queue-observer.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";

const CHECK_MS = 250;
/** Shorter peaks are over before a new thread has loaded its code. */
const SUSTAINED_MS = 1000;
const BUSY_SHARE = 0.7;
/** Of its active time. A thread that waits longer for a core shows that the host has none to spare. */
const STARVED_SHARE = 0.25;
/** Each thread has its own slots in these. */
const THREAD_QUEUES: readonly QueueName[] = ["login", "login_forwarding", "outbound", "large_response"];
/** A standby's thread reaches only one thread of the leader, which so many pending requests keep busy. */
const BUSY_FORWARDS = 8;
/** Idle clients never move, so they must spread well before a thread reaches its limit of subscribers. */
const MANY_CONNECTIONS = 2048;

export interface ThreadLoad {
  /** Totals of the event loop, in milliseconds. */
  loop(): { readonly active: number; readonly idle: number };
  /** The total time for which the thread was ready to run, but had no core. */
  starvedMs(): number;
  hasBacklog(): boolean;
}

export class ThreadDemand {
  readonly #load: ThreadLoad;
  #last: ReturnType<ThreadLoad["loop"]>;
  #busySince: (ReturnType<ThreadLoad["loop"]> & { readonly starvedMs: number }) | undefined;

  constructor(load: ThreadLoad) {
    this.#load = load;
    this.#last = load.loop();
  }

  /** Called periodically. @returns whether the node needs more threads */
  check(): boolean {
    const last = this.#last;
    const now = this.#load.loop();
    this.#last = now;
    const share = (now.active - last.active) / (now.active + now.idle - last.active - last.idle);
    if (!(share >= BUSY_SHARE || this.#load.hasBacklog())) {
      this.#busySince = undefined;
      return false;
    }
    this.#busySince ??= { ...now, starvedMs: this.#load.starvedMs() };
    const since = this.#busySince;
    const activeMs = now.active - since.active;
    const totalMs = activeMs + now.idle - since.idle;
    if (totalMs < SUSTAINED_MS) return false;
    this.#busySince = undefined;
    // A thread with time to spare lacks slots, and more threads bring those even without a free core.
    if (activeMs < BUSY_SHARE * totalMs) return true;
    return this.#load.starvedMs() - since.starvedMs <= STARVED_SHARE * activeMs;
  }
}

export interface DemandWatchOptions {
  readonly queues: Pick<QueueHost, "lines">;
  pendingForwards(): number;
  connectionsPerThread(): number;
  onDemand(): void;
}

/** @returns a function that stops the watch */
export function watchDemand(options: DemandWatchOptions): () => void {
  const { queues, pendingForwards, connectionsPerThread, onDemand } = options;
  const demand = new ThreadDemand({
    loop: () => performance.eventLoopUtilization(),
    starvedMs,
    hasBacklog: () =>
      pendingForwards() >= BUSY_FORWARDS ||
      connectionsPerThread() >= MANY_CONNECTIONS ||
      waitsForThreadSlots(queues),
  });
  return alignedInterval(CHECK_MS, () => {
    if (demand.check()) onDemand();
  });
}

export function waitsForThreadSlots({ lines }: Pick<QueueHost, "lines">): boolean {
  return lines.values().some(({ queue, length }) => length > 0 && THREAD_QUEUES.includes(queue));
}

function starvedMs(): number {
  try {
    return Number(readFileSync("/proc/thread-self/schedstat", "latin1").split(" ")[1] ?? 0) / 1e6;
  } catch {
    // Without the scheduler's statistics, cores count as available.
    return 0;
  }
}
