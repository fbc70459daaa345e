// The web UI claims only what the cluster has confirmed.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";
import { usersOf } from "#test/browser/users.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { address, complaints, page, root } = place;
const folder = mkdtempSync(join(tmpdir(), "coffer-ui-"));
after(async () => {
  await place[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const { agree, choose, chooseFile, fill, logIn, open, panel, press, shown } = handsOn(page);
const { put, visit } = usersOf(place);
const steps = () => page().locator(".first-steps");

test("an unused link works in the tab of a used one", { skip }, async () => {
  const wrapping = { method: "POST", path: "/v1/sys/wrapping/wrap", headers: { "X-Vault-Wrap-TTL": "5m" } };
  const { token } = (await root.send({ ...wrapping, body: { pin: "4711" } })).expect(200).json.wrap_info;
  await page().goto(`${address}/ui/share#hvs.used`);
  await shown("This link was already opened");
  await page().goto(`${address}/ui/share#${token}`);
  await press("Show it now");
  await shown("4711");
  await press("Show pin");
  await page().getByText("4711").waitFor({ state: "detached" });
});

test("an access check's answer disappears when the question changes", { skip }, async () => {
  await visit("policies/", "root");
  await press("Check access…");
  await fill(page(), { Path: "secret/data/a" });
  await page().keyboard.press("Enter");
  const answer = page().locator(".notice.good");
  await answer.waitFor();
  await fill(page(), { Path: "secret/data/b" });
  await answer.waitFor({ state: "detached" });
});

async function importEnv(name: string, text: string): Promise<void> {
  await visit("secrets/secret/", "root");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name, text });
  await shown(/^Secrets in the file/);
}

test("an import with a comment does not claim to have left out data", { skip }, async () => {
  await importEnv("commented.env", "A=1 # comment\n");
  await press("Import 1");
  assert.doesNotMatch(await page().getByText("Imported: 1.").innerText(), /not imported/);
});

test("an import that wrote nothing reports no success", { skip }, async () => {
  await importEnv("failing.env", "A=1\n");
  const json = { errors: ["storage failed"] };
  await page().route("**/v1/secret/data/*", (route) => route.fulfill({ status: 500, json }), { times: 1 });
  await press("Import 1");
  await shown("Not written: 1");
  assert.equal(await panel("Import from a file…").getByText("Imported:").count(), 0);
});

test("an idle page hides a revealed value after its token is revoked", { skip }, async () => {
  await put("secret/data/db", { data: { pin: "4711" } });
  await put("sys/policies/acl/reader", { policy: 'path "secret/*" { capabilities = ["read"] }' });
  // Without an entity, the page polls for no access requests.
  const token = (await put("auth/token/create", { policies: ["reader"] })).json.auth.client_token;
  await using tab = await place.anotherPage();
  await tab.clock.install();
  await tab.goto(place.at("secrets/secret/db"));
  await logIn(tab, token);
  await press("Show pin", tab);
  await shown("4711", tab);
  await tab.waitForLoadState("networkidle");
  await put("auth/token/revoke", { token });
  await tab.clock.runFor(16_000);
  await tab.getByText("4711").waitFor({ state: "hidden" });
});

test("a revoked session is not said to have expired, and its user is named as at the login", {
  skip,
}, async () => {
  await put("sys/auth/staff", { type: "userpass" });
  await put("auth/staff/users/bob", { password: "bob-1234" });
  const token = (await put("auth/staff/login/bob", { password: "bob-1234" })).json.auth.client_token;
  await visit("tools/", token);
  await put("auth/token/revoke", { token });
  await open("secrets/");
  await shown("Your session has expired or was revoked");
  await shown("Log in again as bob to");
});

test("the first steps ignore what this browser did on another cluster", { skip }, async () => {
  await page().evaluate(`localStorage.setItem("coffer-snapshot-taken", "2026-01-01T00:00:00Z")`);
  await visit("", "root");
  await shown("0 of 4 done");
  await press("Hide", steps());
  await page().route("**/v1/sys/seal-status", async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, json: { ...(await response.json()), cluster_id: "another" } });
  });
  await shown("0 of 4 done");
  await page().unrouteAll({ behavior: "ignoreErrors" });
});

test("an open home screen notices that auditing and snapshots were set up", { skip }, async () => {
  await page().evaluate("localStorage.clear()");
  await visit("", "root");
  await shown("0 of 4 done");
  await page().locator('[data-condition="no-audit"]').waitFor();
  await put("sys/audit/file", { type: "file", options: { file_path: "discard" } });
  await shown("1 of 4 done");
  const schedule = {
    interval: "24h",
    storage_type: "local",
    path_prefix: folder,
    local_max_space: 10_000_000,
  };
  await put("sys/storage/raft/snapshot-auto/config/daily", schedule);
  await shown("2 of 4 done");
});

test("the root token can be revoked only after the administrator has logged in", { skip }, async () => {
  await visit("", "root");
  await fill(steps(), { Username: "ann", Password: "mistyped" });
  await press("Create the user", steps());
  await steps().locator("li.done", { hasText: "Create an administrator" }).waitFor();
  const offer = steps().getByRole("button", { name: /Revoke the root token|Log in as the administrator/ });
  assert.equal(await offer.innerText(), "Log in as the administrator");
  await offer.click();
  await press("Other");
  await fill(page(), { "Mount path": "staff", Username: "ann", Password: "mistyped" });
  await press("Log in");
  await press("Revoke the root token", steps());
  await agree("Revoke");
  await steps().locator("li.done", { hasText: "Retire the root token" }).waitFor();
  (await root.get("/v1/auth/token/lookup-self")).expect(403);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
