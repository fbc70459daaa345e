import assert from "node:assert/strict";
import { test } from "node:test";
import { policyText } from "#test/policies/acl-of.ts";
import { identityCore, login } from "./stage/identity-core.ts";

const METHODS = "identity/mfa/method";
const TOTP = { method_name: "phone", issuer: "Example" };
const DUO = {
  method_name: "push",
  secret_key: "s",
  integration_key: "i",
  api_hostname: "api-1.duosecurity.com",
};

test("writing a named MFA method again updates it", async () => {
  const core = await identityCore({});
  for (const [type, body, field, value] of [
    ["totp", TOTP, "key_size", 10],
    ["duo", DUO, "use_passcode", true],
  ] as const) {
    const { data } = await core.post(`${METHODS}/${type}`, body);
    assert.deepEqual((await core.post(`${METHODS}/${type}`, { ...body, [field]: value })).data, data);
    assert.equal((await core.get(`${METHODS}/${type}/${data.method_id}`)).data[field], value);
  }
});

test("an MFA method's name and ID are rejected under another type", async () => {
  const core = await identityCore({});
  const { data } = await core.post(`${METHODS}/totp`, TOTP);
  assert.match((await core.post(`${METHODS}/duo`, { ...DUO, method_name: "phone" })).errors.join(), /in use/);
  assert.equal((await core.get(`${METHODS}/duo/${data.method_id}`)).status, 400);
});

test("a deny rule for an MFA method also covers a write by its name", async () => {
  const p = policyText({ [`${METHODS}/totp`]: "update", [`${METHODS}/totp/*`]: "deny" });
  const core = await identityCore({}, { policyTexts: { p } });
  const token = (await core.post("auth/token/create", { policies: ["p"] })).auth.client_token;
  const write = async () =>
    (await core.request({ method: "POST", path: `${METHODS}/totp`, body: TOTP, token })).status;
  assert.deepEqual([await write(), await write()], [200, 403]);
});

test("a merge conflict describes both aliases, and blames the entities that have them", async () => {
  const core = await identityCore({ ada: {}, ben: {} });
  const [ada, ben] = [(await login(core, "ada")).auth.entity_id, (await login(core, "ben")).auth.entity_id];
  const { body } = await core.post("identity/entity/merge", { to_entity_id: ada, from_entity_ids: [ben] });
  const { data, errors } = body as { data: Record<string, string>[]; errors: string[] };
  assert.equal(errors.length, 1);
  assert.deepEqual(
    data.map((row) => [row.entity_id, row.alias, row.mount_path]),
    [
      [ada, "ada", "auth/staff/"],
      [ben, "ben", "auth/staff/"],
    ],
  );
  const empty = String((await core.post("identity/entity", {})).data.id);
  const both = await core.post("identity/entity/merge", { to_entity_id: empty, from_entity_ids: [ada, ben] });
  assert.match(both.errors.join(), /found in multiple fromEntities/);
});
