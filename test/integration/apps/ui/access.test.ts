// Access as an operator sets it up on the page: roles, users and groups, certificates and codes.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { after, test } from "node:test";
import type { Route } from "playwright-core";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await openNamespace("access");
const { address, at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, downloadedBy, fill, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, body: object): Promise<HttpResponse["json"]> {
  const response = (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

function heading(name: string): Promise<void> {
  return page().getByRole("heading", { level: 1, name, exact: true }).waitFor();
}

test("a method is enabled, and a wrong value of a new role marked at its field", { skip }, async () => {
  await page().goto(at("access/"));
  await logIn(page(), "root");
  await press("Enable a method");
  await panel("Enable a method").getByLabel("Type").selectOption("approle");
  await press("Enable");
  await heading("auth/approle/");
  await press("New role");
  const form = panel("New role");
  await fill(form, { role_name: "ci", token_policies: "default", token_ttl: "soon" });
  await press("Create", form);
  await form.locator("[aria-invalid=true]").waitFor();
  assert.equal(await labelled(form, "token_ttl").getAttribute("aria-invalid"), "true");
  await fill(form, { token_ttl: "20m" });
  await press("Create", form);
  await heading("ci");
  await panel("Settings").getByRole("link", { name: "default" }).click();
  await heading("default");
});

test("a program logs in with a new secret ID, which may also come in a wrapping token", {
  skip,
}, async () => {
  await open("access/auth/approle/role/ci");
  await press("New secret ID");
  const fresh = panel("New secret ID");
  await press("Create", fresh);
  await press("Show Secret ID", fresh);
  const secret_id = await fresh.locator(".masked .value").innerText();
  const { role_id } = (await root.get("/v1/auth/approle/role/ci/role-id")).expect(200).json.data;
  const { auth } = await put("auth/approle/login", { role_id, secret_id });
  assert.deepEqual([auth.policies, auth.lease_duration], [["default"], 1200]);
  await fresh.getByLabel("Return the response in a wrapping token").check();
  await fresh.getByLabel("Wrapping token TTL").fill("10m");
  await press("Create", fresh);
  await press("Show token", fresh);
  const token = await fresh.locator(".masked .value").first().innerText();
  assert.equal((await put("sys/wrapping/lookup", { token })).data.creation_ttl, 600);
  assert.ok((await put("sys/wrapping/unwrap", { token })).data.secret_id);
});

test("two logins of one person become one, who gets what her group may do", { skip }, async () => {
  const make = async (name: string): Promise<string> => (await put("identity/entity", { name })).data.id;
  const [ann, other] = [await make("ann"), await make("ann at work")];
  await put("identity/group", { name: "payments", policies: ["default"] });
  await open("access/identity/entity/name/");
  await page().getByRole("link", { name: "ann", exact: true }).click();
  await heading("ann");
  const listed = Promise.withResolvers<void>();
  await page().route(/identity\/entity\/id\/?\?/, (route) => listed.promise.then(() => route.continue()));
  await choose("Merge with another…");
  const merge = panel("Merge with another…");
  await merge.getByLabel("Entity to merge").fill("ann at work");
  // Until the entities are listed, every name would be reported as unknown.
  assert.ok(await merge.getByRole("button", { name: "Merge", exact: true }).isDisabled());
  listed.resolve();
  await page().unrouteAll({ behavior: "wait" });
  await press("Merge", merge);
  await agree("Merge");
  await merge.waitFor({ state: "detached" });
  (await root.get(`/v1/identity/entity/id/${other}`)).expect(404);
  await panel("In groups").getByLabel("Group name").fill("payments");
  await press("Add", panel("In groups"));
  await page().getByRole("link", { name: "payments" }).click();
  await heading("payments");
  await panel("Members").getByRole("link", { name: "ann" }).waitFor();
  const group = (await root.get("/v1/identity/group/name/payments")).expect(200).json.data;
  assert.deepEqual(group.member_entity_ids, [ann]);
});

test("an authority is made, and a certificate issued, taken along and revoked", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
  await open("secrets/pki/");
  const authority = panel("New root CA");
  await labelled(authority, "common_name").fill("Example Root");
  await press("Create", authority);
  await panel("Issuers").getByRole("link").waitFor();
  await put("pki/roles/web", { allow_any_name: true, key_type: "ec" });
  await open("secrets/pki/roles/web");
  const issue = panel("New certificate");
  await fill(issue, { common_name: "www.example.org", ttl: "48h" });
  await press("Issue", issue);
  const pem = await downloadedBy(() => press("All in one file", issue));
  assert.match(pem, /^-----BEGIN [A-Z ]*PRIVATE KEY-----/);
  const { subject, serialNumber } = new X509Certificate(pem.slice(pem.indexOf("-----BEGIN CERT")));
  assert.equal(subject, "CN=www.example.org");
  const next = page().waitForRequest(/issue\/web$/);
  await fill(issue, { common_name: "api.example.org" });
  await press("Issue", issue);
  assert.deepEqual((await next).postDataJSON(), { common_name: "api.example.org", ttl: "48h" });
  await shown("Valid until", issue);
  const { data: made } = await put("pki/intermediate/generate/internal", {
    common_name: "own.example.org",
    key_type: "ec",
  });
  await press("From a CSR");
  await fill(issue, { csr: made.csr });
  await press("Issue", issue);
  const signed = await downloadedBy(() => press("Certificate", issue));
  assert.equal(new X509Certificate(signed).subject, "CN=own.example.org");
  assert.equal(await issue.getByRole("button", { name: "Private key" }).count(), 0);
  await open("secrets/pki/");
  const left = panel("Not stored yet");
  const keys = left.getByRole("button", { name: "I have stored it: Private key" });
  await keys.last().waitFor();
  assert.equal(await keys.count(), 2);
  const saves = left.getByRole("button", { name: "Download as a file: Private key" });
  assert.match(await downloadedBy(() => saves.first().click()), /PRIVATE KEY/);
  for (let count = 2; count > 0; count--) await keys.first().click();
  await keys.waitFor({ state: "hidden" });
  await panel("Expires within 30 days").getByRole("link", { name: "www.example.org" }).click();
  await press("Revoke", panel("www.example.org"));
  await agree("Revoke");
  await shown(/^Revoked /);
  const serial = serialNumber.toLowerCase().replace(/..(?=.)/g, "$&:");
  const { revocation_time } = (await root.get(`/v1/pki/cert/${serial}`)).expect(200).json.data;
  assert.ok(revocation_time > 0);
});

test("an authority below another one is made in one step, and what it lives by is said", {
  skip,
}, async () => {
  await open("secrets/");
  await press("Enable an engine");
  const engine = panel("Enable an engine");
  await engine.getByLabel("Type").selectOption("pki");
  await engine.getByLabel("Mount path").fill("below");
  await press("Enable", engine);
  await panel("New root CA").waitFor();
  // The form holds only proposals, no work of a user: the page asks nothing.
  await page().getByRole("navigation", { name: "Areas" }).getByText("Secrets").click();
  await page()
    .getByRole("link", { name: /^below\// })
    .click();
  await press("Intermediate CA");
  const form = panel("Intermediate CA");
  await fill(form, { common_name: "Example Servers" });
  await form.getByLabel("Signed by").selectOption("pki/");
  await press("Create", form);
  await panel("Issuers").getByRole("link", { name: "intermediate" }).waitFor();
  await shown(/config\/urls is empty/);
  const { certificate, ca_chain } = (await root.get("/v1/below/issuer/intermediate")).expect(200).json.data;
  const { issuer, validTo } = new X509Certificate(certificate);
  assert.equal(issuer, "CN=Example Root");
  assert.ok(Date.parse(validTo) > Date.now() + 4 * 365 * 86_400_000);
  assert.equal(ca_chain.length, 2);
  await open("secrets/below/crl");
  const list = await downloadedBy(() => press("Download as a file"));
  assert.match(list, /Example Servers/);
  await open("secrets/below/issuer/intermediate");
  const pem = await downloadedBy(() => press("Download as a file: certificate"));
  assert.equal(pem, certificate);
});

test("an authority with its key is brought along", { skip }, async () => {
  await put("sys/mounts/old", { type: "pki" });
  const { data: old } = await put("old/root/generate/exported", { common_name: "Own", key_type: "ec" });
  await put("sys/mounts/imported", { type: "pki" });
  await open("secrets/imported/");
  await press("Import");
  const form = panel("Import a CA");
  await fill(form, { pem_bundle: `${old.certificate}\n${old.private_key}` });
  await press("Import", form);
  await panel("Issuers").getByRole("link").waitFor();
  const { json } = (await root.get("/v1/imported/issuer/default")).expect(200);
  assert.equal(json.data.certificate.trim(), old.certificate.trim());
});

test("a new role for logins at a provider knows the way back to the page", { skip }, async () => {
  await put("sys/auth/company", { type: "oidc" });
  await open("access/auth/company/");
  await press("New role");
  await panel("New role")
    .locator(".tag")
    .getByText(`${address}/ui/vault/auth/company/oidc/callback`)
    .waitFor();
});

test("a key for an authenticator is shown as a picture, and its codes count", { skip }, async () => {
  await put("sys/mounts/totp", { type: "totp" });
  await open("secrets/totp/");
  await press("New key");
  await fill(panel("New key"), { name: "bank", issuer: "Bank", account_name: "shop" });
  await press("Create", panel("New key"));
  const picture = page().getByRole("img", { name: "QR code of the new key" });
  await picture.waitFor();
  // The page's own rules forbid the script by which Playwright would wait for it.
  const height = (): Promise<number> => picture.evaluate<number, { height: number }>((one) => one.height);
  await until("the picture is drawn", async () => (await height()) >= 200 || undefined);
  await open("secrets/totp/keys/bank");
  await press("Show the code");
  const code = await panel("Code").getByRole("status").innerText();
  assert.equal((await put("totp/code/bank", { code })).data.valid, true);
});

test("the form for a transit key creates an ML-DSA key", { skip }, async () => {
  await put("sys/mounts/signing", { type: "transit" });
  await open("secrets/signing/");
  await press("New key");
  await fill(page().locator("form"), { name: "release" });
  await page().getByRole("combobox", { name: /^Type/ }).selectOption("ml-dsa");
  await page()
    .getByRole("combobox", { name: /^Parameter set/ })
    .selectOption("65");
  await press("Create");
  await heading("release");
  const { data } = (await root.get("/v1/signing/keys/release")).json;
  assert.partialDeepStrictEqual(data, { type: "ml-dsa", parameter_set: "65" });
});

test("a late response does not redirect a user who has left the screen", { skip }, async () => {
  const sent = Promise.withResolvers<Route>();
  await page().route("**/signing/keys/late", (route) =>
    route.request().method() === "GET" ? route.continue() : sent.resolve(route),
  );
  await open("secrets/signing/");
  await press("New key");
  await fill(page().locator("form"), { name: "late" });
  await press("Create");
  const creation = await sent.promise;
  await open("access/identity/group/name/");
  await heading("Groups");
  await creation.continue();
  await (await creation.request().response())?.finished();
  // One more round trip, so that the page has handled the response.
  await page().evaluate('fetch("/v1/sys/health").then((response) => response.text())');
  assert.equal(await page().evaluate("location.pathname"), "/ui/access/identity/group/name/");
  await page().unroute("**/signing/keys/late");
});

test("a deleted item says so, and links back", { skip }, async () => {
  await open("access/identity/group/name/gone");
  await shown("identity/group/name/gone does not exist.");
  await page().locator("main").getByRole("link", { name: "Groups" }).click();
  await heading("Groups");
  await open("access/auth/approle/role/gone");
  await shown("role/gone does not exist yet.");
  await open("cluster/leases/database/creds/app/gone");
  await shown(/^This lease has expired/);
});

test("a form's suggestions follow the database type, and replace no input", {
  skip,
}, async () => {
  await put("sys/mounts/database", { type: "database" });
  const connection_url = "{{username}}:{{password}}@tcp(127.0.0.1:1)/";
  const shop = { plugin_name: "mysql-database-plugin", connection_url, verify_connection: false };
  await put("database/config/shop", shop);
  await open("secrets/database/");
  await press("New connection");
  const connection = panel("New connection");
  const address = labelled(connection, "connection_url");
  const kind = labelled(connection, "plugin_name");
  await kind.selectOption("mysql-database-plugin");
  await until("the address is MySQL's", async () => /@tcp/.test(await address.inputValue()) || undefined);
  await address.fill("mine");
  await kind.selectOption("postgresql-database-plugin");
  await press("New role", panel("Roles"));
  const role = panel("New role");
  await labelled(role, "db_name").fill("shop");
  const statements = labelled(role, "creation_statements");
  await until("it is MySQL's", async () => /^CREATE USER/.test(await statements.inputValue()) || undefined);
  assert.equal(await address.inputValue(), "mine");
  await kind.selectOption("redis-database-plugin");
  await labelled(connection, "host").waitFor();
  await press("Cancel", role);
  await press("Cancel", connection);
});

test("users are found by the names that they log in with", { skip }, async () => {
  await put("sys/auth/office", { type: "userpass" });
  await put("auth/office/users/lou", { password: "correct-horse" });
  const { entity_id } = (await put("auth/office/login/lou", { password: "correct-horse" })).auth;
  await put("identity/group", { name: "office" });
  await open("access/identity/group/name/office");
  const members = panel("Members");
  await members.getByLabel("Entity name").fill("lou @ office");
  await press("Add", members);
  await members.getByRole("link", { name: "lou @ office" }).click();
  await heading("lou @ office");
  const group = (await root.get("/v1/identity/group/name/office")).expect(200).json.data;
  assert.deepEqual(group.member_entity_ids, [entity_id]);
  for (const name of ["zoe", "adam", "max"]) {
    await put(`auth/office/users/${name}`, { password: "correct-horse" });
    await put(`auth/office/login/${name}`, { password: "correct-horse" });
  }
  await open("access/identity/entity/name/");
  await page().getByRole("link", { name: "zoe @ office", exact: true }).waitFor();
  const names = await page().getByRole("link", { name: "@ office" }).allTextContents();
  assert.deepEqual(names, ["adam @ office", "lou @ office", "max @ office", "zoe @ office"]);
});

test("a user who logs in with a password may change it", { skip }, async () => {
  const policy = 'path "auth/staff/users/kim/password" { capabilities = ["update"] }';
  await put("sys/policies/acl/own-password", { policy });
  await put("sys/auth/staff", { type: "userpass", config: { listing_visibility: "unauth" } });
  await put("auth/staff/users/kim", { password: "first-horse", token_policies: "own-password" });
  const hers = await place.anotherPage();
  await hers.goto(at(""));
  await fill(hers, { Username: " Kim ", Password: "first-horse" });
  await press("Log in", hers);
  await hers.getByLabel(/^Account of/).click();
  await hers.getByRole("link", { name: "Change my password" }).click();
  await labelled(hers, "password").fill("second-horse");
  await press("Send", hers);
  await shown("Done.", hers);
  await put("auth/staff/login/kim", { password: "second-horse" });
  await hers.close();
});

test("logins are asked for the code of an app, whose key is made on the user's page", {
  skip,
}, async () => {
  await put("sys/auth/userpass", { type: "userpass" });
  await put("auth/userpass/users/eve", { password: "correct-horse" });
  const enter = async () => (await put("auth/userpass/login/eve", { password: "correct-horse" })).auth;
  await open(`access/identity/entity/id/${(await enter()).entity_id}`);
  const app = panel("Authenticator app");
  await press("New key", app);
  await app.getByRole("img").waitFor();
  await press("New key", app);
  // It has been asked already whether there is a key.
  await page().getByRole("dialog").waitFor();
  const made = page().waitForResponse(/admin-generate$/);
  await agree("New key");
  const { url } = (await (await made).json()).data;
  await open("access/identity/mfa/");
  const rule = panel("Require MFA");
  await rule.getByLabel("Auth methods").fill("userpass/");
  await press("Require MFA", rule);
  await agree("Require MFA");
  await page().locator(".rows").getByText("userpass/").waitFor();
  const { mfa_request_id, mfa_constraints } = (await enter()).mfa_requirement;
  const [methods] = Object.values(mfa_constraints) as { any: { id: string }[] }[];
  await put("totp/keys/eve", { url });
  const { code } = (await root.get("/v1/totp/code/eve")).expect(200).json.data;
  const mfa_payload = { [methods?.any[0]?.id ?? ""]: [code] };
  assert.ok((await put("sys/mfa/validate", { mfa_request_id, mfa_payload })).auth.client_token);
});

test("logins at a method are confirmed by Duo from now on", { skip }, async () => {
  await open("access/");
  const account = { integration_key: "DI1", secret_key: "of-duo", api_hostname: "api-1.duo.example.com" };
  const { method_id } = (await put("identity/mfa/method/duo", { method_name: "office", ...account })).data;
  await open("access/identity/mfa/");
  await page().getByRole("link", { name: "Okta" }).click();
  await labelled(page().locator("main"), "org_name").waitFor();
  assert.equal(await labelled(page().locator("main"), "integration_key").count(), 0);
  await open("access/identity/mfa/");
  const rule = panel("Require MFA");
  await rule.getByLabel("MFA method").selectOption("Duo: office");
  await rule.getByLabel("Auth methods").fill("approle/");
  await rule.getByLabel("Name").fill("by-phone");
  await press("Require MFA", rule);
  await agree("Require MFA");
  await page().locator(".rows").getByText("Duo: office").waitFor();
  const { data } = (await root.get("/v1/identity/mfa/login-enforcement/by-phone")).expect(200).json;
  assert.deepEqual(data.mfa_method_ids, [method_id]);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
