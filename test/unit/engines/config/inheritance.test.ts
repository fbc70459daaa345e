import assert from "node:assert/strict";
import { test } from "node:test";
import { aShop, read, release, succeed, tokenFor } from "./config-stage.ts";

test("a read puts three levels together item by item, and tells where each value comes from", async () => {
  const core = await aShop();
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/company", { public: true });
  await succeed(core, "namespaces/platform/database", { public: true, inherits: "company" });
  await succeed(core, "namespaces/shop/database", {});
  await release(core, "platform/default/company", { region: "eu", timeout: 10, pool: 1 });
  await release(core, "platform/default/database", { timeout: 20, pool: 5 });
  await release(core, "shop/default/database", { pool: 50 });
  const query = { origins: "true" };
  const { data } = await core.request({ method: "GET", path: "config/data/shop/default/database", query });
  assert.deepEqual(data.data, { region: "eu", timeout: "20", pool: "50" });
  const origins = Object.entries<Record<string, string>>(data.origins).map(([key, of]) => [
    key,
    `${of.application}/${of.namespace}`,
  ]);
  assert.deepEqual(Object.fromEntries(origins), {
    region: "platform/company",
    timeout: "platform/database",
    pool: "shop/database",
  });
});

test("an application reads a public namespace that it has not changed", async () => {
  const core = await aShop();
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/company", { public: true });
  await release(core, "platform/default/company", { region: "eu" });
  assert.deepEqual(await read(core, "shop/prod/company"), { region: "eu" });
});

test("a cluster replaces the settings of the default one whole, or item by item where the namespace says so", async () => {
  const core = await aShop();
  await release(core, "shop/default/application", { size: 1, colour: "red" });
  await release(core, "shop/prod/application", { size: 9 });
  assert.deepEqual(await read(core, "shop/prod/application"), { size: "9" });
  assert.deepEqual(await read(core, "shop/test/application"), { size: "1", colour: "red" });
  await succeed(core, "namespaces/shop/application", { merge_clusters: true });
  assert.deepEqual(await read(core, "shop/prod/application"), { size: "9", colour: "red" });
});

test("namespaces do not inherit each other in a circle", async () => {
  const core = await aShop();
  await succeed(core, "namespaces/shop/a", {});
  await succeed(core, "namespaces/shop/b", { inherits: "a" });
  const { status, errors } = await core.post("config/namespaces/shop/a", { inherits: "b" });
  assert.deepEqual([status, errors], [400, ["inherits: the namespaces would inherit each other"]]);
});

test("a parent that gets a parent itself leaves no heir beyond the eighth level", async () => {
  const core = await aShop();
  for (const [name, inherits] of ["a", "b", "c", "d", "e"].map((name, at, all) => [name, all[at - 1] ?? ""]))
    await succeed(core, `namespaces/shop/${name}`, { inherits });
  for (const [name, inherits] of ["1", "2", "3", "4"].map((name, at, all) => [name, all[at - 1] ?? ""]))
    await succeed(core, `namespaces/shop/${name}`, { inherits });
  const rejection = ["inherits: at most 8 levels, with the namespaces that inherit this one"];
  assert.deepEqual((await core.post("config/namespaces/shop/1", { inherits: "e" })).errors, rejection);
  await succeed(core, "namespaces/shop/1", { inherits: "d" });
  assert.deepEqual((await core.post("config/namespaces/shop/5", { inherits: "4" })).errors, rejection);
});

test("a namespace that others inherit is neither deleted nor closed", async () => {
  const core = await aShop();
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/company", { public: true });
  await succeed(core, "namespaces/shop/company", {});
  const rejection = ["shop/company inherits this namespace: change that first"];
  assert.deepEqual((await core.delete("config/namespaces/platform/company")).errors, rejection);
  assert.deepEqual(
    (await core.post("config/namespaces/platform/company", { public: false })).errors,
    rejection,
  );
  await succeed(core, "namespaces/shop/company", { inherits: "" });
  assert.equal((await core.delete("config/namespaces/platform/company")).status, 204);
});

test("two applications cannot have a public namespace of one name", async () => {
  const core = await aShop();
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/company", { public: true });
  const { errors } = await core.post("config/namespaces/shop/Company", { public: true });
  assert.deepEqual(errors, ["public: platform has a public namespace of that name"]);
});

test("an error names an inheriting namespace only to a caller who may read it", async () => {
  const core = await aShop({ policies: { owner: { "config/namespaces/platform/*": ["read", "delete"] } } });
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/company", { public: true });
  await succeed(core, "namespaces/shop/company", {});
  const { errors } = await core.delete("config/namespaces/platform/company", await tokenFor(core, "owner"));
  assert.deepEqual(errors, ["another namespace inherits this namespace: change that first"]);
});
