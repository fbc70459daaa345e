import assert from "node:assert/strict";
import { test } from "node:test";
import type { DenyScope } from "#core/model/acl.ts";
import { aclOf, CONTROL_GROUP, may, policyText, ruleText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const OWN = "kv/{{identity.entity.name}}";
const UNRESOLVED = "other/{{identity.entity.metadata.missing}}";
const read = (path: string) => policyText({ [path]: "read" });
const deny = (path: string) => policyText({ [path]: "deny" });
const list = (path: string) => policyText({ [path]: "list" });
const constrained = (path: string) => ruleText(path, "read", 'required_parameters = ["version"]');
const harness = new PolicyHarness();

/** For the entity `ann`, who has both policies and passes on only `kept`. */
function restricting(kept: string, omitted: string, scope?: DenyScope): string | undefined {
  harness.put("kept", kept);
  harness.put("omitted", omitted);
  harness.cache.refresh();
  const acl = harness.policies.aclFor("root", ["kept", "omitted"], {
    valueOf: ({ field }) => (field === "name" ? "ann" : undefined),
  });
  return acl.restrictingPolicies?.(["kept"], scope).join();
}

test("an omitted deny rule is reported exactly if the subset could read more without it", () => {
  const patterns = "* a a* ab* a/* a/b a/ab a/a* a/+ a/+/b a/b/* +/b +/a* +/ab +/ab* +/b/*".split(" ");
  const words = ["a", "ab", "b"];
  const below = (parents: string[]) => parents.flatMap((parent) => words.map((word) => `${parent}/${word}`));
  const paths = [...words, ...below(words), ...below(below(words))];
  for (const kept of patterns.map(read)) {
    const subset = aclOf(kept);
    const readable = paths.filter((path) => may(subset, "read", path));
    for (const omitted of patterns.map(deny)) {
      const full = aclOf(kept, omitted);
      const readsMore = readable.some((path) => !may(full, "read", path));
      assert.equal(restricting(kept, omitted), readsMore ? "omitted" : "", `${kept} ${omitted}`);
    }
  }
});

for (const [what, kept, omitted, expected] of [
  ["a deny rule for all of KV's API", read("kv/data/*"), deny("kv/+/prod/*"), "omitted"],
  ["a deny rule for all mounts", read("kv/*"), deny("+/data/prod/*"), "omitted"],
  ["a narrower rule without read", read("kv/*"), list("kv/a"), "omitted"],
  ["a narrower rule with a constraint", read("kv/*"), constrained("kv/a"), "omitted"],
  ["a narrower rule with read", read("kv/*"), read("kv/a"), ""],
  ["a constraint on the same path", read("kv/a"), constrained("kv/a"), "omitted"],
  ["another capability on the same path", read("kv/a"), list("kv/a"), ""],
  ["a path that neither policy can read", list("kv/a"), list("kv/a"), ""],
  ["a deny rule in a folder with a shorter name", read("+/ab/*"), deny("kv/a/b"), ""],
  ["an equally specific deny rule that sorts later", read("+/+/a"), deny("+/a/+"), "omitted"],
  ["an equally specific deny rule that sorts earlier", read("+/a/+"), deny("+/+/a"), ""],
  ["a deny rule where the subset cannot read", list("kv/*"), deny("kv/a"), ""],
  ["a deny rule below an omitted wildcard", read("x"), `${read("kv/*")}\n${deny("kv/a")}`, ""],
  ["a deny rule without a template value", read("kv/*"), deny(UNRESOLVED), "omitted"],
  [
    "a control group without a template value",
    read("kv/*"),
    ruleText(UNRESOLVED, "read", CONTROL_GROUP),
    "omitted",
  ],
  ["a read rule without a template value", read("kv/*"), read(UNRESOLVED), ""],
  ["a kept template without read", `${read("kv/*")}\n${list(OWN)}`, "", "kept"],
  ["a kept template that constrains a literal rule", constrained(OWN) + read("kv/ann"), "", "kept"],
  ["a kept template that overrides nothing", constrained(OWN), "", ""],
  ["a kept template on an unreadable path", `${list("kv/ann")}\n${list(OWN)}`, "", ""],
  ["a kept template with read", `${read("kv/*")}\n${read(OWN)}`, "", ""],
  ["a kept template that denies", `${read("kv/*")}\n${deny(OWN)}`, "", ""],
] as const)
  test(`${what} is ${expected ? "" : "not "}a lost restriction`, () => {
    assert.equal(restricting(kept, omitted), expected);
  });

test("a deny rule within the scope restricts reads of other paths", () => {
  for (const [omitted, expected] of [
    [deny("kv/data/a"), "omitted"],
    [deny("kv/data/a/b"), "omitted"],
    [deny("kv/*"), "omitted"],
    [deny("kv/data"), ""],
    [deny("kv/metadata/a"), ""],
    [list("kv/data/a"), ""],
  ] as const)
    assert.equal(
      restricting(read("x"), omitted, () => "kv/data/"),
      expected,
      omitted,
    );
});
