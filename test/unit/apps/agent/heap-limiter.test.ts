import assert from "node:assert/strict";
import { test } from "node:test";
import { GCProfiler } from "node:v8";
import { HeapLimiter } from "#apps/agent/process/heap-limiter.ts";

const MIB = 1024 * 1024;

test("garbage is collected once there is much of it beside what is in use", () => {
  let used = 20 * MIB;
  let collections = 0;
  const collect = () => {
    collections++;
    used = 24 * MIB;
  };
  const keeper = new HeapLimiter(collect, () => used);
  const counts = [22, 32, 34, 30, 37, 40].map((now) => {
    used = now * MIB;
    keeper.collectIfGrown();
    return collections;
  });
  assert.deepEqual(counts, [0, 0, 1, 1, 1, 2]);
});

test("a collection needs no flag on the command line", () => {
  let used = 0;
  const limiter = new HeapLimiter(undefined, () => used);
  const profiler = new GCProfiler();
  profiler.start();
  used = 20 * MIB;
  limiter.collectIfGrown();
  assert.ok(profiler.stop().statistics.some(({ gcType }) => gcType === "MarkSweepCompact"));
});
