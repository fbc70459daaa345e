import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { test } from "node:test";
import { pauseWith } from "#apps/server/system-clock.ts";

const pause = pauseWith((done, ms) => setTimeout(done, ms));
const HOUR_MS = 3_600_000;

test("a pause that has ended leaves no listener on its signal", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const { signal } = new AbortController();
  const paused = pause(HOUR_MS, signal);
  t.mock.timers.tick(HOUR_MS);
  await paused;
  assert.deepEqual(getEventListeners(signal, "abort"), []);
});

test("an abort ends a pause and its timer", async (t) => {
  const cleared = t.mock.method(globalThis, "clearTimeout");
  const stop = new AbortController();
  const paused = pause(HOUR_MS, stop.signal);
  stop.abort();
  await paused;
  assert.equal(cleared.mock.callCount(), 1);
});

test("a pause with an aborted signal starts no timer", async () => {
  await assert.doesNotReject(pauseWith(() => assert.fail("a timer started"))(1, AbortSignal.abort()));
});
