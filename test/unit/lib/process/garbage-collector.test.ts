import assert from "node:assert/strict";
import { test } from "node:test";
import { getHeapStatistics } from "node:v8";
import { freeDeadBuffers } from "#lib/process/garbage-collector.ts";

const MIB = 2 ** 20;

test("short-lived buffers do not pile up until a major collection", async () => {
  const before = getHeapStatistics().external_memory;
  let peak = before;
  for (let count = 0; count < 200; count++) {
    new Uint8Array(MIB / 4).fill(1);
    freeDeadBuffers();
    // Without the server's flags, another thread frees them.
    await new Promise(setImmediate);
    peak = Math.max(peak, getHeapStatistics().external_memory);
  }
  assert.ok(peak - before < 16 * MIB, `${(peak - before) / MIB} MiB`);
});
