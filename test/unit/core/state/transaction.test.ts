import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import { runConsistently } from "#core/state/consistent-reads.ts";
import { writeLeaseQuotas } from "#core/state/lease-quotas.ts";
import { namesUnder } from "#core/state/name-lists.ts";
import { Proposer } from "#core/state/proposer.ts";
import { StateCache } from "#core/state/state-cache.ts";
import { STEP_BYTES, Transaction } from "#core/state/transaction.ts";
import { Transactor } from "#core/state/transactor.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { ChangeRingReader } from "#storage/shared/change-ring.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { transact } from "../tokens/stage/token-state.ts";

const record = jsonRecord<number>("count", 1);
const [A, B] = ["core/a", "core/b"];

/** `A` is stored, and `B` is not. */
async function aStore() {
  const core = await aCore();
  const set = (value: number) => transact(core, (transaction) => transaction.write(record, A, value));
  await set(1);
  const begin = () =>
    new Transaction({ store: core.store, barrier: core.thread.barrier, nowMs: 0, clockOffsetMs: () => 5 });
  const commit = async (transaction: Transaction) => {
    transaction.write(record, B, 1);
    return (await core.consensus.propose(transaction.proposal(core.node.nextId()))).kind;
  };
  return { core, set, begin, commit };
}

test("every read but a peek makes a later change a conflict", async () => {
  const { set, begin, commit } = await aStore();
  for (const read of ["read", "readOnce", "has", "requireUnchanged", "touch", "peek"] as const) {
    const transaction = begin();
    if (read === "read" || read === "readOnce" || read === "peek") transaction[read](record, A);
    else transaction[read](A);
    assert.equal(transaction.confirmsReads(), true);
    await set(2);
    assert.deepEqual(
      [transaction.confirmsReads(), await commit(transaction)],
      read === "peek" ? [true, "committed"] : [false, "conflict"],
      read,
    );
  }
});

test("a record that was read in two versions is a conflict, even if the later one is current", async () => {
  const { set, begin, commit } = await aStore();
  const transaction = begin();
  transaction.readOnce(record, A);
  await set(2);
  assert.equal(transaction.readOnce(record, A), 2);
  assert.equal(await commit(transaction), "conflict");
});

test("reads see the transaction's own writes, and a touched record does not count as written", async () => {
  const transaction = (await aStore()).begin();
  for (const key of [A, B]) transaction.touch(key);
  assert.deepEqual(
    [transaction.hasWrites, transaction.writtenKeys, transaction.readOnce(record, B)],
    [true, [], undefined],
  );
  transaction.delete(A);
  transaction.write(record, B, 2);
  assert.deepEqual([transaction.has(A), transaction.has(B), transaction.read(record, B)], [false, true, 2]);
  assert.deepEqual([transaction.writtenKeys, transaction.wallOf(7)], [[A, B], 2]);
});

test("a step is full by the size of its latest writes", async () => {
  const transaction = (await aStore()).begin();
  const isFullWith = (bytes: number) => {
    transaction.put(A, new Uint8Array(bytes - A.length));
    return transaction.isStepFull;
  };
  assert.deepEqual([STEP_BYTES - 1, STEP_BYTES, STEP_BYTES - 1].map(isFullWith), [false, true, false]);
});

test("the cache drops its records after a restore, or when it is shrunk below their size", async () => {
  const { core } = await aStore();
  const { status, ring } = core.node;
  const cache = new StateCache({
    store: core.store,
    barrier: core.thread.barrier,
    status,
    ring: new ChangeRingReader(ring),
  });
  const missesAfter = (change: () => unknown) => {
    change();
    cache.refresh();
    cache.read(record, A);
    return cache.tally.misses;
  };
  const changes = [
    () => {},
    () => status.add("generation", 1),
    () => cache.resize(10_000),
    () => cache.resize(1),
  ];
  assert.deepEqual([...changes.map(missesAfter), cache.tally.overflows], [1, 2, 2, 3, 0]);
});

test("requiring a record to be unchanged does not hide a change since it was read", async () => {
  const { set, begin, commit } = await aStore();
  const transaction = begin();
  transaction.read(record, A);
  await set(2);
  transaction.requireUnchanged(A);
  assert.equal(await commit(transaction), "conflict");
});

test("a failed external call is repeated only if what it read has changed", async () => {
  const { core, set, begin } = await aStore();
  const state = { store: core.store, appliedIndex: () => 1, isApplying: () => false };
  const reading = () => ({ transaction: begin(), startedAt: 0 });
  for (const isChanged of [false, true]) {
    let calls = 0;
    const work = async ({ transaction }: ReturnType<typeof reading>) => {
      for (const key of [A, B]) transaction.read(record, key);
      if (++calls === 1 && isChanged) await set(2);
      throw new VaultError("upstream_failed", "failed");
    };
    await assert.rejects(runConsistently(state, reading(), work, reading), { code: "upstream_failed" });
    assert.equal(calls, isChanged ? 2 : 1);
  }
});

test("the server's own work records its origin only while the cluster has a DR secondary", async () => {
  const { core } = await aStore();
  const { barrier, cache } = core.thread;
  const proposer = new Proposer({
    consensus: core.consensus,
    logger: core.logger,
    nextId: () => core.node.nextId(),
    monotonicMs: () => 0,
  });
  const parts = {
    store: core.store,
    barrier,
    cache,
    proposer,
    appliedIndex: () => 0,
    isApplying: () => false,
    logTimeMs: () => 0,
  };
  for (const hasSecondary of [false, true]) {
    const transactor = new Transactor({ ...parts, hasDrSecondary: () => hasSecondary });
    const { result } = await transactor.run(({ note }) => note?.origin.accessor, { accessor: "a" });
    assert.equal(result, hasSecondary ? "a" : undefined);
  }
});

test("a write is retried after conflicts for up to 80 seconds", async () => {
  const { core, begin } = await aStore();
  let nowMs = 0;
  const proposer = new Proposer({
    consensus: core.consensus,
    logger: core.logger,
    nextId: () => core.node.nextId(),
    monotonicMs: () => nowMs,
  });
  core.consensus.intercept(() => ({ kind: "conflict", key: A }));
  const transaction = begin();
  transaction.delete(A);
  const again = async () => {
    nowMs += 40_000;
    return { transaction, result: undefined };
  };
  await assert.rejects(
    core.node.turns.during(proposer.commitTries({ transaction, result: undefined }, again)),
    VaultError,
  );
  assert.equal(nowMs, 120_000);
});

test("a list that spans pages ends at its limit", async () => {
  const stored = Array.from({ length: 3000 }, (_, at) => `a/${1000 + at}`);
  const keys = async (_prefix: string, limit: number, after: string) =>
    stored.filter((key) => key > after).slice(0, limit);
  assert.equal((await namesUnder({ keys } as never, "a/", { limit: 1001 })).length, 1001);
});

test("leases are not recounted when only the limits of quotas change", async () => {
  const { begin } = await aStore();
  for (const needsRecount of [false, true]) {
    const transaction = begin();
    writeLeaseQuotas(transaction, [], needsRecount);
    assert.equal(
      transaction.writtenKeys.some((key) => key.startsWith("job/")),
      needsRecount,
    );
  }
});

test("a wait for changes leaves no listener on its signal", async () => {
  const { core } = await aStore();
  const { signal } = new AbortController();
  await core.thread.cache.changedWithin(1, async () => {}, signal);
  assert.equal(getEventListeners(signal, "abort").length, 0);
});
