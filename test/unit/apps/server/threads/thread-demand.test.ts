import assert from "node:assert/strict";
import { test } from "node:test";
import { ThreadDemand } from "#apps/server/threads/thread-demand.ts";

/** @param shares the active part of each quarter of a second */
function demands(shares: readonly number[], { starved = 0, hasBacklog = false } = {}): boolean {
  const loop = { active: 0, idle: 0 };
  const demand = new ThreadDemand({
    loop: () => ({ ...loop }),
    starvedMs: () => loop.active * starved,
    hasBacklog: () => hasBacklog,
  });
  return shares.some((share) => {
    loop.active += 250 * share;
    loop.idle += 250 * (1 - share);
    return demand.check();
  });
}

test("a thread that stays busy asks for more", () => {
  assert.equal(demands(Array(5).fill(0.8)), true);
});

test("moderate load and short peaks start no thread", () => {
  assert.equal(demands(Array(100).fill(0.6)), false);
  assert.equal(demands([1, 1, 1, 1, 0.1, 1, 1, 1, 1]), false);
});

test("a lasting backlog asks for more, even with little CPU time", () => {
  assert.equal(demands(Array(5).fill(0.1), { hasBacklog: true }), true);
});

test("a host without a spare core starts no thread", () => {
  assert.equal(demands(Array(100).fill(1), { starved: 0.5, hasBacklog: true }), false);
});

test("a backlog behind a slow provider asks for more on a busy host too", () => {
  assert.equal(demands(Array(5).fill(0.3), { starved: 0.5, hasBacklog: true }), true);
});
