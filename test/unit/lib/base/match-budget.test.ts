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

test("a glob pays for the length of the text only if it searches it", () => {
  const matchOften = (pattern: string): void => {
    const budget = new MatchBudget("the role's globs");
    for (let round = 0; round < 100; round++) budget.matchesGlob(pattern, "a".repeat(100_000));
  };
  assert.doesNotThrow(() => matchOften("a*a"));
  assert.throws(() => matchOften("*b*"), /exceeds the limit/);
});

test("a wildcard costs more than a literal character", () => {
  const matchOften = (pattern: string): void => {
    const budget = new MatchBudget("the role's globs");
    for (let round = 0; round < 5000; round++) budget.matchesGlob(pattern, "b");
  };
  assert.doesNotThrow(() => matchOften("a".repeat(1000)));
  assert.throws(() => matchOften("*".repeat(1000)), /exceeds the limit/);
});
