import assert from "node:assert/strict";
import { test } from "node:test";
import {
  hangOf,
  LivenessWatch,
  reportLiveness,
  requestFault,
  THREAD_LIVENESS_BYTES,
} from "#apps/server/threads/thread-liveness.ts";
import { OwnObservation } from "#cluster/membership/own-observation.ts";
import { aCore } from "#test/core-harness/a-core.ts";

function aNode(slackMs = 0) {
  const status = { get: (cell: string) => (cell === "slackMs" ? slackMs : 0) };
  const memory = new SharedArrayBuffer(THREAD_LIVENESS_BYTES);
  const watch = new LivenessWatch(memory);
  return {
    // A thread beats as it begins; its next beat needs a turn of this loop, which no test here gives it.
    beat: (thread: number) => reportLiveness(memory, thread),
    ticks: (number: number) =>
      Array.from({ length: number }, () => requestFault(status, watch.tick(400)) !== undefined),
  };
}

test("threads that have not begun are not missed", () => {
  assert.deepEqual(aNode().ticks(5), [false, false, false, false, false]);
});

test("a node's only thread may be busy for ten seconds, and longer on a slow machine", () => {
  for (const [slackMs, hangsAtTick] of [
    [0, 25],
    [4000, 35],
  ]) {
    const { beat, ticks } = aNode(slackMs);
    beat(0);
    assert.equal(ticks(40).indexOf(true), hangsAtTick);
    beat(0);
    assert.deepEqual(ticks(2), [false, false]);
  }
});

test("one busy thread is no stall while another answers; one that hangs is", () => {
  const { beat, ticks } = aNode();
  beat(0);
  beat(1);
  const stalled = Array.from({ length: 14 }, () => {
    beat(1);
    return ticks(2);
  }).flat();
  assert.equal(stalled.indexOf(true), 25, "after ten seconds");
  beat(0);
  assert.deepEqual(ticks(4), [false, false, false, false]);
});

test("a thread that serves requests does not hang, even if its timers cannot run", async () => {
  const core = await aCore();
  const { beat, ticks } = aNode();
  beat(0);
  for (let request = 0; request < 5; request++) {
    assert.equal((await core.get("auth/token/lookup-self")).status, 200);
    assert.ok(!ticks(20).includes(true));
  }
});

test("a node whose request thread hangs still announces its hung disk", () => {
  const announced = (logWaitMs: number, quietMs: number) => {
    const observation = new OwnObservation(
      () => {},
      () => false,
    );
    observation.setHang(hangOf({ get: (cell) => (cell === "logWaitMs" ? logWaitMs : 0) }, quietMs));
    return observation.current.conditions;
  };
  assert.deepEqual(announced(10_000, 10_000), ["node-unchecked", "disk-stalled"]);
  assert.deepEqual(announced(0, 10_000), ["node-unchecked"]);
  assert.deepEqual(announced(10_000, 0), []);
});
