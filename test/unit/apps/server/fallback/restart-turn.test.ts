import assert from "node:assert/strict";
import { test } from "node:test";
import { mayRestart, TURN_MS, type Voter } from "#apps/server/fallback/restart-turn.ts";

const HEALTHY: Voter = { isSelf: false, isLeader: false, isSealed: false, connectedMs: 60_000 };
const SELF = { isSelf: true, connectedMs: 0 };
const DOWN = { connectedMs: 0 };
const SEALED = { isSealed: true };

/** In the turn of the first voter. */
const may = (...voters: Partial<Voter>[]): boolean =>
  mayRestart(
    voters.map((one) => ({ ...HEALTHY, ...one })),
    0,
  );

test("each turn belongs to one voter, even if a timer fires early", () => {
  const allowed = [0, 1, 2, 3].map((turn) =>
    [0, 1, 2].filter((self) => {
      const voters = [0, 1, 2].map((at) => ({ ...HEALTHY, isSelf: at === self }));
      return mayRestart(voters, (30 + turn) * TURN_MS - self);
    }),
  );
  assert.deepEqual(allowed, [[0], [1], [2], [0]]);
});

test("a voter stays while the quorum needs it", () => {
  assert.deepEqual(
    [may(SELF, {}, {}), may(SELF, {}, DOWN), may(SELF, {}, {}, {}, DOWN), may(SELF, {}, {}, DOWN, DOWN)],
    [true, false, true, false],
  );
});

test("a voter that a rollout has just replaced does not count yet", () => {
  assert.equal(may(SELF, {}, { connectedMs: 20_000 }), false);
});

test("the leader and the last unsealed voter stay", () => {
  assert.deepEqual([may({ ...SELF, isLeader: true }, {}, {}), may(SELF, SEALED, SEALED)], [false, false]);
});

test("a sealed voter restarts even if all are sealed, and one of them leads", () => {
  assert.equal(may({ ...SELF, ...SEALED, isLeader: true }, SEALED, SEALED), true);
});

test("a node without a vote, or without a spare voter, is not held forever", () => {
  assert.deepEqual([may(DOWN, DOWN), may({ ...SELF, isLeader: true }), may(SELF, {})], [true, true, true]);
});
