// Which clock decides whether a token has expired.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "#lib/base/clock.ts";
import { NO_OFFSET } from "#storage/replicated/clock-offset.ts";
import { offsetNow, setLogTime, timeForExpiry } from "#storage/shared/log-time.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";

const clock: Clock = { monotonicMs: () => 60_000, wallMs: () => 9000 };

function follower(isWarm: boolean, offsetMs = 0): NodeStatus {
  const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  setLogTime(status, clock.monotonicMs(), {
    logTimeMs: 1000,
    offset: { ...NO_OFFSET, ms: offsetMs },
    isWarm,
  });
  return status;
}

test("log time decides on a node that has had a leader, also for stale reads", () => {
  assert.equal(timeForExpiry(1000, follower(true), clock), 1000);
});

test("the wall clock and the saved offset decide after a restart, until a leader has set the log time", () => {
  assert.equal(timeForExpiry(1000, follower(false, -2000), clock), 7000);
});

test("a wall clock that is behind revives no token", () => {
  assert.equal(timeForExpiry(20_000, follower(false), clock), 20_000);
});

test("every thread reads the offset that was published, for snapshots and restores", () => {
  const status = follower(true);
  const offset = { ms: 1, undoableMs: 2, undoableUntilMs: 3, confirmedAtMs: 0, skippedMs: 5, doubtfulMs: 4 };
  setLogTime(status, 0, { logTimeMs: 1000, offset, isWarm: true });
  assert.deepEqual(offsetNow(status), { ...offset, rewoundMs: 0 });
});
