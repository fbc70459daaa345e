// Screens for MFA, access checks and expiry consider every method, login and issuer.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("reviewing");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, logIn, open, panel, press, row, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);
const read = async (path: string) => (await root.get(`/v1/${path}`)).expect(200).json.data;

const TOTP = "identity/mfa/method/totp";
const DN = "cn=admins,dc=example";
const ids = { old: "", phone: "", group: "" };

/** Enrolls a new entity, and replaces its key in the web UI. @returns the method of the destroyed key */
async function replaceKey(namespace: string, button: string): Promise<string> {
  const { id } = (await put(`${namespace}identity/entity`, {})).json.data;
  await put(`${namespace}${TOTP}/admin-generate`, { method_id: ids.phone, entity_id: id });
  await page().goto(`${at(`access/identity/entity/id/${id}`)}/${namespace}`);
  await logIn(page(), "root");
  await press(button, panel("Authenticator app"));
  const destroyed = page().waitForResponse(/admin-destroy$/);
  await agree("New key");
  await panel("Authenticator app").getByRole("img").waitFor();
  return (await destroyed).request().postDataJSON().method_id;
}

test("an enforcement uses the chosen TOTP method and a group with commas in its name", { skip }, async () => {
  for (const name of ["old", "phone"] as const)
    ids[name] = (await put(TOTP, { method_name: name, issuer: name })).json.data.method_id;
  ids.group = (await put("identity/group", { name: DN })).json.data.id;
  await page().goto(at("access/identity/mfa/"));
  await logIn(page(), "root");
  const form = panel("Require MFA");
  await page().locator(`option[value="${DN}"]`).waitFor({ state: "attached" });
  await form.getByLabel("Groups").pressSequentially(DN);
  await form.getByLabel("MFA method").selectOption("TOTP: phone");
  await press("Require MFA", form);
  await agree("Require MFA");
  await shown("TOTP: phone", page().locator(".rows"));
  const { mfa_method_ids, identity_group_ids } = await read("identity/mfa/login-enforcement/staff");
  assert.deepEqual([mfa_method_ids, identity_group_ids], [[ids.phone], [ids.group]]);
});

test("a child namespace lists only the parent's enforced methods, on request", { skip }, async () => {
  await put("sys/namespaces/child", {});
  (await root.get(`/v1/child/${TOTP}?list=true`)).expect(404);
  const { key_info } = await read(`child/${TOTP}?list=true&inherited=true`);
  assert.deepEqual(key_info, { [ids.phone]: { type: "totp", id: ids.phone, name: "phone" } });
});

test("a new key replaces that of the parent namespace's method", { skip }, async () => {
  assert.equal(await replaceKey("child/", "New key"), ids.phone);
});

test("a child namespace enforces the method that its users were enrolled in", { skip }, async () => {
  await put("child/identity/group", { name: "team" });
  await page().goto(`${at("access/identity/mfa/")}/child`);
  await logIn(page(), "root");
  const form = panel("Require MFA");
  await page().locator('option[value="team"]').waitFor({ state: "attached" });
  await form.getByLabel("Groups").pressSequentially("team");
  await press("Require MFA", form);
  await agree("Require MFA");
  await shown("staff", page().locator(".rows"));
  assert.deepEqual((await read("child/identity/mfa/login-enforcement/staff")).mfa_method_ids, [ids.phone]);
});

test("a child namespace says that the enforcements of its parents apply", { skip }, () =>
  shown("MFA enforcements of parent namespaces also apply"),
);

test("the login form lets a user choose among the methods of an enforcement", { skip }, async () => {
  await put("sys/auth/either", { type: "userpass", config: { listing_visibility: "unauth" } });
  await put("auth/either/users/max", { password: "correct-horse" });
  const { accessor } = await read("sys/auth/either");
  const rule = { mfa_method_ids: [ids.old, ids.phone], auth_method_accessors: [accessor] };
  await put("identity/mfa/login-enforcement/either", rule);
  await page().goto(at(""));
  await press("either");
  await fill(page(), { Username: "max", Password: "correct-horse" });
  await press("Log in");
  await page().getByLabel("MFA method").selectOption("totp: phone");
  await fill(page(), { "Code from your authenticator app (phone)": "123456" });
  const validated = page().waitForRequest(/mfa\/validate$/);
  await press("Log in");
  assert.deepEqual((await validated).postDataJSON().mfa_payload, { [ids.phone]: ["123456"] });
});

test("a new key replaces that of the chosen method", { skip }, async () => {
  assert.equal(await replaceKey("", "New key (TOTP: phone)"), ids.phone);
});

test("one login's deny rule does not hide the access of another login", { skip }, async () => {
  const { id: canonical_id } = (await put("identity/entity", { name: "kim" })).json.data;
  for (const [name, capability] of Object.entries({ guests: "deny", staff: "read" })) {
    await put(`sys/policies/acl/${name}`, { policy: `path "prod/*" { capabilities = ["${capability}"] }` });
    await put(`sys/auth/${name}`, { type: "userpass" });
    await put(`auth/${name}/users/kim`, { password: "correct-horse", token_policies: name });
    const { accessor: mount_accessor } = await read(`sys/auth/${name}`);
    await put("identity/entity-alias", { name: "kim", mount_accessor, canonical_id });
  }
  await open("policies/default");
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

test("a new group's name is rejected if its URL would change it", { skip }, async () => {
  await open("access/identity/group/name/");
  await press("New group");
  await fill(page(), { Name: "/team/shop" });
  await press("Create");
  await shown("A name cannot start or end with a slash");
  await press("Cancel");
});

test("an imported CA appears among the expiring certificates", { skip }, async () => {
  for (const mount of ["origin", "pki"]) await put(`sys/mounts/${mount}`, { type: "pki" });
  const wanted = { common_name: "Example CA", key_type: "ec", ttl: "240h" };
  const { certificate } = (await put("origin/root/generate/internal", wanted)).json.data;
  const [id] = (await put("pki/issuers/import/cert", { pem_bundle: certificate })).json.data.imported_issuers;
  await page().goto(at("secrets/pki/"));
  await logIn(page(), "root");
  await shown(`pki/issuer/${id}`);
  await open("cluster/ending/");
  await row(new RegExp(`pki/issuer/${id}`));
  // The mount that signed it lists it as a certificate.
  assert.equal(await page().getByText("origin/issuer/").count(), 0);
});

test("the leases of an auth method include its tokens", { skip }, async () => {
  await put("auth/staff/login/kim", { password: "correct-horse" });
  await open("cluster/leases/auth/staff/login/");
  await page().getByRole("link", { name: "kim/", exact: true }).waitFor();
});

test("a prefix that has only other prefixes says how to see their leases", { skip }, async () => {
  await open("cluster/leases/auth/staff/login/");
  await page().getByText("Select a prefix to see its leases.").waitFor();
});

test("a lease without a known expiry is not shown as permanent", { skip }, async () => {
  await open("cluster/leases/auth/staff/login/kim/");
  const lease = page().locator("tbody tr");
  await lease.waitFor();
  assert.doesNotMatch(await lease.innerText(), /Never/);
});

test("a rotation that has been due for hours is overdue", { skip }, async () => {
  const credentials = [3, 0.1].map((hours) => {
    const time = new Date(Date.now() - hours * 3_600_000).toISOString();
    return { mount: "db/", kind: "static", name: `due-${hours}`, changed: time, next_change: time };
  });
  await page().route(/ui\/credentials$/, (route) => route.fulfill({ json: { data: { credentials } } }));
  await open("cluster/ending/");
  await row(/db\/due-0.1/);
  const marked = page().locator("tr:has(.bad)", { hasText: "db/due-" }).getByRole("link");
  assert.deepEqual(await marked.allInnerTexts(), ["db/due-3"]);
});

test("a soft-deleted transit key has no next rotation", { skip }, async () => {
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/retired", { auto_rotate_period: "1h" });
  (await root.delete("/v1/transit/keys/retired/soft-delete")).expect(200);
  const { credentials } = await read("sys/internal/ui/credentials");
  assert.equal(credentials.find(({ name }: { name: string }) => name === "retired").next_change, null);
});

test("one click saves a form with a name that is still being typed", { skip }, async () => {
  await put("auth/machines/role/web", { token_policies: "guests" });
  await open("access/auth/machines/role/web");
  await press("Change");
  await fill(page(), { token_policies: "staff" });
  await press("Save");
  await shown("Saved.");
  assert.deepEqual((await read("auth/machines/role/web")).token_policies, ["guests", "staff"]);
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

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
