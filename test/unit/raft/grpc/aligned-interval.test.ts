// Intervals of one thread that fire together.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { alignedDelayMs, alignedInterval } from "#raft/grpc/aligned-interval.ts";

test("intervals and long pauses that begin at different moments end at the same one", async () => {
  const seen: { name: string; atMs: number }[] = [];
  const note = (name: string) => () => seen.push({ name, atMs: performance.now() });
  const stops = [alignedInterval(250, note("one"))];
  await delay(30);
  stops.push(alignedInterval(500, note("other")));
  await delay(40);
  const beforeMs = performance.now();
  const pauseMs = alignedDelayMs(500);
  const afterMs = performance.now();
  await delay(pauseMs + 20);
  while (!seen.some(({ name }) => name === "other")) await delay(10);
  for (const stop of stops) stop();
  const beatMs = Math.round((beforeMs + pauseMs) / 250) * 250;
  assert.ok(beatMs >= beforeMs + pauseMs - 1 && beatMs <= afterMs + pauseMs + 1, `${beforeMs} + ${pauseMs}`);
  const other = seen.findIndex(({ name }) => name === "other");
  assert.equal(seen[other - 1]?.name, "one", "both in the same turn");
  const { length } = seen;
  await delay(300);
  assert.equal(seen.length, length, "nothing fires after its end");
});

test("a short pause stays as it is, and a long one is at most a beat longer", () => {
  assert.equal(alignedDelayMs(100), 100);
  for (const ms of [250, 1000, 30_000]) {
    const ends = alignedDelayMs(ms);
    assert.ok(ends >= ms - 20 && ends <= ms + 250, `${ends} for ${ms}`);
  }
});
