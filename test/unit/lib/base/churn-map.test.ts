import assert from "node:assert/strict";
import { test } from "node:test";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { ChurnMap } from "#lib/base/churn-map.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as (options?: { type: "minor" }) => void;

test("it holds what a Map holds, in the same order, however much came and went", () => {
  const [map, usual] = [new ChurnMap<number, string>(), new Map<number, string>()];
  for (let at = 0; at < 5000; at++) {
    map.set(at, `${at}`);
    usual.set(at, `${at}`);
    const gone = (at * 7919) % (at + 1);
    assert.equal(map.delete(gone), usual.delete(gone));
    assert.equal(map.size, usual.size);
    assert.equal(map.get(at), usual.get(at));
    assert.equal(map.has(gone), false);
  }
  assert.deepEqual(map.entries(), [...usual]);
  map.clear();
  assert.deepEqual([map.size, map.entries()], [0, []]);
});

test("removed entries do not wait for a full garbage collection", () => {
  const map = new ChurnMap<number, number[]>();
  const fill = (from: number, to: number): void => {
    for (let at = from; at < to; at++) {
      map.set(at, new Array(500).fill(at));
      map.delete(at - 16);
    }
  };
  fill(0, 100);
  // From here on the table is an old one.
  collect();
  const before = process.memoryUsage().heapUsed;
  fill(100, 5000);
  collect({ type: "minor" });
  const grownKib = (process.memoryUsage().heapUsed - before) / 1024;
  assert.ok(grownKib < 2000, `${Math.round(grownKib)} KiB more`);
});
