// Apollo's open API, with the requests of the shell functions that Apollo offers to scripts.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestRequest } from "#test/core-harness/test-request.ts";
import { aShop, asHcl, read, succeed, tokenFor } from "./config-stage.ts";

const NAMESPACES = "envs/DEV/apps/shop/clusters/default/namespaces";
const APPLICATION = `${NAMESPACES}/application`;

async function aScript() {
  const core = await aShop();
  return async (method: TestRequest["method"], path: string, body = {}, query = "") => {
    const target = `/openapi/v1/${path}${query}`;
    const response = await core.request({ method, path: `config/apollo/openapi/v1/${path}`, target, body });
    return { ...response, core };
  };
}

test("a script makes, changes and releases items", async () => {
  const ask = await aScript();
  const item = { key: "timeout", value: "30", comment: "seconds", dataChangeCreatedBy: "apollo" };
  assert.equal((await ask("POST", `${APPLICATION}/items`, item)).body.value, "30");
  assert.equal((await ask("POST", `${APPLICATION}/items`, item)).status, 400);
  assert.equal((await ask("PUT", `${APPLICATION}/items/size`, { value: "1" })).status, 404);
  const either = await ask("PUT", `${APPLICATION}/items/size`, { value: "1" }, "?createIfNotExists=true");
  assert.equal(either.status, 200);
  assert.equal((await ask("DELETE", `${APPLICATION}/items/timeout`)).status, 200);
  const released = await ask("POST", `${APPLICATION}/releases`, {
    releaseTitle: "1.0",
    releasedBy: "apollo",
  });
  assert.deepEqual([released.body.name, released.body.configurations], ["1.0", { size: "1" }]);
  assert.deepEqual(await read(released.core, "shop/default/application"), { size: "1" });
  assert.equal((await ask("GET", `${APPLICATION}/releases/latest`)).body.name, "1.0");
});

test("a script makes clusters and namespaces, and reads them with their items", async () => {
  const ask = await aScript();
  const made = { name: "routes", appId: "shop", format: "yaml", isPublic: false, comment: "Routes" };
  assert.equal((await ask("POST", "apps/shop/appnamespaces", made)).body.name, "routes.yaml");
  const clusters = "envs/DEV/apps/shop/clusters";
  assert.equal((await ask("GET", `${clusters}/prod`)).status, 404);
  await ask("POST", clusters, { name: "prod", appId: "shop" });
  assert.deepEqual((await ask("GET", `${clusters}/prod`)).body, { name: "prod", appId: "shop" });
  for (const name of ["a/b", "-a", "a+b", "a b"]) {
    assert.equal((await ask("POST", clusters, { name })).status, 400, name);
    assert.equal((await ask("POST", "apps/shop/appnamespaces", { name })).status, 400, name);
  }
  const { body } = await ask("GET", NAMESPACES);
  const names = body.map(({ namespaceName }: { namespaceName: string }) => namespaceName);
  assert.deepEqual(names, ["application", "routes.yaml"]);
});

const ROOT = "config/apollo/openapi/v1";

async function aShopWithDeniedItems() {
  const script = {
    [`${ROOT}/envs/DEV/*`]: ["read", "update"],
    [`${ROOT}/${APPLICATION}/items/db.*`]: ["deny"],
  } as const;
  const narrow = { "config/*": ["deny"], [`${ROOT}/${APPLICATION}/items`]: ["read"] } as const;
  const core = await aShop({ policyTexts: asHcl({ script, narrow }) });
  await succeed(core, "draft/shop/default/application", { items: { "db.url": "x", timeout: "1" } });
  return core;
}

const keysOf = (items: readonly { key: string }[]) => items.map(({ key }) => key);

test("items and namespaces omit denied items", async () => {
  const core = await aShopWithDeniedItems();
  const token = await tokenFor(core, "script");
  const bodyAt = async (path: string) => (await core.get(`${ROOT}/${path}`, token)).body;
  for (const items of [
    await bodyAt(`${APPLICATION}/items`),
    await bodyAt(`${NAMESPACES}/Application.properties/items`),
    (await bodyAt(APPLICATION)).items,
    (await bodyAt(NAMESPACES))[0].items,
  ])
    assert.deepEqual(keysOf(items), ["timeout"]);
});

test("a broad deny rule that the list's own rule overrides hides no item", async () => {
  const core = await aShopWithDeniedItems();
  const { body } = await core.get(`${ROOT}/${APPLICATION}/items`, await tokenFor(core, "narrow"));
  assert.deepEqual(keysOf(body), ["db.url", "timeout"]);
});

test("a denied item cannot be created", async () => {
  const core = await aShopWithDeniedItems();
  const token = await tokenFor(core, "script");
  const create = async (key: string) =>
    (await core.post(`${ROOT}/${APPLICATION}/items`, { key, value: "1" }, token)).status;
  assert.deepEqual([await create("db.user"), await create("size")], [403, 200]);
});

test("the list of namespaces is limited in size", async () => {
  const core = await aShop();
  for (let at = 0; at < 70; at++) {
    await succeed(core, `namespaces/shop/n${at}`, {});
    await succeed(core, `draft/shop/default/n${at}`, { items: { text: "x".repeat(500_000) } });
  }
  const { errors } = await core.get(`config/apollo/openapi/v1/${NAMESPACES}`);
  assert.deepEqual(errors, ["the namespaces exceed 32 MiB: read them individually"]);
});
