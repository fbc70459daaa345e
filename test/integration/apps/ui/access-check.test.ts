// The access check considers every login, role and group.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("access-check");
const { complaints, page, at } = place;
after(() => place[Symbol.asyncDispose]());

const { fill, logIn, open, press, shown } = handsOn(page);
const { put, read, userWith, visit } = usersOf(place);

test("one login's deny rule does not hide the access of another login", { skip }, async () => {
  const { id: canonical_id } = (await put("identity/entity", { name: "kim" })).json.data;
  for (const [name, capability] of Object.entries({ guests: "deny", staff: "read" })) {
    await put(`sys/policies/acl/${name}`, { policy: `path "prod/*" { capabilities = ["${capability}"] }` });
    await put(`sys/auth/${name}`, { type: "userpass" });
    await put(`auth/${name}/users/kim`, { password: "correct-horse", token_policies: name });
    const { accessor: mount_accessor } = await read(`sys/auth/${name}`);
    await put("identity/entity-alias", { name: "kim", mount_accessor, canonical_id });
  }
  await visit("policies/default", "root");
  await page().getByLabel("Who", { exact: true }).selectOption("entity");
  await fill(page(), { Name: "kim", Path: "prod/db" });
  await press("Check");
  await shown("Yes: read is allowed at prod/db.");
  await shown("Alias name: kim @ staff");
});

test("a denial for a user without an entity says that a login may add access", { skip }, async () => {
  await put("auth/staff/users/lee", { password: "correct-horse" });
  await fill(page(), { Name: "lee" });
  await press("Check");
  await shown("A login as lee @ staff may add policies");
});

test("a user without any policy is denied", { skip }, async () => {
  await put("auth/staff/users/noor", { password: "correct-horse", token_no_default_policy: true });
  await fill(page(), { Name: "noor" });
  await press("Check");
  await shown("A login as noor @ staff may add policies");
});

async function checkRole(path: string, checked = "prod/db"): Promise<void> {
  await open("tools/");
  await page().getByLabel("Who", { exact: true }).waitFor({ state: "detached" });
  await open("policies/default");
  await page().getByLabel("Who", { exact: true }).selectOption("role");
  await page().locator("section[aria-label='Check access'] input").first().fill(path);
  await fill(page(), { Path: checked });
  await press("Check");
}

for (const [name, own, ofGroup, result] of [
  ["ada", "default", "staff", "Yes: read is allowed"],
  ["eve", "staff", "guests", "No: read is not allowed"],
] as const)
  test(`the access check of a user includes the group policy ${ofGroup}`, { skip }, async () => {
    const password = "correct-horse";
    await put(`auth/staff/users/${name}`, { password, token_policies: own });
    const { entity_id } = (await put(`auth/staff/login/${name}`, { password })).json.auth;
    await put("identity/group", { name, policies: [ofGroup], member_entity_ids: [entity_id] });
    await checkRole(`auth/staff/users/${name}`);
    await shown(result);
  });

test("the access check of a user includes an entity whose alias differs in case", { skip }, async () => {
  await put("auth/staff/users/Jo.Lee", { password: "correct-horse", token_policies: "staff" });
  const { id: canonical_id } = (await put("identity/entity", { name: "jo", policies: "guests" })).json.data;
  const { accessor: mount_accessor } = await read("sys/auth/staff");
  await put("identity/entity-alias", { name: "Jo.Lee", mount_accessor, canonical_id });
  await checkRole("auth/staff/users/jo.lee");
  await shown("No: read is not allowed");
});

test("the access check of a disabled entity's user says that it is disabled", { skip }, async () => {
  const { entity_id } = (await put("auth/staff/login/ada", { password: "correct-horse" })).json.auth;
  await put(`identity/entity/id/${entity_id}`, { disabled: true });
  await checkRole("auth/staff/users/ada");
  await shown("Disabled: logins and tokens are denied.");
});

test("access for an LDAP user says that their groups can deny it", { skip }, async () => {
  await put("sys/auth/directory", { type: "ldap" });
  await put("auth/directory/users/kim", { policies: "staff", groups: "guests" });
  await checkRole("auth/directory/users/kim");
  await shown("such as those of LDAP groups, can still deny this");
});

for (const [token_policies, policies, hasEntity, result] of [
  ["staff", "default", false, "Yes: read is allowed"],
  ["guests", "staff", true, "No: read is not allowed"],
] as const)
  test(`the access check of a RADIUS user includes the config's policy ${token_policies}`, {
    skip,
  }, async () => {
    const mount = `auth/radius-${token_policies}`;
    await put(`sys/${mount}`, { type: "radius" });
    await put(`${mount}/config`, { host: "127.0.0.1", secret: "s", token_policies });
    await put(`${mount}/users/rita`, { policies });
    const { accessor: mount_accessor } = await read(`sys/${mount}`);
    if (hasEntity) await put("identity/entity-alias", { name: "rita", mount_accessor });
    await checkRole(`${mount}/users/rita`);
    await shown(result);
  });

test("the access check honors token_no_default_policy in the auth method's config", { skip }, async () => {
  await put("sys/auth/radius-bare", { type: "radius" });
  await put("auth/radius-bare/config", { host: "127.0.0.1", secret: "s", token_no_default_policy: true });
  await put("auth/radius-bare/users/rita", { policies: "staff" });
  const sent = page().waitForRequest(/sys\/capabilities$/);
  await checkRole("auth/radius-bare/users/rita");
  assert.deepEqual((await sent).postDataJSON().policies, ["staff"]);
});

test("the access check of a CEL role says that a login may add policies", { skip }, async () => {
  await put("sys/auth/jwt-cel", { type: "jwt" });
  await put("auth/jwt-cel/cel/role/ci", { cel_program: { expression: "pb.Auth{policies: ['staff']}" } });
  await checkRole("auth/jwt-cel/cel/role/ci");
  await shown("A login as auth/jwt-cel/cel/role/ci may add policies");
  await shown("This describes a new login.");
  await page().getByText("Who can read this?").click();
  await shown("which can allow or deny access: auth/jwt-cel/cel/role/ci");
});

test("the access check reads paths as a request does", { skip }, async () => {
  await put("sys/namespaces/child", {});
  await put("child/sys/mounts/kv", { type: "kv", options: { version: "2" } });
  const rules = { "child/kv/data/*": "read", "auth/staff/users/*": "read", "auth/staff/users/op": "deny" };
  const policy = Object.entries(rules).map(([path, word]) => `path "${path}" { capabilities = ["${word}"] }`);
  await put("sys/policies/acl/spellings", { policy: policy.join("\n") });
  await put("auth/staff/users/sam", { password: "correct-horse", token_policies: "spellings" });
  await checkRole("auth/staff/users/sam", "child/kv/a/b");
  await shown("Yes: read is allowed at child/kv/data/a/b.");
  await checkRole("auth/staff/users/sam", "auth/staff/users/OP");
  await shown("No: read is not allowed at auth/staff/users/OP.");
});

test("the access check of a role says that it omits the entity's policies", { skip }, async () => {
  await put("sys/auth/machines", { type: "approle" });
  await put("auth/machines/role/ci", { token_policies: "default" });
  await checkRole("auth/machines/role/ci");
  await shown("This result omits the policies of the login’s entity");
});

for (const [name, role, result] of [
  ["subset", { allowed_policies: "guests,staff" }, "Yes: read is allowed"],
  ["glob", { allowed_policies_glob: "sta*" }, "A login as auth/token/roles/glob may add policies"],
  ["named", { allowed_policies: "staff", disallowed_policies: "staff" }, "No: read is not allowed"],
  ["matched", { allowed_policies: "staff", disallowed_policies_glob: "*aff" }, "No: read is not allowed"],
] as const)
  test(`the access check of a token role follows ${JSON.stringify(role)}`, { skip }, async () => {
    await put(`auth/token/roles/${name}`, role);
    await checkRole(`auth/token/roles/${name}`);
    await shown(result);
  });

test("an officer who cannot read a secret can ask who can", { skip }, async () => {
  await put("secret/data/payroll", { data: { total: "1" } });
  const policy = `path "secret/metadata/*" { capabilities = ["read"] }
    path "sys/internal/ui/holders" { capabilities = ["read"] }`;
  await put("sys/policies/acl/officer", { policy });
  const { auth } = (await put("auth/token/create", { policies: ["officer"] })).json;
  await using officer = await place.anotherPage();
  await officer.goto(at("secrets/secret/payroll"));
  await logIn(officer, auth.client_token);
  await shown("Who can read this?", officer);
});

test("an officer without access to a KV mount checks who can read a secret", { skip }, async () => {
  await userWith("payroll", 'path "secret/data/payroll" { capabilities = ["read"] }');
  const officer = await userWith(
    "auditor",
    'path "sys/*" { capabilities = ["read", "list", "update", "sudo"] }',
  );
  await visit("policies/payroll", officer.client_token);
  await page().getByLabel("Path", { exact: true }).fill("secret/payroll");
  await page().keyboard.press("Enter");
  await shown(/^Yes.*secret.data.payroll/);
  await page().getByText("Who can read this?").click();
  await page().locator("details.panel[open] .hint").waitFor();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
