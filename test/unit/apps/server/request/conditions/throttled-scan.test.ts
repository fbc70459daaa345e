import assert from "node:assert/strict";
import { test } from "node:test";
import { ThrottledScan } from "#apps/server/request/conditions/throttled-scan.ts";

function aScan() {
  const state = { nowMs: 0, scans: [] as PromiseWithResolvers<string>[], errors: [] as unknown[] };
  const scan = new ThrottledScan({
    scan: () => {
      state.scans.push(Promise.withResolvers());
      return state.scans.at(-1)?.promise ?? assert.fail();
    },
    failed: (error) => void state.errors.push(error),
    nowMs: () => state.nowMs,
    timeout: () => new Promise((resolve) => setImmediate(resolve)),
  });
  const finish = async (result: string, tookMs: number) => {
    const reading = scan.read();
    state.nowMs += tookMs;
    state.scans.at(-1)?.resolve(result);
    return await reading;
  };
  return { state, scan, finish };
}

test("a scan rests in proportion to its duration", async () => {
  const { state, scan, finish } = aScan();
  assert.equal(await finish("first", 100), "first");
  state.nowMs = 1999;
  assert.deepEqual([await scan.read(), state.scans.length], ["first", 1]);
  state.nowMs = 2000;
  assert.equal(await finish("second", 0), "second");
});

test("while a scan is unfinished, readers share it and get only a recent result", async () => {
  const { state, scan, finish } = aScan();
  await finish("first", 0);
  state.nowMs = 59_000;
  assert.equal(await scan.read(), "first");
  state.nowMs = 61_000;
  assert.deepEqual([await scan.read(), state.scans.length], [undefined, 2]);
});

test("a failed scan does not pass for an earlier result", async () => {
  const { state, scan, finish } = aScan();
  await finish("first", 0);
  const reading = scan.read();
  state.scans.at(-1)?.reject("damaged");
  assert.deepEqual([await reading, state.errors], [undefined, ["damaged"]]);
});

test("a scan ahead of readers stands in for a slow one, but does not replace a fast one", async () => {
  const { state, scan, finish } = aScan();
  scan.keepRecent();
  state.nowMs += 800;
  state.scans.at(-1)?.resolve("ahead");
  await new Promise((resolve) => setImmediate(resolve));
  scan.keepRecent();
  assert.equal(state.scans.length, 1);
  assert.equal(await scan.read(), "ahead");
  assert.equal(await finish("asked", 0), "asked");
});
