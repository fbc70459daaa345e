// Returns a thread's memory to the system once after each load. An idle thread allocates too little to
// trigger a collection, and V8's own memory reducer is off (bin/coffer), since it would also run between
// requests.
import { getHeapStatistics } from "node:v8";

const PERIOD_MS = 30_000;
/** Shares of a core in one period. */
const BUSY = 0.05;
const QUIET = 0.03;
/** A load that recurs every minute would only allocate the memory again. */
const QUIET_PERIODS = 2;
/** The collection blocks the thread for about a millisecond per MiB. */
const MAX_HEAP_BYTES = 192 * 1024 * 1024;

export class LoadHistory {
  #hadLoad = false;
  #quietPeriods = 0;

  /** @param cpuShare of the period that has just passed @returns whether to collect now */
  add(cpuShare: number): boolean {
    this.#hadLoad ||= cpuShare >= BUSY;
    this.#quietPeriods = cpuShare < QUIET ? this.#quietPeriods + 1 : 0;
    if (!this.#hadLoad || this.#quietPeriods < QUIET_PERIODS) return false;
    this.#hadLoad = false;
    return true;
  }
}

/** The timer belongs to the thread, and does not keep it alive. */
export function collectWhenIdle(): void {
  const history = new LoadHistory();
  let beforeMs = cpuMs();
  setInterval(() => {
    const nowMs = cpuMs();
    const isDue = history.add((nowMs - beforeMs) / PERIOD_MS);
    beforeMs = nowMs;
    // After a failure, the memory just stays allocated.
    if (isDue && getHeapStatistics().used_heap_size <= MAX_HEAP_BYTES) collect().catch(() => {});
  }, PERIOD_MS).unref();
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Unlike `gc()`, this needs no V8 flag, and it also shrinks the heap. The session opens no port. */
async function collect(): Promise<void> {
  const { Session } = await import("node:inspector/promises");
  const session = new Session();
  session.connect();
  try {
    await session.post("HeapProfiler.collectGarbage");
  } finally {
    // Disconnecting inside the inspector's own callback would deadlock.
    setImmediate(() => session.disconnect());
  }
}
