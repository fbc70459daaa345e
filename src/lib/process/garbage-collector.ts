// Runs V8's garbage collector where its own schedule is too late.
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

/** Well below the 8 MiB or more that start a major collection in a server thread. */
const DEAD_BUFFER_BYTES = 3 * 1024 * 1024;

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
