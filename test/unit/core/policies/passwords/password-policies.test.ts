import assert from "node:assert/strict";
import { test } from "node:test";
import {
  PasswordPolicies,
  passwordPolicyPrefix,
  passwordPolicyRecord,
} from "#core/policies/passwords/password-policies.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

test("a password follows the current version of its namespace's policy", () => {
  const harness = new PolicyHarness();
  const policies = new PasswordPolicies({ cache: harness.cache, random: secureRandom });
  for (const charset of ["abc", "123"]) {
    const transaction = harness.transaction();
    const text = `length = 12\nrule "charset" { charset = "${charset}" }`;
    transaction.write(passwordPolicyRecord, `${passwordPolicyPrefix("team")}p`, { text });
    harness.commit(transaction);
    harness.cache.refresh();
    assert.match(policies.makePassword("team", "p"), new RegExp(`^[${charset}]{12}$`));
  }
  assert.throws(() => policies.makePassword("root", "p"), /"p" does not exist/);
  assert.equal(policies.makePassword("root", "").length, 20);
});
