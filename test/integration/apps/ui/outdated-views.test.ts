// A screen of the web UI does not keep showing what one of its own actions has replaced.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await openNamespace("outdated");
const { at, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, fill, logIn, panel, press, shown } = handsOn(page);

async function put(path: string, body: object) {
  const response = (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

async function visit(screen: string): Promise<void> {
  await page().goto(at(screen));
  await logIn(page(), "root");
}

const gone = (text: string) => page().getByText(text).waitFor({ state: "detached" });

test("rotating a static role hides its old password", { skip: skip || postgresqlMissing() }, async () => {
  await using server = await Postgresql.start();
  await server.query("CREATE ROLE app LOGIN");
  await put("sys/mounts/database", { type: "database" });
  await put("database/config/main", { ...server.config, allowed_roles: "*" });
  await put("database/static-roles/app", { db_name: "main", username: "app", rotation_period: "1d" });
  await visit("secrets/database/static-roles/app");
  await shown("Next rotation");
  await press("Show it");
  const values = panel("Static credentials").locator(".values");
  await values.waitFor();
  await press("Rotate now");
  await agree("Rotate now");
  await values.waitFor({ state: "detached" });
  await page().locator("button:focus", { hasText: "Rotate now" }).waitFor();
});

test("an AppRole shows its new role ID", { skip }, async () => {
  await put("sys/auth/approle", { type: "approle" });
  await put("auth/approle/role/ci", { role_id: "first-id" });
  await visit("access/auth/approle/role/ci");
  await shown("first-id");
  await press("Change");
  await page().getByText("More settings").click();
  await fill(page(), { role_id: "second-id" });
  await press("Save");
  await shown("second-id", panel("Login credentials"));
});

test("an entity's access follows its groups", { skip }, async () => {
  await put("sys/policies/acl/payroll", { policy: 'path "payroll/*" { capabilities = ["read"] }' });
  await put("identity/group", { name: "clerks", policies: ["payroll"] });
  const { data } = await put("identity/entity", { name: "ann" });
  await visit(`access/identity/entity/id/${data.id}`);
  await page().getByText("What can they access?").click();
  await shown("From their own policies");
  await page().getByPlaceholder(/group/i).fill("clerks");
  await press("Add");
  await shown("payroll/*");
  await press("Remove: clerks");
  await agree("Remove");
  await gone("payroll/*");
  await choose("Disable");
  await agree("Disable");
  await gone("What can they access?");
});

test("saving a policy discards the result of an access check", { skip }, async () => {
  await put("sys/policies/acl/books", { policy: 'path "books/*" { capabilities = ["read"] }' });
  await visit("policies/books");
  await fill(page(), { Path: "books/a" });
  await press("Check");
  await shown("read is allowed");
  await page().locator("textarea").fill('path "books/*" { capabilities = ["deny"] }');
  await press("Save");
  await shown("Saved.");
  await gone("read is allowed");
});

test("a token that is revoked after a lookup leaves the list", { skip }, async () => {
  const { auth } = await put("auth/token/create", { display_name: "leaked", policies: ["default"] });
  await visit(`access/tokens/${auth.accessor}`);
  const row = page().getByRole("row", { name: /leaked/ });
  await row.waitFor();
  await press("Revoke", panel("Look up a token"));
  await agree("Revoke");
  await row.waitFor({ state: "detached" });
  assert.deepEqual(place.complaints, []);
});

test("a stored 0 is shown, and the summary names what an emptied number becomes", { skip }, async () => {
  const { data } = await put("identity/mfa/method/totp", { issuer: "example", skew: 0 });
  const path = `identity/mfa/method/totp/${data.method_id}`;
  await visit(`tools/api/${path}`);
  await panel("Settings").getByText("Skew", { exact: true }).waitFor();
  await press("Change");
  await page()
    .locator("main form details")
    .evaluateAll((all) => {
      for (const one of all) one.setAttribute("open", "");
    });
  await fill(page(), { skew: "" });
  await shown("0 → 1");
  await press("Save");
  await shown("Saved.");
  assert.equal((await root.get(`/v1/${path}`)).expect(200).json.data.skew, 1);
});

async function runCommand(command: string): Promise<void> {
  const line = page().getByRole("textbox", { name: "Command" });
  if (!(await line.isVisible())) await page().getByText("Command line", { exact: true }).click();
  await line.fill(command);
  await line.press("Enter");
}

test("a write in the command line refreshes a secret and a folder", { skip }, async () => {
  await put("secret/data/shop/db", { data: { a: "1" } });
  await visit("secrets/secret/shop/db");
  await shown("Version 1");
  await runCommand("kv put secret/shop/db a=2");
  await shown("Version 2", panel("Versions"));
  await visit("secrets/secret/shop/");
  await page().getByRole("link", { name: "db" }).waitFor();
  await runCommand("kv put secret/shop/mail a=1");
  await page().getByRole("link", { name: "mail" }).waitFor();
});

test("a write in the command line refreshes a policy, but keeps edited text", { skip }, async () => {
  await put("sys/policies/acl/notes", { policy: "# first" });
  await visit("policies/notes");
  const editor = page().locator("textarea");
  await editor.waitFor();
  await runCommand("write sys/policies/acl/notes policy='# second'");
  await until("the new text", async () => (await editor.inputValue()) === "# second");
  await editor.fill("# mine");
  await runCommand("write sys/policies/acl/notes policy='# third'");
  await page().getByRole("log").getByText("$ write").nth(1).waitFor();
  await press("Save");
  await shown("# third");
  assert.equal(await editor.inputValue(), "# mine");
});

test("a form does not create an object that was deleted while it was open", { skip }, async () => {
  const role = "auth/token/roles/limited";
  await put(role, { allowed_policies: "narrow" });
  await visit(`access/${role}`);
  await press("Change");
  await runCommand(`delete ${role}`);
  await agree("Run");
  await shown("does not exist yet");
  await press("Save");
  await shown("Cancel and start again");
  (await root.get(`/v1/${role}`)).expect(404);
  await press("Cancel");
  await gone("narrow");
});

test("an AppRole's entity goes by the role's name, unless the role has several", { skip }, async () => {
  await put("sys/auth/jobs", { type: "approle" });
  await put("auth/jobs/role/nightly", { bind_secret_id: false, secret_id_bound_cidrs: "127.0.0.0/8" });
  const logInAs = async (role_id: string): Promise<string> => {
    await put("auth/jobs/role/nightly/role-id", { role_id });
    return (await put("auth/jobs/login", { role_id })).auth.entity_id;
  };
  const first = await logInAs("first-role-id");
  await visit("access/identity/entity/name/");
  const link = page().getByRole("link", { name: "nightly @ jobs" });
  await link.waitFor();
  assert.doesNotMatch(await page().locator("main").innerText(), /first-role-id/);
  await link.click();
  await page().getByRole("heading", { level: 1, name: "nightly @ jobs" }).waitFor();
  await page().getByRole("link", { name: "auth/jobs/role/nightly" }).waitFor();
  const { data } = (await root.get(`/v1/identity/entity/id/${await logInAs("second-role-id")}`)).json;
  await put("identity/group", { name: "batch" });
  await visit("access/identity/group/name/batch");
  await panel("Members").getByRole("combobox").fill("nightly @ jobs");
  await press("Add", panel("Members"));
  await shown(data.name, page().getByRole("alert"));
  await visit(`access/identity/entity/id/${first}`);
  await page().getByLabel("More actions").click();
  await page()
    .locator(".actions-menu")
    .getByRole("button", { name: /^Merge/ })
    .click();
  await page().locator("main input[list]").first().fill("nightly @ jobs");
  await page().getByRole("button", { name: "Merge", exact: true, disabled: false }).click();
  await shown(`Merge nightly @ jobs (${data.name}) into nightly @ jobs?`);
  await page().keyboard.press("Escape");
});

test("the page of an issuer or key follows its new name", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki" });
  await put("sys/mounts/ssh", { type: "ssh" });
  const names = { issuer_name: "old", key_name: "old" };
  const { data } = await put("pki/root/generate/internal", { common_name: "Root", key_type: "ec", ...names });
  await put("ssh/config/ca", { generate_signing_key: true, key_type: "ed25519" });
  await put("ssh/issuer/default", { issuer_name: "old" });
  for (const [folder, field, name, ref] of [
    ["pki/issuer", "issuer_name", "new", "new"],
    ["pki/key", "key_name", "", data.key_id],
    ["ssh/issuer", "issuer_name", "new", "new"],
  ] as const) {
    await visit(`secrets/${folder}/old`);
    await press("Change");
    await fill(page(), { [field]: name });
    await press("Save");
    await page().waitForURL(({ pathname }) => pathname.endsWith(`/${folder}/${ref}`));
    await page().getByRole("button", { name: "Change" }).waitFor();
  }
});
