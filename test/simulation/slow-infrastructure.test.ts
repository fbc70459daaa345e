// Progress while a condition lasts. The simulator checks safety after every turn as well.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CalmCluster } from "#test/simulation/calm-cluster.ts";

const IDS = [1, 2, 3];

async function led(seed: number): Promise<{ cluster: CalmCluster; leader: number; others: number[] }> {
  const cluster = new CalmCluster(seed);
  await cluster.start();
  await cluster.until("a first leader", () => cluster.leader !== undefined);
  await cluster.pass(2000);
  const leader = cluster.leader ?? 0;
  return { cluster, leader, others: IDS.filter((id) => id !== leader) };
}

/** Writes once a second. */
async function load(cluster: CalmCluster, seconds: number, each?: (second: number) => void) {
  const sinceLine = cluster.trace.length;
  const writes: ReturnType<CalmCluster["write"]>[] = [];
  for (let second = 0; second < seconds; second++) {
    each?.(second);
    if (cluster.leader !== undefined) writes.push(cluster.write(cluster.leader, 100));
    await cluster.pass(1000);
  }
  await cluster.until("all outcomes", () => writes.every(({ outcome }) => outcome !== undefined));
  const lines = cluster.trace.slice(sinceLine);
  return {
    failed: seconds - writes.filter(({ outcome }) => outcome === "committed").length,
    elections: lines.filter((line) => line.includes(": leader in term")).length,
    log: lines.join("\n"),
  };
}

for (const [seed, waitMs] of [300, 800, 1500, 3000].entries()) {
  test(`threads that wait up to ${waitMs} ms for the CPU cause at most one election`, async () => {
    const { cluster } = await led(seed);
    for (const machine of IDS.map((id) => cluster.machine(id)))
      machine.process?.threads.starve(machine.random, waitMs, 120_000);
    const { failed, elections, log } = await load(cluster, 120);
    assert.ok(elections <= 1 && failed <= 12, `${failed} writes failed\n${log}`);
  });
}

test("timeouts return to normal after a CPU shortage", async () => {
  const { cluster } = await led(1);
  const machines = IDS.map((id) => cluster.machine(id));
  const slacks = () => machines.map(({ process }) => process?.status.get("slackMs") ?? 0);
  for (const { process, random } of machines) process?.threads.starve(random, 500, 20_000);
  await load(cluster, 20);
  assert.ok(Math.min(...slacks()) > 3000, slacks().join());
  await cluster.until("no slack", () => Math.max(...slacks()) === 0, 240_000);
});

test("a leader with a slow disk hands over once, and gives the reason", async () => {
  const { cluster, leader } = await led(1);
  cluster.machine(leader).diskFaults.extraSyncMs = 2000;
  const { failed, elections, log } = await load(cluster, 20);
  assert.ok(elections === 1 && failed <= 2, `${failed} writes failed\n${log}`);
  assert.match(log, /the leader's disk is stalled/);
  assert.match(log, /: leader in term.*the leader transferred leadership/);
});

test("a leader stays if all disks are equally slow", async () => {
  const { cluster } = await led(2);
  for (const id of IDS) cluster.machine(id).diskFaults.extraSyncMs = 2000;
  assert.deepEqual(await load(cluster, 30), { failed: 0, elections: 0, log: "" });
});

test("an election completes although a vote takes longer to sync than the timeout", async () => {
  const { cluster, leader } = await led(3);
  for (const id of IDS) cluster.machine(id).diskFaults.extraSyncMs = 1500;
  cluster.machine(leader).kill();
  await cluster.until("a new leader", () => cluster.leader !== undefined);
  assert.equal((await load(cluster, 10)).failed, 0);
});

test("a stall that follows the leadership moves it at most once per node", async () => {
  const { cluster } = await led(4);
  const { elections, log } = await load(cluster, 40, (second) => {
    for (const id of IDS) cluster.machine(id).requestsStalled = second % 2 === 0 && id === cluster.leader;
  });
  assert.ok(elections >= 1 && elections <= IDS.length, log);
});

for (const direction of ["to", "from"]) {
  test(`a one-way partition that drops messages ${direction} the leader costs one election`, async () => {
    const { cluster, leader, others } = await led(5);
    cluster.network.cut(others.map((other) => (direction === "to" ? [other, leader] : [leader, other])));
    const { failed, elections, log } = await load(cluster, 15);
    assert.ok(elections === 1 && failed <= 3, `${failed} writes failed\n${log}`);
    assert.match(log, /: leader in term.*no heartbeat from the leader/);
  });
}

test("when slow DNS restores one link every 5 s, the first connected pair serves undisturbed", async () => {
  const { cluster } = await led(6);
  const links = [
    [1, 2],
    [2, 1],
    [3, 1],
    [3, 2],
    [1, 3],
    [2, 3],
  ] as const;
  const repairs = links.map((link) => cluster.network.cut([link]));
  const { failed, elections, log } = await load(cluster, 30, (second) => repairs[second / 5]?.());
  assert.ok(elections === 1 && failed <= 7, `${failed} writes failed\n${log}`);
});
