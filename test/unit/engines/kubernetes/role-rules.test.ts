import assert from "node:assert/strict";
import { test } from "node:test";
import { rulesIn } from "#engines/kubernetes/role-paths.ts";

const rules = (line: string) => `rules:\n- resources: [secrets]\n  verbs: [get]\n  ${line}`;

for (const line of ["ResourceNames: [one]", "<<: {resourceNames: [one]}"])
  test(`rules with "${line}" are rejected`, () => assert.rejects(rulesIn(rules(line)), /would ignore/));

test("rules with a key that restricts nothing are accepted", async () => {
  assert.equal((await rulesIn(rules("comment: one"))).length, 1);
});
