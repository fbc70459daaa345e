import assert from "node:assert/strict";
import { test } from "node:test";
import { SlotShares } from "#apps/server/threads/slot-shares.ts";
import { until } from "#test/until.ts";

const plan = { requestThreads: 16, initialThreads: 1 };

test("the running threads together have the slots of the planned ones", async () => {
  const threads = [0, 1, 2, 3].map(
    (threadIndex) => new SlotShares({ plan, threadIndex, hasWaiters: () => false }),
  );
  for (const shares of threads) shares.threadsChanged(4);
  await until("the first thread's new share", () => threads[0]?.count !== 16);
  assert.deepEqual(
    threads.map(({ count }) => count),
    [13, 1, 1, 1],
  );
});

test("the first thread keeps its slots until its burst has started", async () => {
  const seen: number[] = [];
  const shares: SlotShares = new SlotShares({
    plan,
    threadIndex: 0,
    hasWaiters: () => seen.push(shares.count) < 2,
  });
  shares.threadsChanged(16);
  await until("the end of the burst", () => seen.length === 2);
  assert.deepEqual([...seen, shares.count], [16, 16, 1]);
});
