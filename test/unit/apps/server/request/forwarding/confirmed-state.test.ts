// For how long a site that is cut off may answer reads.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ConfirmedState } from "#apps/server/request/forwarding/confirmed-state.ts";

function aState(limitMs: number) {
  const world = { nowMs: 0, isLinked: true, isFollowing: true };
  const state = new ConfirmedState({
    limitMs,
    isFollowing: () => world.isFollowing,
    gate: () => world.isLinked,
    nowMs: () => world.nowMs,
  });
  state.close();
  return { world, state };
}

test("stale reads begin after an election timeout without a leader, and stop at the limit", async () => {
  const { world, state } = aState(600_000);
  await state.ask();
  world.isLinked = false;
  const ages = [];
  for (const nowMs of [1000, 5000, 5001, 600_000, 600_001]) {
    world.nowMs = nowMs;
    await state.ask();
    ages.push(state.staleMs);
  }
  assert.deepEqual(ages, [undefined, undefined, 5001, 600_000, undefined]);
  world.isLinked = true;
  await state.ask();
  assert.equal(state.staleMs, undefined);
});

test("there are none after a restart at a site that is cut off, at the main site, and without the setting", async () => {
  const restarted = aState(600_000);
  Object.assign(restarted.world, { isLinked: false, nowMs: 60_000 });
  await restarted.state.ask();
  assert.equal(restarted.state.staleMs, undefined);
  for (const [limitMs, isFollowing] of [
    [600_000, false],
    [0, true],
  ] as const) {
    const { world, state } = aState(limitMs);
    await state.ask();
    Object.assign(world, { nowMs: 60_000, isFollowing });
    assert.equal(state.staleMs, undefined);
  }
});
