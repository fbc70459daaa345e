// Ensures that the reads of a transaction come from one applied state. Work runs on the live state first,
// which is cheapest, and again on a snapshot if its reads may span a write that no commit would detect.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { KvReader, KvStore } from "#storage/kv-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { Transaction } from "./transaction.ts";

export interface ApplyProgress {
  appliedIndex(): number;
  /** Whether the store may already show entries after the applied index. */
  isApplying(): boolean;
}

export function applyProgressOf(status: Pick<NodeStatus, "get">): ApplyProgress {
  return { appliedIndex: () => status.get("appliedIndex"), isApplying: () => status.get("applying") === 1 };
}

/** One run of some work. */
export interface Reading {
  readonly transaction: Transaction;
  /** The applied index before its first read. */
  readonly startedAt: number;
}

/** Whether the reads may span states: there were several, and a log entry was applied meanwhile. */
export function mayBeInconsistent(progress: ApplyProgress, { transaction, startedAt }: Reading): boolean {
  if (transaction.reads <= 1) return false;
  // In this order, because the index advances before the flag is cleared.
  if (progress.isApplying() && !transaction.confirmsReads()) return true;
  return progress.appliedIndex() !== startedAt;
}

/**
 * @param again starts a second run, which reads from `snapshot`
 * @returns the run whose transaction may be committed @throws errors of `work`, from consistent reads
 */
export async function runConsistently<Run extends Reading, T>(
  state: ApplyProgress & { readonly store: KvStore },
  first: Run,
  work: (run: Run) => MaybePromise<T>,
  again: (snapshot: KvReader) => Run,
): Promise<{ readonly run: Run; readonly result: T }> {
  const { transaction } = first;
  try {
    const result = await work(first);
    // A commit checks all reads, except listings.
    const isChecked = transaction.hasWrites && !transaction.needsConsistentLists;
    if (isChecked || !mayBeInconsistent(state, first)) return { run: first, result };
  } catch (error) {
    // An unrelated write must not repeat a slow external call.
    const isExternal = error instanceof VaultError && error.code === "upstream_failed";
    if (!mayBeInconsistent(state, first) || (isExternal && transaction.confirmsReads())) throw error;
  }
  // Closed before the commit, because an open snapshot makes every write more expensive.
  await using snapshot = await state.store.snapshot();
  const run = again(snapshot);
  const result = await work(run);
  run.transaction.continueOn(state.store);
  return { run, result };
}
