import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { POLICY_LIMITS } from "#core/policies/document/policy-limits.ts";
import { PolicySet } from "#core/policies/policy-set.ts";
import { POLICY_TEXT } from "#test/policies/policy-requests.ts";

const parsed = parsePolicy(POLICY_TEXT);
const ENTRY = { version: 1, bytes: 1, segments: 1, parsed, expiresAtMs: 1 };
const { maxBytesOfSet, maxSegmentsOfSet, maxRulesOfSet } = POLICY_LIMITS;

for (const [limit, almostFull] of Object.entries({
  "32 MiB": { bytes: maxBytesOfSet - 1 },
  "1000000 path segments": { segments: maxSegmentsOfSet - 1 },
  "50000 paths": { parsed: { ...parsed, rules: new Array(maxRulesOfSet - 1).fill(parsed.rules[0]) } },
}))
  test(`policies may total ${limit}, and grant nothing beyond that`, () => {
    const set = new PolicySet("root", 0);
    set.add("large", { ...ENTRY, ...almostFull });
    set.add("fits", ENTRY);
    set.add("expired", { ...ENTRY, expiresAtMs: 0 });
    assert.equal(set.problem, undefined);
    set.add("excess", ENTRY);
    assert.deepEqual(
      [set.problem, set.lastName, set.table.listed.exact.size + set.table.wildcards.length],
      [`the token's policies exceed the limit of ${limit}`, "excess", 0],
    );
  });
