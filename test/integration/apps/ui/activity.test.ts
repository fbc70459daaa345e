// Who did what: on a secret, on a user, and in the whole namespace.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("activity");
const { at, complaints, page, root } = place;
const folder = mkdtempSync(join(tmpdir(), "coffer-activity-"));
const device = () => root.with({ namespace: "" });
after(async () => {
  if (!withoutBrowser) await device().delete("/v1/sys/audit/activity");
  await place[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const { downloadedBy, fill, open, press, row, shown } = handsOn(page);

test("an administrator finds out who read a secret lately, and who was denied what", {
  skip,
}, async () => {
  const options = { file_path: join(folder, "audit.log") };
  (await device().put("/v1/sys/audit/activity", { type: "file", options })).expect(204);
  (await root.put("/v1/secret/data/shop/mail", { data: { pin: "4711" } })).expect(200);
  (await root.put("/v1/sys/auth/staff", { type: "userpass" })).expect(204);
  const policy = 'path "secret/*" { capabilities = ["read"] }';
  (await root.put("/v1/sys/policies/acl/reader", { policy })).expect(204);
  const user = { password: "ann-1234", token_policies: ["reader"] };
  (await root.put("/v1/auth/staff/users/ann", user)).expect(204);
  const login = await root.put("/v1/auth/staff/login/ann", { password: "ann-1234" });
  const ann = root.with({ token: login.expect(200).json.auth.client_token });
  for (let times = 0; times < 3; times++) (await ann.get("/v1/secret/data/shop/mail")).expect(200);
  (await ann.get("/v1/sys/policies/acl/reader")).expect(403);
  (await ann.get("/v1/sys/internal/ui/activity")).expect(403);
  (await ann.get("/v1/=1+1")).expect(403);

  await page().goto(at("secrets/secret/shop/mail"));
  await handsOn(page).logIn(page(), "root");
  await page().getByText("Recent activity on this path").click();
  await row(/ann Read secret\/shop\/mail OK 3 /);
  await page().getByRole("link", { name: "ann", exact: true }).first().click();
  await page().getByText("Recent activity of this user").click();
  await row(/ann Login auth\/staff\/login\/ann OK/);

  await open("");
  await shown("Denied in the last 24 hours");
  await open("cluster/activity/");
  await page().getByLabel("What", { exact: true }).selectOption("Denied requests");
  await row(/ann Read sys\/policies\/acl\/reader denied/);
  await page().getByText("secret/shop/mail").first().waitFor({ state: "detached" });
  assert.match(page().url(), /kind=refused/, "a colleague can open the same list");
  assert.deepEqual(await axeFindings(page()), []);
  const csv = await downloadedBy(() => press("Export CSV"));
  assert.match(csv, /"1","ann","[\da-f-]+","read","","'=1\+1","127\.0\.0\.1","permission_denied"/);
  await page().getByLabel("Path", { exact: true }).fill("secret/shop");
  await press("Show");
  await shown("Nothing was found.");
  assert.deepEqual(complaints, []);
});

test("a date range includes its last day", { skip }, async () => {
  await page().getByLabel("When", { exact: true }).selectOption("Date range");
  const today = new Date().toLocaleDateString("sv");
  await fill(page(), { Path: "", From: "2020-01-01", Through: today });
  await press("Show");
  await row(/ann Read sys\/policies\/acl\/reader denied/);
  await fill(page(), { Through: "2020-01-02" });
  await press("Show");
  await shown("Nothing was found.");
});

test("the filters follow a link", { skip }, async () => {
  await page().getByRole("navigation", { name: "Areas" }).getByRole("link", { name: "Activity" }).click();
  await row(/ann Read secret\/shop\/mail OK/);
  assert.equal(await page().getByLabel("What", { exact: true }).inputValue(), "");
});

test("a pasted path or user name matches despite spaces and a leading slash", { skip }, async () => {
  await fill(page(), { Path: "nothing" });
  await press("Show");
  await shown("Nothing was found.");
  await fill(page(), { Path: " /secret/shop/mail ", Who: "ann " });
  await press("Show");
  await row(/ann Read secret\/shop\/mail OK/);
  await fill(page(), { Path: "", Who: "" });
  await press("Show");
});

test("a request that a control group holds is not listed as a successful read", { skip }, async () => {
  const policy = `path "secret/data/shop/mail" {
    capabilities = ["read"]
    control_group = { factor "security" { identity { group_names = ["security"], approvals = 1 } } }
  }`;
  (await root.put("/v1/sys/policies/acl/held", { policy })).expect(204);
  const { auth } = (await root.put("/v1/auth/token/create", { policies: ["held"] })).expect(200).json;
  (await root.with({ token: auth.client_token }).get("/v1/secret/data/shop/mail")).expect(200);
  await fill(page(), { Path: "secret/shop/mail" });
  await press("Show");
  await row(/Read secret\/shop\/mail held for approval/);
});

test("each change of a KV v2 secret is listed with its own operation", { skip }, async () => {
  (await root.put("/v1/secret/data/gone", { data: { a: "1" } })).expect(200);
  (await root.put("/v1/secret/metadata/gone", { max_versions: 2 })).expect(204);
  for (const part of ["delete", "undelete", "destroy"])
    (await root.put(`/v1/secret/${part}/gone`, { versions: [1] })).expect(204);
  (await root.delete("/v1/secret/metadata/gone")).expect(204);
  await fill(page(), { Path: "secret/gone" });
  await press("Show");
  await row(/secret\/gone/);
  const operations = await page().locator('td[data-label="Operation"]').allTextContents();
  assert.deepEqual(operations.sort(), [
    "Delete",
    "Delete permanently",
    "Destroy",
    "Undelete",
    "Write",
    "Write metadata",
  ]);
});

test("a login that awaits MFA is not listed as successful", { skip }, async () => {
  (await root.put("/v1/sys/auth/guarded", { type: "userpass" })).expect(204);
  (await root.put("/v1/auth/guarded/users/bob", { password: "pw" })).expect(204);
  const { method_id } = (await root.put("/v1/identity/mfa/method/totp", { issuer: "Coffer" })).data;
  const enforcement = { mfa_method_ids: [method_id], auth_method_types: ["userpass"] };
  (await root.put("/v1/identity/mfa/login-enforcement/all", enforcement)).expect(200, 204);
  (await root.with({ token: undefined }).put("/v1/auth/guarded/login/bob", { password: "pw" })).expect(200);
  await open("cluster/activity/");
  await fill(page(), { Path: "auth/guarded/login/bob" });
  await press("Show");
  await row(/Login auth\/guarded\/login\/bob MFA required/);
});

test("a mount's settings are told apart from a secret named config", { skip }, async () => {
  (await root.put("/v1/secret/config", { max_versions: 5 })).expect(204);
  (await root.put("/v1/secret/data/config", { data: { a: "1" } })).expect(200);
  await open("");
  await open("cluster/activity/");
  await row(/Write mount settings secret\/config OK/);
  await row(/Write secret\/config OK/);
});

test("a root token is listed also if its response was wrapped", { skip }, async () => {
  const headers = { "X-Vault-Wrap-TTL": "60" };
  const path = "/v1/auth/token/create-orphan";
  (await device().send({ method: "POST", path, headers, body: { policies: ["root"] } })).expect(200);
  const { events } = (await device().get("/v1/sys/internal/ui/activity?kind=root-tokens")).data;
  assert.equal(events[0]?.path, "auth/token/create-orphan");
});

test("a user of another namespace links to their activity, not to a missing entity", { skip }, async () => {
  (await root.put("/v1/sys/namespaces/child", {})).expect(200);
  (await root.put("/v1/child/sys/auth/staff", { type: "userpass" })).expect(204);
  (await root.put("/v1/child/auth/staff/users/cleo", { password: "pw" })).expect(204);
  const { auth } = (await root.put("/v1/child/auth/staff/login/cleo", { password: "pw" })).expect(200).json;
  await open("");
  await open("cluster/activity/");
  await page().getByRole("link", { name: "cleo", exact: true }).click();
  await page().waitForURL(new RegExp(`activity/.*person=${auth.entity_id}`));
  await row(/cleo Login .*child\/auth\/staff\/login\/cleo/);
});
