import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeLease } from "#storage/shared-log/lease-record.ts";
import { LEASE_KEY } from "#storage/shared-log/shared-store.ts";
import { SimulatedCluster } from "#test/shared-store/simulated-cluster.ts";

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
