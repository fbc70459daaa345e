// Typed text belongs to its writer: neither a colleague, nor a button of the browser, nor a slip takes it away.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await openNamespace("editing");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, chooseFile, downloadedBy, fill, logIn, open, panel, paste, press, shown } =
  handsOn(page);

async function put(path: string, body: object): Promise<void> {
  (await root.put(`/v1/${path}`, body)).expect(200, 204);
}

async function data(path: string): Promise<HttpResponse["json"]> {
  return (await root.get(`/v1/${path}`)).expect(200).json.data;
}

test("a colleague's new version is shown before it is replaced", { skip }, async () => {
  await put("secret/data/app/db", { data: { user: "app", password: "first" } });
  await page().goto(at("secrets/secret/app/db"));
  await logIn(page(), "root");
  await press("Edit");
  const readable = `[...document.querySelectorAll(".entry .field:last-of-type textarea")]
    .filter((one) => getComputedStyle(one).webkitTextSecurity === "none").map(({ value }) => value).join()`;
  await page().locator("form :focus").waitFor();
  assert.equal(await page().evaluate(readable), "");
  await page().getByLabel("Value", { exact: true }).first().focus();
  assert.equal(await page().evaluate(readable), "app");
  await page().getByLabel("Show values").check();
  assert.equal(await page().evaluate(readable), "app,first");
  await page()
    .getByLabel(/^Value( \d)?$/)
    .last()
    .fill("mine");
  await put("secret/data/app/db", { data: { user: "colleague", password: "first" } });
  await press("Save");
  await shown(/Another user saved version 2/);
  await shown("user changed");
  await shown("Version 2", panel("Versions"));
  assert.equal((await data("secret/data/app/db")).data.user, "colleague");
  await press("Save");
  await shown("Version 3,");
  assert.deepEqual((await data("secret/data/app/db")).data, { user: "colleague", password: "mine" });
});

test("changing one value changes no digit of the others", { skip }, async () => {
  const others = '"account":12345678901234567890,"rate":1.50,"list":[0.10,{"id":9007199254740993}]';
  const stored = async (path: string): Promise<string> => (await root.get(`/v1/${path}`)).expect(200).text;
  const write = (path: string, body: string): Promise<unknown> =>
    root.send({ method: "POST", path: `/v1/${path}`, body });
  await put("sys/mounts/plain", { type: "kv" });
  await write("plain/numbers", `{"note":"old",${others}}`);
  await write("secret/data/numbers", `{"data":{"note":"old",${others}}}`);
  for (const [path, at] of [
    ["plain/numbers", "plain/numbers"],
    ["secret/numbers", "secret/data/numbers"],
  ] as const) {
    await open(`secrets/${path}`);
    await press("Edit");
    await page().getByLabel("Value", { exact: true }).fill("new");
    await press("Save");
    await page().getByRole("button", { name: "Edit" }).waitFor();
    assert.ok((await stored(at)).includes(`{"note":"new",${others}}`));
  }
  await press("Restore: Version 1");
  await agree("Restore");
  await shown("Version 3,");
  assert.ok((await stored("secret/data/numbers")).includes(`{"note":"old",${others}}`));
  const file = await downloadedBy(() => choose("Download as JSON"));
  await open("secrets/secret/copies/");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: "all.json", text: `{"one":${file}}` });
  await press("Import 1");
  await page().getByRole("link", { name: "one" }).waitFor();
  assert.ok((await stored("secret/data/copies/one")).includes(`{"note":"old",${others}}`));
  await open("tools/api/secret/data/numbers");
  await press("Change");
  await labelled(page(), "data").fill(
    (await labelled(page(), "data").inputValue()).replace("old", "by path"),
  );
  await press("Save");
  await page().getByRole("button", { name: "Change" }).waitFor();
  assert.ok((await stored("secret/data/numbers")).includes(`{"note":"by path",${others}}`));
  await open("secrets/secret/app/db");
});

test("a save whose response is lost is sent again, and makes one version", { skip }, async () => {
  const path = "**/secret/data/app/db";
  await press("Edit");
  let posts = 0;
  await page().route(path, async (route) => {
    if (route.request().method() !== "POST" || ++posts > 1) return route.continue();
    await route.fetch();
    await route.abort();
  });
  await page()
    .getByLabel(/^Value( \d)?$/)
    .last()
    .fill("sent twice");
  await press("Save");
  await shown("Version 4,");
  await page().unroute(path);
  const { data: stored, metadata } = await data("secret/data/app/db");
  assert.deepEqual([stored.password, metadata.version, posts], ["sent twice", 4, 2]);
});

test("the browser's buttons ask before typed text is lost, and then go where they were to", {
  skip,
}, async () => {
  await page().getByLabel("Folders above").getByText("app").click();
  await page().getByRole("link", { name: "db" }).click();
  await press("Edit");
  await page()
    .getByLabel(/^Value( \d)?$/)
    .last()
    .fill("typed");
  await page().goBack();
  await press("Cancel", page().getByRole("dialog"));
  assert.match(page().url(), /app\/db\?/);
  assert.equal(
    await page()
      .getByLabel(/^Value( \d)?$/)
      .last()
      .inputValue(),
    "typed",
  );
  await page().goBack();
  await press("Leave without saving", page().getByRole("dialog"));
  await page().getByRole("heading", { level: 1, name: "app/" }).waitFor();
  await page().goForward();
  await page().getByRole("heading", { level: 1, name: "db" }).waitFor();
});

test("settings whose response is lost are sent again", { skip }, async () => {
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/box", {});
  await open("secrets/transit/keys/box");
  const settings = panel("Settings");
  await press("Change", settings);
  await settings.getByLabel("Allow deletion").check();
  let sent = 0;
  await page().route("**/transit/keys/box/config", async (route) => {
    const response = await route.fetch();
    if (++sent === 1) await route.abort();
    else await route.fulfill({ response });
  });
  await press("Save", settings);
  await shown("Saved.", settings);
  assert.deepEqual([sent, (await data("transit/keys/box")).deletion_allowed], [2, true]);
});

test("two administrators who change a group at once keep each other's members", { skip }, async () => {
  const ids: Record<string, string> = {};
  for (const name of ["ann", "bob", "eve"])
    ids[name] = (await root.put("/v1/identity/entity", { name })).expect(200).json.data.id;
  await put("identity/group", { name: "payments", member_entity_ids: [ids.eve] });
  await open("access/identity/group/name/payments");
  const members = panel("Members");
  await members.getByRole("link", { name: "eve" }).waitFor();
  // Between the page's own reading and writing.
  await page().route(
    "**/identity/group/id/*",
    async (route) => {
      await put("identity/group/name/payments", { member_entity_ids: [ids.eve, ids.bob] });
      await route.continue();
    },
    { times: 1 },
  );
  await members.getByLabel("Entity name").fill("ann");
  await press("Add", members);
  await shown(/Another user changed the members/, members);
  for (const name of ["ann", "bob", "eve"]) await members.getByRole("link", { name }).waitFor();
  const { member_entity_ids } = await data("identity/group/name/payments");
  assert.deepEqual(member_entity_ids.sort(), Object.values(ids).sort());
});

test("a policy that a colleague has changed is shown before it is replaced, and keeps its expiry", {
  skip,
}, async () => {
  const rule = (path: string): string => `path "${path}" {\n  capabilities = ["read"]\n}`;
  const expiration = "2125-02-01T00:00:00Z";
  await put("sys/policies/acl/shop", { policy: rule("first"), expiration });
  await open("policies/shop");
  const editor = panel("Text of the policy");
  await editor.getByRole("textbox", { name: "Text of the policy" }).fill(rule("mine"));
  await put("sys/policies/acl/shop", { policy: rule("theirs"), expiration });
  await press("Save", editor);
  await shown(/Another user changed this policy/, editor);
  await shown('path "theirs"', editor);
  assert.match((await data("sys/policies/acl/shop")).policy, /theirs/);
  await press("Save", editor);
  await shown("Saved.", editor);
  const stored = await data("sys/policies/acl/shop");
  assert.match(stored.policy, /mine/);
  assert.equal(Date.parse(stored.expiration), Date.parse(expiration));
});

for (const version of ["1", "2"]) {
  test(`a new secret replaces none that is there, in version ${version}`, { skip }, async () => {
    await put(`sys/mounts/kv${version}`, { type: "kv", options: { version } });
    const path = `kv${version}/${version === "2" ? "data/" : ""}mail`;
    await put(path, version === "2" ? { data: { old: "1" } } : { old: "1" });
    await open(`secrets/kv${version}/`);
    await press("New secret");
    await fill(page(), { Path: "mail", Name: "new", Value: "2" });
    await press("Save");
    await shown(`kv${version}/mail exists already.`);
    await fill(page(), { Path: "mail2" });
    await press("Save");
    await page().getByRole("heading", { level: 1, name: "mail2" }).waitFor();
  });
}

test("a row is added, named and filled by keyboard, with a random value if wanted", { skip }, async () => {
  await open("secrets/secret/app/db");
  await press("Edit");
  await press("Add a row");
  await page().keyboard.type("api_key");
  await press("Generate a random value: api_key");
  await page().keyboard.press("Control+Enter");
  await page().getByRole("button", { name: "Show api_key" }).waitFor();
  assert.match((await data("secret/data/app/db")).data.api_key, /^[A-Za-z0-9]{32}$/);
});

test("a new secret is typed without the mouse, and a pasted key keeps its lines", { skip }, async () => {
  await open("secrets/secret/");
  await press("New secret");
  await press("Save");
  await shown(/^Enter at least one name/);
  await page().getByLabel("Path").focus();
  for (const text of ["tls", "key"]) {
    await page().keyboard.type(text);
    await page().keyboard.press("Tab");
  }
  const lines = "-----BEGIN KEY-----\nAAAA\n-----END KEY-----\n";
  await paste(lines);
  await page().keyboard.press("Control+Enter");
  await page().getByRole("button", { name: "Show key" }).waitFor();
  assert.deepEqual((await data("secret/data/tls")).data, { key: lines });
});

test("lines of an .env file are pasted as rows, and a pasted path loses its spaces", { skip }, async () => {
  await open("secrets/secret/");
  await press("New secret");
  await fill(page(), { Path: "../shop" });
  await page().getByLabel("Name", { exact: true }).focus();
  await paste('export DB=shop\n# none\nURL="http://a?b=c"\n');
  await press("Save");
  await shown("No name can be . or .. alone.");
  await fill(page(), { Path: " /shop // env " });
  await shown("secret/shop/env");
  await press("Save");
  await page().getByRole("heading", { level: 1, name: "env" }).waitFor();
  assert.deepEqual((await data("secret/data/shop/env")).data, { DB: "shop", URL: "http://a?b=c" });
});

test("pasted JSON above the import limits is rejected with the limit", { skip }, async () => {
  await open("secrets/secret/");
  await press("New secret");
  await page().getByLabel("Name", { exact: true }).focus();
  await paste(`{"${"a".repeat(4097)}": 1}`);
  await shown("The file exceeds a limit (4,096 characters per path or key).");
  await press("Cancel");
});

test("a password policy keeps its lines", { skip }, async () => {
  await open("tools/api/sys/policies/password/long");
  await fill(page(), { policy: 'length = 20\nrule "charset" {\n  charset = "abc"\n}\n' });
  await press("Save");
  await page().getByRole("button", { name: "Change" }).waitFor();
  assert.match((await data("sys/policies/password/long")).policy, /^length = 20\nrule/);
});

test("the focus goes into a form that is opened, and back to its button when it is closed", {
  skip,
}, async () => {
  const focused = (): Promise<string> =>
    page().evaluate("document.activeElement.ariaLabel ?? document.activeElement.innerText.trim()");
  await put("sys/auth/userpass", { type: "userpass" });
  await put("auth/userpass/users/ann", { password: "x" });
  const forms = [
    ["secrets/secret/app/db", "Edit"],
    ["secrets/secret/", "New secret"],
    ["access/auth/userpass/", "New user"],
    ["access/auth/userpass/users/ann", "Change"],
  ] as const;
  for (const [path, button] of forms) {
    await open(path);
    await press(button);
    await page().locator("form :is(input, textarea):focus").first().waitFor();
    await press("Cancel");
    await until(`the focus is at ${button}`, async () => (await focused()) === button || undefined);
  }
  await open("secrets/secret/app/db");
  await page()
    .getByRole("button", { name: /^Destroy/ })
    .first()
    .click();
  await press("Cancel", page().getByRole("dialog"));
  await until("the focus is where it was", async () => (await focused()).startsWith("Destroy") || undefined);
});

test("input that cannot be read from a file or the clipboard is named", { skip }, async () => {
  await put("secret/data/files/two", { data: { user: "app" } });
  await open("secrets/secret/files/two");
  await press("Edit");
  await chooseFile("Import .env or JSON", { name: "old.env", text: "A=1\nPASSWORD=Gr\u00fcn#5\n" });
  await shown("The file is not UTF-8 text (line 2): save it as UTF-8.");
  await press("Add a row");
  await page()
    .getByLabel(/^Name( \d)?$/)
    .last()
    .focus();
  await page().evaluate(`{
    const clipboardData = new DataTransfer();
    clipboardData.setData("text", "A=1\\nkey: value\\nB=2");
    document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
  }`);
  await shown("Skipped, because they do not have the form NAME=value: lines 2.");
  await press("Save");
  await page().getByRole("button", { name: "Show B" }).waitFor();
  assert.deepEqual((await data("secret/data/files/two")).data, { user: "app", A: "1", B: "2" });
  await open("secrets/secret/taken/");
  await shown("Nothing is here yet.");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: "list.json", text: '{\n  "a" 1}' });
  await shown("The file cannot be read (line 2 column 7): it is damaged or not complete.");
  await chooseFile("Choose a file", { name: "picture.png", text: "PNG" });
  await shown(/^No secrets were recognized in this file/);
  const text = JSON.stringify({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "db" },
    data: { user: "YXBw", binary: "/w==" },
  });
  await chooseFile("Choose a file", { name: "all.json", text });
  await page().getByText("Left out").click();
  await shown("db: binary");
  await press("Import 1");
  await page().getByRole("link", { name: "db" }).waitFor();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
