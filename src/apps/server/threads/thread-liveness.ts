// Detects request threads that no longer serve, so that a leader can hand over. Each request thread increases
// a counter in shared memory, and the consensus thread checks the counters at its ticks. A busy thread is no
// reason to hand over, because its clients would follow to the next leader. Neither is a pause of the whole
// process, which stops the ticks too.

import type { Hang } from "#cluster/membership/own-observation.ts";
import { MAX_REQUEST_THREADS } from "#config/max-threads.ts";
import { STALLED_WRITE_MS } from "#core/verification/conditions/node-rules.ts";
import { onThreadProgress } from "#lib/base/thread-progress.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

export const THREAD_LIVENESS_BYTES = MAX_REQUEST_THREADS * Int32Array.BYTES_PER_ELEMENT;
const BEAT_MS = 250;
/** A hang: one thread has made no progress for this long, which no request takes. */
const HANG_MS = 10_000;

/** Increases the counter of this thread for as long as the thread lives. @param thread its index */
export function reportLiveness(memory: SharedArrayBuffer, thread: number): void {
  const counts = new Int32Array(memory);
  const beat = (): void => void Atomics.add(counts, thread, 1);
  beat();
  onThreadProgress(beat);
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
   * @returns the longest time for which a thread has made no progress
   */
  tick(tickMs: number): number {
    let longest = 0;
    for (let thread = 0; thread < MAX_REQUEST_THREADS; thread++) {
      const count = Atomics.load(this.#counts, thread);
      if (count === 0) break;
      const quiet = count === this.#seen[thread] ? (this.#quietMs[thread] ?? 0) + tickMs : 0;
      this.#seen[thread] = count;
      this.#quietMs[thread] = quiet;
      longest = Math.max(longest, quiet);
    }
    return longest;
  }
}

/** Why this node should leave the leadership to a healthier one. @param quietMs from `LivenessWatch` */
export function requestFault(status: Pick<NodeStatus, "get">, quietMs: number): string | undefined {
  if (status.get("auditBlocked") > 0) return "the leader cannot write to any audit device";
  if (status.get("usesSavedConfig") === 1) return "the leader runs on its saved configuration";
  if (status.get("restoreWaits") > 0) return "the leader's disk has no room for a restore";
  return hangOf(status, quietMs) === "none" ? undefined : "a request thread of the leader hangs";
}

export function hangOf(status: Pick<NodeStatus, "get">, quietMs: number): Hang {
  if (quietMs < HANG_MS + status.get("slackMs")) return "none";
  return status.get("logWaitMs") >= STALLED_WRITE_MS ? "disk" : "thread";
}
