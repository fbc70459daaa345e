import assert from "node:assert/strict";
import { test } from "node:test";
import { azureLoginEngine } from "#auth/azure/azure-login-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("a role without principals or groups is skipped, because Vault denies its logins", async () => {
  const place = { bound_resource_groups: ["web"], bound_group_ids: null };
  const { core, left } = await imported(azureLoginEngine, {
    "role/any": { ...place, bound_service_principal_ids: ["*"] },
    "role/none": place,
  });
  assert.deepEqual(left, ["the role none"]);
  assert.equal((await core.get("auth/old/role/any")).status, 200);
  assert.equal((await core.get("auth/old/role/none")).status, 404);
});

test("such a role is imported from a server that allows its logins", async () => {
  for (const [serverVersion, status] of [
    ["vault-1.8", 200],
    ["vault-1.19.5", 200],
    ["vault-1.20.0", 404],
  ] as const) {
    const records = { "role/web": { bound_resource_groups: ["web"] } };
    const { core } = await imported(azureLoginEngine, records, { serverVersion });
    assert.equal((await core.get("auth/old/role/web")).status, status);
  }
});
