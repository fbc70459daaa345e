import assert from "node:assert/strict";
import { test } from "node:test";
import { policySourcesOf } from "#core/policies/paths/policy-sources.ts";
import { grantOf } from "#test/policies/acl-of.ts";

test("an explanation depends on the holder's policies, its grants, and the policies that they give", () => {
  const grants = [
    grantOf("1", "", { policies: ["given"] }),
    grantOf("2", "", { paths: ["a"], capabilities: ["read"] }),
  ];
  assert.deepEqual(policySourcesOf({ policies: ["own"], grants } as never), [
    "sys/policies/acl/own",
    "sys/policies/acl/given",
    "identity/access/request/1",
    "identity/access/request/2",
  ]);
});
