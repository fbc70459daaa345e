import assert from "node:assert/strict";
import { test } from "node:test";
import { givesPolicy } from "#core/tokens/token-policies.ts";
import type { TokenRole } from "#core/tokens/token-roles.ts";

const NO_LISTS = {
  name: "ci",
  allowedPolicies: [],
  allowedPoliciesGlob: [],
  disallowedPolicies: [],
  disallowedPoliciesGlob: [],
};

for (const [lists, expected] of [
  [{}, []],
  [{ allowedPolicies: ["dev-a"] }, ["default", "dev-a"]],
  [{ allowedPolicies: ["dev-a"], noDefaultPolicy: true }, ["dev-a"]],
  [{ allowedPoliciesGlob: ["dev-*"], disallowedPolicies: ["dev-a"] }, ["default", "dev-b"]],
  [{ disallowedPoliciesGlob: ["dev-*"] }, ["admin", "default"]],
] as const)
  test(`a token role with ${JSON.stringify(lists)} gives [${expected}]`, () => {
    const role = { ...NO_LISTS, ...lists } as unknown as TokenRole;
    assert.deepEqual(
      ["admin", "default", "dev-a", "dev-b"].filter((name) => givesPolicy(role, name)),
      expected,
    );
  });
