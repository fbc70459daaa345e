// Which clock decides whether a token has expired.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "#lib/base/clock.ts";
import { timeForExpiry } from "#storage/shared/log-time.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const clock: Clock = { monotonicMs: () => 60_000, wallMs: () => 9000 };

function follower(leaderHeardAtMs: number): NodeStatus {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  status.set("leaderHeardAtMs", leaderHeardAtMs);
  status.set("logTimeWarm", 1);
  return status;
}

test("log time decides on a node that hears its leader", () => {
  assert.equal(timeForExpiry(1000, follower(59_900), clock), 1000);
});

test("the wall clock decides on a node that restarted without a leader, or has lost it", () => {
  assert.equal(timeForExpiry(1000, follower(0), clock), 9000);
  assert.equal(timeForExpiry(1000, follower(50_000), clock), 9000);
});

test("the wall clock decides after a full restart, until the leader has set the log time", () => {
  const status = follower(59_900);
  status.set("logTimeWarm", 0);
  assert.equal(timeForExpiry(1000, status, clock), 9000);
});

test("a wall clock that is behind revives no token", () => {
  assert.equal(timeForExpiry(20_000, follower(0), clock), 20_000);
});
