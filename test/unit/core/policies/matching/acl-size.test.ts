import assert from "node:assert/strict";
import { test } from "node:test";
import { bytesOfRules } from "#core/policies/matching/acl-size.ts";
import { aclOf, ruleText } from "#test/policies/acl-of.ts";

const sizeOf = (path: string, settings = "") =>
  bytesOfRules(aclOf(ruleText(path, "update", settings)).rules, 1);

test("the segments of a wildcard rule count toward the cache limit", () => {
  assert.ok(sizeOf("+/a/+/b/+/*") > sizeOf("+/*"));
});

test("the constraints of a wildcard rule count toward the cache limit", () => {
  assert.ok(sizeOf("a/*", 'allowed_parameters = { a = ["b"] }') > sizeOf("a/*"));
});
