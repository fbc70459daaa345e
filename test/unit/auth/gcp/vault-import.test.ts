import assert from "node:assert/strict";
import { test } from "node:test";
import { gcpLoginEngine } from "#auth/gcp/gcp-login-engine.ts";
import { imported } from "#test/imported-mount.ts";

const ROLE = { role_type: "gce", role_id: "an-id" };

for (const [what, records, aliases] of [
  ["without a configuration", { "role/web": ROLE }, ["role_id", "role_id"]],
  [
    "with one alias setting",
    { config: { iam_alias: "unique_id" }, "role/web": ROLE },
    ["unique_id", "role_id"],
  ],
  ["that predates role IDs", { config: {}, "role/web": { role_type: "gce" } }, [undefined, undefined]],
] as const)
  test(`a mount ${what} names aliases as Vault does`, async () => {
    const { core } = await imported(gcpLoginEngine, records);
    const { data } = await core.get("auth/old/config");
    assert.deepEqual([data.iam_alias, data.gce_alias], aliases);
  });

test("legacy constraints are imported", async () => {
  const legacy = { project_id: "p", bound_zone: "z", bound_region: "r", bound_instance_group: "g" };
  const { core } = await imported(gcpLoginEngine, { "role/web": { ...ROLE, ...legacy } });
  const { data } = await core.get("auth/old/role/web");
  assert.deepEqual(
    [data.bound_projects, data.bound_zones, data.bound_regions, data.bound_instance_groups],
    [["p"], ["z"], ["r"], ["g"]],
  );
});

test("roles that allow no login on Vault are skipped", async () => {
  const { core, left } = await imported(gcpLoginEngine, {
    "role/Web": ROLE,
    "role/all": { ...ROLE, bound_service_accounts: ["*"] },
  });
  assert.deepEqual(left, ["role/Web", "the role all"]);
  for (const name of ["web", "all"]) assert.equal((await core.get(`auth/old/role/${name}`)).status, 404);
});

test("instance tokens cannot bypass an imported max_jwt_exp", async () => {
  const role = { role_type: "iam", bound_service_accounts: ["*"], allow_gce_inference: true };
  for (const seconds of [900, 3600]) {
    const { core } = await imported(gcpLoginEngine, { "role/web": { ...role, max_jwt_exp: seconds * 1e9 } });
    assert.equal((await core.get("auth/old/role/web")).data.allow_gce_inference, seconds === 3600);
  }
});

test("unset aliases stop the import if the old server may be Vault 1.4", async () => {
  const stopped = async (config: object) =>
    (await imported(gcpLoginEngine, { config, "role/web": ROLE }, { serverVersion: "vault-1.8" })).stopped;
  assert.deepEqual(await stopped({}), ["config"]);
  assert.deepEqual(await stopped({ iam_alias: "role_id", gce_alias: "role_id" }), []);
});
