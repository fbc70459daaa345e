import assert from "node:assert/strict";
import { test } from "node:test";
import { sortInSlices, timeSlices } from "#sdk/framework/time-slices.ts";

test("a long sort is stable, and lets other work run", async () => {
  const items = Array.from({ length: 200_001 }, (_, at) => ({ at, key: (at * 7919) % 1009 }));
  const compare = (one: { key: number }, other: { key: number }): number => one.key - other.key;
  let hasYielded = false;
  setImmediate(() => {
    hasYielded = true;
  });
  const sorted = await sortInSlices(items, compare);
  assert.ok(hasYielded);
  const expected = items.toSorted(compare);
  assert.ok(sorted.length === items.length && sorted.every((item, at) => item === expected[at]));
});

test("many jobs resume in order, and share the time of each turn", async (t) => {
  await new Promise(setImmediate);
  let nowMs = performance.now();
  t.mock.method(performance, "now", () => nowMs);
  const jobs = Array.from({ length: 100 }, (_, job) => job);
  const resumed: number[] = [];
  const running = jobs.map(async (job) => {
    const pause = timeSlices();
    for (let slice = 0; slice < 2; slice++) {
      nowMs += 11;
      await pause();
      resumed.push(job);
    }
  });
  await new Promise(setImmediate);
  const inFirstTurn = resumed.length;
  await Promise.all(running);
  assert.equal(inFirstTurn, 5);
  assert.deepEqual(resumed, [...jobs, ...jobs]);
});
