import assert from "node:assert/strict";
import { test } from "node:test";
import { LEASE_KEY } from "#storage/shared-log/shared-store.ts";
import type { SimulatedNode } from "#test/shared-store/simulated-cluster.ts";
import { SimulatedCluster } from "#test/shared-store/simulated-cluster.ts";

const other = ({ nodes }: SimulatedCluster, node: SimulatedNode | undefined) =>
  nodes.find((one) => one !== node) ?? assert.fail("there is no other node");

test("a leader that is paused past its lease answers no read when it wakes, and its late write is not executed", async () => {
  const cluster = await SimulatedCluster.of(2, 1);
  const [first] = cluster.leaders as [SimulatedNode];
  const second = other(cluster, first);
  const before = first.write("logical/a", "1");
  await cluster.pass(50);
  assert.equal(before.outcome?.kind, "committed");

  first.isPaused = true;
  const pausedAtMs = cluster.nowMs;
  await cluster.until("the other node leads", () => second.node.proposals.isOpen);
  assert.ok(cluster.nowMs - pausedAtMs < 3000, `it took ${cluster.nowMs - pausedAtMs} ms`);
  const next = second.write("logical/a", "2");
  await cluster.pass(50);
  assert.equal(next.outcome?.kind, "committed");

  first.read(() => assert.fail("the old leader has served a read"));
  const late = first.write("logical/late", "3");
  first.isPaused = false;
  await cluster.pass(1000);
  assert.equal(late.outcome?.kind, "not-leader");
  assert.equal(second.state.getRaw("logical/late"), undefined);
  assert.deepEqual(first.state.entries(), second.state.entries());
});

test("where a record may be written once a second, the lease lasts longer, and the others wait for its end", async () => {
  const cluster = await SimulatedCluster.of(2, 6, { durationMs: 5000, renewalMs: 1100 });
  const [first] = cluster.leaders as [SimulatedNode];
  const written = new Set<unknown>();
  for (const endMs = cluster.nowMs + 11_000; cluster.nowMs < endMs; await cluster.pass(25))
    written.add(cluster.records.get(LEASE_KEY));
  assert.ok(written.size >= 8 && written.size <= 11, `${written.size} records in 11 s`);

  first.isPaused = true;
  const pausedAtMs = cluster.nowMs;
  await cluster.until("the other node leads", () => other(cluster, first).node.proposals.isOpen);
  const tookMs = cluster.nowMs - pausedAtMs;
  assert.ok(tookMs > 3900 && tookMs < 5500, `it took ${tookMs} ms`);
});

test("leadership goes over within a few round trips when it is handed over", async () => {
  const cluster = await SimulatedCluster.of(2, 2);
  const [first] = cluster.leaders as [SimulatedNode];
  const second = other(cluster, first);
  // Both are members as soon as the leader says so.
  const steps = [{ action: "add-voter" as const, nodeId: cluster.nodes.indexOf(second) + 1 }];
  first.node.log.proposeMembership({ transition: "auto", steps, context: new Uint8Array(0) });
  await cluster.pass(600);
  assert.equal(first.node.log.transferLeadership(99), false, "nobody hears of that node");
  assert.equal(first.node.log.transferLeadership(), true);
  const sinceMs = cluster.nowMs;
  await cluster.until("the other node leads", () => second.node.proposals.isOpen);
  assert.ok(cluster.nowMs - sinceMs < 300, `it took ${cluster.nowMs - sinceMs} ms`);
  await cluster.pass(3000);
  assert.deepEqual(cluster.leaders, [second]);
});

test("a standby that reads many entries at once hears of the members after the last one", async () => {
  const cluster = await SimulatedCluster.of(2, 4);
  const [leader] = cluster.leaders as [SimulatedNode];
  const standby = other(cluster, leader);
  standby.isPaused = true;
  for (const step of ["before", "change", "after"]) {
    const steps = [{ action: "add-voter" as const, nodeId: 2 }];
    const change = { transition: "auto" as const, steps, context: new Uint8Array(0) };
    if (step === "change") leader.node.log.proposeMembership(change);
    else leader.write(`logical/${step}`, "1");
    await cluster.pass(50);
  }
  standby.isPaused = false;
  await cluster.pass(500);
  assert.deepEqual(
    [leader.voters, standby.voters],
    [
      [1, 2],
      [1, 2],
    ],
  );
});

test("a store that answers after 1.5 seconds takes writes, and a dead leader is still replaced", async () => {
  const cluster = await SimulatedCluster.of(2, 14);
  for (const { store } of cluster.nodes) store.slowMs = 1500;
  await cluster.pass(15_000);
  let committed = 0;
  for (const endMs = cluster.nowMs + 20_000; cluster.nowMs < endMs;) {
    const told = cluster.leaders[0]?.write("logical/a", `${committed}`);
    await cluster.pass(500);
    await cluster.until("there is an outcome", () => told?.outcome !== undefined);
    if (told?.outcome?.kind === "committed") committed++;
  }
  assert.ok(committed >= 7, `${committed} writes in 20 s`);
  const [leader] = cluster.leaders as [SimulatedNode];
  leader.isPaused = true;
  await cluster.until("the other node leads", () => other(cluster, leader).node.proposals.isOpen, 40_000);
});

test("a node that gets the lease of a slow store, and loses it before it has read the log, goes on when the store is faster", async () => {
  const cluster = await SimulatedCluster.of(2, 5);
  const [first] = cluster.leaders as [SimulatedNode];
  const second = other(cluster, first);
  second.store.slowMs = 1300;
  first.isPaused = true;
  await cluster.pass(12_000);
  assert.deepEqual(cluster.leaders, [first]);
  second.store.slowMs = 0;
  await cluster.until("it leads", () => second.node.proposals.isOpen);
  assert.deepEqual(second.failures, []);
});

test("an entry larger than the store takes is cut, and a node that begins later reads it", async () => {
  const cluster = await SimulatedCluster.of(1, 3);
  const [leader] = cluster.leaders as [SimulatedNode];
  const written = leader.write("logical/large", "x".repeat(5000));
  await cluster.pass(100);
  assert.equal(written.outcome?.kind, "committed");
  const late = await cluster.add();
  // Nobody tells it anything yet: it applies what the leader's lease confirms with its next renewal.
  await cluster.pass(800);
  assert.deepEqual(late.state.entries(), leader.state.entries());
});

test("a node without data cannot start until it has read the log", async (t) => {
  const cluster = new SimulatedCluster(1);
  const { store, node } = await cluster.add();
  const list = t.mock.method(store, "list", () => Promise.reject(new Error("timed out")));
  await cluster.pass(300);
  assert.throws(() => node.log.requireReadable(), /storage simulated: timed out/);
  list.mock.restore();
  await cluster.pass(300);
  node.log.requireReadable();
});
