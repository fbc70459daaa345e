import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { policyText, ruleText } from "#test/policies/acl-of.ts";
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

const ACCESSORS = { method: "LIST", path: "auth/token/accessors" } as const;

test("the accessor list is paged with after and limit", async () => {
  const core = await aCore();
  for (let count = 0; count < 4; count++) await core.post("auth/token/create");
  const list = async (query = {}) => (await core.request({ ...ACCESSORS, query })).data.keys;
  const all = await list();
  assert.equal(all.length, 5);
  assert.deepEqual(await list({ limit: "2" }), all.slice(0, 2));
  assert.deepEqual(await list({ limit: "2", after: all[1] }), all.slice(2, 4));
});

test("the accessor list details only valid tokens that the caller may look up", async () => {
  const { core, child, setPolicy } = await aCompany();
  const create = async (ttl: string) => (await core.post("auth/token/create", { ttl })).auth.accessor;
  const [valid, expired] = [await create("1h"), await create("1s")];
  core.clock.advanceSeconds(1);
  const token = await child({ policies: ["lists", "looks"] });
  const list = () => core.request({ ...ACCESSORS, query: { detailed: "true" }, token });
  await setPolicy("lists", policyText({ "auth/token/accessors*": "list sudo" }));
  assert.match((await list()).errors.join(), /requires update on auth\/token\/lookup-accessor/);
  const allowed = `allowed_parameters = { accessor = ["${valid}", "${expired}"] }`;
  await setPolicy("looks", ruleText("auth/token/lookup-accessor", "update", allowed));
  assert.deepEqual(Object.keys((await list()).data.key_info), [valid]);
});

test("the accessor list has details only on request, and no expiry time for a permanent token", async () => {
  const core = await aCore();
  assert.deepEqual(Object.keys((await core.request(ACCESSORS)).data), ["keys"]);
  const { data } = await core.request({ ...ACCESSORS, query: { detailed: "true" } });
  assert.equal(data.key_info[data.keys[0]].expire_time, null);
});
