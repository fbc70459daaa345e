import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { decodeLease, type LeaseRecord } from "#storage/shared-log/lease-record.ts";
import { LEASE_KEY } from "#storage/shared-log/shared-store.ts";
import { aLease, LogParts } from "#test/shared-store/log-parts.ts";

function stored({ records }: LogParts): LeaseRecord {
  return decodeLease(records.get(LEASE_KEY) ?? assert.fail("the store has no lease"));
}

async function tickAt(node: LogParts, nowMs: number): Promise<void> {
  node.nowMs = nowMs;
  node.holder.tick();
  await node.holder.settled();
}

test("a node that loses the race for the lease does not lead, and never reuses that term", async () => {
  const node = new LogParts();
  node.records.set(LEASE_KEY, aLease());
  const { holder } = await node.acquire();
  assert.deepEqual([holder.term, holder.isValid, stored(node).holder], [undefined, false, 2]);
  holder.lease.read(aLease(), 0);
  await node.acquire();
  assert.deepEqual([holder.term, holder.isValid, stored(node).holder], [7, true, 1]);
});

test("a lease is renewed when due, and lost when it expires", async () => {
  const node = await new LogParts().acquire();
  for (const [nowMs, endMs, losses] of [
    [249, 1000, 0],
    [250, 1250, 0],
    [1250, 1250, 1],
  ] as const) {
    await tickAt(node, nowMs);
    assert.deepEqual([node.leaseEndMs, node.losses.length], [endMs, losses]);
  }
});

test("a rejected or uncertain renewal neither extends the lease nor allows removing entries", async () => {
  for (const [isCutOff, losses] of [
    [false, ["another node has taken the lease"]],
    [true, []],
  ] as const) {
    const node = await new LogParts().acquire();
    node.records.set(LEASE_KEY, aLease({ term: 9 }));
    node.store.isCutOff = isCutOff;
    node.nowMs = 300;
    assert.equal(await node.holder.announceRemoval(8), false);
    assert.deepEqual([node.leaseEndMs, node.losses], [1000, losses]);
  }
});

test("a renewal that completes after the node stopped leading does not revive its lease", async () => {
  const node = await new LogParts().acquire();
  const renewal = tickAt(node, 300);
  node.holder.end();
  await renewal;
  assert.deepEqual([node.holder.term, node.leaseEndMs], [undefined, Number.NEGATIVE_INFINITY]);
});

test("entries may be removed only under a valid lease that announces it", async () => {
  const node = await new LogParts().acquire();
  for (const index of [8, 4]) {
    assert.equal(await node.holder.announceRemoval(index), true);
    assert.equal(stored(node).removedThrough, 8);
  }
  node.nowMs = 1000;
  assert.equal(await node.holder.announceRemoval(8), false);
});

test("a node stops serving before the store shows its lease as released", async () => {
  const node = await new LogParts().acquire();
  void node.holder.release(3);
  assert.deepEqual([node.leaseEndMs, node.holder.isReleasing], [Number.NEGATIVE_INFINITY, true]);
  await setImmediate();
  const { isReleased, successor } = stored(node);
  assert.deepEqual([isReleased, successor, node.holder.isReleasing], [true, 3, false]);
  assert.deepEqual(node.holder.lease.record, stored(node));
});
