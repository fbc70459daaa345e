import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeGroup } from "#storage/shared-log/entry-group.ts";
import { decodeLease } from "#storage/shared-log/lease-record.ts";
import { groupKey, LEASE_KEY } from "#storage/shared-log/shared-store.ts";
import { aLease, batchOf } from "#test/shared-store/log-parts.ts";
import { SimulatedCluster } from "#test/shared-store/simulated-cluster.ts";
import { entriesFrom } from "#test/small-log.ts";

/** No renewal is due during a test, so the standby knows the current lease record. */
async function twoNodes() {
  const cluster = await SimulatedCluster.of(2, 1, { durationMs: 20_000, renewalMs: 5000 });
  await cluster.join();
  await cluster.pass(400);
  const [leader, standby] = cluster.nodes;
  assert.ok(leader && standby);
  return { cluster, leader, standby };
}

test("a standby that stops does not release the leader's lease", async () => {
  const { cluster, standby } = await twoNodes();
  await Promise.all([standby.node.log.close(), cluster.pass(100)]);
  const { holder, isReleased } = decodeLease(cluster.records.get(LEASE_KEY) ?? assert.fail("no lease"));
  assert.deepEqual([holder, isReleased], [1, false]);
});

test("a leader that stops is replaced long before its lease would expire", async () => {
  const { cluster, leader, standby } = await twoNodes();
  await Promise.all([leader.node.log.close(), cluster.pass(200)]);
  assert.deepEqual([leader.servesAtOnce, standby.servesAtOnce], [false, true]);
});

test("a leader whose requests are stalled transfers leadership", async () => {
  const { cluster, leader, standby } = await twoNodes();
  leader.node.log.setRequestsStalled(true);
  await cluster.pass(200);
  assert.deepEqual([leader.servesAtOnce, standby.servesAtOnce], [false, true]);
});

test("a sealed node takes a free lease only to initialize the cluster, or as the chosen successor", async (t) => {
  for (const [isInitializing, successor, leaders] of [
    [false, 0, 0],
    [true, 0, 1],
    [false, 1, 1],
  ] as const) {
    const cluster = new SimulatedCluster(1);
    cluster.records.set(LEASE_KEY, aLease({ applied: 1, isReleased: true, successor }));
    const { log } = (await cluster.add()).node;
    log.setReluctant(true);
    t.mock.method(log, "setReluctant", () => {});
    if (isInitializing) log.createCluster({ clusterId: "cluster", lineageId: "lineage" });
    await cluster.pass(300);
    assert.equal(cluster.leaders.length, leaders);
  }
});

test("a standby fails and stops following if the lease shows that a new term replaced its last entry", async () => {
  for (const hasDiverged of [false, true]) {
    const { cluster, leader, standby } = await twoNodes();
    const { log } = standby.node;
    const last = log.committed;
    leader.end();
    // Without a leader, it gets the next entry and the new lease in the same poll.
    log.setRequestsStalled(true);
    cluster.records.set(LEASE_KEY, aLease({ term: 2, holder: 1, beat: 8, isReleased: true }));
    await cluster.pass(800);
    const opened = { term: 5, index: hasDiverged ? last : last + 1 };
    for (const entry of entriesFrom(last + 1, 5, ["", ""])) {
      cluster.records.set(LEASE_KEY, aLease({ holder: 3, beat: 9, applied: entry.index, opened }));
      cluster.records.set(groupKey(entry.index), encodeGroup([entry]));
      await cluster.pass(200);
    }
    assert.deepEqual([standby.failures.length > 0, log.committed < last + 2], [hasDiverged, hasDiverged]);
  }
});

test("a leader steps down only for an election in a later term", async () => {
  const { log } = (await twoNodes()).leader.node;
  const request = { kind: "vote", from: 2, to: 1, lastIndex: 0, lastTerm: 0, transfer: false } as const;
  for (const ahead of [-1, 0, 1]) {
    log.receive(2, batchOf({ ...request, term: log.role.term + ahead }));
    assert.equal(log.isLeading, ahead < 1);
  }
});
