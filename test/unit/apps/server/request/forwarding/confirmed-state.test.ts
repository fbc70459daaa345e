// For how long a node without a leader may serve reads.
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ConfirmedState,
  type StaleStanding,
  staleStanding,
} from "#apps/server/request/forwarding/confirmed-state.ts";
import { NODE_STATUS_BYTES, NodeStatus, SITE_ROLES, type StatusCell } from "#storage/shared/node-status.ts";
import { RecordingLogger } from "#test/core-harness/recording-logger.ts";

function aState(limitMs: number) {
  const world = {
    nowMs: 0,
    isLinked: true,
    canForward: true,
    canAudit: true,
    standing: "cut-off" as StaleStanding,
  };
  const logger = new RecordingLogger();
  const state = new ConfirmedState({
    limitMs,
    logger,
    standing: () => world.standing,
    gate: () => world.isLinked,
    canForward: () => world.canForward,
    canAudit: () => world.canAudit,
    nowMs: () => world.nowMs,
  });
  state.close();
  return { world, state, logger };
}

test("stale reads begin after an election timeout without a leader, and stop at the limit", async () => {
  const { world, state } = aState(600_000);
  await state.ask();
  world.isLinked = false;
  const ages = [];
  for (const nowMs of [1000, 2000, 3000, 4000, 5001, 600_000, 600_001]) {
    world.nowMs = nowMs;
    await state.ask();
    ages.push(state.staleMs);
  }
  assert.deepEqual(ages, [undefined, undefined, undefined, undefined, 5001, 600_000, undefined]);
  world.isLinked = true;
  await state.ask();
  assert.equal(state.staleMs, undefined);
});

test("no stale reads are served after a restart without a leader, with a leader, or without the setting", async () => {
  const restarted = aState(600_000);
  Object.assign(restarted.world, { isLinked: false, nowMs: 60_000 });
  await restarted.state.ask();
  assert.equal(restarted.state.staleMs, undefined);
  for (const [limitMs, standing] of [
    [600_000, "none"],
    [600_000, "led"],
    [0, "cut-off"],
  ] as const) {
    const { world, state } = aState(limitMs);
    await state.ask();
    Object.assign(world, { nowMs: 60_000, standing, isLinked: false });
    for (let asks = 0; asks < 10; asks++) await state.ask();
    assert.equal(state.staleMs, undefined);
  }
});

test("a node that was paused looks for a leader before it serves stale reads", async () => {
  const { world, state } = aState(600_000);
  await state.ask();
  Object.assign(world, { nowMs: 9000, isLinked: false });
  await state.ask();
  assert.equal(state.staleMs, undefined);
});

test("a node is healthy from the loss of its leader until the limit", async () => {
  const { world, state } = aState(600_000);
  await state.ask();
  const served = [1000, 5001, 600_001].map(
    (nowMs) => Object.assign(world, { nowMs }) && state.withoutLeader !== undefined,
  );
  assert.deepEqual(served, [true, true, false]);
});

test("a standby that its leader confirms, but that cannot forward, is not healthy", async () => {
  const { world, state } = aState(600_000);
  world.canForward = false;
  await state.ask();
  assert.equal(state.withoutLeader, undefined);
});

async function cutOff() {
  const made = aState(600_000);
  await made.state.ask();
  Object.assign(made.world, { nowMs: 6000, isLinked: false });
  for (let asks = 0; asks < 6; asks++) await made.state.ask();
  return made;
}

test("a node that cannot audit is neither healthy nor serves", async () => {
  const { world, state } = await cutOff();
  assert.deepEqual(state.withoutLeader, { phase: "serving", ageMs: 6000 });
  world.canAudit = false;
  assert.deepEqual([state.withoutLeader, state.staleMs], [undefined, undefined]);
});

test("the start and the end of stale reads are logged once", async () => {
  const { world, state, logger } = await cutOff();
  world.isLinked = true;
  for (let asks = 0; asks < 3; asks++) await state.ask();
  assert.deepEqual(
    logger.lines.map(({ message }) => message.split(":")[0]),
    ["serving stale reads", "no longer serving stale reads"],
  );
});

for (const [name, cells, settings, expected] of [
  ["a voter without a leader", {}, {}, "cut-off"],
  ["a voter that hears its leader", { leader: 2, leaderHeardAtMs: 59_000 }, {}, "led"],
  ["a voter that opted out", {}, { staleReadsWithoutQuorum: false }, "none"],
  ["a DR primary", { otherSites: 1 }, {}, "none"],
  ["a DR primary that opted in", { otherSites: 1 }, { staleReadsWithoutQuorum: true }, "cut-off"],
  ["a DR secondary", { otherSites: 1, siteRole: SITE_ROLES.indexOf("following") }, {}, "cut-off"],
  ["a damaged node", { stateDamaged: 1 }, {}, "none"],
  ["a removed node", { removed: 1 }, {}, "none"],
  ["a node with external storage", {}, { sharesStore: true }, "none"],
] as const)
  test(`the standing of ${name} is ${expected}`, () => {
    const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
    for (const [cell, value] of Object.entries(cells)) status.set(cell as StatusCell, value as number);
    assert.equal(
      staleStanding(
        { status, clock: { monotonicMs: () => 60_000, wallMs: () => 0 } },
        { staleReadsWithoutQuorum: undefined, sharesStore: false, ...settings },
      ),
      expected,
    );
  });
