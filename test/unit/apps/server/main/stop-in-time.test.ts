import assert from "node:assert/strict";
import { test } from "node:test";
import { SHUTDOWN_MS, stopInTime } from "#apps/server/main/stop-in-time.ts";
import { recordingLogger } from "#test/recording-logger.ts";

test("a shutdown that hangs is abandoned at its deadline", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const abandon = t.mock.fn();
  void stopInTime(() => new Promise(() => {}), recordingLogger(), abandon);
  t.mock.timers.tick(SHUTDOWN_MS - 1);
  assert.equal(abandon.mock.callCount(), 0);
  t.mock.timers.tick(1);
  assert.equal(abandon.mock.callCount(), 1);
});

test("a shutdown that fails is logged, and its exit code is 1", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const log = recordingLogger();
  assert.equal(await stopInTime(() => Promise.reject(new Error("disk gone")), log, t.mock.fn()), 1);
  assert.match(JSON.stringify(log.lines), /disk gone/);
});
