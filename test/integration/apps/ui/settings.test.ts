// Settings of applications on the page: where they come from, what a release changes, and the way back.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("settings");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { logIn, panel, press, shown } = handsOn(page);

async function write(path: string, body: object): Promise<void> {
  const { status } = await root.put(`/v1/config/${path}`, body);
  assert.ok(status < 300, `${path}: ${status}`);
}

test("settings show where they come from; a change is compared, released and taken back in two clicks", {
  skip,
}, async () => {
  (await root.put("/v1/sys/mounts/config", { type: "config" })).expect(204);
  for (const name of ["shop", "platform"]) await write(`apps/${name}`, {});
  await write("namespaces/platform/database", { public: true });
  await write("namespaces/shop/database", {});
  for (const [name, items] of Object.entries({ platform: { pool: 5, region: "eu" }, shop: { pool: 50 } })) {
    await write(`draft/${name}/default/database`, { items });
    await write(`releases/${name}/default/database`, {});
  }
  await page().goto(at("secrets/config"));
  await logIn(page(), "root");
  await page().getByLabel("Application", { exact: true }).selectOption("shop");
  const effective = panel("Effective settings");
  await effective.getByText("platform/default/database, release 1").waitFor();
  await effective.getByText("shop/default/database, release 1").waitFor();
  assert.deepEqual(await axeFindings(page()), []);
  const draft = panel("Next release");
  await draft.getByText("Change a setting").click();
  await draft.getByLabel("Name").fill("pool");
  await draft.getByLabel("Value").fill("70");
  await press("Change", draft);
  await draft.getByText("70").waitFor();
  await write("items/shop/default/database/debug", { value: "true" });
  await press("Release", draft);
  await shown("Another user changed the draft.", draft);
  await shown("debug", draft);
  assert.equal(await effective.getByText("70").count(), 0);
  await press("Release", draft);
  await effective.getByText("70").waitFor();
  await press("Roll back", panel("Releases"));
  await press("Roll back", page().getByRole("dialog"));
  await effective.getByText("50").waitFor();
  await shown("Nothing has changed since the last release.");
  assert.deepEqual(complaints, []);
});

test("a draft labels its old and new values, and keeps their indentation", { skip }, async () => {
  const draft = panel("Next release");
  await write("items/shop/default/database/pool", { value: "a:\n  b: 1" });
  await page().getByLabel("Application", { exact: true }).selectOption("platform");
  await page().getByLabel("Application", { exact: true }).selectOption("shop");
  await draft.getByText("b: 1").waitFor();
  assert.match(await draft.innerText(), /before\s+50\s+after\s+a:\n {2}b: 1/);
});

test("a canary release is marked", { skip }, async () => {
  await write("items/shop/default/database/pool", { value: "90" });
  await write("releases/shop/default/database", { addresses: "10.0.0.0/28" });
  await page().getByLabel("Application", { exact: true }).selectOption("platform");
  await page().getByLabel("Application", { exact: true }).selectOption("shop");
  await shown("canary", panel("Releases"));
});

test("the command line masks resolved secret references", { skip }, async () => {
  (await root.put("/v1/secret/data/db", { data: { dsn: "hunter2" } })).expect(200);
  await write("items/shop/default/database/db.url", { value: `\${secret:secret/db#dsn}` });
  await write("releases/shop/default/database", {});
  await page().getByText("Command line", { exact: true }).click();
  const line = page().getByRole("textbox", { name: "Command" });
  await line.fill("read config/data/shop/default/database");
  await line.press("Enter");
  await shown("db.url", page().getByRole("log"));
  assert.equal(await page().getByText("hunter2").count(), 0);
});

test("a rollback to a canary says that it reaches all instances", { skip }, async () => {
  await write("items/shop/default/database/pool", { value: "95" });
  await write("releases/shop/default/database", { addresses: "10.0.0.0/28" });
  await write("releases/shop/default/database", {});
  await page().getByLabel("Application", { exact: true }).selectOption("platform");
  await page().getByLabel("Application", { exact: true }).selectOption("shop");
  const canary = panel("Releases").locator("dl > div", { hasText: "canary" });
  await canary.getByRole("button", { name: "Roll back" }).first().click();
  await shown("reaches all instances", page().getByRole("dialog"));
});
