// MFA enforcements and enrollment, also across namespaces.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await openNamespace("mfa");
const { complaints, page, at, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, logIn, panel, press, shown } = handsOn(page);
const { put, read, userWith, visit } = usersOf(place);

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

test("the MFA form offers an auth method that the administrator cannot access", { skip }, async () => {
  await put("sys/auth/staff", { type: "userpass", config: { listing_visibility: "unauth" } });
  const { accessor } = (await root.get("/v1/sys/auth/staff")).data;
  const { method_id } = (await put("identity/mfa/method/totp", { issuer: "Coffer" })).data;
  const enforcement = { mfa_method_ids: [method_id], auth_method_accessors: [accessor] };
  await put("identity/mfa/login-enforcement/everyone", enforcement);
  const user = await userWith(
    "mfa-admin",
    'path "identity/*" { capabilities = ["read", "list"] }\npath "sys/auth" { capabilities = ["read"] }',
  );
  await visit("access/identity/mfa/", user.client_token);
  await page().getByRole("listitem").filter({ hasText: "everyone" }).getByText("staff/").waitFor();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
