// Hand-written forms of the web UI do not overwrite what they do not show.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await openNamespace("overwriting");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, chooseFile, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).data;

test("a second MFA enforcement does not replace the first", { skip }, async () => {
  for (const name of ["staff", "guests"]) await put(`sys/auth/${name}`, { type: "userpass" });
  await put("sys/mounts/old", { type: "kv" });
  await page().goto(at("access/identity/mfa/"));
  await logIn(page(), "root");
  const form = panel("Require MFA");
  await page().locator('option[value="staff/"]').waitFor({ state: "attached" });
  await fill(form, { "Auth methods": "staff/" });
  await press("Require MFA", form);
  await agree("Require MFA");
  await shown("staff/", page().locator(".rows"));
  await fill(form, { "Auth methods": "guests/" });
  await press("Require MFA", form);
  await shown("staff exists already.");
  const { auth_method_accessors } = await read("identity/mfa/login-enforcement/staff");
  assert.deepEqual(auth_method_accessors, [(await read("sys/auth"))["staff/"].accessor]);
});

test("a new OIDC client does not replace one that the list lacks", { skip }, async () => {
  await open("access/identity/oidc/");
  await press("New OIDC client");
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
  await form.getByLabel("Auth method").selectOption("auth/staff/");
  await fill(form, { "Alias name": "ann" });
  await press("Add", form);
  await shown("ann exists already.");
  assert.equal((await read("identity/entity/name/ann")).aliases.length, 1);
  await fill(form, { "Alias name": "bob" });
  await press("Add", form);
  await shown("bob", form.getByRole("list"));
});

test("the API pages say what deleting a mount or a namespace destroys", { skip }, async () => {
  for (const [path, body, name, effect, action] of [
    ["mounts/spare", { type: "kv" }, "spare/", "All its data is deleted", "Disable"],
    ["auth/spare", { type: "userpass" }, "auth/spare/", "All its data is deleted", "Disable"],
    ["namespaces/spare", {}, "spare/", "with everything in it", "Delete"],
  ] as const) {
    await put(`sys/${path}`, body);
    await open(`cluster/sys/${path}`);
    await shown("spare", page().getByRole("heading", { level: 1 }));
    await press("Delete");
    await shown(effect, page().getByRole("dialog"));
    await fill(page(), { [`Type ${name} to confirm`]: name });
    await agree(action);
    await until(`${path} is deleted`, async () => (await root.get(`/v1/sys/${path}`)).status !== 200);
    await page().waitForURL((url) => !url.pathname.endsWith("spare"));
  }
});

test("concurrent edits of a KV v1 secret are merged", { skip }, async () => {
  await put("old/db", { password: "first" });
  await open("secrets/old/db");
  await press("Edit");
  await fill(page(), { Value: "mine" });
  await put("old/db", { password: "first", user: "theirs" });
  await press("Save");
  await shown("Another user saved this secret");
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

async function importFile(secrets: object): Promise<void> {
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: "secrets.json", text: JSON.stringify(secrets) });
  await shown(/^Secrets in the file/);
}

test("an import asks before it writes KV v1 secrets that cannot be listed or read", { skip }, async () => {
  await put("sys/policies/acl/blind", { policy: 'path "old/*" { capabilities = ["create", "update"] }' });
  await page().goto(at("secrets/old/"));
  await logIn(page(), (await put("auth/token/create", { policies: ["blind"] })).json.auth.client_token);
  await importFile({ db: { password: "imported" }, mail: { password: "imported" } });
  await press("Import 2");
  await shown(/old\/db\s+old\/mail/, page().getByRole("dialog"));
  await agree("Cancel");
  await press("Import 2");
  assert.deepEqual(await read("old/db"), { password: "new" });
  await agree("Replace");
  await shown("Imported: 2.");
  assert.deepEqual(await read("old/db"), { password: "imported" });
});

test("an import replaces only the secrets that its preview marked", { skip }, async () => {
  await put("secret/data/db", { data: { password: "old" } });
  await page().goto(at("secrets/secret/"));
  await logIn(page(), "root");
  await importFile({ db: { password: "imported" }, late: { password: "imported" } });
  await page().getByLabel("Replace secrets that exist already: 1").check();
  await put("secret/data/late", { data: { password: "theirs" } });
  await press("Import 2");
  await shown("secret/late exists already.");
  assert.equal((await read("secret/data/db")).data.password, "imported");
  assert.equal((await read("secret/data/late")).data.password, "theirs");
});

for (const to of ["secret/shop", "secret/shop/eu/"]) {
  test(`moving secret/shop/ to ${to} does not delete its secrets`, { skip }, async () => {
    const path = (name: string) => `secret/data/shop/${name}`;
    for (const name of ["db", "eu/db"]) await put(path(name), { data: { a: "1" } });
    await open("secrets/secret/");
    await open("secrets/secret/shop/");
    await choose("Copy or move…");
    await fill(page(), { "New path": to });
    await press("Move");
    await shown("The source and the destination overlap.");
    for (const name of ["db", "eu/db"]) await read(path(name));
  });
}

const OIDC = "identity/oidc";
const idOf = async (name: string): Promise<string> => (await read(`identity/entity/name/${name}`)).id;

async function usersOf(client: string): Promise<string[]> {
  const { assignments } = await read(`${OIDC}/client/${client}`);
  const all = await Promise.all(assignments.map((name: string) => read(`${OIDC}/assignment/${name}`)));
  return all.flatMap(({ entity_ids }) => entity_ids ?? []).sort();
}

test("adding a user to an OIDC client does not add them to another client", { skip }, async () => {
  const [ann, bob] = [await idOf("ann"), await idOf("bob")];
  await put(`${OIDC}/assignment/few`, { entity_ids: [ann] });
  await put(`${OIDC}/client/payroll`, { assignments: ["few"] });
  await open(`access/${OIDC}/client/wiki`);
  const users = panel("Entities that may log in");
  await fill(users, { "Entity name": "bob" });
  await press("Add", users);
  await users.getByRole("link", { name: "bob" }).waitFor();
  assert.deepEqual([await usersOf("wiki"), await usersOf("payroll")], [[ann, bob].sort(), [ann]]);
});

test("a user is removed from all assignments of an OIDC client", { skip }, async () => {
  await put(`${OIDC}/client/wiki`, { assignments: ["wiki", "few"] });
  await press("Remove: ann");
  await agree("Remove");
  await page().getByRole("link", { name: "ann" }).waitFor({ state: "detached" });
  await until("bob is the only user", async () => (await usersOf("wiki")).length === 1 || undefined);
  assert.deepEqual(
    [await usersOf("wiki"), await usersOf("payroll")],
    [[await idOf("bob")], [await idOf("ann")]],
  );
});

test("adding a group alias does not replace one that the screen lacks", { skip }, async () => {
  const { id } = (await put("identity/group", { name: "ops", type: "external" })).data;
  await open(`access/identity/group/id/${id}`);
  const form = panel("Group alias");
  await press("Add", form);
  await fill(form, { "Alias name": "mine" });
  const mount_accessor = (await read("sys/auth"))["staff/"].accessor;
  await put("identity/group-alias", { name: "theirs", mount_accessor, canonical_id: id });
  await press("Add", form);
  await shown("theirs @ staff exists already.");
  assert.equal((await read(`identity/group/id/${id}`)).alias.name, "theirs");
});

test("a mount's settings do not overwrite another user's change of the same field", { skip }, async () => {
  await open("secrets/secret/");
  await choose("Settings of this mount");
  await fill(page(), { Description: "mine" });
  await put("sys/mounts/secret/tune", { description: "theirs" });
  await press("Save");
  await shown("Another user changed description");
  assert.equal((await read("sys/mounts/secret/tune")).description, "theirs");
});

test("an unedited policy is not reported as saved after another user changed it", { skip }, async () => {
  const write = (path: string) =>
    put("sys/policies/acl/app", { policy: `path "${path}" { policy = "read" }` });
  await write("first");
  await open("policies/app");
  await page().getByRole("button", { name: "Save", exact: true }).waitFor();
  // Saving reads the policy before and after. If the second read saw their text, the editor would show it.
  let reads = 0;
  const reloaded = page().waitForResponse((one) => one.url().endsWith("/acl/app") && ++reads === 2);
  await press("Save");
  await shown("Saved.");
  await reloaded;
  await write("theirs");
  await press("Save");
  await shown("Another user changed this policy");
  assert.equal(await page().getByText("Saved.", { exact: true }).count(), 0);
  assert.match((await read("sys/policies/acl/app")).policy, /theirs/);
});

test("the form at a transit key's config path has the stored values", { skip }, async () => {
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/box", { auto_rotate_period: "48h" });
  await put("transit/keys/box/config", { deletion_allowed: true });
  await open("secrets/transit/keys/box/config");
  await press("Change");
  await page().getByLabel("Allow deletion").uncheck();
  await press("Save");
  await shown("Saved.");
  const { deletion_allowed, auto_rotate_period } = await read("transit/keys/box");
  assert.deepEqual([deletion_allowed, auto_rotate_period], [false, 48 * 3600]);
});

test("a key's form does not overwrite another user's change of the same field", { skip }, async () => {
  await open("secrets/transit/keys/box");
  await press("Change");
  await put("transit/keys/box/config", { auto_rotate_period: "72h" });
  await fill(page(), { auto_rotate_period: "24h" });
  await press("Save");
  await press("Save", page().getByRole("dialog"));
  await shown("Another user changed");
  assert.equal((await read("transit/keys/box")).auto_rotate_period, 72 * 3600);
  await press("Cancel");
});

test("a user name without its auth method adds nobody to a group", { skip }, async () => {
  for (const mount of ["staff", "guests"]) {
    const { id: canonical_id } = (await put("identity/entity", {})).data;
    const { accessor: mount_accessor } = await read(`sys/auth/${mount}`);
    await put("identity/entity-alias", { name: "kim", mount_accessor, canonical_id });
  }
  await put("identity/group", { name: "admins" });
  await open("access/identity/group/name/admins");
  const members = panel("Members");
  await members.getByLabel("Entity name").fill("kim");
  await press("Add", members);
  await shown("Enter one of these full names: kim @ guests, kim @ staff", members);
  await members.getByLabel("Entity name").fill("kim @ staff");
  await press("Add", members);
  await members.getByRole("link", { name: "kim @ staff" }).waitFor();
  assert.equal((await read("identity/group/name/admins")).member_entity_ids.length, 1);
});

test("the access check does not choose between users of the same name", { skip }, async () => {
  await open("policies/default");
  await page().getByLabel("Who", { exact: true }).selectOption("entity");
  await fill(page(), { Name: "kim", Path: "old/db" });
  await page().keyboard.press("Enter");
  await shown("Enter one of these full names: kim @ guests, kim @ staff");
});

for (const name of ["/admins", "../name/admins"]) {
  test(`the link of the group ${name} does not open the group admins`, { skip }, async () => {
    await put("identity/group", { name });
    await open("access/identity/group/name/");
    await page().getByRole("link", { name, exact: true }).click();
    await page().getByRole("heading", { level: 1, name, exact: true }).waitFor();
  });
}

test("a failed token lookup removes the previous token's Revoke button", { skip }, async () => {
  const { accessor } = (await put("auth/token/create", { policies: ["default"] })).json.auth;
  await open(`access/tokens/${accessor}`);
  const form = panel("Look up a token");
  const revoke = form.getByRole("button", { name: "Revoke" });
  await revoke.waitFor();
  await fill(form, { "Token or accessor": "hvs.unknown" });
  await press("Look up", form);
  await shown("bad token", form);
  assert.equal(await revoke.count(), 0);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));

test("the editor asks before it creates a deleted policy again", { skip }, async () => {
  const path = "sys/policies/acl/contractor";
  await put(path, { policy: "# first", ttl: "1h" });
  await open("policies/contractor");
  await panel("Text of the policy").getByLabel("Text of the policy").fill("# mine");
  (await root.delete(`/v1/${path}`)).expect(204);
  await press("Save");
  await shown("was deleted or has expired", page().getByRole("dialog"));
  (await root.get(`/v1/${path}`)).expect(404);
  await agree("Create");
  await shown("Saved.");
  assert.equal((await read(path)).policy, "# mine");
});

test("the editor notices a policy that was created again with the same version", { skip }, async () => {
  const path = "sys/policies/acl/replaced";
  await put(path, { policy: "# first" });
  await open("policies/replaced");
  await shown("replaced", page().getByRole("heading", { level: 1 }));
  await panel("Text of the policy").getByLabel("Text of the policy").fill("# mine");
  (await root.delete(`/v1/${path}`)).expect(204);
  await put(path, { policy: "# theirs", ttl: "1h" });
  const { expiration } = await read(path);
  await press("Save");
  await shown("Another user changed this policy");
  await press("Save");
  await shown("Saved.");
  const saved = await read(path);
  assert.deepEqual([saved.policy, saved.expiration], ["# mine", expiration]);
});

for (const [shownPath, written, deleted, body] of [
  ["old/gone", "old/gone", "old/gone", { a: "1" }],
  ["secret/gone", "secret/data/gone", "secret/metadata/gone", { data: { a: "1" } }],
] as const)
  test(`the editor asks before it creates the deleted ${shownPath} again`, { skip }, async () => {
    await put(written, body);
    await open(`secrets/${shownPath}`);
    await press("Edit");
    await fill(page(), { Value: "mine" });
    (await root.delete(`/v1/${deleted}`)).expect(204);
    await press("Save");
    await shown("was deleted or has expired", page().getByRole("dialog"));
    (await root.get(`/v1/${written}`)).expect(404);
    await agree("Create");
    await panel("Edit").waitFor({ state: "detached" });
    assert.match(JSON.stringify(await read(written)), /"a":"mine"/);
  });
