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

test("a role is skipped if it would lose a constraint with its empty items", async () => {
  const { left } = await imported(azureLoginEngine, {
    "role/blank": { bound_service_principal_ids: ["*"], bound_resource_groups: [""] },
    "role/star": { bound_service_principal_ids: ["*", ""] },
    "role/named": { bound_service_principal_ids: ["a", ""] },
  });
  assert.deepEqual(left, ["the role blank", "the role star"]);
});

test("rotated client secrets keep their lifetime", async () => {
  const config = { tenant_id: "t", resource: "r", root_password_ttl: 86_400e9 };
  const { core } = await imported(azureLoginEngine, { config });
  assert.equal((await core.get("auth/old/config")).data.root_password_ttl, 86_400);
});
