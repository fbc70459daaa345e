import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { policyString } from "#apps/cli/needed-policy.ts";
import { runCommand } from "#test/run-command.ts";

/** Generated from the server's routes. */
const REFERENCE = new URL("../../../../docs/reference/http-api.md", import.meta.url);

const policyOf = (method: string, target: string): string => policyString({ method, target, headers: [] });

test("the policy has sudo for every route that requires it", () => {
  const policies: string[] = [];
  for (const section of readFileSync(REFERENCE, "utf8").split("\n## ")) {
    const mount = /^`(.*?)`/.exec(section)?.[1];
    for (const [, route = "", methods = ""] of section.matchAll(/^\| `(.*?)` \| (.*?) \|/gm)) {
      const target = `/v1/${mount}${route.replace(/:\w+\*?/g, "x")}`;
      for (const [, method = ""] of methods.matchAll(/(\w+) \(sudo\)/g))
        policies.push(
          /LIST|SCAN/.test(method)
            ? policyOf("GET", `${target}?${method.toLowerCase()}=true`)
            : policyOf(method, target),
        );
    }
  }
  assert.ok(policies.length > 50, "the reference was not parsed");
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
