import assert from "node:assert/strict";
import { test } from "node:test";
import { MeterCollector } from "#apps/server/observability/threads/meter-collector.ts";
import type { Reading } from "#lib/metrics/reading.ts";

function reading(total: number): Reading {
  return {
    gauges: [],
    timers: [],
    histograms: [],
    counters: [{ name: "cache.hit", labels: {}, total, inInterval: 0 }],
  };
}

const totals = (readings: readonly Reading[]) => readings.map(({ counters }) => counters[0]?.total);

test("a thread that is late is shown with its former figures, and asked once at a time", async () => {
  let asked = 0;
  let respond = (): Promise<Reading> => Promise.resolve(reading(1));
  const collector = new MeterCollector({ timeout: () => new Promise((resolve) => setImmediate(resolve)) });
  collector.add({ name: "quick", read: () => Promise.resolve(reading(10)) });
  collector.add({
    name: "slow",
    read: () => {
      asked++;
      return respond();
    },
  });
  assert.deepEqual(totals((await collector.collect()).readings), [10, 1]);
  const held = Promise.withResolvers<Reading>();
  respond = () => held.promise;
  const late = await collector.collect();
  assert.deepEqual([totals(late.readings), late.lateThreads], [[10, 1], 1]);
  await collector.collect();
  assert.equal(asked, 2, "the question that was not answered was not put again");
  held.resolve(reading(5));
  await new Promise((resolve) => setImmediate(resolve));
  respond = () => Promise.resolve(reading(6));
  assert.deepEqual(totals((await collector.collect()).readings)[1], 6);
  assert.equal(collector.lateReadings, 2);
});

test("the first scrape waits longer for a slow thread, which has no former figures", async () => {
  const first = Promise.withResolvers<Reading>();
  let timeouts = 0;
  const timeout = async () => {
    if (++timeouts === 3) first.resolve(reading(1));
    await new Promise((resolve) => setImmediate(resolve));
  };
  const collector = new MeterCollector({ timeout });
  collector.add({ name: "slow", read: () => first.promise });
  assert.deepEqual(totals((await collector.collect()).readings), [1]);
});

test("a thread that never responded is left out; one that fails keeps its former figures", async () => {
  const collector = new MeterCollector({ timeout: () => new Promise((resolve) => setImmediate(resolve)) });
  let fails = false;
  collector.add({ name: "silent", read: () => new Promise(() => {}) });
  collector.add({
    name: "failing",
    read: () => (fails ? Promise.reject(new Error("gone")) : Promise.resolve(reading(3))),
  });
  assert.deepEqual(totals((await collector.collect()).readings), [3]);
  fails = true;
  const { readings, lateThreads } = await collector.collect();
  assert.deepEqual([totals(readings), lateThreads], [[3], 2]);
});

test("scrapes at the same time are one", async () => {
  let asked = 0;
  const collector = new MeterCollector({ timeout: () => new Promise(() => {}) });
  collector.add({
    name: "main",
    read: async () => {
      asked++;
      return reading(1);
    },
  });
  await Promise.all([collector.collect(), collector.collect(), collector.collect()]);
  assert.equal(asked, 1);
});
