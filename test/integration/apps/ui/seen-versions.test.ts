// An action applies to the version that the screen shows, or it shows what another user has changed.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("seen-versions");
const { complaints, page } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, chooseFile, fill, panel, press, shown } = handsOn(page);
const { put, read, userWith, visit } = usersOf(place);

const store = (name: string, data: object) => put(`secret/data/${name}`, { data });
const stored = async (name: string) => (await read(`secret/data/${name}`)).data;

async function save(): Promise<void> {
  await press("Save", panel("Edit"));
  await panel("Edit").waitFor({ state: "detached" });
}

async function openOlderVersion(): Promise<void> {
  await page().getByRole("link", { name: "Version 1", exact: true }).click();
  await press("Restore or edit");
}

test("a rollback survives the merge with another user's change", { skip }, async () => {
  await store("rollback", { host: "good" });
  await store("rollback", { host: "bad" });
  await visit("secrets/secret/rollback", "root");
  await openOlderVersion();
  await store("rollback", { host: "bad", port: "1" });
  await press("Save");
  await shown("Your changes are merged");
  await save();
  assert.deepEqual(await stored("rollback"), { host: "good", port: "1" });
});

test("a merge keeps another user's change although the replaced version is deleted", { skip }, async () => {
  await store("gap", { password: "old" });
  await store("gap", { password: "deleted" });
  await put("secret/delete/gap", { versions: [2] });
  await visit("secrets/secret/gap", "root");
  await openOlderVersion();
  await store("gap", { password: "rotated" });
  await press("Save");
  await shown("Your changes are merged");
  await save();
  assert.deepEqual(await stored("gap"), { password: "rotated" });
});

test("a version that was deleted meanwhile is not shared", { skip }, async () => {
  await store("gone", { user: "app" });
  await visit("secrets/secret/gone", "root");
  await press("Share once");
  await put("secret/delete/gone", { versions: [1] });
  await press("Create the link");
  await shown("Another user changed secret/gone");
});

test("a user who cannot read older versions can share the newest", { skip }, async () => {
  await store("newest", { user: "app" });
  const policy = 'path "secret/data/*" {\ncapabilities = ["read"]\ndenied_parameters = { version = [] }\n}';
  await visit("secrets/secret/newest", (await userWith("newest", policy)).client_token);
  await press("Share once");
  await press("Create the link");
  const [, token] = (await panel("Share once").locator("code").first().innerText()).split("#");
  assert.deepEqual((await put("sys/wrapping/unwrap", { token })).data.data, { user: "app" });
});

test("a one-time link holds the version on the screen", { skip }, async () => {
  await store("shared", { user: "app" });
  await visit("secrets/secret/shared", "root");
  await press("Share once");
  await store("shared", { user: "app", unseen: "1" });
  await press("Create the link");
  const [, token] = (await panel("Share once").locator("code").first().innerText()).split("#");
  assert.deepEqual((await put("sys/wrapping/unwrap", { token })).data.data, { user: "app" });
});

test("a KV v1 secret that has changed is not shared", { skip }, async () => {
  await put("sys/mounts/one", { type: "kv" });
  await put("one/shared", { user: "app" });
  await visit("secrets/one/shared", "root");
  await press("Share once");
  await put("one/shared", { user: "app", unseen: "1" });
  await press("Create the link");
  await shown("Another user changed one/shared");
  await shown("unseen", panel("Values"));
});

for (const [mount, write] of [
  ["secret", (data: object) => store("both", data)],
  ["one", (data: object) => put("one/both", data)],
] as const)
  test(`the second user who creates a secret in ${mount}/ sees the first one's value`, { skip }, async () => {
    await visit(`secrets/${mount}/both`, "root");
    await press("Create it");
    await fill(page(), { Name: "pin", Value: "mine" });
    await write({ pin: "theirs", port: 5432 });
    await press("Save");
    const comparison = panel("Edit").locator(".comparison");
    await comparison.getByLabel("Show values").check();
    await comparison.getByText("theirs", { exact: true }).waitFor();
    await shown("after (JSON)", comparison);
    await save();
    const now = mount === "one" ? await read("one/both") : await stored("both");
    assert.deepEqual(now, { pin: "mine", port: 5432 });
  });

test("a restore from an outdated list shows the new version, and then works", { skip }, async () => {
  await store("stale", { pin: "1" });
  await store("stale", { pin: "2" });
  await visit("secrets/secret/stale", "root");
  await press("Restore: Version 1");
  await store("stale", { pin: "3" });
  await agree("Restore");
  await shown("Another user changed secret/stale");
  await shown("From version 2 to 3");
  await press("Restore: Version 1");
  await agree("Restore");
  await shown("Version 4,");
  assert.deepEqual(await stored("stale"), { pin: "1" });
});

test("a permanent deletion keeps a version that the user has not seen", { skip }, async () => {
  await store("kept", { pin: "1" });
  await visit("secrets/secret/kept", "root");
  await choose("Delete permanently");
  await store("kept", { pin: "2" });
  await agree("Delete permanently");
  await shown("so nothing was deleted");
  await shown("Version 2,");
});

test("a policy that has changed is not deleted", { skip }, async () => {
  await put("sys/policies/acl/team", { policy: 'path "a" { capabilities = ["read"] }' });
  await visit("policies/team", "root");
  await press("Delete");
  await put("sys/policies/acl/team", { policy: 'path "theirs" { capabilities = ["read"] }' });
  await agree("Delete");
  await shown("so nothing was deleted");
  assert.match(await panel("Text of the policy").locator("textarea").inputValue(), /path "theirs"/);
});

async function previewImport(name: string): Promise<void> {
  await store(`shop/${name}`, { A: "old", GONE: "old" });
  await visit("secrets/secret/shop/", "root");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: ".env", text: "A=new\n" });
  await fill(page(), { "Secret name": `secret/shop/${name}` });
  await page().getByLabel("Replace secrets that exist already: 1").check();
  await shown("The import removes these keys: GONE");
}

test("an import's preview has the full path and the keys that it removes", { skip }, async () => {
  await previewImport("full");
  await panel("Import from a file…").getByText("secret/shop/full", { exact: true }).waitFor();
  await press("Import 1");
  await shown("Imported: 1.");
  assert.deepEqual(await stored("shop/full"), { A: "new" });
});

test("an import keeps a secret that has changed since its preview", { skip }, async () => {
  await previewImport("raced");
  await store("shop/raced", { A: "theirs" });
  await press("Import 1");
  await shown("Another user changed secret/shop/raced after the preview.");
  assert.deepEqual(await stored("shop/raced"), { A: "theirs" });
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
