import assert from "node:assert/strict";
import { test } from "node:test";
import { CalmCluster } from "#test/simulation/calm-cluster.ts";

const NODES = [1, 2, 3];
const OUTAGE_MS = 30_000;

test("log time counts an outage that one node survived, also if a restarted node leads", async () => {
  let restartedLeaders = 0;
  for (const seed of [1, 2, 3, 4, 5]) {
    const cluster = new CalmCluster(seed);
    const timeOf = (id: number) => cluster.machine(id).process?.node?.clock.nowMs() ?? 0;
    await cluster.start();
    await cluster.until("a first leader", () => cluster.leader !== undefined);
    await cluster.pass(1000);
    const survivor = NODES.find((id) => id !== cluster.leader) ?? 0;
    const lost = NODES.filter((id) => id !== survivor).map((id) => cluster.machine(id));
    for (const machine of lost) machine.kill();
    await cluster.pass(OUTAGE_MS);
    const counted = timeOf(survivor);
    for (const { id } of lost) cluster.restart(id);
    await cluster.until("a new leader", () => cluster.leader !== undefined);
    if (cluster.leader !== survivor) restartedLeaders++;
    await cluster.pass(1000);
    for (const id of NODES)
      assert.ok(timeOf(id) > counted, `seed ${seed}: ${counted - timeOf(id)} ms behind`);
  }
  assert.ok(restartedLeaders > 0, "the survivor won with every seed");
});
