// Loads the engines of all mounts once the node is unsealed: no request waits for code, and a server whose
// files are replaced by an upgrade serves its mounts until it starts again.
import type { Mounts } from "#core/mounts/mounts.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { Transaction } from "#core/state/transaction.ts";
import { alignedInterval } from "#raft/grpc/aligned-interval.ts";

const CHECK_INTERVAL_MS = 250;

/** @returns ends it early */
export function loadMountedEngines(
  thread: Pick<CoreResources, "barrier" | "cache" | "logTimeMs" | "store">,
  mounts: Pick<Mounts, "whoseEngine">,
): () => void {
  const end = alignedInterval(CHECK_INTERVAL_MS, () => {
    if (thread.barrier.isSealed) return;
    end();
    thread.cache.refresh();
    const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
    // Sealed again, or a record that cannot be read: requests load what they need, or report it.
    mounts.whoseEngine(transaction, () => true).catch(() => {});
  });
  return end;
}
