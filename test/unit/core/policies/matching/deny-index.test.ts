import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { compileAcl, tableOf } from "#core/policies/matching/compile-acl.ts";
import { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { aclOf, policyText, questionOf } from "#test/policies/acl-of.ts";

/** Each rule is in a policy of its own. Those with a leading `!` deny, and the others allow reads. */
function policiesOf(rules: string): string[] {
  return rules
    .split(" ")
    .map((rule) => policyText(rule.startsWith("!") ? { [rule.slice(1)]: "deny" } : { [rule]: "read" }));
}

const reads = (acl: CompiledAcl, path: string) => acl.allows(questionOf("read", path));

for (const [rules, denied, allowed] of [
  ["a/* !a/+/prod/*", "a/x/prod/db", "a/x/test/db"],
  ["a/* !a/+/prod*", "a/x/production", "a/prod"],
  ["a/* !a/+/*", "a/x/y", "a/x"],
  ["* !+/prod/*", "a/prod/db", "a/test/db"],
  ["a/+/* !a/+/+/prod/*", "a/x/y/prod/db", "a/x/prod/db"],
  ["a/* a/+/b/* !a/+/b/+/prod/*", "a/x/b/y/prod/db", "a/x/b/y/test/db"],
  ["a/* !a/+/prod/* a/x/*", "a/y/prod/db", "a/x/prod/db"],
  ["a/* !a/+/prod/* a/x/prod/db", "a/x/prod/ca", "a/x/prod/db"],
  ["a/* !a/+/prod/* a/+/prod/db", "a/x/prod/ca", "a/x/prod/db"],
  ["a/* !a/+/prod/* a/+/prod/public/*", "a/x/prod/ca", "a/x/prod/public/ca"],
  ["a/* !a/+/prod/* a/+/prod/public/* !a/+/prod/public/key*", "a/x/prod/public/key", "a/x/prod/public/ca"],
  ["a/+/b/* !a/+/+/prod/*", "a/x/c/prod/db", "a/x/b/prod/db"],
  ["a/data/* !a/+/prod/*", "a/data/prod/db", "a/data/test/db"],
  ["a/destroy/* !a/+/prod", "a/destroy/prod", "a/destroy/prod/db"],
  ["a/data* !a/+/prod/* !a/data/+/x/* a/data/prod/+/x/*", "a/data/prod/db", "a/data/prod/b/x/db"],
  ["a/data/+/db !a/+/prod/*", "a/data/prod/db", "a/data/test/db"],
  ["a/data/* !a/+/+/prod/* a/data/x/*", "a/data/y/prod/db", "a/data/x/prod/db"],
  ["a/data/* a/metadata/* !a/+/prod/* a/metadata/prod/*", "a/data/prod/db", "a/metadata/prod/db"],
  ["a/data/+/* !a/+/*", "a/metadata/x/db", "a/data/x/db"],
  ["a/* !+/data/prod/*", "a/data/prod/db", "a/data/test/db"],
  ["a* !+/data/prod/*", "ab/data/prod/db", "ab/data/test/db"],
  ["a/data/* !+/+/prod/* a/data/prod/public/*", "a/data/prod/db", "a/data/prod/public/db"],
  ["team/kv/* !team/+/data/prod/*", "team/kv/data/prod/db", "team/kv/data/test/db"],
  ["team/kv/data/* !team/+/+/prod/*", "team/kv/data/prod/db", "team/kv/data/test/db"],
  ["team/kv/* !team/+/+/prod/*", "team/kv/data/prod/db", "team/kv/data/test/db"],
  ["org/team/kv/* !+/+/+/+/prod/*", "org/team/kv/metadata/prod/db", "org/team/kv/data/test/db"],
  ["team/kv/* !team/+/+/prod/* team/kv/data/prod/ca*", "team/kv/data/prod/db", "team/kv/data/prod/ca"],
  ["auth/ci/* !auth/+/role/admin", "auth/ci/role/admin", "auth/ci/role/web"],
  ["a/data/* a/data/data/* !a/data/+/prod/*", "a/data/x/prod/db", "a/data/data/prod/db"],
  ["a/* a/x/* !a/+/data", "a/y/data", "a/x/data"],
  ["a/* !+/*", "b/db", "a/db"],
  ["a/* !a/Admin", "a/admin", "a/admins"],
  ["a/* !a/admin", "a/ADMIN", "a/ADMINS"],
  ["a/admin a/b !a/Admin", "a/admin", "a/b"],
  ["a/* !a/+/prod/*", "a/x/PROD/db", "a/x/TEST/db"],
  ["a/* !a/prod/* a/PROD/db", "a/PROD/ca", "a/PROD/db"],
  ["a/* !a/ΟΣ*", "a/οσο", "a/οο"],
  ["a/* !a/Team/{{identity.entity.name}}", "a/team/x", "a/other/x"],
] as const)
  test(`${rules} denies ${denied} and allows ${allowed}`, () => {
    const acl = aclOf(...policiesOf(rules));
    assert.deepEqual([reads(acl, denied), reads(acl, allowed)], [false, true]);
  });

test("a deny rule that overrides a broader rule is reported as the deciding rule", () => {
  const acl = aclOf(...policiesOf("a/* !a/+/Prod/* !a/+/Prod/*"));
  assert.deepEqual(acl.decidingRule("a/x/prod/db"), { text: "a/+/Prod/", isPrefix: true });
  assert.deepEqual(acl.capabilities("a/x/prod/"), ["deny"]);
  assert.equal(acl.denies("a/x/prod/db"), true);
});

for (const [broad, exception, expected] of [
  ["read update", "read", "read"],
  ["read", "read update", "read"],
  ["read update", "read list", "read"],
  ["read", "update", "deny"],
] as const)
  test(`a hidden exception with ${exception} beside a broader rule with ${broad} gives ${expected}`, () => {
    const acl = aclOf(policyText({ "a/*": broad, "a/+/b/*": "deny", "a/+/b/c/*": exception }));
    assert.deepEqual(acl.capabilities("a/x/b/c/d"), [expected]);
  });

test("either rule may be an entity's own, or shared by all entities", () => {
  const rulesOf = (rules: string) => policiesOf(rules).flatMap((text) => parsePolicy(text).rules);
  for (const [shared, own] of [
    ["a/ann/*", "!a/{{identity.entity.name}}/+/prod/*"],
    ["!a/ann/+/prod/*", "a/{{identity.entity.name}}/*"],
  ] as const) {
    const table = tableOf(rulesOf(own), { valueOf: () => "ann" });
    const acl = new CompiledAcl(table, undefined, compileAcl(rulesOf(shared), undefined));
    assert.deepEqual([reads(acl, "a/ann/x/prod/db"), reads(acl, "a/ann/x/test/db")], [false, true]);
  }
});
