import assert from "node:assert/strict";
import { test } from "node:test";
import type { AnyJson } from "#test/core-harness/test-response.ts";
import { aShop, read, release, succeed } from "./config-stage.ts";

const PLACE = "shop/default/application";

test("readers get a change with its release, not before", async () => {
  const core = await aShop();
  await release(core, PLACE, { timeout: 30 });
  await succeed(core, `items/${PLACE}/timeout`, { value: "60" });
  assert.deepEqual(await read(core, PLACE), { timeout: "30" });
  await succeed(core, `releases/${PLACE}`, {});
  assert.deepEqual(await read(core, PLACE), { timeout: "60" });
});

test("the draft shows what the next release would change", async () => {
  const core = await aShop();
  await release(core, PLACE, { timeout: 30, size: 1 });
  await succeed(core, `draft/${PLACE}`, { items: { timeout: 60, colour: "red" } });
  const { data } = await core.get(`config/diff/${PLACE}`);
  assert.deepEqual(data, {
    from: 1,
    to: "draft",
    added: { colour: "red" },
    changed: { timeout: { before: "30", after: "60" } },
    removed: { size: "1" },
  });
});

test("a patch changes what it names, and null removes an item", async () => {
  const core = await aShop();
  await succeed(core, `draft/${PLACE}`, { items: { a: 1, b: 2, c: 3 } });
  await core.request({
    method: "PATCH",
    path: `config/draft/${PLACE}`,
    body: { items: { b: null, c: "4" } },
  });
  assert.deepEqual((await core.get(`config/draft/${PLACE}`)).data.items, { a: "1", c: "4" });
});

test("numbers keep the digits with which they were written", async () => {
  const core = await aShop();
  const { parse, rawJSON } = JSON as AnyJson;
  const keepDigits = (_name: string, value: unknown, context: AnyJson) =>
    typeof value === "number" ? rawJSON(context.source) : value;
  const body = parse('{"version":1.10,"id":9007199254740993}', keepDigits);
  await release(core, PLACE, body);
  assert.deepEqual(await read(core, PLACE), { version: "1.10", id: "9007199254740993" });
});

test("each rollback goes one release further back", async () => {
  const core = await aShop();
  for (const value of ["one", "two", "three"]) await release(core, PLACE, { value });
  await succeed(core, `rollback/${PLACE}`, { comment: "three was wrong" });
  assert.deepEqual(await read(core, PLACE), { value: "two" });
  await succeed(core, `rollback/${PLACE}`, {});
  assert.deepEqual(await read(core, PLACE), { value: "one" });
  assert.deepEqual((await core.post(`config/rollback/${PLACE}`)).errors, ["there is no earlier release"]);
});

test("after a rollback the next release does not bring back what was taken away", async () => {
  const core = await aShop();
  await release(core, PLACE, { value: "good" });
  await release(core, PLACE, { value: "bad" });
  await succeed(core, `rollback/${PLACE}`, {});
  await succeed(core, `items/${PLACE}/other`, { value: "new" });
  await succeed(core, `releases/${PLACE}`, {});
  assert.deepEqual(await read(core, PLACE), { value: "good", other: "new" });
});

test("history tells who released what and when, the newest first", async () => {
  const core = await aShop();
  await release(core, PLACE, { value: "one" }, { title: "1.0", comment: "first" });
  await release(core, PLACE, { value: "two" });
  const { data } = await core.get(`config/releases/${PLACE}`);
  const told = data.releases.map(({ release, title, author, active }: AnyJson) => ({
    release,
    title,
    author,
    active,
  }));
  assert.deepEqual(told, [
    { release: 2, title: "", author: "root", active: true },
    { release: 1, title: "1.0", author: "root", active: false },
  ]);
  assert.deepEqual((await core.get(`config/releases/${PLACE}/1`)).data.items, { value: "one" });
});

test("a release without changes makes no new one", async () => {
  const core = await aShop();
  await release(core, PLACE, { value: "one" });
  const { data, warnings } = await core.post(`config/releases/${PLACE}`);
  assert.equal(data.release, 1);
  assert.match(String(warnings), /nothing has changed/);
});

test("some instances get a release first, by address or label, and then all", async () => {
  const core = await aShop();
  await release(core, PLACE, { value: "old" });
  await release(core, PLACE, { value: "new" }, { addresses: "10.0.0.0/24", labels: "first" });
  assert.deepEqual(await read(core, PLACE), { value: "old" });
  assert.deepEqual(await read(core, PLACE, { ip: "10.0.0.7" }), { value: "new" });
  assert.deepEqual(await read(core, PLACE, { label: "first" }), { value: "new" });
  await succeed(core, `releases/${PLACE}`, { from: 2 });
  assert.deepEqual(await read(core, PLACE), { value: "new" });
  assert.equal((await core.get(`config/canary/${PLACE}`)).status, 404);
});

test("the first instances go back to what all others have", async () => {
  const core = await aShop();
  await release(core, PLACE, { value: "old" });
  await release(core, PLACE, { value: "new" }, { labels: "first" });
  await core.delete(`config/canary/${PLACE}`);
  assert.deepEqual(await read(core, PLACE, { label: "first" }), { value: "old" });
});

test("an empty list of instances does not release to all", async () => {
  const core = await aShop();
  await succeed(core, `draft/${PLACE}`, { items: { value: "new" } });
  const { status } = await core.post(`config/releases/${PLACE}`, { labels: [] });
  assert.equal(status, 400);
  assert.equal(await read(core, PLACE), undefined);
});

test("a change for another revision of the draft is rejected", async () => {
  const core = await aShop();
  await succeed(core, `items/${PLACE}/a`, { value: "1", cas: 0 });
  const { status, errors } = await core.post(`config/items/${PLACE}/b`, { value: "2", cas: 0 });
  assert.deepEqual([status, errors], [400, ["cas: the draft is at revision 1: another user has changed it"]]);
});

test("a deleted namespace leaves nothing behind, and a new one of its name begins again", async () => {
  const core = await aShop();
  for (const value of ["one", "two"]) await release(core, PLACE, { value });
  const content = () => core.store.allKeys("logical/").filter((key) => key.includes("/content/"));
  assert.ok(content().length > 0);
  await core.delete("config/namespaces/shop/application");
  assert.equal((await core.get(`config/data/${PLACE}`)).status, 404);
  core.startLeaderTasks();
  core.clock.advanceSeconds(61);
  await core.until(() => content().length === 0, "the content is removed");
  await core.stopLeaderTasks();
  await succeed(core, "namespaces/shop/application", {});
  assert.equal((await release(core, PLACE, { value: "new" })).release, 1);
});
