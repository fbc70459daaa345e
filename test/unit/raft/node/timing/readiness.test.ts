import assert from "node:assert/strict";
import { test } from "node:test";
import type { RawNode } from "#raft/core/raw-node.ts";
import { DEFAULT_TIMING } from "#raft/node/raft-node-options.ts";
import { Readiness } from "#raft/node/timing/readiness.ts";

test("a member without a vote may be far away: the election timeout is that of the voters", () => {
  const raw = { setElectionTicks: () => {} } as unknown as RawNode;
  const readiness = new Readiness({ raw, timing: DEFAULT_TIMING });
  readiness.setVoters([2, 3]);
  for (let nowMs = 0; nowMs < 1000; nowMs += 50) {
    readiness.measuredRoundTrip(2, 1, nowMs);
    readiness.measuredRoundTrip(4, 200, nowMs);
  }
  assert.equal(readiness.timing.requiredMs(1000), DEFAULT_TIMING.electionFloorMs);
  readiness.setVoters([2, 3, 4]);
  for (let nowMs = 1000; nowMs < 2000; nowMs += 50) readiness.measuredRoundTrip(4, 200, nowMs);
  assert.ok(readiness.timing.requiredMs(2000) > 1900);
});
