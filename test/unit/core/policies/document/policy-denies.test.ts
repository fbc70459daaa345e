import assert from "node:assert/strict";
import { test } from "node:test";
import { policiesRejectedAtWrite } from "#core/policies/policy-changes.ts";
import { policyText } from "#test/policies/acl-of.ts";

const reasonFor = (rules: Record<string, string>) =>
  policiesRejectedAtWrite([["p", policyText(rules)]])[0]?.reason;

for (const [rules, reason] of [
  [{ "kv/shop/*": "read", "kv/+/prod/*": "deny" }, /does not apply to "kv\/shop\/prod\/\*"/],
  [
    { "kv/data/shop/*": "read", "kv/data/+/+/prod/*": "deny" },
    /does not apply to "kv\/data\/shop\/\+\/prod\/\*"/,
  ],
  [{ "kv/*": "list", "kv/shop/*": "read", "kv/+/prod/*": "deny" }, /does not apply to "kv\/shop\/prod\/\*"/],
  [
    { "kv/data/*": "read update", "kv/+/prod/*": "read list" },
    /never applies to the paths of "kv\/data\/\*"/,
  ],
  [
    { "kv/app*": "read", "kv/+/prod/*": "deny", "kv/app/prod/*": "deny" },
    /end that path with a whole segment/,
  ],
  [{ "kv/prod+/*": "deny" }, /whole segment/],
  [{ "kv/+prod/*": "deny" }, /whole segment/],
  [{ "kv/{dev,prod}/*": "deny" }, /one rule for each/],
  [{ " kv/prod/*": "deny" }, /space/],
  [{ "/v1/kv/prod/*": "deny" }, /remove \/v1\//],
] as const)
  test(`a write rejects ${JSON.stringify(rules)}`, () => assert.match(reasonFor(rules) ?? "", reason));

for (const rules of [
  { "kv/data/*": "read", "kv/+/prod/*": "deny" },
  { "kv/*": "read", "+/data/prod/*": "deny" },
  { "team/kv/*": "read", "team/+/+/prod/*": "deny" },
  { "kv/data/app/*": "read update", "kv/+/app/*": "read list" },
  { "kv/metadata/*": "read list", "kv/+/prod/*": "read" },
  { "kv/*": "read update", "+/data/shared/*": "read" },
  { "kv/shop/*": "read", "kv/+/prod/*": "deny", "kv/shop/prod/*": "deny" },
  { "kv/shop/*": "read", "kv/+/prod/*": "deny", "kv/shop/prod*": "deny" },
  { "kv/*": "read", "kv/+/prod/*": "deny", "kv/shop/*": "read" },
  { "kv/*": "read", "kv/+/prod/*": "deny", "kv/shop/*": "read update" },
  { "kv/*": "read update", "kv/+/prod/*": "deny", "kv/+/prod/public*": "read" },
  { "kv/+/prod/*": "deny", "kv/shop/prod/public": "read" },
  { "sys/*": "read", "+/data/*": "deny" },
  { "kv/c++/*": "deny", "kv/+4930/*": "deny", "v1/a": "deny" },
])
  test(`a write accepts ${JSON.stringify(rules)}`, () => assert.equal(reasonFor(rules as never), undefined));
