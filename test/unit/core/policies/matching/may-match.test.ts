import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { mayMatch } from "#core/policies/matching/may-match.ts";
import { policyText } from "#test/policies/acl-of.ts";

const NAME = "{{identity.entity.name}}";

function matching(pattern: string, paths: string, options = {}): string {
  const rule = parsePolicy(policyText({ [pattern]: "read" }), options).rules[0] ?? assert.fail();
  return paths
    .split(" ")
    .filter((path) => mayMatch(rule.pattern, path))
    .join(" ");
}

for (const [pattern, covered, others] of [
  ["kv/a", "kv/a", "kv kv/ab kv/a/b kvx/a"],
  ["kv/a*", "kv/a kv/ab kv/a/b", "kv kv/b kvx/a"],
  ["kv/+/c", "kv/a/c", "kv/a kv/a/d kv/a/b/c"],
  [`kv/${NAME}`, "kv/a", "kv kv/a/b other/a"],
  [`kv/${NAME}/*`, "kv/a/ kv/a/b/c", "kv/a"],
  [`kv/u-${NAME}-${NAME}.txt`, "kv/u-a-a.txt", "kv/a-a.txt kv/u-a-a"],
] as const)
  test(`${pattern} can cover ${covered}`, () => {
    assert.equal(matching(pattern, `${covered} ${others}`), covered);
  });

test("a template that allows slashes can cover several segments", () => {
  assert.equal(matching(`kv/${NAME}/c`, "kv/a/b/c kvx/a/c", { allowsSlashes: true }), "kv/a/b/c");
});
