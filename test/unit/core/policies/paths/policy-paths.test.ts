import assert from "node:assert/strict";
import { test } from "node:test";
import { rightsPatterns } from "#core/activity/permission-paths.ts";
import type { TokenLookup } from "#core/policies/paths/capability-paths.ts";
import { policyPaths } from "#core/policies/paths/policy-paths.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";
import { invalid, POLICY_TEXT, read, write } from "#test/policies/policy-requests.ts";

test("the activity search counts policy writes at both paths as permission changes", () => {
  const paths = policyPaths(new PolicyHarness().policies, { tokens: {} as TokenLookup });
  assert.deepEqual(
    rightsPatterns(paths).filter((pattern) => pattern.startsWith("polic")),
    ["policies/acl/:name*", "policy/:name*"],
  );
});

async function aServer() {
  const paths: AnyPath<unknown>[] = [];
  const core = await aCore({
    engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }],
    mounts: [{ path: "sys/", type: "system" }],
    namespaces: ["team/"],
    policyTexts: { app: POLICY_TEXT },
  });
  const needs = { tokens: {} as TokenLookup };
  paths.push(
    ...policyPaths(core.thread.storedPolicies(), needs).map((path) => ({
      ...path,
      inNamespaces: true as const,
    })),
  );
  return core;
}

test("only the root namespace lists the root policy", async () => {
  const core = await aServer();
  assert.deepEqual((await core.list("sys/policies/acl")).data.keys, ["app", "root"]);
  assert.deepEqual((await core.list("team/sys/policies/acl")).data.keys, ["app"]);
  assert.equal((await core.list("sys/policy/empty")).status, 404);
});

test("the detailed list omits the text of a policy that the caller is denied", async () => {
  const harness = new PolicyHarness();
  harness.put("t/hidden", POLICY_TEXT);
  harness.put("t/lister", policyText({ "sys/*": "list", "sys/policies/acl/t/hidden": "deny" }));
  const { response } = await harness.ask("list", "policies/detailed/acl/t", { as: ["t/lister"] });
  assert.deepEqual(Object.keys(response?.data?.key_info ?? {}), ["t/lister"]);
});

test("exact_allowed_parameters is kept until a write disables it", async () => {
  const harness = new PolicyHarness();
  for (const [body, expected] of [
    [{ exact_allowed_parameters: true }, true],
    [{}, true],
    [{ exact_allowed_parameters: false }, false],
  ] as const) {
    await write(harness, "p", body);
    assert.equal((await read(harness, "policies/acl/p"))?.exact_allowed_parameters, expected);
  }
});

test("a blank name and a name with a comma are rejected", async () => {
  const harness = new PolicyHarness();
  await assert.rejects(write(harness, " "), invalid("missing policy name"));
  await assert.rejects(write(harness, "a,b"), /cannot contain a comma/);
});

test("allowing slashes gives no warning for a policy without templates", async () => {
  const { warnings } = await write(new PolicyHarness(), "p", { allow_slashes_in_identity_templates: true });
  assert.deepEqual(warnings, []);
});
