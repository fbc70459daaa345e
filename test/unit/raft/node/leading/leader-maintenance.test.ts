import assert from "node:assert/strict";
import { test } from "node:test";
import type { Status } from "#raft/core/status.ts";
import { LeaderMaintenance } from "#raft/node/leading/leader-maintenance.ts";
import { StallWatch } from "#raft/node/leading/stall-watch.ts";

test("a snapshot offer fails once its member has been inactive for the timeout", (t) => {
  const reportSnapshot = t.mock.fn();
  const { snapshots } = new LeaderMaintenance({
    raw: { reportSnapshot },
    timing: { snapshotTimeoutMs: 100 },
  } as never);
  const status = { members: [{ id: 2, state: "snapshot" }] } as unknown as Status;
  snapshots.check(status, 0);
  snapshots.active(2, 50);
  snapshots.check(status, 149);
  assert.equal(reportSnapshot.mock.callCount(), 0);
  snapshots.check(status, 150);
  assert.deepEqual(
    reportSnapshot.mock.calls.map((call) => call.arguments),
    [[2, false]],
  );
});

test("a stalled leader waits twice as long before each further handover", () => {
  const handovers: number[] = [];
  let nowMs = 10_000;
  const members = [{ id: 2, match: 1, recentlyActive: true, state: "replicate" }];
  const raw = { status: () => ({ id: 1, membership: { voters: [1, 2] }, members }), transferLeader() {} };
  const watch = new StallWatch({
    raw: raw as never,
    isEligible: () => true,
    onHandover: () => handovers.push(nowMs),
  });
  for (; nowMs < 20_000; nowMs += 100) watch.check({ disk: false, requests: "hangs" }, 500, nowMs);
  // Each attempt lasts for the election timeout.
  assert.deepEqual(handovers, [10_000, 12_500, 17_000]);
});
