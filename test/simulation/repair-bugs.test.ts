// Seeded runs reach the decisions of a repair, and the checkers notice a wrong one.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { hunt } from "#test/mutants/hunt.ts";
import { REPAIR_BUGS } from "#test/mutants/planted/repair-bugs.ts";
import { SourceCopy } from "#test/mutants/source-copy.ts";

const SEEDS = 20;

test("the simulator finds a repair that forgets its vote or drops acknowledged entries", async (t) => {
  const copy = new SourceCopy(join(import.meta.dirname, "../.."));
  t.after(() => copy.remove());
  const invariants: string[] = [];
  for (const bug of REPAIR_BUGS) {
    const { found, output } = await hunt(copy, bug, SEEDS);
    assert.ok(found, `${bug.name}: ${output}`);
    invariants.push(found.invariant);
  }
  assert.deepEqual(invariants, ["one vote per term", "acknowledged entries stay"]);
});
