// A developer with a narrow policy: what the web UI offers, and that browsing causes no denied requests.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("limited-user");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, chooseFile, fill, logIn, open, panel, press, row, shown } = handsOn(page);

const POLICY = `path "secret/metadata/shop/*" { capabilities = ["list"] }
  path "secret/metadata/shop/dev/*" { capabilities = ["list", "read"] }
  path "secret/data/shop/dev/*" { capabilities = ["read", "create"] }
  path "secret/data/shop/staging/*" { capabilities = ["read"] }
  path "secret/metadata/shop/staging/hidden/*" { capabilities = ["deny"] }
  path "pki/issue/web" { capabilities = ["update"] }`;

async function put(path: string, body: object) {
  return (await root.put(`/v1/${path}`, body)).expect(200, 204);
}

const denied: string[] = [];

test("the sidebar has only the areas and pages that the token can use", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki" });
  await put("sys/policies/acl/developer", { policy: POLICY });
  await put("sys/auth/staff", { type: "userpass" });
  await put("auth/staff/users/dora", { password: "dora-1234", token_policies: "developer" });
  await put("secret/data/shop/dev/db", {
    data: { host: "a", password: "1", debug: "on", pool: { min: 1, max: 2 } },
  });
  await put("secret/data/shop/staging/db", { data: { host: "a", password: "2", pool: { max: 2, min: 1 } } });
  await put("secret/data/shop/prod/db", { data: { host: "b", password: "3" } });
  const { auth } = (await put("auth/staff/login/dora", { password: "dora-1234" })).json;
  page().on("response", (response) => response.status() === 403 && denied.push(response.url()));
  await page().goto(at("access/"));
  await logIn(page(), auth.client_token);
  await page().locator(".cards a").waitFor();
  const links = await page().getByRole("navigation", { name: "Areas" }).getByRole("link").allInnerTexts();
  assert.deepEqual(links, ["Home", "Secrets", "Access", "Access requests", "Tools"]);
});

test("opening a screen sends no request that is denied", { skip }, async () => {
  const screens = {
    "policies/": /do not allow “list”/,
    "cluster/activity/": /do not allow “read”/,
    "cluster/leases/": /do not allow “list”/,
    "cluster/ending/": /No certificate expires.*only what you can read/,
    "secrets/secret/": /Your policies name these paths/,
    "secrets/secret/shop/staging/db": /^password$/,
    "": /^Pinned and recent$/,
  };
  for (const [screen, text] of Object.entries(screens)) {
    await open(screen);
    await shown(text, page().locator("main"));
  }
  assert.deepEqual(denied, []);
});

test("environments are compared key by key, as far as they may be read", { skip }, async () => {
  for (const name of ["hidden/key", "mail"])
    await put(`secret/data/shop/staging/${name}`, { data: { a: "1" } });
  await open("secrets/secret/shop/");
  await press("Compare environments");
  await press("Compare");
  await row(/^db debug set missing no access$/);
  await row(/^db host set same as dev\/ no access$/);
  await row(/^db password set different no access$/);
  await row(/^mail a missing set missing$/);
  await shown("staging/hidden/ could not be read");
  await row(/^db pool set same as dev\/ no access$/);
  assert.deepEqual(
    denied.splice(0).filter((url) => !url.includes("/staging/hidden")),
    [],
  );
  assert.deepEqual(await axeFindings(page()), []);
});

test("a folder row shows version, author and expiry day", { skip }, async () => {
  await put("secret/metadata/shop/dev/db", { custom_metadata: { expires: "2020-06-15" } });
  await put("secret/data/shop/dev/db", { data: { host: "c" } });
  await put("secret/metadata/shop/dev/temp", { delete_version_after: "3h" });
  await put("secret/data/shop/dev/temp", { data: { a: "1" } });
  await open("secrets/secret/shop/dev/");
  await shown("auto-deletes in 3 hours");
  await shown(/^expired Jun 15, 2020v2.*root$/, page().locator(".long"));
});

test("the arrow key enters a folder that was just opened", { skip }, async () => {
  await page().locator("main").focus();
  await page().keyboard.press("ArrowDown");
  await page().locator(".long a:focus").waitFor();
});

test("a full path in a new secret is not put below the folder, and its denial names create", {
  skip,
}, async () => {
  await press("New secret");
  await fill(panel("New secret"), { Path: "secret/shop/prod/new", Name: "a", Value: "1" });
  await press("Save");
  await shown("do not allow “create” at secret/data/shop/prod/new");
  await fill(panel("New secret"), { Path: "new" });
  await press("Save");
  await page().getByRole("heading", { level: 1, name: "new" }).waitFor();
});

test("a create-only token is told that a secret exists, not that it may not create it", {
  skip,
}, async () => {
  await open("secrets/secret/shop/dev/");
  await press("New secret");
  await fill(panel("New secret"), { Path: "db", Name: "a", Value: "1" });
  await press("Save");
  await shown("secret/shop/dev/db exists already.");
  await press("Cancel");
});

test("an imported .env file gets the name that the user enters, and a duplicate key is shown", {
  skip,
}, async () => {
  await open("secrets/secret/shop/dev/");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: ".env", text: "A=1\nA=2\n" });
  await shown("set again later");
  await fill(page(), { "Secret name": "web" });
  await press("Import 1");
  await shown(/^Imported: 1/);
  assert.deepEqual((await root.get("/v1/secret/data/shop/dev/web")).expect(200).data.data, { A: "2" });
});

test("an import that skipped a secret does not advise deleting the file", { skip }, async () => {
  await chooseFile("Choose a file", { name: "two.json", text: '{"web":{"A":"3"},"api":{"A":"4"}}' });
  await press("Import 1");
  await shown(/^Imported: 1. The file has data that was not imported/);
});

test("long names in an import fit a phone", { skip }, async () => {
  const size = page().viewportSize() ?? assert.fail("no viewport");
  await page().setViewportSize({ width: 375, height: 740 });
  await chooseFile("Choose a file", { name: "long.env", text: `${"A".repeat(80)}=1\n` });
  await shown("A".repeat(80));
  assert.equal(await page().evaluate("document.documentElement.scrollWidth"), 375);
  await page().setViewportSize(size);
});

test("Escape asks before it discards the reason of a request for write access", { skip }, async () => {
  await open("secrets/secret/shop/staging/db");
  await choose("Request write access");
  await fill(page().getByRole("dialog"), { Reason: "hotfix" });
  await page().keyboard.press("Escape");
  await press("Cancel", page().getByRole("dialog", { name: /not saved/ }));
  await agree("Request access");
  await agree("Close");
  await shown("Requested · write");
});

test("the requester sees the grant on Home", { skip }, async () => {
  const [id] = (await root.get("/v1/identity/access/request?list=true")).expect(200).data.keys;
  await put(`identity/access/request/${id}`, { decision: "grant" });
  await open("");
  await shown(/^Granted until/, panel("Your access requests"));
});

async function visitWith(name: string, policy: string, screen: string) {
  await put(`sys/policies/acl/${name}`, { policy });
  const { auth } = (await put("auth/token/create", { policies: [name] })).json;
  await page().goto(at(screen));
  await logIn(page(), auth.client_token);
}

test("a role that cannot be read issues a certificate", { skip }, async () => {
  await put("pki/root/generate/internal", { common_name: "ca", key_type: "ec", ttl: "48h" });
  await put("pki/roles/web", { allow_any_name: true, key_type: "ec", ttl: "1h" });
  await visitWith("issuer", 'path "pki/issue/web" { capabilities = ["update"] }', "secrets/pki/roles/web");
  await fill(page(), { common_name: "web.example" });
  const issued = page().waitForResponse(/pki\/issue\/web$/);
  await press("Issue");
  assert.equal((await issued).status(), 200);
});

test("a role that cannot be written has no settings form", { skip }, async () => {
  assert.equal(await panel("Settings").count(), 0);
});

test("an SSH role that cannot be read offers the action that the policy allows", { skip }, async () => {
  await put("sys/mounts/ssh", { type: "ssh" });
  await put("ssh/roles/ops", { key_type: "otp", default_user: "ops", cidr_list: "192.0.2.0/24" });
  await visitWith("ops", 'path "ssh/creds/ops" { capabilities = ["update"] }', "secrets/ssh/roles/ops");
  await labelled(page(), "ip").waitFor();
});

test("the latest version is deleted with a rule for data/ only", { skip }, async () => {
  const policy = 'path "secret/data/shop/*" { capabilities = ["read", "delete"] }';
  await visitWith("deleter", policy, "secrets/secret/shop/prod/db");
  await choose("Delete the latest version");
  await page()
    .getByText(/^Delete version \d+ of/)
    .waitFor();
  const deleted = page().waitForResponse((one) => one.request().method() === "DELETE");
  await agree("Delete");
  assert.equal((await deleted).status(), 204);
});

test("the built-in engines are offered without access to the plugin catalog", { skip }, async () => {
  await visitWith("mounter", 'path "sys/mounts/*" { capabilities = ["update"] }', "secrets/");
  await press("Enable an engine");
  await labelled(page(), "type").selectOption("totp");
  assert.equal(await page().locator('option[value="cubbyhole"]').count(), 0);
});

test("a version that was written during the confirmation is not deleted", { skip }, async () => {
  await put("secret/data/raced", { data: { pin: "1" } });
  const policy = 'path "secret/data/raced" { capabilities = ["read", "delete"] }';
  await visitWith("racer", policy, "secrets/secret/raced");
  await choose("Delete the latest version");
  await put("secret/data/raced", { data: { pin: "2" } });
  await agree("Delete");
  await shown("Another user changed secret/raced in the meantime, so nothing was deleted.");
});

test("the broker page does not request uses that an approver cannot read", { skip }, async () => {
  await put("sys/mounts/broker", { type: "broker" });
  const policy = 'path "broker/approvals/*" { capabilities = ["list", "read", "update"] }';
  await visitWith("approver", policy, "secrets/broker/");
  await panel("Approvals").waitFor();
  assert.deepEqual(
    denied.filter((url) => url.includes("broker/uses")),
    [],
  );
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
