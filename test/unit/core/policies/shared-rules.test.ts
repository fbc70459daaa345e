// An entity's ACL shares the rules without templates. It must decide as one that compiles all rules.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Acl } from "#core/model/acl.ts";
import type { TemplateContext } from "#core/model/caller-identity.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { aclFrom, may, policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import { seededRandom } from "#test/seeded-random.ts";

const NAME = "{{identity.entity.name}}";
const MISSING = "{{identity.entity.metadata.missing}}";
const NAMES = ["p0", "p1", "p2"];
const BODIES = [
  'capabilities = ["deny"]',
  'capabilities = ["read"]',
  'capabilities = ["list", "update"]',
  'capabilities = ["update"]\nallowed_parameters = { v = [1] }',
  'capabilities = ["update"]\nallowed_parameters = { v = [2] }',
  `capabilities = ["read", "list"]
   control_group = { factor "f" { identity { group_names = ["g"], approvals = 1 } } }`,
];

const entity = (name: string): TemplateContext => ({
  valueOf: ({ field }) => (field === "name" ? name : undefined),
});

/** In a rule with a missing value, every template acts as a wildcard. */
function withName(text: string, name: string): string {
  return text.replaceAll(/^path .*$/gm, (line) =>
    line.includes(MISSING) ? line : line.replaceAll(NAME, name),
  );
}

function harnessWith(texts: readonly string[]): PolicyHarness {
  const harness = new PolicyHarness();
  for (const [at, text] of texts.entries()) harness.put(`p${at}`, text);
  harness.cache.refresh();
  return harness;
}

function verdicts(acl: Acl, path: string) {
  return {
    allowed: (["read", "list", "update"] as const).map((one) => may(acl, one, path, { body: { v: 1 } })),
    capabilities: acl.capabilities(path),
    denied: [acl.denies?.(path), acl.denies?.(path, "a/b")],
    reachable: acl.mayReachBelow(path),
    otherCases: acl.otherCases?.(path).toSorted(),
    prefixes: acl.pathPrefixes,
  };
}

test("sharing rules between entities changes no verdict and no granting policy", () => {
  const { below } = seededRandom(68);
  const pick = (choices: readonly string[]): string => choices[below(choices.length)] ?? "";
  const pathOf = (segments: readonly string[], ends: readonly string[]): string =>
    Array.from({ length: 1 + below(3) }, () => pick(segments)).join("/") + pick(ends);
  const rule = (): string => {
    const path = pathOf(
      ["a", "a", "b", "A", "+", NAME, NAME, below(4) === 0 ? MISSING : "b"],
      ["", "/*", "*"],
    );
    return `path "${path.replace("+*", "+/*")}" {\n${pick(BODIES)}\n}`;
  };
  for (let round = 0; round < 400; round++) {
    const texts = NAMES.map(() => Array.from({ length: 1 + below(5) }, rule).join("\n"));
    const harness = harnessWith(texts);
    for (const name of ["a", "b"]) {
      const acl = harness.policies.aclFor(ROOT_NAMESPACE, NAMES, entity(name));
      const unshared = aclFrom(texts, entity(name));
      const written = harnessWith(texts.map((text) => withName(text, name))).aclFor(...NAMES);
      const context = `${name} with\n${texts.join("\n\n")}`;
      assert.deepEqual(acl.controllingPolicies?.()?.all, written.controllingPolicies?.()?.all, context);
      for (let ask = 0; ask < 15; ask++) {
        const path = pathOf(["a", "b", "A", "c"], ["", "/"]);
        assert.deepEqual(verdicts(acl, path), verdicts(unshared, path), `${path} for ${context}`);
        assert.deepEqual(
          acl.grantingPolicies?.(path),
          written.grantingPolicies?.(path),
          `${path} for ${context}`,
        );
      }
    }
  }
});

test("a deny rule without a value does not hide the granting policy of other paths", () => {
  const acl = harnessWith([policyText({ "kv/*": "read", [`kv/x/${MISSING}`]: "deny" })]).aclFor("p0");
  assert.deepEqual([acl.grantingPolicies?.("kv/x/y"), acl.grantingPolicies?.("kv/a")], [[], ["p0"]]);
});
