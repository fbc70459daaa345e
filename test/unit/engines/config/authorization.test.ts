// Settings that a caller may not read stay hidden under every other path that leads to them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { configEngine } from "#engines/config/config-engine.ts";
import { cubbyholeEngine } from "#engines/cubbyhole/cubbyhole-engine.ts";
import { aShop, asHcl, CONFIG_MOUNT, release, succeed, tokenFor } from "./config-stage.ts";

const OPEN_API = "config/apollo/openapi/v1";
const NAMESPACES = `${OPEN_API}/envs/DEV/apps/shop/clusters/default/namespaces`;
const POLICIES = {
  tester: { "config/data/shop/test/*": ["read"] },
  prod: { "config/data/shop/prod/*": ["read"] },
  base: { "config/data/shop/default/*": ["read"] },
  every: { "config/data/shop/+/*": ["read"] },
  "no-prod": { "config/data/shop/+/*": ["read"], "config/data/shop/prod/application": ["deny"] },
  "only-mine": { "config/data/shop/*": ["deny"], "config/data/shop/prod/mine": ["read"] },
  "mine-no-prod": { "config/data/mine/*": ["read"], "config/data/shop/prod/*": ["deny"] },
  "mine-no-shop": { "config/data/mine/*": ["read"], "config/data/shop/*": ["deny"] },
  "no-default": { "config/data/shop/*": ["read"], "config/data/shop/default/*": ["deny"] },
  "no-keys": { "config/data/*": ["read"], "config/data/shop/+/keys": ["deny"] },
  "no-application": { "config/data/*": ["read"], "config/data/shop/+/application": ["deny"] },
  "deny-application": { "config/data/shop/+/application": ["deny"] },
  "read-mine": { "config/data/shop/+/mine": ["read"] },
  "key-writer": { "config/access-keys/shop/*": ["create", "update"], "config/apps/shop": ["update"] },
  editor: { "config/namespaces/shop/*": ["create", "update"], [`${OPEN_API}/apps/*`]: ["create", "update"] },
  creator: { [`${OPEN_API}/apps/*`]: ["update"] },
  viewer: { "config/namespaces/shop/*": ["read"] },
  secrets: { "secret/*": ["read"] },
  script: {
    [`${OPEN_API}/envs/+/apps/shop/*`]: ["read"],
    [`${OPEN_API}/envs/+/apps/shop/clusters/default/namespaces/private*`]: ["deny"],
    [`${OPEN_API}/envs/+/apps/shop/clusters/default/namespaces/listed*`]: ["list"],
    [`${OPEN_API}/envs/+/apps/shop/clusters/default/namespaces/application/items*`]: ["deny"],
  },
} as const;

async function aShopWithProd() {
  const core = await aShop({ policyTexts: asHcl(POLICIES) });
  await release(core, "shop/default/application", { host: "default" });
  await release(core, "shop/prod/application", { host: "prod" });
  return core;
}

test("data_center requires read on that cluster only if it contributes settings", async () => {
  const core = await aShopWithProd();
  const readWith = async (data_center: string, ...policies: string[]) => {
    const token = await tokenFor(core, ...policies);
    const path = "config/data/shop/test/application";
    return core.request({ method: "GET", path, query: { data_center }, token });
  };
  assert.equal((await readWith("prod", "tester")).status, 403);
  assert.deepEqual((await readWith("prod", "tester", "prod")).data.data, { host: "prod" });
  for (const name of ["unused", "default", "test"])
    assert.deepEqual((await readWith(name, "tester")).data.data, { host: "default" }, name);
});

test("an Apollo client needs read on the cluster of its dataCenter", async () => {
  const core = await aShopWithProd();
  const readWith = async (anonymous_policies: string) => {
    await succeed(core, "apps/shop", { anonymous_policies });
    const path = "config/apollo/configs/shop/test/application";
    return core.request({ method: "GET", path, query: { dataCenter: "prod" } });
  };
  assert.equal((await readWith("tester")).status, 401);
  assert.deepEqual((await readWith("tester,prod")).body.configurations, { host: "prod" });
});

test("notifications name a dataCenter's releases only to a client that may read them", async () => {
  const core = await aShopWithProd();
  const clustersWith = async (anonymous_policies: string) => {
    await succeed(core, "apps/shop", { anonymous_policies });
    const notifications = JSON.stringify([{ namespaceName: "application", notificationId: -1 }]);
    const query = { appId: "shop", cluster: "test", dataCenter: "prod", notifications };
    const { body } = await core.request({ method: "GET", path: "config/apollo/notifications/v2", query });
    return Object.keys(body[0].messages.details).map((key) => key.split("+")[1]);
  };
  assert.deepEqual(await clustersWith("tester"), ["default"]);
  assert.deepEqual(await clustersWith("tester,prod"), ["prod", "default"]);
});

async function watchedBy(core: Awaited<ReturnType<typeof aShop>>, policies: string, namespaceName: string) {
  await succeed(core, "apps/shop", { anonymous_policies: policies });
  const poll = async (notificationId: number) => {
    const notifications = JSON.stringify([{ namespaceName, notificationId }]);
    const query = { appId: "shop", cluster: "prod", notifications };
    const { body } = await core.request({ method: "GET", path: "config/apollo/notifications/v2", query });
    return typeof body === "object" ? body : JSON.parse(body);
  };
  const [{ notificationId }] = await poll(-1);
  return Object.keys((await poll(notificationId)).watched).sort();
}

test("a long poll watches a referenced secret only for a client that may read it", async () => {
  const core = await aShopWithProd();
  await release(core, "shop/prod/application", { password: `\${secret:secret/db#password}` });
  const secretsOf = async (policies: string) =>
    (await watchedBy(core, policies, "application")).filter((path) => path.startsWith("secret/"));
  assert.deepEqual(await secretsOf("prod"), []);
  assert.deepEqual(await secretsOf("prod,secrets"), ["secret/data/db"]);
});

test("a long poll does not watch a denied inherited namespace", async () => {
  const core = await aShopWithProd();
  await succeed(core, "namespaces/shop/mine", { inherits: "application" });
  await release(core, "shop/prod/mine", { a: "1" });
  const own = ["config/data/shop/default/mine", "config/data/shop/prod/mine"];
  assert.deepEqual(await watchedBy(core, "no-application", "mine"), own);
  assert.deepEqual(await watchedBy(core, "no-prod", "mine"), [
    "config/data/shop/default/application",
    ...own,
  ]);
});

const EXPOSING = [
  ["config/namespaces/shop/application", { public: true }],
  [`${OPEN_API}/apps/shop/appnamespaces`, { name: "application", isPublic: true }],
  ["config/namespaces/shop/mine", { inherits: "application" }],
] as const;
for (const [path, body] of EXPOSING) {
  test(`${path} exposes a namespace only with read on every present and future cluster`, async () => {
    const core = await aShopWithProd();
    const expose = async (...policies: string[]) =>
      (await core.post(path, body, await tokenFor(core, "editor", ...policies))).status;
    assert.deepEqual([await expose(), await expose("base"), await expose("prod")], [403, 403, 403]);
    assert.deepEqual([await expose("base", "prod"), await expose("no-prod")], [403, 403]);
    assert.ok((await expose("every")) < 300);
    assert.ok((await expose()) < 300, "repeating the write exposes nothing new");
  });
}

test("a deny rule for an inherited namespace applies when its values are read", async () => {
  const core = await aShopWithProd();
  await succeed(core, "namespaces/shop/mine", { inherits: "application" });
  const read = async (policy: string) =>
    (await core.get("config/data/shop/prod/mine", await tokenFor(core, policy))).status;
  assert.deepEqual([await read("no-prod"), await read("every"), await read("only-mine")], [403, 200, 200]);
});

for (const [path, body] of [
  ["config/namespaces/shop/mine", { public: true }],
  ["config/namespaces/shop/other", { public: true, inherits: "mine" }],
] as const)
  test(`${path} does not expose a denied namespace through one that inherits it`, async () => {
    const core = await aShopWithProd();
    await succeed(core, "namespaces/shop/mine", { inherits: "application" });
    const expose = async (policy: string) =>
      (await core.post(path, body, await tokenFor(core, "editor", policy))).status;
    assert.equal(await expose("no-application"), 403);
    assert.ok((await expose("every")) < 300);
  });

for (const [path, field] of [
  ["config/access-keys/shop/key", "policies"],
  ["config/apps/shop", "anonymous_policies"],
] as const)
  test(`${field} must include the author's deny rule for a namespace that a read may inherit`, async () => {
    const core = await aShopWithProd();
    const token = await tokenFor(core, "key-writer", "read-mine", "deny-application");
    const assign = async (names: string) => (await core.post(path, { [field]: names }, token)).status;
    assert.equal(await assign("read-mine"), 403);
    assert.ok((await assign("read-mine,deny-application")) < 300);
  });

test("a deny rule for one cluster of a public namespace applies, but not one for its application", async () => {
  const core = await aShopWithProd();
  await succeed(core, "namespaces/shop/keys", { public: true });
  await release(core, "shop/prod/keys", { key: "prod" });
  await succeed(core, "apps/mine", {});
  const read = async (policy: string) =>
    (await core.get("config/data/mine/prod/keys", await tokenFor(core, policy))).status;
  assert.deepEqual([await read("mine-no-prod"), await read("mine-no-shop")], [403, 200]);
});

test("a deny rule for the default cluster applies to clusters that fall back to it", async () => {
  const core = await aShopWithProd();
  const token = await tokenFor(core, "no-default");
  const read = async (cluster: string) =>
    (await core.get(`config/data/shop/${cluster}/application`, token)).status;
  assert.deepEqual([await read("unreleased"), await read("prod")], [403, 200]);
});

for (const [denied, ...policies] of [
  ["the public namespace", "no-keys"],
  ["the private namespace that it inherits", "no-application"],
  ["two of its clusters", "mine-no-prod", "no-default"],
] as const)
  test(`another application's read of a public namespace fails if a policy denies ${denied}`, async () => {
    const core = await aShopWithProd();
    await succeed(core, "namespaces/shop/keys", { public: true, inherits: "application" });
    await release(core, "shop/prod/keys", { key: "prod" });
    const path = "config/data/mine/prod/keys";
    assert.deepEqual((await core.get(path)).data.data, { host: "prod", key: "prod" });
    assert.equal((await core.get(path, await tokenFor(core, ...policies))).status, 403);
  });

test("enabling merge_clusters requires read on the default cluster, but keeping it does not", async () => {
  const core = await aShopWithProd();
  const merge = async (policy: string) => {
    const token = await tokenFor(core, "editor", policy);
    return (await core.post("config/namespaces/shop/application", { merge_clusters: true }, token)).status;
  };
  assert.deepEqual([await merge("no-default"), await merge("prod")], [403, 403]);
  assert.deepEqual([await merge("base"), await merge("prod")], [204, 204]);
});

for (const [policy, sent, status, isPublic, description] of [
  ["creator", {}, 200, true, "shared"],
  ["creator", { isPublic: true, comment: "shared" }, 200, true, "shared"],
  ["creator", { isPublic: false }, 403, true, "shared"],
  ["creator", { comment: "mine" }, 403, true, "shared"],
  ["editor", { isPublic: false }, 200, false, "shared"],
] as const)
  test(`${policy} gets ${status} for creating an existing namespace with ${JSON.stringify(sent)}`, async () => {
    const core = await aShopWithProd();
    await succeed(core, "namespaces/shop/db", { public: true, description: "shared" });
    const token = await tokenFor(core, policy);
    const created = await core.post(`${OPEN_API}/apps/shop/appnamespaces`, { name: "db", ...sent }, token);
    const { data } = await core.get("config/namespaces/shop/db");
    assert.deepEqual([created.status, data.public, data.description], [status, isPublic, description]);
  });

test("creating an existing namespace returns its description only with read on it", async () => {
  const core = await aShopWithProd();
  await succeed(core, "namespaces/shop/db", { description: "shared" });
  const commentFor = async (...policies: string[]) => {
    const token = await tokenFor(core, ...policies);
    return (await core.post(`${OPEN_API}/apps/shop/appnamespaces`, { name: "db" }, token)).body.comment;
  };
  assert.deepEqual([await commentFor("creator"), await commentFor("creator", "viewer")], ["", "shared"]);
});

test("creating an existing namespace without changes does not rewrite it", async () => {
  const core = await aShopWithProd();
  const before = await core.get("config/namespaces/shop/application");
  core.clock.advanceMs(1000);
  const token = await tokenFor(core, "creator");
  const created = await core.post(`${OPEN_API}/apps/shop/appnamespaces`, { name: "application" }, token);
  assert.equal(created.status, 200);
  assert.deepEqual((await core.get("config/namespaces/shop/application")).data, before.data);
});

test("creating a public namespace requires no read", async () => {
  const core = await aShopWithProd();
  const editor = await tokenFor(core, "editor");
  assert.equal((await core.post("config/namespaces/shop/new", { public: true }, editor)).status, 204);
});

test("inherits does not switch to an unreadable private namespace of the same name", async () => {
  const core = await aShopWithProd();
  await succeed(core, "apps/other", {});
  await succeed(core, "namespaces/other/db", { public: true });
  const editor = await tokenFor(core, "editor");
  const inherit = () => core.post("config/namespaces/shop/mine", { inherits: "db" }, editor);
  assert.equal((await inherit()).status, 204);
  await succeed(core, "namespaces/shop/db", { inherits: "" });
  assert.equal((await inherit()).status, 403);
});

test("the open API omits a denied namespace from its list", async () => {
  const core = await aShopWithProd();
  for (const name of ["private", "listed"]) await succeed(core, `namespaces/shop/${name}`, {});
  const { body } = await core.get(NAMESPACES, await tokenFor(core, "script"));
  const names = body.map(({ namespaceName }: { namespaceName: string }) => namespaceName);
  assert.deepEqual(names, ["application"]);
});

test("the open API denies a namespace in any spelling", async () => {
  const core = await aShopWithProd();
  for (const name of ["private", "listed"]) await succeed(core, `namespaces/shop/${name}`, {});
  const script = await tokenFor(core, "script");
  for (const name of ["PRIVATE", "Private.properties/items", "LISTED", "Application/items"])
    assert.equal((await core.get(`${NAMESPACES}/${name}`, script)).status, 403, name);
  assert.equal((await core.get(`${NAMESPACES}/Application`, script)).status, 200);
});

test("the open API applies parameter constraints to every spelling of a namespace", async () => {
  const writer = `
    path "${NAMESPACES}/*" { capabilities = ["update"] }
    path "${NAMESPACES}/application/items" {
      capabilities = ["update"]
      denied_parameters = { key = ["db.url"] }
    }`;
  const core = await aShop({ policyTexts: { writer } });
  const token = await tokenFor(core, "writer");
  const write = async (key: string) =>
    (await core.post(`${NAMESPACES}/Application.properties/items`, { key, value: "1" }, token)).status;
  assert.deepEqual([await write("db.url"), await write("timeout")], [403, 200]);
});

test("a temporary grant allows neither inheriting a namespace nor making it public", async () => {
  const approver = { "identity/access/request*": ["create", "update"] } as const;
  const core = await aShop({
    engines: [configEngine, userpassEngine],
    mounts: [
      CONFIG_MOUNT,
      { path: "identity/", type: "identity" },
      { path: "auth/staff/", type: "userpass" },
    ],
    policyTexts: { ...asHcl({ ...POLICIES, approver }), default: "" },
  });
  await release(core, "shop/default/application", { host: "default" });
  const logIn = async (name: string, token_policies: string): Promise<string> => {
    const password = "correct-horse";
    await core.post(`auth/staff/users/${name}`, { password, token_policies });
    return (await core.post(`auth/staff/login/${name}`, { password }, null)).auth.client_token;
  };
  const [editor, grantor] = [await logIn("ed", "editor"), await logIn("gail", "approver,base")];
  const paths = "config/data/shop/default/application";
  const { id } = (await core.post("identity/access/own", { paths }, editor)).data;
  await core.post(`identity/access/request/${id}`, { decision: "grant" }, grantor);
  assert.equal((await core.get(paths, editor)).status, 200);
  for (const [path, body] of EXPOSING) assert.equal((await core.post(path, body, editor)).status, 403, path);
});

test("a token can delegate with its last use", async () => {
  const core = await aShopWithProd();
  await succeed(core, "namespaces/shop/base", {});
  const policies = ["editor", "every"];
  const { auth } = await core.post("auth/token/create", { policies, no_default_policy: true, num_uses: 1 });
  const path = "config/namespaces/shop/child";
  const body = { inherits: "base" };
  assert.equal((await core.request({ method: "POST", path, body, token: auth.client_token })).status, 204);
});

async function aShopWithPublicDb(reader: string) {
  const texts = { reader: `path "config/*" { capabilities = ["read"] }\n${reader}` };
  const core = await aShop({ policyTexts: texts });
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/db", { public: true });
  await release(core, "platform/prod/db", { host: "prod" });
  const token = await tokenFor(core, "reader");
  return async (path: string, query: Record<string, string> = {}) =>
    (await core.request({ method: "GET", path: `config/${path}`, query, token })).status;
}

for (const [rule, folder, query, status] of [
  ['path "config/data/shop/+/db" { capabilities = ["deny"] }', "shop/prod", {}, 403],
  ['path "config/data/shop/prod/db" { capabilities = ["deny"] }', "shop/test", { data_center: "prod" }, 403],
  ['path "config/data/platform/+/db" { capabilities = ["list"] }', "platform/prod", {}, 403],
  ['path "config/data/shop/test/db" { capabilities = ["deny"] }', "shop/prod", {}, 200],
] as const)
  test(`a public namespace in ${folder} gets ${status} in any case with ${rule}`, async () => {
    const statusOf = await aShopWithPublicDb(rule);
    for (const name of ["db", "DB"])
      assert.equal(await statusOf(`data/${folder}/${name}`, query), status, name);
  });

for (const [folder, suffix] of [
  ["data/shop/default", ""],
  ["apollo/openapi/v1/envs/DEV/apps/platform/clusters/default/namespaces", "/items"],
])
  test(`a wrapped read of ${folder} in another case must satisfy the stored name's wrapping rule`, async () => {
    const reader = `path "config/*" { capabilities = ["read"] }
      path "config/${folder}/db${suffix}" { capabilities = ["read"], min_wrapping_ttl = "60s" }`;
    const core = await aShop({
      engines: [configEngine, cubbyholeEngine],
      mounts: [CONFIG_MOUNT, { path: "cubbyhole/", type: "cubbyhole" }],
      policyTexts: { reader },
    });
    await succeed(core, "apps/platform", {});
    await succeed(core, "namespaces/platform/db", { public: true });
    await release(core, "platform/default/db", { host: "db.example" });
    const token = await tokenFor(core, "reader");
    const read = { method: "GET", path: `config/${folder}/DB${suffix}`, token } as const;
    assert.equal((await core.request(read)).status, 403);
    assert.equal((await core.request({ ...read, wrapTtlSeconds: 59 })).status, 403);
    const { status, body } = await core.request({ ...read, wrapTtlSeconds: 60 });
    assert.equal(status, 200);
    assert.equal(body.wrap_info.creation_path, read.path);
  });

test("a denied release is denied with leading zeros", async () => {
  const statusOf = await aShopWithPublicDb('path "config/releases/+/+/db/1" { capabilities = ["deny"] }');
  for (const number of ["1", "01", "001/"])
    assert.equal(await statusOf(`releases/platform/prod/db/${number}`), 403, number);
});
