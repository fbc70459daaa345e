// Header names are case-insensitive, and policy paths are not.
import assert from "node:assert/strict";
import { test } from "node:test";
import { headerPaths } from "#core/audit/header-paths.ts";
import { uiHeaderPaths } from "#core/configuration/ui-header-paths.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const paths = [...uiHeaderPaths(), ...headerPaths()];
const engine = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
const WRITE = 'capabilities = ["update", "sudo"]';

async function statusOfWrite(rules: Record<string, string>, path: string): Promise<number> {
  const narrow = Object.entries(rules).map(([at, rule]) => `path "${at}" { ${rule} }`);
  const mounts = [{ path: "sys/", type: "system" }];
  const core = await aCore({ engines: [engine], mounts, policyTexts: { narrow: narrow.join("\n") } });
  const token = (await core.post("auth/token/create", { policies: ["narrow"] })).auth.client_token;
  return (await core.post(path, { values: ["v"], hmac: false }, token)).status;
}

for (const base of ["sys/config/auditing/request-headers", "sys/config/ui/headers"]) {
  for (const [what, at, rule] of [
    ["denies it", `${base}/x-tEAm`, 'capabilities = ["deny"]'],
    ["allows only reads", `${base}/x-team`, 'capabilities = ["read", "sudo"]'],
    ["lacks sudo", `${base}/x-team`, 'capabilities = ["update"]'],
    ["denies a parameter", `${base}/x-team`, `${WRITE}\n denied_parameters = { "*" = [] }`],
    ["has a glob", `${base}/x-te*`, 'capabilities = ["read"]'],
    ["has a wildcard segment", `${base.replace("config", "+")}/x-team`, 'capabilities = ["read"]'],
  ] as const)
    test(`${base}: another letter case does not bypass a rule that ${what}`, async () => {
      assert.equal(await statusOfWrite({ "s*": WRITE, [at]: rule }, `${base}/X-Team`), 403);
    });

  test(`${base}: an exact rule overrides a glob in another letter case`, async () => {
    const rules = { [`${base}/x-*`]: 'capabilities = ["deny"]', [`${base}/X-Team`]: WRITE };
    assert.ok((await statusOfWrite(rules, `${base}/X-Team`)) < 300);
  });

  test(`${base}: a rule for one spelling is enough`, async () => {
    const rules = { [`${base}/*`]: 'capabilities = ["deny"]', [`${base}/X-Team`]: WRITE, "kv/x-team": WRITE };
    assert.ok((await statusOfWrite(rules, `${base}/X-Team`)) < 300);
  });
}
