import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { bytesOfRules } from "#core/policies/matching/acl-size.ts";
import { mergeRules } from "#core/policies/matching/compile-acl.ts";
import { ruleText } from "#test/policies/acl-of.ts";

const sizeOf = (path: string, settings = "") =>
  bytesOfRules(mergeRules(parsePolicy(ruleText(path, "update", settings)).rules, undefined, []), 1);

test("the segments of a wildcard rule count toward the cache limit", () => {
  assert.ok(sizeOf("+/a/+/b/+/*") > sizeOf("+/*"));
});

test("the constraints of a wildcard rule count toward the cache limit", () => {
  assert.ok(sizeOf("a/*", 'allowed_parameters = { a = ["b"] }') > sizeOf("a/*"));
});
