// A high quantile that a few exceptions do not decide.
import assert from "node:assert/strict";
import { test } from "node:test";
import { RecentQuantile } from "#raft/node/timing/measurements.ts";

const WINDOW_MS = 30_000;

function measured(values: readonly number[], nowMs = 0): RecentQuantile {
  const quantile = new RecentQuantile(0.99, WINDOW_MS);
  for (const value of values) quantile.add(value, nowMs);
  return quantile;
}

test("a process that was stopped now and then does not pass for a slow one, however little was measured", () => {
  assert.equal(measured([5000, 5000]).value(0), 0);
  const few = measured([...Array(20).fill(2), ...Array(10).fill(5000)]).value(0);
  assert.ok(few >= 2 && few < 2.3, `${few}`);
});

test("what is slow again and again is", () => {
  const slow = measured([...Array(20).fill(2), ...Array(11).fill(5000)]).value(0);
  assert.ok(slow >= 5000 && slow < 5600, `${slow}`);
});

test("it is forgotten after two windows", () => {
  const quantile = measured(Array(100).fill(300));
  assert.ok(quantile.value(WINDOW_MS + 1) >= 300);
  assert.equal(quantile.value(3 * WINDOW_MS), 0);
});
