import assert from "node:assert/strict";
import { test } from "node:test";
import { aShop, succeed } from "./config-stage.ts";

const PLACE = "shop/default/application";

test("oversized input is rejected with its field and limit", async () => {
  const core = await aShop();
  const many = Object.fromEntries(Array.from({ length: 10_001 }, (_, at) => [`item${at}`, ""]));
  const cases: [string, object, string][] = [
    [`config/draft/${PLACE}`, { items: many }, "items: at most 10000 in a namespace"],
    [
      `config/draft/${PLACE}`,
      { items: { ["x".repeat(257)]: "" } },
      "items: a name has at most 256 characters",
    ],
    [
      `config/draft/${PLACE}`,
      { items: { text: "x".repeat(524_289) } },
      "items: a namespace has at most 512 KiB, and these have more",
    ],
    [`config/releases/${PLACE}`, { comment: "x".repeat(1001) }, "comment: at most 1000 characters"],
    [`config/apps/${"x".repeat(129)}`, {}, "application: at most 128 characters"],
  ];
  for (const [path, body, message] of cases) {
    const { status, errors } = await core.post(path, { ...body });
    assert.deepEqual([status, errors], [400, [message]]);
  }
});

test("a namespace of 10,000 items and 512 KiB is written, released and read", async () => {
  const core = await aShop();
  const items = Object.fromEntries(
    Array.from({ length: 10_000 }, (_, at) => [`service.item.${at}`, "v".repeat(30)]),
  );
  await succeed(core, `draft/${PLACE}`, { items });
  await succeed(core, `releases/${PLACE}`, {});
  const { data } = await core.get(`config/data/${PLACE}`);
  assert.deepEqual(data.data, items);
});

test("text that its format does not allow is rejected with the place of the mistake", async () => {
  const core = await aShop();
  const cases: [string, string, RegExp][] = [
    ["a.json", '{\n  "a" "secret"\n}', /^content: not valid JSON at line 2, column 7$/],
    ["a.yaml", "a: 1\nb: [secret\nc: 2\n", /^content: not valid YAML at line \d+, column \d+$/],
    ["a.toml", "a = 1\nb = secret\n", /^content: not valid TOML at line 2, column \d+$/],
  ];
  for (const [name, content, message] of cases) {
    await succeed(core, `namespaces/shop/${name}`, {});
    const { status, errors } = await core.post(`config/draft/shop/default/${name}`, { content });
    assert.equal(status, 400);
    assert.match(String(errors), message);
  }
});

test("nested settings are told to have names with dots", async () => {
  const core = await aShop();
  const { status, errors } = await core.post(`config/draft/${PLACE}`, { items: { db: { url: "x" } } });
  assert.equal(status, 400);
  assert.match(String(errors), /use dots in names instead of nested maps: db\.url/);
});

test("a write to what does not exist says what to write first", async () => {
  const core = await aShop();
  const { errors: application } = await core.post("config/namespaces/none/application");
  assert.deepEqual(application, ["there is no application none: write apps/none first"]);
  const { errors: namespace } = await core.post("config/items/shop/default/none/a", { value: "1" });
  assert.deepEqual(namespace, ["there is no such namespace: write namespaces/shop/none first"]);
});
