import assert from "node:assert/strict";
import { test } from "node:test";
import { policyString } from "#apps/cli/needed-policy.ts";
import { declaredMounts, examplePath } from "#test/declared-paths.ts";
import { runCommand } from "#test/run-command.ts";

const METHODS = { read: "GET", update: "POST", patch: "PATCH", delete: "DELETE" } as const;

const policyOf = (method: string, target: string): string => policyString({ method, target, headers: [] });

test("the policy has sudo for every route that requires it", () => {
  const policies: string[] = [];
  for (const mount of declaredMounts()) {
    for (const { pattern, operations, access } of mount.paths) {
      const target = `/v1/${mount.path}${examplePath(pattern)}`;
      const needsSudo = (name: keyof typeof operations): boolean =>
        operations[name] !== undefined && (operations[name].access ?? access) === "sudo";
      for (const name of ["read", "update", "patch", "delete"] as const)
        if (needsSudo(name)) policies.push(policyOf(METHODS[name], target));
      for (const name of ["list", "scan"] as const)
        if (needsSudo(name)) policies.push(policyOf("GET", `${target}?${name}=true`));
    }
  }
  assert.ok(policies.length > 50);
  assert.deepEqual(
    policies.filter((policy) => !policy.includes('"sudo"')),
    [],
  );
});

for (const [method, target, path, capability] of [
  ["GET", "kv/metadata?scan=true", "kv/metadata/", "scan"],
  ["DELETE", "kv/root", "kv/root", "delete"],
] as const) {
  test(`${method} ${target} needs only ${capability}`, () => {
    const policy = policyOf(method, `/v1/${target}`);
    assert.equal(policy, `path "${path}" {\n  capabilities = ["${capability}"]\n}`);
  });
}

test("recover needs the recover capability", async () => {
  const environment = { VAULT_ADDR: "http://127.0.0.1:1" };
  const { stdout } = await runCommand("recover -output-policy -snapshot-id=1 sys/policies/acl/a", {
    environment,
  });
  assert.match(stdout, /capabilities = \["recover"\]/);
});

test("tuning an auth method at sys/mounts needs sudo, and reading its settings does not", () => {
  const policyOf = (method: string) =>
    policyString({ method, target: "/v1/sys/mounts/auth/people/tune", headers: [] });
  assert.match(policyOf("POST"), /"sudo"/);
  assert.doesNotMatch(policyOf("GET"), /"sudo"/);
});
