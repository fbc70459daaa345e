// Whether an operator has paused the leader's background work. Earlier releases ignore the record.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { PAUSED_KEY } from "#storage/snapshot/restore-progress.ts";
import type { CoreThread } from "./core-thread.ts";
import type { Transaction } from "./transaction.ts";

export function isPaused({ status, store }: Pick<CoreThread, "status" | "store">): boolean {
  return status.get("pausedAtStart") === 1 || store.get(PAUSED_KEY) !== undefined;
}

/** @returns wall time; `undefined` unless the command has paused the cluster */
export function pausedSinceMs(store: KvReader): number | undefined {
  const stored = store.get(PAUSED_KEY);
  return stored && Number(utf8Text(stored.value));
}

/** Not encrypted, because the record outlasts a restore that replaces the keys. */
export function writePause(transaction: Transaction): void {
  if (transaction.has(PAUSED_KEY)) return;
  transaction.putPlain(PAUSED_KEY, utf8(String(Math.round(transaction.wallOf(transaction.nowMs)))));
}
