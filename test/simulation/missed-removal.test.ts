import assert from "node:assert/strict";
import { test } from "node:test";
import { CALM_SETTINGS } from "#test/simulation/calm-settings.ts";
import { simulate } from "#test/simulation/simulate.ts";

test("two of three voters commit a write, although one has missed the removal of a fourth", async () => {
  for (const seed of [1, 2, 3, 4, 5]) {
    const { violation, faults } = await simulate({
      seed,
      settings: { ...CALM_SETTINGS, nodes: 4 },
      actions: [{ atMs: 2000, name: "missed removal", seed }],
      quietAtMs: 4000,
      healMs: 4000,
      healsMajorityFirst: true,
    });
    assert.equal(violation, undefined);
    assert.deepEqual([faults["removal missed"], faults["only a majority healed"]], [1, 1]);
  }
});
