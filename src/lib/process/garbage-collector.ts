// Runs V8's garbage collector where its own schedule is too late.
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Well below the 8 MiB or more that start a major collection in a server thread. */
const DEAD_BUFFER_BYTES = 3 * 1024 * 1024;

/** V8 lets the old generation grow to four times its live objects. 25 % costs no more time than 40. */
export const HEAP_GROWTH = "--heap-growing-percent=25";

let exposedGc: ((options?: { type: "minor" }) => void) | undefined;
/** The least memory outside this thread's heap since the last call that collected. */
let keptBytes = Number.POSITIVE_INFINITY;

/** On the command line, the flag would make Node recompile its own modules at every start. */
function gc(): NonNullable<typeof exposedGc> {
  if (exposedGc === undefined) setFlagsFromString("--expose-gc");
  exposedGc ??= runInNewContext("gc") as () => void;
  return exposedGc;
}

export function collectGarbage(): void {
  gc()();
}

/**
 * For loops that pass much data through short-lived buffers. Buffers do not fill the young generation, but
 * count toward the limit of the old one, so V8 would mark the whole heap for every 10 MiB. That takes longer
 * than the work itself, and a minor collection frees them too.
 *
 * Keep it off the path of ordinary requests: each call inflates V8's count of allocated bytes, which the
 * benchmarks compare.
 */
export function freeDeadBuffers(): void {
  const bytes = getHeapStatistics().external_memory;
  keptBytes = Math.min(keptBytes, bytes);
  if (bytes - keptBytes < DEAD_BUFFER_BYTES) return;
  gc()({ type: "minor" });
  keptBytes = getHeapStatistics().external_memory;
}

/**
 * Lets the heaps of all threads double between major collections, until disposed. The buffers of a restore
 * outlive minor collections, and would cause a major one for every 2 MiB: a third of its CPU time.
 */
export function relaxHeapGrowth(): Disposable {
  setFlagsFromString("--heap-growing-percent=100");
  return { [Symbol.dispose]: () => setFlagsFromString(HEAP_GROWTH) };
}
