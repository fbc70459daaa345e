import assert from "node:assert/strict";
import { test } from "node:test";
import { aStagedCore, aVault } from "#test/in-process-import.ts";
import { checkPolicyNames } from "#vault-import/checks/policy-names.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const rule = (path: string, capability: string) => `path "${path}" { capabilities = ["${capability}"] }`;
const READER = rule("kv/*", "read");
const DENY = rule("kv/payroll", "deny");
const NEW_TOKEN = { "sys/token/id/new": { policies: ["reader", "limits"] } };

/** Runs `-since` after this cluster has deleted the policy limits. */
async function obstaclesOf(limits: string, changes: object): Promise<string> {
  const first = {
    "sys/policy/reader": { Raw: READER },
    "sys/policy/limits": { Raw: limits },
    "sys/token/id/old": { policies: ["reader", "limits"] },
  };
  const core = await aStagedCore({ reader: READER });
  const report = new ImportReport();
  const vault = aVault({ ...first, ...changes }, first);
  await checkPolicyNames({ core, vault, report, mounts: new Map() }, []);
  return String(report.describe().obstacles);
}

test("-since stops if a new token names a deleted policy that restricts it", async () => {
  for (const limits of [DENY, rule("kv/payroll", "list")])
    assert.match(await obstaclesOf(limits, NEW_TOKEN), /policy limits was deleted in this cluster/);
});

test("-since stops if a changed policy grants more to the holder of a deleted restriction", async () => {
  const changes = { "sys/policy/reader": { Raw: rule("*", "read") } };
  assert.match(await obstaclesOf(DENY, changes), /policy limits was deleted/);
});

test("-since does not need a deleted policy that only grants, or that no change names", async () => {
  assert.equal(await obstaclesOf(rule("other/*", "read"), NEW_TOKEN), "");
  assert.equal(await obstaclesOf(DENY, { "sys/token/id/new": { policies: ["reader"] } }), "");
});

for (const [title, role, expected] of [
  ["a glob", { allowed_policies_glob: ["team-*"], disallowed_policies: ["team-ops"] }, ["team-admin"]],
  ["a denylist", { disallowed_policies_glob: ["*-admin"] }, ["team-ops"]],
  ["no policy list", { orphan: true }, null],
] as const)
  test(`an import stops at the cluster's own policies that a token role with ${title} can issue`, async () => {
    const core = await aStagedCore({ "team-admin": READER, "team-ops": READER });
    const report = new ImportReport();
    await checkPolicyNames(
      { core, vault: aVault({ "sys/token/roles/ci": role }), report, mounts: new Map() },
      [],
    );
    assert.deepEqual(String(report.describe().obstacles).match(/team-\w+/g), expected);
  });
