import assert from "node:assert/strict";
import { test } from "node:test";
import { MatchBudget } from "#lib/base/match-budget.ts";

test("searches in a long text use up the budget, but prefix comparisons do not", () => {
  const budget = new MatchBudget("the role's globs");
  const text = "a".repeat(1_000_000);
  for (let round = 0; round < 100; round++) assert.equal(budget.matchesAtEnds("a*", text), true);
  assert.throws(() => {
    for (let round = 0; round < 100; round++) budget.matchesAtEnds("*a*", text);
  }, /against the role's globs exceeds the limit of 30000000 steps/);
});
