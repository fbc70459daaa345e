// The web UI notices changes that are made while an editor or a question is open.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("concurrent-changes");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).data;
const remove = async (path: string) => (await root.delete(`/v1/${path}`)).expect(204);
const asked = (text: string) => shown(text, page().getByRole("dialog"));

async function edit(path: string): Promise<void> {
  await open(`secrets/${path}`);
  await shown(path.split("/").at(-1) ?? "", page().getByRole("heading", { level: 1 }));
  await press("Edit");
  await fill(page(), { Value: "mine" });
}

before(async () => {
  if (skip) return;
  await put("sys/mounts/one", { type: "kv" });
  await put("sys/mounts/two", { type: "kv", options: { version: "2" } });
  await put("sys/mounts/directory", { type: "ldap" });
  await put("sys/auth/userpass", { type: "userpass" });
  await page().goto(at("tools/"));
  await logIn(page(), "root");
});

for (const how of ["delete", "destroy"])
  test(`the editor asks before it saves values after a ${how} of their version`, { skip }, async () => {
    const path = `two/data/after-${how}`;
    await put(path, { data: { a: "1" } });
    await edit(`two/after-${how}`);
    await put(`two/${how}/after-${how}`, { versions: [1] });
    await press("Save");
    await asked("was deleted or destroyed");
    (await root.get(`/v1/${path}`)).expect(404);
    await agree("Save");
    await panel("Edit").waitFor({ state: "detached" });
    assert.deepEqual((await read(path)).data, { a: "mine" });
  });

test("the editor merges a secret that was created again with the same version", { skip }, async () => {
  await put("two/data/reused", { data: { a: "1" } });
  await edit("two/reused");
  await remove("two/metadata/reused");
  await put("two/data/reused", { data: { a: "1", b: "theirs" } });
  await press("Save");
  await shown("Your changes are merged");
  await press("Save");
  await panel("Edit").waitFor({ state: "detached" });
  assert.deepEqual((await read("two/data/reused")).data, { a: "mine", b: "theirs" });
});

test("the editor keeps a KV v1 secret that is written while it asks", { skip }, async () => {
  await put("one/rotated", { a: "1" });
  await edit("one/rotated");
  await remove("one/rotated");
  await press("Save");
  await asked("was deleted or has expired");
  await put("one/rotated", { a: "1", b: "theirs" });
  await agree("Create");
  await shown("Your changes are merged");
  await press("Save");
  await panel("Edit").waitFor({ state: "detached" });
  assert.deepEqual(await read("one/rotated"), { a: "mine", b: "theirs" });
});

test("Destroy keeps a newer secret with the same version number", { skip }, async () => {
  await put("two/data/replaced", { data: { a: "old" } });
  await open("secrets/two/replaced");
  await shown("replaced", page().getByRole("heading", { level: 1 }));
  await press("Destroy: Version 1");
  await remove("two/metadata/replaced");
  await put("two/data/replaced", { data: { a: "new" } });
  await agree("Destroy");
  await shown("so nothing was deleted");
  assert.deepEqual((await read("two/data/replaced")).data, { a: "new" });
});

test("an MFA enforcement that is created while the form asks is kept", { skip }, async () => {
  const path = "identity/mfa/login-enforcement/staff";
  const { method_id } = (await put("identity/mfa/method/totp", { issuer: "Example" })).data;
  await open("access/identity/mfa/");
  const form = panel("Require MFA");
  await page().locator('option[value="userpass/"]').waitFor({ state: "attached" });
  await fill(form, { "Auth methods": "userpass/" });
  await press("Require MFA", form);
  await asked("Require TOTP codes");
  await put(path, { mfa_method_ids: [method_id], auth_method_types: ["userpass"] });
  await agree("Require MFA");
  await shown("staff exists already.");
  assert.deepEqual((await read(path)).auth_method_accessors ?? [], []);
});

test("a static role that is created while the form asks is kept", { skip }, async () => {
  const path = "directory/static-role/app";
  await open(`secrets/${path}`);
  await fill(page(), { username: "ann", rotation_period: "24h" });
  await press("Save");
  await asked("Rotate the password of ann?");
  await put(path, { username: "ann", rotation_period: "1h", skip_import_rotation: true });
  await agree("Rotate now");
  await shown("static-role/app exists already.");
  assert.equal((await read(path)).rotation_period, 3600);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
