import assert from "node:assert/strict";
import { test } from "node:test";
import { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { aclOf } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import { drawPolicies, drawQuestion } from "#test/policy-oracle/draw-case.ts";
import { realVerdict } from "#test/policy-oracle/real-verdict.ts";
import { asHcl } from "#test/policy-oracle/write-policy.ts";
import { seededRandom } from "#test/seeded-random.ts";

test("sets that share compiled policies have the rules and verdicts of their joined texts", () => {
  const { below } = seededRandom(130);
  const harness = new PolicyHarness();
  for (let round = 0; round < 60; round++) {
    const drawn = [...drawPolicies(below), ...drawPolicies(below)];
    const policies = drawn.map((rules, at) => ({ name: `p${at}`, text: asHcl(rules) }));
    // Large tables store exact rules differently.
    const large = policies[below(2 * policies.length)];
    if (large) large.text += Array.from({ length: 70 }, (_, at) => `\npath "other/${at}" {}`).join("");
    for (const { name, text } of policies) harness.put(name, text);
    for (let user = 0; user < 4; user++) {
      const held = policies.filter(() => below(3) > 0);
      const acl = harness.aclFor(...held.map(({ name }) => name));
      const joined = aclOf(...held.map(({ text }) => text));
      assert.ok(acl instanceof CompiledAcl);
      assert.deepEqual([...acl.rules.exact], [...joined.rules.exact]);
      assert.deepEqual(
        acl.rules.wildcards.map((rule) => ({ ...rule, policies: [] })),
        joined.rules.wildcards,
      );
      for (let ask = 0; ask < 10; ask++) {
        const question = drawQuestion(drawn, below);
        assert.deepEqual(realVerdict(acl, question), realVerdict(joined, question), `round ${round}`);
      }
    }
  }
});
