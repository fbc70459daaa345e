import assert from "node:assert/strict";
import { test } from "node:test";
import { StateCache } from "#core/state/state-cache.ts";
import { STEP_BYTES, Transaction } from "#core/state/transaction.ts";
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
