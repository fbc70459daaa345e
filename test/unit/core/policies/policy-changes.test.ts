import assert from "node:assert/strict";
import { test } from "node:test";
import { policiesRejectedAtWrite, policiesThatDenyMore } from "#core/policies/policy-changes.ts";
import { policyText } from "#test/policies/acl-of.ts";

test("names the deny rules that take away access", () => {
  for (const [granted, denied, expected] of [
    [
      "a/*",
      "a/+/prod/*",
      /^line 1: the deny rule "a\/\+\/prod\/\*" takes effect despite "a\/\*" .* policy wide$/,
    ],
    ["a/{{identity.entity.name}}/*", "a/ann/+/prod/*", /takes effect/],
    ["a/ann/*", "a/{{identity.entity.name}}/+/prod/*", /takes effect/],
    ["a/data/*", "a/+/prod/*", /takes effect/],
    ["a/*", "+/data/prod/*", /takes effect/],
    ["a/data/prod/*", "a/+/prod/*", /^$/],
    ["a/*", "a/Admin", /any other case/],
    ["a/Admin", "a/admin", /any other case/],
    ["*", "a/+/prod/*", /^$/],
    ["a/*", "a/+/prod", /^$/],
    ["a/x/*", "a/+/prod/*", /^$/],
    ["a/*", "a/admin", /^$/],
    ["a/*", "a/{{identity.entity.metadata.Team}}", /^$/],
    ["b/*", "a/Admin", /^$/],
  ] as const) {
    const texts = { wide: policyText({ [granted]: "read" }), narrow: policyText({ [denied]: "deny" }) };
    const findings = policiesThatDenyMore(Object.entries(texts));
    assert.match(findings.map(({ reason }) => reason).join(), expected, `${granted} ${denied}`);
  }
});

test("names the policies whose next write fails, and skips those that do not parse", () => {
  const texts = {
    denying: policyText({ "a/*/b": "deny" }),
    granting: policyText({ "a/*/b": "read" }),
    "a,b": policyText({ a: "read" }),
    invalid: "path {",
  };
  const rejected = policiesRejectedAtWrite(Object.entries(texts)).map(({ policy }) => policy);
  assert.deepEqual(rejected, ["denying", "a,b"]);
});
