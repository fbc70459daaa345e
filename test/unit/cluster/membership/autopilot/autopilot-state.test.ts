import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_AUTOPILOT } from "#cluster/membership/autopilot/autopilot-config.ts";
import { autopilotState } from "#cluster/membership/autopilot/autopilot-state.ts";
import type { ClusterStatus, MemberView } from "#cluster/membership/cluster-view.ts";

const VOTERS = [1, 2, 3];

function healthWithSealed(sealed: number[]) {
  const progress = VOTERS.map((incarnation) => ({ incarnation, match: 9, heardMsAgo: 0 }));
  const status = { leader: 1, leadingMs: 1000, lastIndex: 9, membership: { voters: VOTERS }, progress };
  const members = VOTERS.map((id) => ({ incarnation: id, nodeId: `n${id}`, isSealed: sealed.includes(id) }));
  const { healthy, failure_tolerance } = autopilotState({
    status: status as unknown as ClusterStatus,
    members: members as MemberView[],
    config: DEFAULT_AUTOPILOT,
    wallMs: 2000,
  });
  return { healthy, failure_tolerance };
}

test("a sealed member is unhealthy, and does not count toward the failure tolerance", () => {
  assert.deepEqual(healthWithSealed([]), { healthy: true, failure_tolerance: 1 });
  assert.deepEqual(healthWithSealed([3]), { healthy: false, failure_tolerance: 0 });
});
