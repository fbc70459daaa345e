// Reads the storage of a mount from this node's own state, which may be a little behind on a standby.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { type MountEntry, storedAt } from "#core/state/mount-entry.ts";
import { viewsOfMount } from "#core/state/mount-view.ts";
import { Transaction } from "#core/state/transaction.ts";

export type LocalMountDependencies = Pick<CoreResources, "store" | "barrier" | "cache" | "logTimeMs">;

/** Reading throws a VaultError while the node is sealed. */
export function localMountData(thread: LocalMountDependencies, mount: MountEntry) {
  const transaction = new Transaction({ ...thread, nowMs: thread.logTimeMs() });
  return viewsOfMount(transaction, storedAt(mount), thread.cache);
}
