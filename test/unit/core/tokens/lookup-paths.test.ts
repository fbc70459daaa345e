import assert from "node:assert/strict";
import { test } from "node:test";
import { aCompany, done } from "../identity/stage/delegating-company.ts";

test("the accessor list shows the role of a login or token role, but not one that a creator claims", async () => {
  const { core, role, child } = await aCompany();
  await role("service");
  await child({ meta: { role: "claimed", role_name: "claimed" } });
  await done(core.post("auth/token/roles/deploy"));
  await done(core.post("auth/token/create/deploy"));
  const { data } = await core.request({
    method: "LIST",
    path: "auth/token/accessors",
    body: { detailed: true },
  });
  const roles = Object.values<{ role: string }>(data.key_info).map((one) => one.role);
  assert.deepEqual(roles.filter(Boolean).sort(), ["ci", "deploy"]);
});
