// Hand-written forms of the web UI do not overwrite what they do not show.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("overwriting");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).data;

test("a second MFA enforcement does not replace the first", { skip }, async () => {
  for (const name of ["staff", "guests"]) await put(`sys/auth/${name}`, { type: "userpass" });
  await put("sys/mounts/old", { type: "kv" });
  await page().goto(at("access/identity/mfa/"));
  await logIn(page(), "root");
  const form = panel("Require MFA");
  await page().locator('option[value="staff/"]').waitFor({ state: "attached" });
  await fill(form, { "Everybody who logs in at": "staff/" });
  await press("Require MFA", form);
  await agree("Require MFA");
  await shown("staff/", page().locator(".rows"));
  await fill(form, { "Everybody who logs in at": "guests/" });
  await press("Require MFA", form);
  await shown("staff exists already.");
  const { auth_method_accessors } = await read("identity/mfa/login-enforcement/staff");
  assert.deepEqual(auth_method_accessors, [(await read("sys/auth"))["staff/"].accessor]);
});

test("a new OIDC client does not replace one that the list lacks", { skip }, async () => {
  await open("access/identity/oidc/");
  await press("New application");
  await fill(page(), { Name: "wiki", redirect_uris: "https://wiki.example" });
  await put("identity/oidc/assignment/few", {});
  await put("identity/oidc/client/wiki", { assignments: ["few"] });
  await press("Create");
  await shown("wiki exists already.");
  assert.deepEqual((await read("identity/oidc/client/wiki")).assignments, ["few"]);
});

test("adding an alias does not take it from another entity", { skip }, async () => {
  for (const name of ["ann", "bob"]) await put(`identity/entity/name/${name}`, {});
  const mount_accessor = (await read("sys/auth"))["staff/"].accessor;
  const canonical_id = (await read("identity/entity/name/ann")).id;
  await put("identity/entity-alias", { name: "ann", mount_accessor, canonical_id });
  await page().goto(at("access/identity/entity/name/bob"));
  await logIn(page(), "root");
  const form = panel("Aliases");
  await press("Add an alias");
  await form.getByLabel("Method").selectOption("auth/staff/");
  await fill(form, { "Alias name": "ann" });
  await press("Add", form);
  await shown("ann exists already.");
  assert.equal((await read("identity/entity/name/ann")).aliases.length, 1);
  await fill(form, { "Alias name": "bob" });
  await press("Add", form);
  await shown("bob", form.getByRole("list"));
});

test("a KV mount's settings keep another user's change", { skip }, async () => {
  await open("secrets/secret/");
  await choose("Settings of this mount");
  await fill(page(), { "Versions to keep": "20" });
  await put("secret/config", { cas_required: true });
  await press("Save");
  await shown("Saved.");
  const { max_versions, cas_required } = await read("secret/config");
  assert.deepEqual([max_versions, cas_required], [20, true]);
});

test("concurrent edits of a KV v1 secret are merged", { skip }, async () => {
  await put("old/db", { password: "first" });
  await open("secrets/old/db");
  await press("Edit");
  await fill(page(), { Value: "mine" });
  await put("old/db", { password: "first", user: "theirs" });
  await press("Save");
  await shown("Somebody has saved this secret");
  await press("Save");
  await panel("Edit").waitFor({ state: "detached" });
  assert.deepEqual(await read("old/db"), { password: "mine", user: "theirs" });
});

async function createDb(token: string): Promise<void> {
  await page().goto(at("secrets/old/"));
  await logIn(page(), token);
  await press("New secret");
  await fill(panel("New secret"), { Path: "db", Name: "password", Value: "new" });
  await press("Save");
}

test("a new KV v1 secret does not replace an existing one", { skip }, async () => {
  await createDb("root");
  await shown("old/db exists already.");
  assert.equal((await read("old/db")).password, "mine");
});

test("a user who cannot read a KV v1 secret is asked first", { skip }, async () => {
  await put("sys/policies/acl/writer", {
    policy: 'path "old/*" { capabilities = ["create", "update", "list"] }',
  });
  await createDb((await put("auth/token/create", { policies: ["writer"] })).json.auth.client_token);
  await shown("old/db could not be read.");
  assert.equal((await read("old/db")).password, "mine");
  await agree("Save");
  await panel("New secret").waitFor({ state: "detached" });
  assert.deepEqual(await read("old/db"), { password: "new" });
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
