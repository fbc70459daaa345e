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

test("a sealed node whose initialization lost to another node does not take the lease later", async (t) => {
  const { cluster, leader, standby } = await twoNodes();
  const { log } = standby.node;
  log.setReluctant(true);
  t.mock.method(log, "setReluctant", () => {});
  log.createCluster({ clusterId: "other", lineageId: "other" });
  await cluster.pass(6000);
  leader.end();
  await cluster.pass(25_000);
  assert.equal(decodeLease(cluster.records.get(LEASE_KEY) ?? assert.fail("no lease")).holder, 1);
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

test("a leader whose lease expires between two ticks appends nothing and confirms no read", async () => {
  const { cluster, leader } = await twoNodes();
  const { log } = leader.node;
  cluster.nowMs += 20_000;
  const change = {
    transition: "auto",
    steps: [{ action: "add-voter", nodeId: 3 }],
    context: new Uint8Array(0),
  } as const;
  assert.deepEqual(
    [log.propose([new Uint8Array(0)]).kind, log.proposeMembership(change).kind],
    ["dropped", "dropped"],
  );
  leader.read(() => assert.fail("the read may be stale"));
  leader.node.work();
  assert.deepEqual([log.isLeading, log.readIndex()], [false, { kind: "dropped" }]);
});

test("a standby does not accept the confirmation of a read from a former leader", async (t) => {
  const { standby } = await twoNodes();
  const { log } = standby.node;
  const served = t.mock.fn();
  standby.readAsStandby(served);
  standby.node.work();
  const response = { kind: "read-index-response", to: 2, context: 1, index: log.applied } as const;
  log.receive(3, batchOf({ ...response, from: 3, term: log.role.term - 1 }));
  assert.equal(served.mock.callCount(), 0);
  log.receive(1, batchOf({ ...response, from: 1, term: log.role.term }));
  assert.equal(served.mock.callCount(), 1);
});

test("a standby reads at its leader's log time, even if the stored lease is far behind", async () => {
  const { standby } = await twoNodes();
  const { log, clock } = standby.node;
  const logTimeMs = clock.nowMs() + 3_600_000;
  const readAtMs: number[] = [];
  standby.readAsStandby(() => readAtMs.push(clock.nowMs()));
  standby.node.work();
  const envelope = { from: 1, to: 2, term: log.role.term };
  const { messages, note } = batchOf({
    kind: "read-index-response",
    ...envelope,
    context: 1,
    index: log.applied,
  });
  log.receive(1, { messages, note: { ...note, logTimeMs } });
  assert.deepEqual(readAtMs, [logTimeMs]);
});

test("the leader of several nodes follows their wall clocks", async () => {
  const { cluster, leader } = await twoNodes();
  const expectedMs = leader.node.clock.nowMs() + 3_600_000 + 1000;
  cluster.wallOriginMs += 3_600_000;
  await cluster.pass(1000);
  const errorMs = leader.node.clock.nowMs() - expectedMs;
  assert.ok(Math.abs(errorMs) <= 1000, `log time is off by ${errorMs} ms`);
});

test("without a cluster port, a leader yields to any other member, and leads again if none takes over", async () => {
  const cluster = new SimulatedCluster(1);
  cluster.hasNoClusterPort = true;
  const [first, second] = [await cluster.add(), await cluster.add()];
  await cluster.begin();
  assert.equal(first.node.log.transferLeadership(), false, "it is the only member");
  await cluster.join();
  assert.equal(first.node.log.transferLeadership(), true);
  await cluster.until("the other node leads", () => second.servesAtOnce, 1400);
  first.end();
  second.node.log.transferLeadership();
  await cluster.pass(1000);
  const { isReleased, successor } = decodeLease(cluster.records.get(LEASE_KEY) ?? assert.fail("no lease"));
  assert.deepEqual([isReleased, successor], [true, 0]);
  await cluster.until("it leads again", () => second.servesAtOnce, 2000);
});

test("a standby fails if another cluster has replaced its own in the store", async () => {
  const { cluster, leader, standby } = await twoNodes();
  leader.end();
  cluster.records.set(LEASE_KEY, aLease({ clusterId: "another" }));
  await cluster.until("it fails", () => standby.failures.length > 0, 2000);
  assert.match(String(standby.failures[0]), /the shared store was emptied/);
});

test("a stored state that is not newer than the node's own is discarded", async (t) => {
  const { entries } = (await twoNodes()).standby.node.log;
  const { committed, term, membership } = entries;
  for (const index of [committed - 1, committed]) {
    const discard = t.mock.fn();
    const isInstalled = entries.install({ snapshot: { index, term, membership }, discard });
    assert.deepEqual([isInstalled, discard.mock.callCount(), entries.committed], [false, 1, committed]);
  }
});
