import assert from "node:assert/strict";
import { test } from "node:test";
import { LimitedAcl } from "#core/model/limited-acl.ts";
import { allListRules, hasFiltersOf, requestedLimit } from "#core/model/list-rule.ts";
import { aclOf, may, ruleText } from "#test/policies/acl-of.ts";

const allowing = (...paths: string[]) =>
  aclOf(
    ...paths.map((path) => ruleText(`${path}/*`, "read list subscribe", 'subscribe_event_types = ["*"]')),
  );

test("only what both ACLs allow is readable, visible and open to subscriptions", () => {
  const acl = new LimitedAcl(allowing("both", "limited"), allowing("both", "full"));
  for (const name of ["both", "limited", "full"]) {
    const path = `${name}/a`;
    const answers = [
      may(acl, "read", path),
      acl.mayReachBelow(`${name}/`),
      acl.maySubscribe(path, "a") === true,
    ];
    assert.deepEqual(answers, Array(3).fill(name === "both"), name);
    assert.equal(acl.capabilities(path).includes("deny"), name !== "both");
  }
});

test("list rules combine to the smallest limit, and to all filters", () => {
  const ruleOf = (limit: number, text: string) => ({ limit, filters: [{ text, pathOf: () => text }] });
  const both = allListRules([ruleOf(0, "a"), undefined, ruleOf(0, "b")]);
  assert.deepEqual(
    [both?.limit, allListRules([ruleOf(3, "a"), ruleOf(0, "a"), ruleOf(2, "a")])?.limit],
    [0, 2],
  );
  assert.deepEqual([hasFiltersOf(both, ruleOf(0, "b")), hasFiltersOf(both, ruleOf(0, "c"))], [true, false]);
});

test("a limit is a count, and an empty one is none", () => {
  const limits = ["7", "", "max", "-1", ["7"]].map((given) => requestedLimit(new Map([["limit", given]])));
  assert.deepEqual(limits, [7, 0, 0, Number.NaN, Number.NaN]);
});
