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

test("a token without the user's entity cannot avoid a templated control group", async () => {
  const { core, ada } = await withRules(rule("kv/data/{{identity.entity.id}}"));
  const create = (path: string) => core.post(`auth/token/${path}`, {}, ada.client_token);
  assert.match((await create("create-orphan")).errors.join(), /a templated rule of control/);
  assert.equal((await create("create")).status, 200);
});

test("an orphan may keep a templated control group on a path that nothing else allows", async () => {
  const { core, ada } = await withRules(rule("other/{{identity.entity.id}}"));
  assert.equal((await core.post("auth/token/create-orphan", {}, ada.client_token)).status, 200);
});

test("a child token that omits the control group gets no access grant", async () => {
  const { core, ada, ben } = await aControlGroup();
  const { auth } = await core.post("auth/token/create", { policies: ["default"] }, ada.client_token);
  const wish = { paths: [PROD], capabilities: ["read"], reason: "test" };
  const { id } = (await core.post("identity/access/own", wish, ada.client_token)).data;
  await core.post(`identity/access/request/${id}`, { decision: "grant" }, ben.client_token);
  assert.equal((await core.get(PROD, auth.client_token)).status, 403);
});

test("a child token that omits the control group gets no later identity policy", async () => {
  const { core, ada } = await aControlGroup();
  const { auth } = await core.post("auth/token/create", { policies: ["default"] }, ada.client_token);
  await core.post(`identity/entity/id/${ada.entity_id}`, { policies: ["wide"] });
  assert.equal((await core.get(PROD, auth.client_token)).status, 403);
});

test("a batch token cannot omit the control group", async () => {
  const { core, ada } = await aControlGroup();
  const body = { policies: ["default"], type: "batch" };
  assert.match((await core.post("auth/token/create", body, ada.client_token)).errors.join(), /add control/);
});

test("a token may omit the control group if it does not inherit the policy that allows the path", async () => {
  const { core, ada } = await aControlGroup();
  await core.post(`identity/entity/id/${ada.entity_id}`, { policies: ["wide"] });
  const body = { policies: ["default"], limit_identity_policies: true };
  assert.equal((await core.post("auth/token/create", body, ada.client_token)).status, 200);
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
