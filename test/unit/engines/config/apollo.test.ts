// biome-ignore-all lint/suspicious/noTemplateCurlyInString: references, as text
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { test } from "node:test";
import { SubRequestDispatcher } from "#core/pipeline/sub-requests.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { aShop, release, succeed } from "./config-stage.ts";

const PLACE = "shop/default/application";
const SECRET = "6ce3ff7e96a24335a9634fe9abca6d51";
const POLICIES = {
  "shop-settings": { "config/data/shop/*": ["read"] as const },
  "shop-secrets": { "secret/data/shop/*": ["read"] as const },
};

interface Asking {
  /** Undefined: nothing is signed. */
  readonly secret?: string | undefined;
  readonly skewMs?: number;
  readonly query?: Readonly<Record<string, string>>;
}

/** A request as Apollo's clients make it. */
function ask(core: TestCore, path: string, { secret = SECRET, skewMs = 0, query = {} }: Asking = {}) {
  const search = new URLSearchParams(query).toString();
  const target = `/v1/config/apollo/${path}${search && `?${search}`}`;
  const timestamp = String(core.clock.wallMs() + skewMs);
  const signature = createHmac("sha1", secret).update(`${timestamp}\n${target}`).digest("base64");
  const headers = { authorization: `Apollo shop:${signature}`, timestamp };
  return core.request({
    method: "GET",
    path: `config/apollo/${path}`,
    query,
    target,
    token: null,
    ...(secret !== "" && { headers }),
  });
}

async function aShopWithKey(policies: readonly string[] = ["shop-settings"]): Promise<TestCore> {
  const core = await aShop({ policies: POLICIES });
  await succeed(core, "access-keys/shop/web", { secret: SECRET, policies });
  return core;
}

test("a signed client gets its settings, and 304 until they change", async () => {
  const core = await aShopWithKey();
  await release(core, PLACE, { timeout: 30 });
  const { status, body } = await ask(core, `configs/${PLACE}`, {
    query: { ip: "10.0.0.1", releaseKey: "-1" },
  });
  assert.equal(status, 200);
  const { releaseKey, ...config } = body;
  assert.deepEqual(config, {
    appId: "shop",
    cluster: "default",
    namespaceName: "application",
    configurations: { timeout: "30" },
  });
  assert.equal((await ask(core, `configs/${PLACE}`, { query: { releaseKey } })).status, 304);
  await release(core, PLACE, { timeout: 60 });
  assert.equal((await ask(core, `configs/${PLACE}`, { query: { releaseKey } })).status, 200);
});

test("a request that is unsigned, or signed with another secret or time, gets nothing", async () => {
  const core = await aShopWithKey();
  await release(core, PLACE, { timeout: 30 });
  for (const asking of [{ secret: "" }, { secret: "another" }, { skewMs: -61_000 }, { skewMs: 61_000 }]) {
    assert.equal((await ask(core, `configs/${PLACE}`, asking)).status, 401, JSON.stringify(asking));
  }
  assert.equal((await ask(core, `configs/${PLACE}`, { skewMs: 59_000 })).status, 200);
  await succeed(core, "access-keys/shop/web", { disabled: true });
  assert.equal((await ask(core, `configs/${PLACE}`)).status, 401);
});

test("a signature is good for its own path alone", async () => {
  const core = await aShopWithKey();
  await release(core, PLACE, { timeout: 30 });
  const target = "/v1/config/apollo/configs/shop/default/other";
  const timestamp = String(core.clock.wallMs());
  const signature = createHmac("sha1", SECRET).update(`${timestamp}\n${target}`).digest("base64");
  const { status } = await core.request({
    method: "GET",
    path: `config/apollo/configs/${PLACE}`,
    target: `/v1/config/apollo/configs/${PLACE}`,
    headers: { authorization: `Apollo shop:${signature}`, timestamp },
    token: null,
  });
  assert.equal(status, 401);
});

test("clients without a key read what the application has opened to them", async () => {
  const core = await aShop({ policies: POLICIES });
  await release(core, PLACE, { timeout: 30 });
  assert.equal((await ask(core, `configs/${PLACE}`, { secret: "" })).status, 401);
  await succeed(core, "apps/shop", { anonymous_policies: ["shop-settings"] });
  assert.equal((await ask(core, `configs/${PLACE}`, { secret: "" })).status, 200);
  assert.equal((await ask(core, "configs/other/default/application", { secret: "" })).status, 401);
});

test("a key reads no other application, and secrets only with a policy for them", async () => {
  const core = await aShopWithKey();
  await core.post("secret/data/shop/db", { data: { password: "first" } });
  await release(core, PLACE, { password: "${secret:secret/shop/db#password}" });
  const rejected = await ask(core, `configs/${PLACE}`);
  assert.equal(rejected.status, 401);
  assert.match(rejected.body.message, /^\$\{secret:secret\/shop\/db#password\}: permission denied on/);
  await succeed(core, "access-keys/shop/web", { policies: ["shop-settings", "shop-secrets"] });
  const { body } = await ask(core, `configs/${PLACE}`);
  assert.deepEqual(body.configurations, { password: "first" });
  await core.post("secret/data/shop/db", { data: { password: "second" } });
  const changed = await ask(core, `configs/${PLACE}`, { query: { releaseKey: body.releaseKey } });
  assert.deepEqual(changed.body.configurations, { password: "second" });
});

test("root is no policy of a key", async () => {
  const core = await aShop();
  const { status, errors } = await core.post("config/access-keys/shop/web", { policies: ["root"] });
  assert.deepEqual([status, errors], [400, ['cannot assign policy "root"']]);
});

test("instances are chosen by the address and the label that they send", async () => {
  const core = await aShopWithKey();
  await release(core, PLACE, { value: "old" });
  await release(core, PLACE, { value: "new" }, { addresses: "10.0.0.1", labels: "first" });
  const valueFor = async (query: Record<string, string>) =>
    (await ask(core, `configs/${PLACE}`, { query })).body.configurations.value;
  assert.equal(await valueFor({ ip: "10.0.0.1" }), "new");
  assert.equal(await valueFor({ ip: "10.0.0.2", label: "first" }), "new");
  assert.equal(await valueFor({ ip: "10.0.0.2" }), "old");
});

test("files have the form that is asked for, and names any case and ending", async () => {
  const core = await aShopWithKey();
  await release(core, PLACE, { "a b": "x=1\n ü", c: " d" });
  const files = {
    "configfiles/shop/default/application": "a\\ b=x=1\\n ü\nc=\\ d\n",
    "configfiles/json/shop/default/Application.properties": { "a b": "x=1\n ü", c: " d" },
  };
  for (const [path, expected] of Object.entries(files)) {
    assert.deepEqual((await ask(core, path)).body, expected, path);
  }
  await succeed(core, "namespaces/shop/routes.yaml", {});
  await succeed(core, "draft/shop/default/routes.yaml", { content: "a: 1\n" });
  await succeed(core, "releases/shop/default/routes.yaml", {});
  assert.equal(
    String(Buffer.from((await ask(core, "configfiles/raw/shop/default/routes.yaml")).body)),
    "a: 1\n",
  );
  assert.equal((await ask(core, "configs/shop/default/none")).status, 404);
});

const poll = (core: TestCore, known: Readonly<Record<string, number>>) => {
  const list = Object.entries(known).map(([namespaceName, notificationId]) => ({
    namespaceName,
    notificationId,
  }));
  const query = { appId: "shop", cluster: "prod", notifications: JSON.stringify(list) };
  return ask(core, "notifications/v2", { query });
};

test("a poll tells at once of what the client does not know", async () => {
  const core = await aShopWithKey();
  await release(core, PLACE, { timeout: 30 });
  const { body } = await poll(core, { application: -1 });
  const [{ namespaceName, notificationId, messages }] = body;
  assert.equal(namespaceName, "application");
  assert.deepEqual(messages.details, { "shop+default+application": notificationId });
  // A number that another server has given means nothing here.
  assert.equal(
    (await poll(core, { application: notificationId + 1000 })).body[0].notificationId,
    notificationId,
  );
});

test("a poll without news waits for all that the namespace inherits, and for its secrets", async () => {
  const core = await aShopWithKey(["shop-settings", "shop-secrets"]);
  await succeed(core, "apps/platform", {});
  await succeed(core, "namespaces/platform/database", { public: true });
  await succeed(core, "namespaces/shop/database", {});
  await release(core, "platform/default/database", { password: "${secret:secret/shop/db#password}" });
  const [{ notificationId }] = (await poll(core, { database: -1 })).body;
  const { body } = await poll(core, { database: notificationId });
  const { watched, known } = typeof body === "object" ? body : JSON.parse(body);
  assert.deepEqual(known, { database: notificationId });
  assert.deepEqual(Object.keys(watched).sort(), [
    "config/data/platform/default/database",
    "config/data/platform/prod/database",
    "config/data/shop/default/database",
    "config/data/shop/prod/database",
    "secret/data/shop/db",
  ]);
});

test("a poll that names no namespace is rejected", async () => {
  const core = await aShopWithKey();
  for (const notifications of ["", "[]", "{}", "[1]", "[null]", '[{"namespaceName":1}]', "x"]) {
    const query = { appId: "shop", cluster: "default", notifications };
    assert.equal((await ask(core, "notifications/v2", { query })).status, 400, notifications);
  }
});

test("a poll watches a limited number of referenced secrets", async () => {
  const core = await aShopWithKey(["shop-settings", "shop-secrets"]);
  const references = Array.from({ length: 9000 }, (_, at) => [`k${at}`, `\${secret:secret/shop/${at}#p}`]);
  const names = ["a", "b", "c", "d", "e", "f"];
  for (const name of names) {
    await succeed(core, `namespaces/shop/${name}`, {});
    await release(core, `shop/default/${name}`, Object.fromEntries(references));
  }
  const { errors } = await poll(core, Object.fromEntries(names.map((name) => [name, -1])));
  assert.deepEqual(errors, ["notifications: a poll can watch at most 50000 releases and referenced secrets"]);
});

const KEY_PATH = "config/access-keys/shop/web";

for (const [name, change, status] of [
  ["is deleted", (core) => core.delete(KEY_PATH), 401],
  ["is disabled", (core) => core.post(KEY_PATH, { disabled: true }), 401],
  ["loses access to the secret", (core) => core.post(KEY_PATH, { policies: ["shop-settings"] }), 401],
  ["loses access to the settings", (core) => core.post(KEY_PATH, { policies: ["shop-secrets"] }), 401],
  ["is saved unchanged", (core) => core.post(KEY_PATH, { disabled: false }), 200],
] satisfies [string, (core: TestCore) => unknown, number][])
  test(`a key that ${name} before the last attempt resolves a reference gets ${status}`, async (t) => {
    const core = await aShopWithKey(["shop-settings", "shop-secrets"]);
    await release(core, PLACE, { password: "${secret:secret/shop/db#password}" });
    // After a write, the request and its sub-request for the settings each run a second time.
    let attemptsLeft = 4;
    const { read } = SubRequestDispatcher.prototype;
    t.mock.method(
      SubRequestDispatcher.prototype,
      "read",
      async function (this: SubRequestDispatcher, ...args: Parameters<typeof read>) {
        if (args[0].startsWith("secret/")) {
          if (--attemptsLeft === 0) await change(core);
          await core.post("secret/data/shop/db", { data: { password: "new" } });
        }
        return read.apply(this, args);
      },
    );
    assert.equal((await ask(core, `configs/${PLACE}`)).status, status);
  });
