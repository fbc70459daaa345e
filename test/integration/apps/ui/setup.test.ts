// Setting up mounts in the web UI: safe saves, the test at the end, and finding settings by their terms.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { ADMIN, Slapd, slapdMissing } from "#test/ldap/slapd.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";

const skip = withoutBrowser;
const place = await openNamespace("setup");
const { address, at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, body: object) {
  const response = (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

/** By way of the overview, which loads the mounts that a test has enabled. */
async function openMount(path: string): Promise<void> {
  const [, area = "", name = ""] = /^(\w+\/)(?:auth\/)?(\w+\/)/.exec(path) ?? [];
  await open(area);
  await page().getByRole("link", { name }).first().waitFor();
  await open(path);
}

async function read(path: string) {
  return (await root.get(`/v1/${path}`)).expect(200).json.data;
}

test("a stored secret shows as set, and stays when another field changes", { skip }, async () => {
  await put("sys/auth/kubernetes", { type: "kubernetes" });
  await put("auth/kubernetes/config", { kubernetes_host: "https://127.0.0.1:1", token_reviewer_jwt: "jwt" });
  await page().goto(at("access/auth/kubernetes/config"));
  await logIn(page(), "root");
  await press("Change");
  await page().getByRole("button", { name: "Token reviewer JWT: Set · Replace" }).waitFor();
  await page().getByText("More settings").click();
  await fill(page(), { issuer: "cluster" });
  const changes = page().getByRole("list", { name: "Changes to save" });
  assert.equal(await changes.innerText(), "Issuer: (empty) → cluster");
  assert.equal(await page().getByText("Requests of this page").count(), 1);
  assert.deepEqual(await axeFindings(page()), []);
  await press("Save");
  await shown("Saved.");
  const { issuer, token_reviewer_jwt_set } = await read("auth/kubernetes/config");
  assert.deepEqual([issuer, token_reviewer_jwt_set], ["cluster", true]);
});

test("removing a stored secret asks first", { skip }, async () => {
  await press("Change");
  await press("Token reviewer JWT: Set · Replace");
  await press("Save");
  await shown("Remove the stored value of Token reviewer JWT?");
  await agree("Remove");
  await page().getByRole("button", { name: "Change", exact: true }).waitFor();
  assert.equal((await read("auth/kubernetes/config")).token_reviewer_jwt_set, false);
});

const ANN = `dn: uid=ann,dc=example,dc=org
objectClass: inetOrgPerson
uid: ann
cn: Ann
sn: Ann
userPassword: ann-pw
`;
const ACCOUNT = "dn: cn={{.Username}},dc=example,dc=org\n";

test("LDAP is tested with a login and with a role, and neither leaves a credential", {
  skip: skip || slapdMissing(),
}, async () => {
  await using slapd = await Slapd.start(ANN);
  const directory = { ...ADMIN, url: slapd.url, userdn: "dc=example,dc=org", userattr: "uid" };
  await put("sys/auth/ldap", { type: "ldap" });
  await put("auth/ldap/config", { ...directory, token_policies: "staff" });
  await openMount("access/auth/ldap/config");
  const login = panel("Test login");
  await fill(login, { Username: "ann", Password: "wrong" });
  await press("Test", login);
  await login.getByRole("alert").waitFor();
  await fill(login, { Password: "ann-pw" });
  await press("Test", login);
  await login.getByRole("link", { name: "staff" }).waitFor();
  (await root.get("/v1/sys/leases/lookup/auth/ldap/login/ann?list=true")).expect(404);
  const { method_id } = (await put("identity/mfa/method/totp", { issuer: "Coffer" })).data;
  const enforcement = "identity/mfa/login-enforcement/ldap";
  await put(enforcement, { mfa_method_ids: [method_id], auth_method_types: ["ldap"] });
  await press("Test", login);
  await shown("MFA required", login);
  assert.equal(await login.getByText("No directly assigned policies").count(), 0);
  (await root.delete(`/v1/${enforcement}`)).expect(204);
  await press("Show this method on the login page", login);
  await login.getByRole("button", { name: "Show this method" }).waitFor({ state: "detached" });

  await put("sys/mounts/ldap", { type: "ldap" });
  await put("ldap/config", directory);
  await put("ldap/role/app", {
    creation_ldif: `${ACCOUNT}objectClass: person\ncn: {{.Username}}\nsn: app\nuserPassword: {{.Password}}\n`,
    deletion_ldif: `${ACCOUNT}changetype: delete\n`,
  });
  await openMount("secrets/ldap/config");
  const revocation = page().waitForRequest(/sys.leases.revoke$/);
  await press("Test", panel("Connection test"));
  // A policy that limits `lease_id` denies other parameters.
  assert.deepEqual(Object.keys((await revocation).postDataJSON()), ["lease_id"]);
  await shown("The connection works.");
  (await root.get("/v1/sys/leases/lookup/ldap/creds/app?list=true")).expect(404);

  // A failed revocation names the lease.
  const rejection = { status: 400, json: { errors: ["rejected"] } };
  await page().route("**/sys/leases/revoke", (route) => route.fulfill(rejection), { times: 1 });
  await press("Test", panel("Connection test"));
  await shown(/remain valid until you revoke the lease ldap\/creds\/app\//);
  await put("sys/leases/revoke-prefix/ldap", {});
});

test("the LDAP secrets engine accepts any user attribute", { skip }, async () => {
  await put("sys/mounts/directory", { type: "ldap" });
  await put("directory/config", { ...ADMIN, url: "ldap://127.0.0.1:1" });
  await openMount("secrets/directory/config");
  await press("Change");
  await fill(page(), { userattr: "uid" });
  await press("Save");
  await shown("Saved.");
  assert.equal((await read("directory/config")).userattr, "uid");
});

for (const [folder, fields] of [
  ["static-role", { username: "ann", rotation_period: "1h" }],
  ["library", { service_account_names: "ann" }],
] as const)
  test(`a new ${folder} asks before it rotates a password`, { skip: skip || slapdMissing() }, async () => {
    await using slapd = await Slapd.start(ANN);
    const mount = folder.replace("-", "");
    await put(`sys/mounts/${mount}`, { type: "ldap" });
    await put(`${mount}/config`, { ...ADMIN, url: slapd.url, userdn: "dc=example,dc=org", userattr: "uid" });
    await openMount(`secrets/${mount}/${folder}/app`);
    await fill(page(), fields);
    await press("Save");
    await shown("Rotate the password of ann?", page().getByRole("dialog"));
    (await root.get(`/v1/${mount}/${folder}/app`)).expect(404);
    await agree("Rotate now");
    await page().getByRole("button", { name: "Change", exact: true }).waitFor();
    await page()
      .getByRole("heading", { name: `${folder}/app` })
      .waitFor({ state: "detached" });
  });

test("a database test's result disappears when the settings change", {
  skip: skip || postgresqlMissing(),
}, async () => {
  await using server = await Postgresql.start();
  await put("sys/mounts/unverified", { type: "database" });
  await put("unverified/config/main", { ...server.config, verify_connection: false });
  await openMount("secrets/unverified/config/main");
  await press("Test");
  await shown("The login works.");
  await press("Change");
  await fill(page(), { username: "nobody" });
  await press("Save");
  await shown("Saved.");
  assert.equal(await page().getByText("The login works.").count(), 0);
});

test("an OIDC default role is set without the client secret, and tested at the provider", {
  skip,
}, async () => {
  const callback = `${address}/ui/vault/auth/oidc/oidc/callback`;
  await using provider = await TestProvider.start({ redirectUris: [callback] });
  await put("sys/auth/oidc", { type: "oidc" });
  await put("auth/oidc/config", { ...CLIENT, oidc_discovery_url: provider.url });
  await put("auth/oidc/role/web", { user_claim: "sub", allowed_redirect_uris: [callback] });
  await openMount("access/auth/oidc/config");
  await press("Change");
  await fill(panel("Settings"), { default_role: "web" });
  await press("Save");
  await shown("Saved.");
  const opening = page().context().waitForEvent("page");
  await press("Test", panel("Test login"));
  const there = await opening;
  await there.locator("[name=login]").fill("eve");
  await there.locator("[name=password]").fill("any");
  await there.locator("[type=submit]").click();
  await there.getByRole("button", { name: "Continue" }).click();
  await shown("The login works.");
  await page().getByLabel("Account of root").waitFor();
});

test("a brokered service gets a template, a secret, its policies and a command", { skip }, async () => {
  await put("sys/mounts/broker", { type: "broker" });
  await put("secret/data/apps/stripe", { data: { key: "0123456789abcdef" } });
  await open("secrets/broker/");
  await press("New service");
  const form = panel("New service");
  await fill(form, { name: "pay", source: "stri" });
  await form.locator("option[value='secret/apps/stripe']").waitFor({ state: "attached" });
  await fill(form, { source: "secret/apps/stripe" });
  // The field becomes a choice once the templates are loaded.
  await labelled(form, "template").and(form.locator("select")).selectOption("github");
  await press("Create", form);
  await press("Create the policies");
  await panel("Use this service").getByRole("link", { name: "broker-use-pay" }).waitFor();
  await shown("coffer broker run -namespace=setup/ -service=pay -- PROGRAM");
  assert.equal((await read("broker/services/pay")).source, "secret/data/apps/stripe");
  assert.match((await read("sys/policies/acl/broker-use-pay")).policy, /"broker\/use\/pay"/);
});

test("an organization keeps its comma, and a certificate is titled by its name", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki" });
  await open("secrets/pki/");
  await fill(page(), { common_name: "Example Root" });
  await labelled(page(), "organization").pressSequentially("Widgets, Inc.");
  await press("Create");
  await panel("Certificates")
    .getByRole("link", { name: /Example Root/ })
    .click();
  await page().getByRole("heading", { level: 1, name: "Example Root" }).waitFor();
  const { subject } = new X509Certificate((await read("pki/cert/ca")).certificate);
  assert.match(subject, /^O=Widgets\\, Inc\.$/m);
});

test("a generated form names what it revokes and asks first", { skip }, async () => {
  await put("pki/roles/web", { allow_any_name: true, key_type: "ec" });
  const { serial_number } = (await put("pki/issue/web", { common_name: "shop.example.com", ttl: "1h" })).data;
  await open("secrets/pki/revoke");
  await fill(page(), { serial_number });
  await press("Send");
  await shown(`pki/revoke (Serial number: ${serial_number})`, page().getByRole("dialog"));
  assert.equal((await read(`pki/cert/${serial_number}`)).revocation_time, 0);
  await agree("Run");
  await panel("Response").waitFor();
});

test("a role shows its stored values whatever its name is", { skip }, async () => {
  await put("pki/roles/backup", { allowed_domains: "backup.example" });
  await open("secrets/pki/roles/backup");
  await shown("backup.example", panel("Settings"));
});

test("saving does not restore access that was removed while the form was open", { skip }, async () => {
  const { id } = (await put("identity/entity", { name: "bob", policies: ["admin"] })).data;
  await open(`access/identity/entity/id/${id}`);
  await press("Change");
  await fill(page(), { metadata: "team=shop" });
  await put(`identity/entity/id/${id}`, { policies: [], disabled: true });
  await press("Save");
  await page().getByRole("button", { name: "Change", exact: true }).waitFor();
  const { policies, disabled, metadata } = await read(`identity/entity/id/${id}`);
  assert.deepEqual([policies, disabled, metadata], [[], true, { team: "shop" }]);
});

test("metadata that requires check-and-set can be saved", { skip }, async () => {
  await put("secret/metadata/apps/stripe", { metadata_cas_required: true });
  await open("secrets/secret/apps/stripe");
  await press("Change", panel("Metadata"));
  await fill(page(), { max_versions: "20" });
  await press("Save");
  await panel("Metadata").getByRole("button", { name: "Change" }).waitFor();
  assert.equal((await read("secret/metadata/apps/stripe")).max_versions, 20);
});

test("a database test changes no setting, and passes only after a login", {
  skip: skip || postgresqlMissing(),
}, async () => {
  await using server = await Postgresql.start();
  await put("sys/mounts/database", { type: "database" });
  await put("database/config/main", { ...server.config, verify_connection: false });
  await openMount("secrets/database/config/main");
  await press("Test");
  await shown("The login works.");
  assert.equal((await read("database/config/main")).verify_connection, false);
  const { plugin_name, connection_url } = server.config;
  await put("database/config/own", { plugin_name, connection_url, self_managed: true });
  await open("secrets/database/config/own");
  await page().getByRole("heading", { level: 1, name: "own" }).waitFor();
  await press("Test");
  await shown("Create a role to test the connection.");
});

test("a form asks before it replaces settings that it cannot read", { skip }, async () => {
  await put("sys/policies/acl/blind", {
    policy: 'path "auth/kubernetes/config" { capabilities = ["update"] }',
  });
  const { client_token } = (await put("auth/token/create", { policies: ["blind"] })).auth;
  const other = await place.anotherPage();
  await other.goto(at("access/auth/kubernetes/config"));
  await logIn(other, client_token);
  await fill(other, { kubernetes_host: "https://127.0.0.1:2" });
  await press("Save", other);
  await shown("auth/kubernetes/config could not be read.", other.getByRole("dialog"));
  assert.equal((await read("auth/kubernetes/config")).kubernetes_host, "https://127.0.0.1:1");
  await other.close();
});

test("a newly listed auth method does not take over the preselected login tab", { skip }, async () => {
  (await root.delete("/v1/sys/auth/ldap")).expect(204);
  await put("sys/auth/ldap", { type: "ldap" });
  await put("sys/auth/oidc/tune", { listing_visibility: "unauth" });
  await put("sys/auth/contractors", { type: "userpass", config: { listing_visibility: "unauth" } });
  await put("sys/auth/oidc/tune", { description: "" });
  const other = await place.anotherPage();
  await other.goto(at(""));
  assert.equal(await other.getByRole("button", { pressed: true }).innerText(), "oidc");
  await other.close();
});

test("an OIDC client is not created for a mistyped group", { skip }, async () => {
  await open("access/identity/oidc/");
  await press("New OIDC client");
  await fill(page(), { Name: "wiki", redirect_uris: "https://wiki.example", group_ids: "team-chekout" });
  await press("Create");
  await shown("There is no team-chekout.");
  (await root.get("/v1/identity/oidc/client/wiki")).expect(404);
});

test("search finds standard terms, field names, certificates and names with a typo", { skip }, async () => {
  await put("sys/mounts/accounts", { type: "ldap" });
  await page().goto(at(""));
  await logIn(page(), "root");
  for (const [typed, found] of [
    ["entities", "Entities"],
    ["alias", "Entities"],
    ["crl", "pki/config/crl"],
    ["password policy", "sys/policies/password/"],
    ["hsm", "All of sys/"],
    ["response wrapping", "Unwrap"],
    ["replication", "Cluster"],
    ["auth methods", "Access"],
    ["dynamic secrets", "Leases"],
    ["integrated storage", "Cluster"],
    ["bind dn", "auth/ldap/config"],
    ["creation_ldif", "accounts/role/"],
    ["token reviewer jwt", "auth/kubernetes/config"],
    ["redirect uris", "auth/oidc/role/"],
    ["subject alternative names", "pki/roles/"],
    ["shop.example", "shop.example.com"],
    ["strpie", "secret/apps/stripe"],
  ] as const) {
    await page().getByLabel("Search everything").fill(typed);
    await page().getByRole("option").getByText(found, { exact: true }).waitFor();
  }
  assert.deepEqual(complaints, []);
});
