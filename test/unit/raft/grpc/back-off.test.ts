import assert from "node:assert/strict";
import { test } from "node:test";
import { BackOff } from "#raft/grpc/peer-link.ts";

test("who may be back at once is tried at once, who stays away ever more rarely, and who was there anew", () => {
  const backOff = new BackOff((bound) => bound);
  const waits = Array.from({ length: 14 }, () => backOff.nextMs());
  assert.deepEqual(waits.slice(0, 7), Array(7).fill(50));
  assert.deepEqual(waits.slice(7), [100, 200, 400, 800, 1000, 1000, 1000]);
  backOff.reset();
  assert.equal(backOff.nextMs(), 50);
});
