// Detects request threads that no longer serve, so that a leader can hand over. Each request thread increases
// a counter in shared memory, and the consensus thread checks the counters at its ticks. One busy thread
// among several is no stall: otherwise a client's large request could move the leadership. A pause of the
// whole process is none either, since it stops the ticks too.
import { MAX_REQUEST_THREADS } from "#config/max-threads.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";

export const THREAD_LIVENESS_BYTES = MAX_REQUEST_THREADS * Int32Array.BYTES_PER_ELEMENT;
const BEAT_MS = 250;
/** A stall: no request thread has made progress for this long. */
const STALL_MS = 1000;
/** A hang: one thread has made no progress for this long, which no request takes. */
const HANG_MS = 10_000;

/** Increases the counter of this thread for as long as the thread lives. @param thread its index */
export function reportLiveness(memory: SharedArrayBuffer, thread: number): void {
  const counts = new Int32Array(memory);
  const beat = (): void => void Atomics.add(counts, thread, 1);
  beat();
  alignedInterval(BEAT_MS, beat);
}

export class LivenessWatch {
  readonly #counts: Int32Array;
  readonly #seen = new Int32Array(MAX_REQUEST_THREADS);
  readonly #quietMs = new Int32Array(MAX_REQUEST_THREADS);

  constructor(memory: SharedArrayBuffer) {
    this.#counts = new Int32Array(memory);
  }

  /**
   * Called once a tick. Threads that have not started do not count. @param tickMs the time between two ticks
   * @returns whether requests stall
   */
  tick(tickMs: number): boolean {
    let shortest = Number.POSITIVE_INFINITY;
    let longest = 0;
    for (let thread = 0; thread < MAX_REQUEST_THREADS; thread++) {
      const count = Atomics.load(this.#counts, thread);
      if (count === 0) break;
      const quiet = count === this.#seen[thread] ? (this.#quietMs[thread] ?? 0) + tickMs : 0;
      this.#seen[thread] = count;
      this.#quietMs[thread] = quiet;
      shortest = Math.min(shortest, quiet);
      longest = Math.max(longest, quiet);
    }
    const hasStarted = shortest !== Number.POSITIVE_INFINITY;
    return hasStarted && (shortest >= STALL_MS || longest >= HANG_MS);
  }
}
