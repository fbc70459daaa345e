import assert from "node:assert/strict";
import { test } from "node:test";
import { planOpen } from "#storage/level/plan-open.ts";

const PLANS = [
  // hasPeers, wasDamaged, wasUnchecked
  [false, false, false, "no-tables", "checksums", "exit"],
  [false, false, true, "all-tables", "checksums", "exit"],
  [false, true, false, "no-tables", "hash", "exit"],
  [false, true, true, "all-tables", "hash", "exit"],
  [true, false, false, "first-tables", "checksums", "repair"],
  [true, false, true, "all-tables", "checksums", "repair"],
  [true, true, false, "all-tables", "hash-at-once", "repair"],
  [true, true, true, "all-tables", "hash-at-once", "repair"],
] as const;

test("each of the 16 situations has its plan", () => {
  for (const [hasPeers, wasDamaged, wasUnchecked, beforeOpening, beforeServing, onDamage] of PLANS)
    for (const mayHaveSplitKeys of [false, true]) {
      const facts = { hasPeers, wasDamaged, wasUnchecked, mayHaveSplitKeys };
      const expected = { beforeOpening, beforeServing, onDamage, rewritesSplitKeys: mayHaveSplitKeys };
      assert.deepEqual(planOpen(facts), expected, JSON.stringify(facts));
    }
});
