import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { compileAcl } from "#core/policies/matching/compile-acl.ts";
import { isSame } from "#core/policies/matching/listed-values.ts";
import { CREATE_FIELDS } from "#core/tokens/create-fields.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { may, ruleText } from "#test/policies/acl-of.ts";

const rulesOf = (values: string, matchesExactly: boolean) =>
  parsePolicy(ruleText("k", "update", `allowed_parameters = { ${values} }`), { matchesExactly }).rules;
const LISTED = 'policies = ["dev", "web-*", ["a", "b"]]';
const EXACT = ["dev", "web-1", ["a", "b"]];
const ALL = [...EXACT, "DEV", "dev,web-1", ["dev"], "", []];

for (const [what, rules, expected] of [
  ["by default, each item of a value must be allowed", rulesOf(LISTED, false), ALL],
  ["exact_allowed_parameters compares the whole value as sent", rulesOf(LISTED, true), EXACT],
  ["a merged rule keeps exact matching", [...rulesOf("ttl = []", false), ...rulesOf(LISTED, true)], EXACT],
  [
    "an exact policy that lists no values does not restrict another",
    [...rulesOf("ttl = []", true), ...rulesOf(LISTED, false)],
    ALL,
  ],
] as const)
  test(what, () => {
    const acl = compileAcl(rules, undefined);
    const isAllowed = (policies: unknown) =>
      may(acl, "update", "k", { body: { policies }, fields: CREATE_FIELDS });
    assert.deepEqual([...ALL, "admin"].filter(isAllowed), expected);
  });

test("comparing empty objects counts toward the step limit", () => {
  const objects = new Array(500_000).fill({});
  assert.throws(() => isSame(objects, objects, new MatchBudget("the policy")), /exceeds the limit/);
});
