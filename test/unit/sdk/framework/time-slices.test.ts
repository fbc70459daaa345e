import assert from "node:assert/strict";
import { test } from "node:test";
import { sortInSlices } from "#sdk/framework/time-slices.ts";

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
