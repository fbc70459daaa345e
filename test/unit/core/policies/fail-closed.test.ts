// A policy that is too costly to evaluate denies, so that size cannot be used to avoid a rule.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aclOf, CONTROL_GROUP, may, policyText, ruleText } from "#test/policies/acl-of.ts";

const TEAM = "{{identity.entity.metadata.team}}";
const paths = (length: number) => Array.from({ length }, (_, at) => `other${at}/${TEAM}`);

for (const [what, ruleFor] of Object.entries({
  "deny rules": (path: string) => policyText({ [path]: "deny" }),
  "control groups": (path: string) => ruleText(path, "read", CONTROL_GROUP),
}))
  test(`${what} without template values apply to a path that is too long to search`, () => {
    const acl = aclOf(policyText({ "kv/*": "read" }), ...paths(10).map(ruleFor));
    assert.deepEqual(
      [400_000, 400_001].map((length) => may(acl, "read", "kv/".padEnd(length, "a"))),
      [true, false],
    );
  });
