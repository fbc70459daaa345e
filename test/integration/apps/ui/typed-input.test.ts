// The web UI saves what the user typed, keeps the bytes that they did not touch, and asks before it discards input.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("typed-input");
const { complaints, page } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, fill, panel, paste, press, shown } = handsOn(page);
const { put, read, visit } = usersOf(place);

const store = (name: string, data: object) => put(`secret/data/${name}`, { data });
const stored = async (name: string) => (await read(`secret/data/${name}`)).data;

async function save(): Promise<void> {
  await press("Save", panel("Edit"));
  await panel("Edit").waitFor({ state: "detached" });
}

const value = () => panel("Edit").getByLabel("Value", { exact: true });

test("Enter and Shift+Enter start a new line of a value", { skip }, async () => {
  await store("key", { pem: "" });
  await visit("secrets/secret/key", "root");
  await press("Edit");
  await value().pressSequentially("one\ntwo");
  await page().keyboard.press("Shift+Enter");
  await page().keyboard.type("three");
  await save();
  assert.deepEqual(await stored("key"), { pem: "one\ntwo\nthree" });
});

test("an edit keeps the other line ends of a value", { skip }, async () => {
  await store("windows", { ini: "a\r\nb\r\nc\n" });
  await visit("secrets/secret/windows", "root");
  await press("Edit");
  await value().press("Control+Home");
  await page().keyboard.type("xy");
  await save();
  assert.deepEqual(await stored("windows"), { ini: "xya\r\nb\r\nc\n" });
});

test("Enter after a password is not saved", { skip }, async () => {
  await store("habit", { password: "" });
  await visit("secrets/secret/habit", "root");
  await press("Edit");
  await value().pressSequentially("hunter2\n");
  await save();
  assert.deepEqual(await stored("habit"), { password: "hunter2" });
});

test("text that is pasted over a whole value keeps its own line ends", { skip }, async () => {
  await store("repaired", { pem: "a\r\nb\r\n" });
  await visit("secrets/secret/repaired", "root");
  await press("Edit");
  await value().press("Control+a");
  await paste("c\nd\n");
  await save();
  assert.deepEqual(await stored("repaired"), { pem: "c\nd\n" });
});

test("JSON with a duplicate key is rejected", { skip }, async () => {
  await store("twice", { a: 0 });
  await visit("secrets/secret/twice", "root");
  await press("Edit");
  await press("JSON", panel("Edit"));
  await fill(page(), { JSON: '{"a":1,"a":2}' });
  await press("Save");
  await shown("A key occurs twice (line 1).");
  assert.deepEqual(await stored("twice"), { a: 0 });
});

test("another panel replaces a form with input only after a question", { skip }, async () => {
  await visit("secrets/secret/", "root");
  await press("New secret");
  await fill(page(), { Path: "typed" });
  await choose("Import from a file…");
  await agree("Cancel");
  assert.equal(await page().getByLabel("Path").inputValue(), "typed");
  await choose("Import from a file…");
  await agree("Leave without saving");
  await panel("Import from a file…").waitFor();
});

test("a link asks before it leaves any opened form with input", { skip }, async () => {
  await visit("secrets/", "root");
  await press("Enable an engine");
  await fill(page(), { description: "typed" });
  await page().getByRole("link", { name: "Tools", exact: true }).click();
  await agree("Leave without saving");
});

test("the metadata form does not close the editor of an older version", { skip }, async () => {
  await store("older", { pin: "1" });
  await store("older", { pin: "2" });
  await visit("secrets/secret/older", "root");
  await page().getByRole("link", { name: "Version 1", exact: true }).click();
  await press("Restore or edit");
  await value().fill("mine");
  await press("Change", panel("Metadata"));
  await press("Cancel", panel("Metadata"));
  await panel("Metadata").getByRole("button", { name: "Change" }).waitFor();
  await save();
  assert.deepEqual(await stored("older"), { pin: "mine" });
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
