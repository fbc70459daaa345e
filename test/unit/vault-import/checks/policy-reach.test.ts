// A mount may get another path only if each policy treats both paths alike.
import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { grantsBelow, isForAnyMount, treatsAlike } from "#vault-import/checks/policy-reach.ts";

/** @param rules such as `deny secret/*` */
function rulesOf(...rules: string[]) {
  const blocks = rules.map((rule) => rule.replace(/(\S+) (.*)/, 'path "$2" { capabilities = ["$1"] }'));
  return parsePolicy(blocks.join("\n")).rules;
}

const CASES: readonly (readonly [isAlike: boolean, from: string, to: string, ...rules: string[]])[] = [
  [true, "secret/", "team/", "read *", "deny +/prod", "read secrets/*", "read sys/mounts/*"],
  [true, "secret/", "a/b/", "read secret/*", "deny /secret/prod", "read a/b/*", "deny a/b/prod"],
  [true, "secret/", "team/", "deny secret*", "deny team*"],
  [true, "secret/", "team/", "read secret/{{identity.entity.id}}", "read team/{{identity.entity.id}}"],
  [false, "secret/", "team/", "read secret/{{identity.entity.id}}", "read team/{{identity.entity.name}}"],
  [false, "secret/", "team/", "read *", "deny secret*"],
  [false, "secret/", "team/", "deny sec*"],
  [false, "secret/", "team/", "deny secret"],
  [false, "secret/", "team/", "deny secret/prod", "deny team/other"],
  [false, "secret/", "team/", "deny secret/prod", "read team/prod"],
  [false, "secret/", "team/", "read team/*"],
  [false, "secret/", "a/b/", "deny +/+/prod"],
  [false, "secret/", "team/", "deny secret/*", "deny t*"],
  [false, "secret/", "team/", "read {{identity.entity.name}}/*"],
  [false, "secret/", "team/", "deny sys/mounts/secret"],
  [false, "secret/", "team/", "deny sys/leases/revoke-prefix/secret/*"],
  [false, "auth/ldap/", "auth/staff/", "deny sys/auth/ldap"],
];

for (const [isAlike, from, to, ...rules] of CASES)
  test(`${rules.join(", ")}: ${from} and ${to} are ${isAlike ? "alike" : "different"}`, () => {
    assert.equal(treatsAlike(rulesOf(...rules), from, to), isAlike);
  });

test("parameter constraints are compared", () => {
  const rule = (path: string, value: string) =>
    `path "${path}" { capabilities = ["update"]\n denied_parameters = { a = ["${value}"] } }\n`;
  const isAlike = (value: string) =>
    treatsAlike(parsePolicy(rule("a/x", "1") + rule("b/x", value)).rules, "a/", "b/");
  assert.deepEqual([isAlike("1"), isAlike("2")], [true, false]);
});

test("grants below a path exclude deny rules, and tell rules for any mount apart", () => {
  const rules = rulesOf("deny apps/x", "read other/*", "read apps/*", "read a*", "read *", "read +/x");
  assert.deepEqual(grantsBelow(rules, "apps/").map(isForAnyMount), [false, false, true, true]);
});
