import assert from "node:assert/strict";
import { test } from "node:test";
import type { ClusterStatus } from "#cluster/membership/cluster-view.ts";
import { MembershipOperations } from "#cluster/membership/membership-operations.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import { aLeader, type Described } from "./stage/a-leader.ts";

async function aCluster(described: Described[], reachesNoMembers = false) {
  const { parts, calls, changed } = await aLeader(...described);
  const { clusterStatus } = calls;
  calls.clusterStatus = (argument) => {
    const status = clusterStatus?.(argument) as ClusterStatus;
    return { ...status, membership: { ...EMPTY_MEMBERSHIP, ...status.membership } };
  };
  return { changed, operations: new MembershipOperations({ ...parts, self: 1, reachesNoMembers } as never) };
}

const DOWN = { isConnected: false };

test("a removal that would leave no reachable quorum is rejected", async () => {
  const { operations } = await aCluster([{}, {}, DOWN]);
  await assert.rejects(operations.removePeer("coffer-1"), /would lose its quorum.*coffer-2/);
});

test("without a cluster port, a standby can be removed although no member is reachable", async () => {
  const { operations, changed } = await aCluster([{}, DOWN, DOWN], true);
  await operations.removePeer("coffer-1");
  assert.deepEqual(changed, ["remove 2"]);
});
