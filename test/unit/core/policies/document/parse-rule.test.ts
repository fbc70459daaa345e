import assert from "node:assert/strict";
import { test } from "node:test";
import { aclOf, ruleText } from "#test/policies/acl-of.ts";

for (const [parameters, error] of [
  ['"a" "label" { b = 1 }', /must be a list/],
  ["a = [{ b { c = 1 } b { c = 2 } }]", /must be given once/],
  ['a = [{ b "label" { c = 1 } }]', /without labels/],
] as const)
  test(`the ambiguous constraint ${parameters} is rejected`, () => {
    assert.throws(() => aclOf(ruleText("k", "update", `denied_parameters = { ${parameters} }`)), error);
  });

test("a rule without subscribe_event_types leaves events to the read capability", () => {
  assert.equal(aclOf(ruleText("k", "read subscribe", "")).maySubscribe("k", "kv/write"), undefined);
});
