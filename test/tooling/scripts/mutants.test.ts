import assert from "node:assert/strict";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { instrument, mutantsOf } from "#test/mutants/generated/mutant.ts";
import { mutantSwitch } from "#test/mutants/generated/switch.ts";

const mutants = mutantsOf("f.ts", "function f(n) { if (n < 5) n = n + 1; logger.info(n > 0); return n; }");

function run(call: string, $mutant: object): unknown {
  assert.ok(mutants[0]);
  return runInNewContext(instrument(mutants[0].node.getSourceFile(), mutants) + call, {
    $mutant,
    logger: { info() {} },
  });
}

test("each mutant changes one expression, and only when it is enabled", () => {
  const results = (enabled: number): unknown => run("[4, 5, 6].map(f).join()", mutantSwitch(enabled));
  assert.equal(results(-1), "5,5,6");
  assert.deepEqual(Object.fromEntries(mutants.map(({ id }, number) => [id, results(number)])), {
    "f.ts:1:21: n < 5 → true": "5,6,7",
    "f.ts:1:21: n < 5 → false": "4,5,6",
    "f.ts:1:21: n < 5 → <=": "5,6,6",
    "f.ts:1:28: n = n + 1 → remove": "4,5,6",
    "f.ts:1:32: n + 1 → -": "3,5,6",
  });
});

test("a mutant is hit only if it would change a value", () => {
  const hits: number[] = [];
  run(
    "f(6)",
    mutantSwitch(-1, (mutant) => hits.push(mutant)),
  );
  assert.deepEqual(hits, [0]);
});

test("an object literal is not treated as a condition", () => {
  const ids = mutantsOf("f.ts", "let f = (a) => ({ ...(a && { a }) })").map(({ id }) => id);
  assert.deepEqual(ids, ["f.ts:1:23: a → true"]);
});
