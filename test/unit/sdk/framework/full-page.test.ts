import assert from "node:assert/strict";
import { test } from "node:test";
import { warnIfPageIsFull } from "#sdk/framework/list-names.ts";

for (const [requested, most, expected] of [
  [0, 2, /after=b$/],
  [9, 2, /after=b$/],
  [2, 2, /^$/],
  [0, 3, /^$/],
] as const)
  test(`the warning for two names with limit=${requested} and a maximum of ${most} matches ${expected}`, () => {
    const warnings: string[] = [];
    warnIfPageIsFull({ warn: (text) => warnings.push(text) }, ["a", "b"], { requested, most });
    assert.match(warnings.join(), expected);
  });
