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
});

test("a denial for a user without an entity says that a login may add access", { skip }, async () => {
  await put("auth/staff/users/lee", { password: "correct-horse" });
  await fill(page(), { Name: "lee" });
  await press("Check");
  await shown("A login as lee @ staff may add policies");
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

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
