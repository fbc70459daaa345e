import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { MountScan } from "#apps/server/observability/metrics/mount-scan.ts";

function scanOf(mounts: number, ...refreshes: (() => Promise<void>)[]): MountScan {
  return new MountScan({
    store: { keys: async ({ limit }) => Array(Math.min(mounts, limit)).fill("") },
    logger: { debug() {} },
    figures: refreshes.map((refresh) => ({ refresh })),
  });
}

test("scrapes neither wait for a scan of many mounts nor start a second one", async () => {
  let scans = 0;
  const scan = scanOf(2000, () => new Promise(() => scans++));
  await scan.beforeScrape();
  await scan.beforeScrape();
  assert.equal(scans, 1);
});

test("the figures of a few mounts are current, even if others fail", async () => {
  let scans = 0;
  const scan = scanOf(
    5,
    () => Promise.reject(new Error("sealed")),
    () => nextTurn().then(() => void scans++),
  );
  await scan.beforeScrape();
  await scan.beforeScrape();
  assert.equal(scans, 2);
});
