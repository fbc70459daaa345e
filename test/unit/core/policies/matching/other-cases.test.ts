import assert from "node:assert/strict";
import { test } from "node:test";
import { aclOf, CONTROL_GROUP, policyText, questionOf, ruleText } from "#test/policies/acl-of.ts";

test("other spellings count if their rule is at least as specific as that of the path", () => {
  for (const [patterns, expected] of [
    ["h/* h/Ann h/ANN", "h/Ann h/ANN"],
    ["h/ann h/Ann", "h/Ann"],
    ["h/* h/Bob h/Anna h/An other/Ann", ""],
    ["h/* h/A*", "h/Ann"],
    ["h/a* h/A*", "h/Ann"],
    ["+/Ann", "h/Ann"],
    ["h/* h/an* h/A*", ""],
    ["h/ann h/A*", ""],
  ] as const) {
    const acl = aclOf(...patterns.split(" ").map((path) => policyText({ [path]: "read" })));
    assert.equal(acl.otherCases("h/ann").join(" "), expected, patterns);
  }
});

const AS_REQUESTED = { ...questionOf("read", "u/ann"), requestedPath: "u/Ann" };

test("a rule for the requested spelling suffices unless another spelling restricts it", () => {
  for (const [rules, expected] of [
    [{ "u/Ann": "read" }, true],
    [{ "u/Ann": "list" }, false],
    [{ "u/Ann": "read", "u/*": "list" }, true],
    [{ "u/Ann": "read", "u/*": "deny" }, false],
    [{ "u/Ann": "read", "u/ann": "list" }, false],
    [{ "u/Ann": "read", "u/ANN": "deny" }, false],
    [{ "u/Ann": "read", "u/AN*": "deny" }, false],
    [{ "u/Ann": "read", "u/A*": "deny" }, true],
    [{ "u/Ann": "read", "u/bob": "deny", "u/B*": "deny", "u/+/x": "deny" }, true],
    [{ "u/Ann": "read", "u/AN{{identity.entity.name}}": "deny" }, false],
    [{ "u/A*": "read", "u/a*": "list" }, false],
    [{ "u/a*": "list", "u/An*": "read" }, true],
  ] as const)
    assert.equal(aclOf(policyText(rules)).allows(AS_REQUESTED), expected, JSON.stringify(rules));
});

test("a rule for the requested spelling allows no other name and skips no control group", () => {
  const own = policyText({ "u/Ann": "read" });
  assert.equal(aclOf(own).allows({ ...AS_REQUESTED, path: "u/bob" }), false);
  assert.equal(aclOf(own, ruleText("u/*", "read", CONTROL_GROUP)).allows(AS_REQUESTED), false);
});

test("a folder's deny rule in another case applies without its trailing slash", () => {
  const question = { ...questionOf("list", "u/ann/"), requestedPath: "u/Ann/" };
  assert.equal(aclOf(policyText({ "u/Ann/": "list" })).allows(question), true);
  assert.equal(aclOf(policyText({ "u/Ann/": "list", "u/ANN": "deny" })).allows(question), false);
});
