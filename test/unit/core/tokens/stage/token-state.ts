// Reads and changes stored tokens, for states that requests reach only in a race or on an earlier release.
import assert from "node:assert/strict";
import { type TokenEntry, tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

export async function transact<T>(
  core: TestCore,
  work: (transaction: Transaction) => T | Promise<T>,
): Promise<T> {
  core.thread.cache.refresh();
  const { result } = await core.node.turns.during(core.thread.transactor.run(work));
  core.thread.cache.refresh();
  return result;
}

export function nameOf(core: TestCore, id: string): string {
  return core.thread.idHasher.nameOf(utf8(id));
}

export function presented(id: string) {
  return { token: Secret.ofText(id), connection: { remoteAddress: "127.0.0.1", remotePort: 40_000 } };
}

export function principalOf(core: TestCore, id: string) {
  core.thread.cache.refresh();
  return core.thread.tokens.identify(presented(id), core.clock.logTimeMs());
}

/** Leaves the indexes unchanged. A member that is `undefined` is removed. */
export function rewrite(
  core: TestCore,
  id: string,
  changes: { [Key in keyof TokenEntry]?: unknown },
): Promise<void> {
  return transact(core, (transaction) => {
    const key = tokenKey(nameOf(core, id));
    const entry = transaction.read(tokenRecord, key);
    assert.ok(entry);
    transaction.write(tokenRecord, key, { ...entry, ...changes } as TokenEntry);
  });
}

export async function finishJobs(core: TestCore): Promise<void> {
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("job/").length === 0, "the jobs are done");
  await core.stopLeaderTasks();
}
