import assert from "node:assert/strict";
import { test } from "node:test";
import { rightsPatterns } from "#core/activity/permission-paths.ts";
import type { TokenLookup } from "#core/policies/paths/capability-paths.ts";
import { policyPaths } from "#core/policies/paths/policy-paths.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

test("the activity search counts policy writes at both paths as permission changes", () => {
  const paths = policyPaths(new PolicyHarness().policies, { tokens: {} as TokenLookup });
  assert.deepEqual(
    rightsPatterns(paths).filter((pattern) => pattern.startsWith("polic")),
    ["policies/acl/:name*", "policy/:name*"],
  );
});
