// Control groups where a request creates a token, or its handler checks policies again.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aControlGroup, factor, PROD } from "./stage/a-control-group.ts";

const rule = (path: string, more = "") => `path "${path}" {
  capabilities = ["create", "read", "update", "sudo"]
  ${more}
  control_group = {
    ${factor(2)}
  }
}
`;
const withRules = (control: string) => aControlGroup(undefined, { control });

const TEAM = rule("kv/data/{{identity.entity.metadata.team}}/*");

for (const team of [undefined, "a+b", "a/b"])
  test(`a templated control group covers every value's paths if its value is ${team}`, async () => {
    const { core, ada, approved, unwrap } = await withRules(TEAM);
    await core.post(`identity/entity/id/${ada.entity_id}`, { metadata: { team } });
    const path = `kv/data/${team ?? "red"}/key`;
    const held = (await core.post(path, { data: { a: "1" } }, ada.client_token)).body.wrap_info;
    assert.equal((await core.get(path)).status, 404);
    assert.equal((await unwrap(await approved(held))).data.version, 1);
    assert.equal((await core.get(PROD, ada.client_token)).data.data.password, "old");
  });

test("a templated control group without a value grants nothing", async () => {
  const { core, ada } = await withRules(rule("other/{{identity.entity.metadata.team}}"));
  assert.equal((await core.get("other/red", ada.client_token)).status, 403);
});

test("an orphan without an entity keeps a templated control group", async () => {
  const { core, ada } = await withRules(rule("kv/data/{{identity.entity.id}}"));
  const { auth } = await core.post("auth/token/create-orphan", {}, ada.client_token);
  const { body } = await core.get(`kv/data/${ada.entity_id}`, auth.client_token);
  assert.equal(body.wrap_info.creation_path, `kv/data/${ada.entity_id}`);
});

test("a token of another entity cannot avoid a templated control group", async () => {
  const { core, ada } = await withRules(rule("kv/data/{{identity.entity.id}}"));
  await core.post("auth/token/roles/any", { allowed_entity_aliases: "*" });
  const { errors } = await core.post("auth/token/create/any", { entity_alias: "other" }, ada.client_token);
  assert.match(errors.join(), /a templated rule of control/);
});

for (const control of [rule("sys/auth/*"), TEAM])
  test(`a child token keeps the control group of ${control.split(" ")[1]}, whatever else it has`, async () => {
    const { core, ada } = await withRules(control);
    const { errors } = await core.post("auth/token/create", { policies: ["default"] }, ada.client_token);
    assert.match(errors.join(), /add control/);
  });

test("a child token need not name an identity policy with a control group", async () => {
  const { core, ben } = await aControlGroup();
  await core.post(`identity/entity/id/${ben.entity_id}`, { policies: ["control"] });
  const body = { policies: ["wide"], limit_identity_policies: true };
  const { auth } = await core.post("auth/token/create", body, ben.client_token);
  assert.equal((await core.get(PROD, auth.client_token)).body.wrap_info.creation_path, PROD);
});

for (const path of [
  "auth/token/lookup-self",
  "auth/token/renew-self",
  "auth/token/revoke-self",
  "sys/wrapping/unwrap",
])
  test(`${path} cannot await approval, since it needs the caller's token`, async () => {
    const { core, ada } = await withRules(rule(path));
    const body = path.startsWith("sys/") ? { token: "other" } : {};
    assert.match((await core.post(path, body, ada.client_token)).errors.join(), /cannot await/);
  });

const KEYS = { allowed_managed_keys: ["ca"] };
const APPROVED: readonly (readonly [
  rules: string[],
  path: string,
  body: Record<string, unknown>,
  status: number,
])[] = [
  [["auth/token/create"], "auth/token/create", { period: "1h" }, 200],
  [["sys/mounts/*"], "sys/mounts/new", { type: "kv", config: KEYS }, 204],
  [["sys/mounts/*"], "sys/mounts/kv/tune", KEYS, 204],
  [["sys/mounts/*", "sys/auth/*"], "sys/mounts/auth/staff/tune", { description: "staff" }, 204],
  [
    ["identity/access/own"],
    "identity/access/own",
    { paths: [PROD], capabilities: ["read"], reason: "a" },
    200,
  ],
];

for (const [rules, path, body, status] of APPROVED)
  test(`an approved request to ${path} passes the checks of its handler`, async () => {
    const { core, ada, approved, unwrap } = await withRules(rules.map((one) => rule(one)).join(""));
    const held = (await core.post(path, body, ada.client_token)).body.wrap_info;
    assert.equal((await unwrap(await approved(held))).status, status);
  });

const MOUNTS = 'path "sys/mounts/*" { capabilities = ["create", "update", "sudo"] }\n';

test("another path of a controlled object is denied, with the reason", async () => {
  const { core, ada } = await withRules(MOUNTS + rule("sys/auth/*"));
  const { errors } = await core.post("sys/mounts/auth/staff/tune", { description: "a" }, ada.client_token);
  assert.match(errors.join(), /needs the approval of a control group/);
});

test("a new mount cannot take managed keys that a controlled tune rule restricts", async () => {
  const tune = rule("sys/mounts/+/tune", 'allowed_parameters = { allowed_managed_keys = ["other"] }');
  const { core, ada } = await withRules(MOUNTS + tune);
  const enable = async (config: object) =>
    (await core.post("sys/mounts/new", { type: "kv", config }, ada.client_token)).status;
  assert.deepEqual([await enable(KEYS), await enable({})], [403, 204]);
});

test("the status of a request needs no approval itself", async () => {
  const { ada, write, status } = await withRules(rule(PROD) + rule("sys/*"));
  assert.equal((await status(await write(), ada)).data.request_path, PROD);
});
