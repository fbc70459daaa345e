// The web UI neither loses nor exposes keys.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const served = await openNamespace("keys");
after(() => served[Symbol.asyncDispose]());
const { at, page, root } = served;
const { agree, downloadedBy, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, data: object) => (await root.put(`/v1/${path}`, data)).expect(200, 204);
const unstored = (name: string) =>
  downloadedBy(() => press(`Download as a file: ${name}`, panel("Not stored yet")));

before(async () => {
  if (skip) return;
  for (const type of ["totp", "transit", "config", "pki", "kv"]) await put(`sys/mounts/${type}`, { type });
  await put("transit/keys/pen", { type: "ed25519", exportable: true, allow_plaintext_backup: true });
  await page().goto(at("tools/"));
  await logIn(page(), "root");
});

for (const [path, field] of [
  ["export/signing-key/pen", "Keys"],
  ["backup/pen", "Backup"],
])
  test(`transit/${path} is masked`, { skip }, async () => {
    await open(`secrets/transit/${path}`);
    await press("Read");
    await shown(new RegExp(`^${field}$`), panel("Response"));
    assert.doesNotMatch(await panel("Response").innerText(), /[\w+/]{40}/);
  });

test("a key verifies its own HMAC", { skip }, async () => {
  await open("secrets/transit/keys/pen");
  await press("HMAC");
  await fill(page(), { input: "a contract" });
  await press("HMAC", page().locator("form"));
  await shown(/^vault:v1:/);
  await press("Verify");
  await press("Verify", page().locator("form"));
  const verdict = page().getByText(/^(Not v|V)alid$/);
  assert.equal(await verdict.innerText(), "Valid");
  await fill(page(), { input: "another contract" });
  await verdict.waitFor({ state: "detached" });
});

test("a verdict is not shown for text that changed during the request", { skip }, async () => {
  await fill(page(), { input: "a contract" });
  await page().route(
    /transit\/verify/,
    async (route) => {
      await fill(page(), { input: "a forgery" });
      await route.continue();
    },
    { times: 1 },
  );
  const verified = page().waitForResponse(/transit\/verify/);
  await press("Verify", page().locator("form"));
  await (await verified).finished();
  await page().locator("form").getByRole("button", { name: "Verify" }).click({ trial: true });
  assert.equal(await page().getByText("Valid", { exact: true }).count(), 0);
});

test("a derived key encrypts with its context", { skip }, async () => {
  await put("transit/keys/tenants", { derived: true });
  await open("secrets/transit/keys/tenants");
  const context = btoa("tenant");
  await fill(page(), { context, plaintext: "a contract" });
  await press("Encrypt", page().locator("form"));
  const ciphertext = await page()
    .getByText(/^vault:v1:/)
    .innerText();
  const { data } = await put("transit/decrypt/tenants", { ciphertext, context });
  assert.equal(atob(data.plaintext), "a contract");
});

test("a secret that is returned once outlives the form that created it", { skip }, async () => {
  await put("config/apps/shop", {});
  await open("secrets/config/access-keys/shop/web");
  await press("Save");
  await page().getByRole("button", { name: "Change" }).waitFor();
  assert.match(await unstored("config/access-keys/shop/web (secret)"), /^[\da-f-]{36}\n$/);
});

test("replacing a TOTP key asks first, and shows the new key", { skip }, async () => {
  await put("totp/keys/bank", { generate: true, issuer: "Bank", account_name: "shop" });
  await open("secrets/totp/keys/bank");
  await panel("Code").waitFor();
  await press("Change");
  await labelled(page(), "generate").check();
  await press("Save");
  await shown("totp/keys/bank already has a key.", page().getByRole("dialog"));
  await agree("Replace");
  assert.match(await unstored("totp/keys/bank (url)"), /^otpauth:.*secret=/);
});

test("a namespace's unlock key outlives the page that locked it", { skip }, async () => {
  await put("sys/namespaces/frozen", {});
  await open("tools/api/sys/namespaces/api-lock/lock/frozen");
  await press("Send");
  await agree("Run");
  await panel("Response").waitFor();
  await open("tools/");
  const key = await unstored("sys/namespaces/api-lock/lock/frozen (unlock_key)");
  await put("sys/namespaces/api-lock/unlock/frozen", { unlock_key: key.trim() });
});

test("an exported CA key outlives the page that generated it", { skip }, async () => {
  await open("tools/api/pki/keys/generate/exported");
  await labelled(page(), "key_name").fill("spare");
  await press("Send");
  await panel("Response").waitFor();
  await open("tools/");
  assert.match(await unstored("pki/keys/generate/exported (private_key)"), /PRIVATE KEY/);
});

test("the command line keeps the new keys of a rekey", { skip }, async () => {
  // A real rekey would affect the other users of the shared server.
  const json = { complete: true, keys_base64: ["one", "two"] };
  await page().route("**/v1/**/rekey/update", (route) => route.fulfill({ json }));
  await page().getByText("Command line", { exact: true }).click();
  const line = page().getByRole("textbox", { name: "Command" });
  await line.fill("write sys/rekey/update key=old");
  await line.press("Enter");
  await agree("Run");
  assert.equal(await unstored("sys/rekey/update (keys_base64)"), "one\ntwo\n");
});

test("the API explorer offers no form for a KV v1 secret", { skip }, async () => {
  await put("kv/db", { dsn: "hunter2" });
  await open("tools/api/kv/db");
  await page().getByRole("button", { name: "Delete" }).waitFor();
  assert.equal(await page().getByRole("button", { name: "Change", exact: true }).count(), 0);
});

test("a completed rekey verification shows its response", { skip }, async () => {
  let isComplete = false;
  await page().route("**/v1/**/rekey/verify", (route) => {
    if (isComplete) return route.fulfill({ status: 400, json: { errors: ["no rekey configuration found"] } });
    isComplete = route.request().method() === "POST";
    return route.fulfill({ json: isComplete ? { complete: true } : { started: true, nonce: "a" } });
  });
  await open("cluster/sys/rekey/verify");
  await press("Run…");
  await press("Send");
  await agree("Run");
  await shown("Complete", panel("Response"));
});

test("the API explorer shows the keys of a KV v1 secret under their names", { skip }, async () => {
  await put("kv/policy/firewall", { rules: "allow", policy: "strict" });
  await open("tools/api/kv/policy/firewall");
  await page().getByRole("button", { name: "Show rules" }).waitFor();
});

test("a cubbyhole secret has no reports, since only its token can read it", { skip }, async () => {
  await put("kv/shared", { a: "1" });
  await put("sys/policies/acl/auditor", { policy: 'path "*" { capabilities = ["read", "list", "sudo"] }' });
  const token = (await put("auth/token/create", { policies: ["auditor"] })).json.auth.client_token;
  (await root.with({ token }).put("/v1/cubbyhole/own", { private_note: "1" })).expect(204);
  await page().goto(at("secrets/kv/shared"));
  await logIn(page(), token);
  await shown("Who can read this?");
  await open("secrets/cubbyhole/own");
  await shown("private_note");
  await page().waitForLoadState("networkidle");
  assert.equal(
    await page()
      .getByText(/Who can read this|Recent activity/)
      .count(),
    0,
  );
});

test("a derived key can be used without read access", { skip }, async () => {
  const policy = 'path "transit/encrypt/tenants" { capabilities = ["update"] }';
  await put("sys/policies/acl/encrypt-only", { policy });
  const { auth } = (await put("auth/token/create", { policies: ["encrypt-only"] })).json;
  await page().goto(at("secrets/transit/keys/tenants"));
  await logIn(page(), auth.client_token);
  await fill(page(), { context: btoa("tenant"), plaintext: "a contract" });
  await press("Encrypt", page().locator("form"));
  await page()
    .getByText(/^vault:v1:/)
    .waitFor();
});

test("the access check names no holders of a cubbyhole path", { skip }, async () => {
  await page().goto(at("policies/default"));
  await logIn(page(), "root");
  const form = page().getByRole("region", { name: "Check access" });
  for (const [path, reports] of [
    ["auth/token/lookup-self", 1],
    ["cubbyhole/own", 0],
  ] as const) {
    await form.getByLabel("Path", { exact: true }).fill(path);
    await form.getByRole("button", { name: "Check", exact: true }).click();
    await shown(`read is allowed at ${path}`);
    const report = form.getByText("Who can read this?");
    await report.waitFor({ state: reports > 0 ? "attached" : "detached" });
  }
});
