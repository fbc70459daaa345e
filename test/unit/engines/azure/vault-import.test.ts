import assert from "node:assert/strict";
import { test } from "node:test";
import { azureEngine } from "#engines/azure/azure-engine.ts";
import { imported, isRenewable } from "#test/imported-mount.ts";

test("the plan lists that a role no longer manages its persisted application", async () => {
  const { core, left } = await imported(azureEngine, {
    "roles/own": { application_object_id: "a", persist_app: true },
    "roles/existing": { application_object_id: "b", persist_app: false },
  });
  assert.deepEqual(left, ["persist_app of the role own"]);
  assert.equal((await core.get("old/roles/own")).data.application_object_id, "a");
});

test("an imported lease is renewed only while its role exists", async () => {
  const { mount } = await imported(azureEngine, { "roles/web": { application_object_id: "a" } });
  for (const type of ["service_principal", "static_service_principal"])
    for (const role of ["web", "deleted"]) {
      const internal = { role, app_object_id: "a", key_id: "k" };
      assert.equal(await isRenewable(azureEngine, mount, type, internal), role === "web");
    }
});
