// An application's clients get its policies. Its author cannot grant more than their own access.
import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { configEngine } from "#engines/config/config-engine.ts";
import { aShop, asHcl, CONFIG_MOUNT, succeed, tokenFor } from "./config-stage.ts";

const POLICIES = {
  writer: { "config/*": ["create", "read", "update", "delete"] },
  chief: { "config/*": ["create", "update", "sudo"] },
  bankers: { "secret/*": ["read"] },
} as const;

const GIVING = [
  ["config/apps/shop", "anonymous_policies"],
  ["config/access-keys/shop/web", "policies"],
] as const;
for (const [path, field] of GIVING) {
  test(`${field} are given by who has them, or sudo, and by nobody else`, async () => {
    const core = await aShop({ policies: POLICIES });
    const give = async (policies: string, ...own: string[]) =>
      await core.post(path, { [field]: policies }, await tokenFor(core, ...own));
    const rejected = await give("writer,Bankers", "writer");
    assert.equal(rejected.status, 403);
    assert.match(rejected.errors.join(), /only policies that you hold, not "bankers"$/);
    assert.deepEqual((await core.get(path)).data?.[field] ?? [], []);
    for (const own of [["writer", "bankers"], ["chief"]])
      assert.ok((await give("bankers", ...own)).status < 300, own.join());
    assert.deepEqual((await core.get(path)).data[field], ["bankers"]);
    assert.equal((await give("writer", "writer")).status, 204);
  });
}

test("a key is not taken over by another secret, but who may write it may delete it", async () => {
  const core = await aShop({ policies: POLICIES });
  await succeed(core, "access-keys/shop/web", { policies: "bankers" });
  const writer = await tokenFor(core, "writer");
  const path = "config/access-keys/shop/web";
  assert.equal((await core.post(path, { secret: "known-to-the-writer" }, writer)).status, 403);
  assert.equal((await core.post("config/apps/shop", { description: "ours" }, writer)).status, 204);
  assert.equal((await core.delete(path, writer)).status, 204);
});

const OTHER_RULES = [
  ["secret/data/payroll", 'capabilities = ["deny"]', 403],
  ["secret/data/payroll", 'capabilities = ["list"]', 403],
  ["secret/data/pay*", 'capabilities = ["update"]', 403],
  ["secret/+/payroll", 'capabilities = ["list"]', 403],
  ["secret/data/payroll", 'capabilities = ["read"]\nmin_wrapping_ttl = "1m"', 403],
  ["secret/*", 'capabilities = ["read"]\ndenied_parameters = { version = [] }', 403],
  ["secret/*", 'capabilities = ["deny"]', 403],
  ["kv/team/shop/db", 'capabilities = ["list"]', 403],
  ["kv/team/*", 'capabilities = ["list"]', 403],
  ["secret/data/{{identity.entity.metadata.team}}", 'capabilities = ["deny"]', 403],
  ["kv/team/bank/*", 'capabilities = ["deny"]', 204],
  ["secret/*", 'capabilities = ["list"]', 204],
  ["secret/data/payroll", 'capabilities = ["read", "update"]', 204],
  ["*", 'capabilities = ["list"]', 204],
  ["sys/audit/*", 'capabilities = ["deny"]', 204],
] as const;
for (const [path, rule, status] of OTHER_RULES) {
  test(`omitting the writer's rule ${path} ${JSON.stringify(rule)} returns ${status}`, async () => {
    const held = asHcl({ ...POLICIES, shops: { "kv/+/shop/*": ["read"] } });
    const core = await aShop({ policyTexts: { ...held, other: `path "${path}" {\n${rule}\n}` } });
    const writer = await tokenFor(core, "writer", "bankers", "shops", "other");
    const assign = async (anonymous_policies: string) =>
      (await core.post("config/apps/shop", { anonymous_policies }, writer)).status;
    assert.equal(await assign("bankers,shops"), status);
    assert.equal(await assign("bankers,shops,other"), 204);
  });
}

for (const [denied, status] of [
  ["env/prod/data/shop/+/private", 403],
  ["env/+/data/shop/+/private", 403],
  ["later/data/shop/default/*", 403],
  ["env/prod/releases/*", 204],
  ["*", 204],
] as const)
  test(`with a second config mount, omitting a deny rule for ${denied} returns ${status}`, async () => {
    const held = { prod: { "env/+/data/shop/+/web": ["read"] }, other: { [denied]: ["deny"] } } as const;
    const core = await aShop({
      mounts: [CONFIG_MOUNT, { path: "env/prod/", type: "config" }],
      policyTexts: asHcl({ ...POLICIES, ...held }),
    });
    const writer = await tokenFor(core, "writer", "prod", "other");
    const assign = async (anonymous_policies: string) =>
      (await core.post("config/apps/shop", { anonymous_policies }, writer)).status;
    assert.deepEqual([await assign("prod"), await assign("prod,other")], [status, 204]);
  });

for (const [path, rule, status] of [
  ["secret/{{identity.entity.id}}/*", 'capabilities = ["list"]', 403],
  ["secret/{{identity.entity.id}}", 'capabilities = ["read"]\nmin_wrapping_ttl = "1m"', 403],
  ["secret/{{identity.entity.id}}/*", 'capabilities = ["deny"]', 204],
  ["kv/{{identity.entity.id}}/*", 'capabilities = ["read"]\nmin_wrapping_ttl = "1m"', 204],
  ["kv/{{identity.entity.metadata.team}}", 'capabilities = ["read"]\nmin_wrapping_ttl = "1m"', 403],
] as const)
  test(`assigning the templated rule ${path} ${JSON.stringify(rule)} returns ${status}`, async () => {
    const core = await aShop({
      engines: [configEngine, userpassEngine],
      mounts: [
        CONFIG_MOUNT,
        { path: "identity/", type: "identity" },
        { path: "auth/staff/", type: "userpass" },
      ],
      policyTexts: {
        ...asHcl(POLICIES),
        other: `path "${path}" {\n${rule}\n}\npath "kv/shop" { capabilities = ["read"] }`,
        default: "",
      },
    });
    const password = "correct-horse";
    await core.post("auth/staff/users/ed", { password, token_policies: "writer,bankers,other" });
    const { auth } = await core.post("auth/staff/login/ed", { password }, null);
    const writer = auth.client_token;
    await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { team: "shop" } });
    const assigned = await core.post("config/apps/shop", { anonymous_policies: "bankers,other" }, writer);
    assert.equal(assigned.status, status);
  });

test("a restricted writer can disable a key, but not enable it or replace its secret", async () => {
  const core = await aShop({
    policyTexts: asHcl({ ...POLICIES, nopay: { "secret/data/payroll": ["deny"] } }),
  });
  await succeed(core, "access-keys/shop/web", { policies: "bankers" });
  const writer = await tokenFor(core, "writer", "bankers", "nopay");
  const path = "config/access-keys/shop/web";
  assert.equal((await core.post(path, { disabled: true }, writer)).status, 204);
  assert.equal((await core.get(path)).data.disabled, true);
  const widening = [{ secret: "known-to-the-writer" }, { policies: "bankers" }, { disabled: false }];
  for (const body of widening)
    assert.equal((await core.post(path, { disabled: true, ...body }, writer)).status, 403);
});
