import assert from "node:assert/strict";
import { test } from "node:test";
import { DurabilityWatch } from "#storage/shared-log/durability-watch.ts";

test("a risk is logged once, counted while the store is down, and cleared when it is fixed", async (t) => {
  t.mock.timers.enable({ apis: ["setInterval"] });
  const responses = [["fsync is off"], ["fsync is off"], undefined, []];
  const lines: string[] = [];
  const watch = new DurabilityWatch({
    type: "postgresql",
    store: { durabilityRisks: async () => responses.shift() ?? Promise.reject(new Error("timeout")) },
    logger: {
      warn: (message, fields) => void lines.push(`${message}: ${fields?.reason}`),
      info: (message) => void lines.push(message),
    },
  });
  const counts: number[] = [];
  while (counts.length < 4) {
    await new Promise(setImmediate);
    counts.push(watch.count);
    t.mock.timers.tick(5 * 60_000);
  }
  watch.close();
  assert.deepEqual(counts, [1, 1, 1, 0]);
  assert.deepEqual(lines, [
    "storage postgresql can lose acknowledged writes: fsync is off",
    "storage postgresql no longer has settings that can lose acknowledged writes",
  ]);
});
