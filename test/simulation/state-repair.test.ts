// The production repair in a cluster to which nothing else happens. The cluster's checkers watch every step.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CalmCluster } from "#test/simulation/calm-cluster.ts";
import type { SimulatedMachine } from "#test/simulation/node/simulated-machine.ts";

interface Scene {
  readonly cluster: CalmCluster;
  readonly leader: SimulatedMachine;
  readonly victim: SimulatedMachine;
  /** The other follower. */
  readonly third: SimulatedMachine;
}

async function started(): Promise<Scene> {
  const cluster = new CalmCluster(1);
  await cluster.start();
  await cluster.until("a first leader", () => cluster.leader !== undefined);
  const leader = cluster.machine(cluster.leader ?? 0);
  const [victim, third] = leader.peers.map((id) => cluster.machine(id));
  assert.ok(victim && third);
  await write(cluster, 10);
  return { cluster, leader, victim, third };
}

/** Commits the key `logical/<bytes>`, and lets the followers apply it. */
async function write(cluster: CalmCluster, bytes: number): Promise<void> {
  await cluster.until("a leader", () => cluster.leader !== undefined);
  const written = cluster.write(cluster.leader ?? 0, bytes);
  await cluster.until("a commit", () => written.outcome === "committed");
  await cluster.pass(200);
}

function damage(machine: SimulatedMachine, kind: "lasting" | "transient" = "lasting"): void {
  machine.damageState(kind);
  machine.process?.findDamage("reported");
}

function repaired(cluster: CalmCluster, machine: SimulatedMachine): Promise<number> {
  return cluster.until("a repair", () => !machine.isDoomed && machine.process?.node?.isWhole === true);
}

function isolate(cluster: CalmCluster, one: SimulatedMachine, others: SimulatedMachine[]): () => void {
  const pairs = others.flatMap(({ id }) => [[one.id, id] as const, [id, one.id] as const]);
  return cluster.network.cut(pairs);
}

/** The victim and the leader commit a write that the third node lacks. Then only the third is left. */
async function withLaggingSource({ cluster, leader, victim, third }: Scene, then = async () => {}) {
  const reconnect = isolate(cluster, third, [leader, victim]);
  await write(cluster, 20);
  await then();
  leader.loseDisk();
  reconnect();
}

async function restartBeforeAdopting(cluster: CalmCluster, machine: SimulatedMachine): Promise<void> {
  machine.beforeAdopting = () => machine.losePower();
  await cluster.until("a power loss", () => machine.state === "down");
  await machine.start();
}

async function assertKept(cluster: CalmCluster, machine: SimulatedMachine, bytes: number): Promise<void> {
  await write(cluster, 99);
  assert.ok(machine.store.getRaw(`logical/${bytes}`), `node ${machine.id} lacks an acknowledged write`);
}

test("a damaged leader hands over, and repairs itself in the same process", async () => {
  const { cluster, leader } = await started();
  const { process } = leader;
  damage(leader);
  const tookMs = await cluster.until(
    "another leader",
    () => ![undefined, leader.id].includes(cluster.leader),
  );
  assert.ok(tookMs < 100, `${tookMs} ms without a leader`);
  await repaired(cluster, leader);
  assert.equal(leader.process, process);
  await assertKept(cluster, leader, 10);
});

test("a repair keeps the term and the vote", async () => {
  const { cluster, leader, victim } = await started();
  const termAndVote = () => {
    const { term, vote } = victim.world.logChecks.durable(victim.id).hardState;
    return { term, vote };
  };
  const before = termAndVote();
  assert.equal(before.vote, leader.id);
  damage(victim);
  await repaired(cluster, victim);
  assert.deepEqual(termAndVote(), before);
});

test("a repair from a lagging source keeps the only remaining copy of a write", async () => {
  const scene = await started();
  const { cluster, victim, third } = scene;
  await withLaggingSource(scene, async () => {
    victim.process?.node?.checkpoints.begin(0);
    await cluster.pass(100);
  });
  damage(victim);
  await repaired(cluster, victim);
  assert.equal(victim.world.faults["repair: source behind the checkpoint"], 1);
  await assertKept(cluster, third, 20);
});

for (const kind of ["lasting", "transient"] as const) {
  test(`a power loss before the switch to a lagging state loses no write (${kind} fault)`, async () => {
    const scene = await started();
    const { cluster, victim, third } = scene;
    await withLaggingSource(scene);
    damage(victim, kind);
    await restartBeforeAdopting(cluster, victim);
    await repaired(cluster, victim);
    await assertKept(cluster, third, 20);
  });
}

for (const writes of [0, 1]) {
  test(`a state from an earlier repair, ${writes} writes old, opens after an interrupted repair`, async () => {
    const scene = await started();
    const { cluster, leader, victim, third } = scene;
    await withLaggingSource(scene, async () => {
      damage(victim);
      await repaired(cluster, victim);
      if (writes > 0) await write(cluster, 30);
      // The victim acknowledges this write, and has not applied it when the leader is lost.
      const last = cluster.write(leader.id, 40);
      await cluster.until("a commit", () => last.outcome === "committed");
    });
    damage(victim, "transient");
    await restartBeforeAdopting(cluster, victim);
    await repaired(cluster, victim);
    await assertKept(cluster, third, 40);
  });
}

test("one healthy node repairs two damaged ones without a quorum", async () => {
  const { cluster, leader, victim, third } = await started();
  for (const machine of [leader, victim]) {
    machine.kill();
    machine.damageState("lasting");
  }
  await cluster.pass(3000);
  assert.equal(third.process?.node?.log.role.leader, 0);
  for (const machine of [leader, victim]) await machine.start();
  for (const machine of [leader, victim]) await repaired(cluster, machine);
  for (const machine of [leader, victim]) await assertKept(cluster, machine, 10);
});

test("a node that was demoted during its repair learns the new membership", async () => {
  const { cluster, leader, victim, third } = await started();
  const reconnect = isolate(cluster, victim, [leader, third]);
  damage(victim);
  const steps = [{ action: "add-learner", nodeId: victim.id }] as const;
  leader.process?.input(() => {
    leader.process?.node?.log.proposeMembership({ transition: "auto", steps, context: new Uint8Array(0) });
  });
  await write(cluster, 20);
  assert.ok(victim.process?.isRepairing);
  reconnect();
  await repaired(cluster, victim);
  assert.deepEqual(victim.process?.node?.log.membership.learners, [victim.id]);
  await assertKept(cluster, victim, 20);
});
