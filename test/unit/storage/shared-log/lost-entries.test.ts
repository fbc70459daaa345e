// Stores that have lost what they had: a backup was restored, a late replica took over, a row was deleted.
import assert from "node:assert/strict";
import { test } from "node:test";
import { LEASE_KEY } from "#storage/shared-log/shared-store.ts";
import { SimulatedCluster, type SimulatedNode } from "#test/shared-store/simulated-cluster.ts";

const keysOf = ({ state }: SimulatedNode): string[] =>
  state.entries().flatMap(([key]) => (key.startsWith("logical/") ? [key.slice(8)] : []));

/** Writes one after the other. @returns the keys that were committed */
async function written(cluster: SimulatedCluster, name: string, count = 5): Promise<string[]> {
  const committed: string[] = [];
  for (let at = 0; at < count; at++) {
    const key = `${name}-${at}`;
    const told = cluster.leaders[0]?.write(`logical/${key}`, key);
    await cluster.pass(50);
    if (told?.outcome?.kind === "committed") committed.push(key);
  }
  return committed;
}

const leads = (cluster: SimulatedCluster) => () => cluster.leaders.length === 1;

/** A node that begins now has all of it. */
async function requireStored(cluster: SimulatedCluster, expected: readonly string[]): Promise<void> {
  const late = await cluster.add();
  await cluster.pass(4000);
  for (const { failures } of cluster.nodes) assert.deepEqual(failures, []);
  assert.deepEqual(keysOf(late), [...expected].sort());
}

for (const isTransactional of [true, false]) {
  const kind = isTransactional ? "a store with transactions" : "a store without transactions";

  test(`${kind} loses its last second, and gets it back from the leader`, async () => {
    const cluster = await SimulatedCluster.of(2, 7);
    for (const { store } of cluster.nodes) store.isTransactional = isTransactional;
    const before = await written(cluster, "before");
    const backup = cluster.backup();
    const lost = await written(cluster, "lost", 20);
    cluster.restore(backup);
    await written(cluster, "meanwhile", 1);
    await cluster.pass(2000);
    await cluster.until("a node leads", leads(cluster));
    const after = await written(cluster, "after");
    assert.deepEqual([before.length, lost.length, after.length], [5, 20, 5]);
    const [leader] = cluster.leaders as [SimulatedNode];
    assert.deepEqual(
      keysOf(leader).filter((key) => !key.startsWith("meanwhile")),
      [...before, ...lost, ...after].sort(),
    );
    await requireStored(cluster, keysOf(leader));
  });

  test(`${kind} loses only the last entry, and no write is said to be committed behind it`, async () => {
    const cluster = await SimulatedCluster.of(1, 8);
    for (const { store } of cluster.nodes) store.isTransactional = isTransactional;
    const before = await written(cluster, "before");
    const last =
      [...cluster.records.keys()]
        .filter((key) => key.startsWith("log/"))
        .sort()
        .at(-1) ?? "";
    cluster.records.delete(last);
    const next = cluster.leaders[0]?.write("logical/next", "1");
    await cluster.pass(10);
    assert.ok(next?.outcome === undefined, "it is not said to be committed");
    await cluster.pass(3000);
    const after = await written(cluster, "after");
    assert.equal(after.length, 5);
    const [leader] = cluster.leaders as [SimulatedNode];
    await requireStored(cluster, keysOf(leader));
    assert.deepEqual(
      keysOf(leader).filter((key) => key !== "next"),
      [...before, ...after].sort(),
    );
  });
}

test("a standby has what the store has lost with its leader", async () => {
  const cluster = await SimulatedCluster.of(2, 9);
  const before = await written(cluster, "before");
  const backup = cluster.backup();
  const lost = await written(cluster, "lost");
  await cluster.until("the standby has read them", () =>
    cluster.nodes.every((node) => keysOf(node).includes("lost-4")),
  );
  const [leader] = cluster.leaders as [SimulatedNode];
  leader.isPaused = true;
  cluster.restore(backup);
  await cluster.until("the other node leads", () => cluster.leaders.some((node) => node !== leader));
  cluster.nodes.splice(cluster.nodes.indexOf(leader), 1);
  const after = await written(cluster, "after");
  assert.equal(after.length, 5);
  await requireStored(cluster, [...before, ...lost, ...after]);
});

test("a node that finds entries missing yields to the standby that has read them", async () => {
  const cluster = await SimulatedCluster.of(3, 9);
  await cluster.join();
  const [leader, behind, ahead] = cluster.nodes as [SimulatedNode, SimulatedNode, SimulatedNode];
  await cluster.pass(500);
  behind.isPaused = true;
  const backup = cluster.backup();
  const lost = await written(cluster, "lost");
  await cluster.until("the standby has read them", () => keysOf(ahead).includes("lost-4"));
  leader.end();
  cluster.restore(backup);
  // Only the node that is behind tries to get the lease.
  ahead.node.log.setRequestsStalled(true);
  behind.isPaused = false;
  await cluster.until("it gets them", () => keysOf(behind).length > 0);
  assert.deepEqual([keysOf(behind), ahead.failures], [lost, []]);
});

test("a standby that sees an earlier lease stores its state before it leads", async () => {
  const cluster = await SimulatedCluster.of(2, 9);
  const [leader, standby] = cluster.nodes as [SimulatedNode, SimulatedNode];
  const earlier = cluster.records.get(LEASE_KEY) ?? assert.fail("no lease");
  await cluster.pass(3000);
  leader.end();
  cluster.records.set(LEASE_KEY, earlier);
  await cluster.until("it leads", () => standby.node.proposals.isOpen);
  assert.ok(cluster.state);
});

test("a node that has entries behind those that another one had, when the store lost them, ends", async () => {
  const cluster = await SimulatedCluster.of(3, 10);
  await written(cluster, "before");
  await cluster.pass(500);
  const [leader] = cluster.leaders as [SimulatedNode];
  const standby = cluster.nodes.find((node) => node !== leader) as SimulatedNode;
  standby.isPaused = true;
  const backup = cluster.backup();
  await written(cluster, "only-there");
  leader.isPaused = true;
  cluster.restore(backup);
  for (const node of cluster.nodes) node.isPaused = node !== standby;
  await cluster.until("the standby leads", () => standby.node.proposals.isOpen);
  for (const node of cluster.nodes) node.isPaused = false;
  await cluster.pass(1000);
  assert.match(String(leader.failures[0]), /lost entries that only this node has: restart this node/);
  assert.deepEqual(standby.failures, []);
});

test("where nobody has the lost entries, a node begins with all others", async () => {
  const cluster = await SimulatedCluster.of(1, 11);
  const before = await written(cluster, "before");
  const keys = [...cluster.records.keys()].filter((key) => key.startsWith("log/")).sort();
  const after = await written(cluster, "after");
  cluster.nodes.length = 0;
  cluster.records.delete(keys.at(-1) ?? "");
  await cluster.add();
  await cluster.until("it leads", leads(cluster));
  const later = await written(cluster, "later");
  await requireStored(cluster, [...before.slice(0, -1), ...after, ...later]);
});

test("a node that cannot read the log gets the state of the leader", async () => {
  const cluster = await SimulatedCluster.of(1, 12);
  const before = await written(cluster, "before");
  const [key = ""] = [...cluster.records.keys()]
    .filter((key) => key.startsWith("log/"))
    .sort()
    .slice(3);
  cluster.records.delete(key);
  await written(cluster, "more");
  await requireStored(cluster, [...before, ...["0", "1", "2", "3", "4"].map((at) => `more-${at}`)]);
});

test("an emptied store ends the nodes, and what they wrote to it is not in the next cluster", async () => {
  for (const isTransactional of [true, false]) {
    const cluster = await SimulatedCluster.of(1, 13);
    const [leader] = cluster.leaders as [SimulatedNode];
    leader.store.isTransactional = isTransactional;
    await written(cluster, "former", 20);
    cluster.records.clear();
    leader.write("logical/former", "1");
    await cluster.pass(1000);
    assert.match(String(leader.failures[0]), /emptied/);
    assert.equal(cluster.records.size, isTransactional ? 0 : 1);
    cluster.nodes.length = 0;
    const next = await cluster.add();
    await cluster.pass(500);
    assert.deepEqual(cluster.leaders, []);
    next.node.log.createCluster({ clusterId: "next", lineageId: "next" });
    await cluster.until("it leads", leads(cluster));
    await requireStored(cluster, await written(cluster, "next", 30));
  }
});

test("a restarted node leads when more than a page of entries follows a lost one", async () => {
  const cluster = await SimulatedCluster.of(2, 11);
  await cluster.join();
  await written(cluster, "lost", 1);
  const groups = [...cluster.records.keys()].filter((key) => key.startsWith("log/")).sort();
  const after = await written(cluster, "after", 70);
  cluster.nodes.length = 0;
  cluster.records.delete(groups.at(-1) ?? "");
  const restarted = await cluster.add();
  await cluster.until("it leads", leads(cluster), 60_000);
  assert.deepEqual(keysOf(restarted), after.sort());
});

test("a restarted node keeps the later entries when the start of their term was in a lost state", async () => {
  const cluster = await SimulatedCluster.of(2, 11);
  await cluster.join();
  await written(cluster, "lost", 1);
  const leader = cluster.leaders[0] as SimulatedNode;
  void leader.node.log.announceRemoval(cluster.save(leader));
  await written(cluster, "after", 2);
  cluster.nodes.length = 0;
  cluster.state = undefined;
  const restarted = await cluster.add();
  await cluster.until("it leads or exits", () => cluster.leaders.length + restarted.failures.length > 0);
  assert.deepEqual([restarted.failures, keysOf(restarted)], [[], ["after-0", "after-1"]]);
});
