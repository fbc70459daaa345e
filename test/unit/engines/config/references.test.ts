// biome-ignore-all lint/suspicious/noTemplateCurlyInString: references, as text
import assert from "node:assert/strict";
import { test } from "node:test";
import { parse as parseToml } from "smol-toml";
import { parse as parseYaml } from "yaml";
import type { AuditSubject } from "#core/model/audit-log.ts";
import { aShop, read, release, succeed, tokenFor } from "./config-stage.ts";

const PLACE = "shop/default/application";
const PASSWORD = "p\"a\\ss: #<&word>\n'";
const REFERENCE = "${secret:secret/app/db#password}";

async function aShopWithSecret(options = {}) {
  const core = await aShop(options);
  await core.post("secret/data/app/db", { data: { password: PASSWORD, port: 5432 } });
  await core.post("kv/mail", { user: "postman" });
  return core;
}

test("references become fields of secrets of both versions of kv", async () => {
  const core = await aShopWithSecret();
  await release(core, PLACE, {
    password: REFERENCE,
    port: "${secret:secret/data/app/db#port}",
    mail: "smtp://${secret:kv/mail#user}@mail",
    spring: "${secret:default}",
  });
  assert.deepEqual(await read(core, PLACE), {
    password: PASSWORD,
    port: "5432",
    mail: "smtp://postman@mail",
    spring: "${secret:default}",
  });
  assert.equal((await read(core, PLACE, { resolve: "false" })).password, REFERENCE);
});

test("a reader without permissions to a secret is told which reference it is, and no value", async () => {
  const core = await aShopWithSecret({ policies: { shop: { "config/data/shop/*": ["read"] } } });
  await release(core, PLACE, { plain: "visible", password: REFERENCE });
  const { status, errors, data } = await core.get(`config/data/${PLACE}`, await tokenFor(core, "shop"));
  assert.equal(status, 403);
  assert.deepEqual(errors, [`${REFERENCE}: permission denied on this secret, which the settings reference`]);
  assert.equal(data, undefined);
});

test("a reference that leads nowhere is named", async () => {
  const core = await aShopWithSecret();
  for (const [reference, what] of [
    ["${secret:secret/app/none#password}", "secret"],
    ["${secret:secret/app/db#none}", "field"],
    ["${secret:nowhere/app/db#none}", "secret"],
  ]) {
    await release(core, PLACE, { reference });
    const { status, errors } = await core.get(`config/data/${PLACE}`);
    assert.deepEqual([status, errors], [400, [`${reference}: there is no such ${what}`]]);
  }
});

test("settings that refer to one another end with a rejection", async () => {
  const core = await aShopWithSecret();
  await release(core, PLACE, { self: `\${secret:config/data/${PLACE}#data}` });
  const { status, errors } = await core.get(`config/data/${PLACE}`);
  assert.equal(status, 400);
  assert.match(String(errors), /refer to one another/);
});

test("a secret keeps its value in every format", async () => {
  const core = await aShopWithSecret();
  const texts: Record<string, [string, (text: string) => object]> = {
    "a.json": [`{"password": "${REFERENCE}"}`, (text) => JSON.parse(text)],
    "a.yaml": [`# kept\npassword: ${REFERENCE}\n`, (text) => parseYaml(text)],
    "a.toml": [`password = "${REFERENCE}"`, (text) => parseToml(text)],
  };
  for (const [name, [content, parse]] of Object.entries(texts)) {
    await succeed(core, `namespaces/shop/${name}`, {});
    await succeed(core, `draft/shop/default/${name}`, { content });
    await succeed(core, `releases/shop/default/${name}`, {});
    const { content: text } = await read(core, `shop/default/${name}`);
    assert.deepEqual({ ...parse(text) }, { password: PASSWORD }, name);
  }
});

test("the key of the settings changes when a secret behind them does", async () => {
  const core = await aShopWithSecret();
  await release(core, PLACE, { password: REFERENCE });
  const key = async () => (await core.get(`config/data/${PLACE}`)).data.metadata.key;
  const before = await key();
  assert.equal(await key(), before);
  await core.post("secret/data/app/db", { data: { password: "another" } });
  assert.notEqual(await key(), before);
});

test("a dynamic secret cannot be referenced", async () => {
  const core = await aShopWithSecret();
  await release(core, PLACE, { token: "${secret:auth/token/lookup-self#id}" });
  const { status, errors } = await core.get(`config/data/${PLACE}`);
  assert.equal(status, 400);
  assert.match(String(errors), /is not a stored value/);
});

test("the audit log has each secret that was read for the settings", async () => {
  const paths: string[] = [];
  const audit = {
    isEnabled: true,
    request: ({ request }: AuditSubject) => void paths.push(request.path),
    response: () => {},
  };
  const core = await aShopWithSecret({ audit });
  await release(core, PLACE, { password: REFERENCE });
  paths.length = 0;
  await core.get(`config/data/${PLACE}`);
  assert.deepEqual(paths, [`config/data/${PLACE}`, "secret/data/app/db"]);
});

test("a token of one use reads the settings with their secrets", async () => {
  const core = await aShopWithSecret();
  await release(core, PLACE, { password: REFERENCE });
  const { auth } = await core.post("auth/token/create", { num_uses: 1 });
  const { data } = await core.get(`config/data/${PLACE}`, auth.client_token);
  assert.equal(data.data.password, PASSWORD);
  assert.equal((await core.get(`config/data/${PLACE}`, auth.client_token)).status, 403);
});

test("each reference counts toward the size limit, with its escapes", async () => {
  const core = await aShop();
  await core.post("kv/big", { plain: "x".repeat(400_000), escaped: "\u0001".repeat(100_000) });
  for (const [field, count, isRead] of [
    ["plain", 10, true],
    ["plain", 11, false],
    ["escaped", 7, false],
  ] as const) {
    await release(core, PLACE, { value: `\${secret:kv/big#${field}}`.repeat(count) });
    const { status, errors } = await core.get(`config/data/${PLACE}`);
    assert.equal(status, isRead ? 200 : 400);
    if (!isRead) assert.match(String(errors), /exceed the limit of 4 MiB/);
  }
});
