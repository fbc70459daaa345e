// The page protects users: from who passes by, from slips of their own, and from each other's changes.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Page, Route } from "playwright-core";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";

const skip = withoutBrowser;
const served = await openNamespace("protecting");
after(() => served[Symbol.asyncDispose]());
const { at, complaints, page, root } = served;
const { agree, fill, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, data: object): Promise<HttpResponse["json"]> {
  const response = (await root.put(`/v1/${path}`, data)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

async function data(path: string): Promise<HttpResponse["json"]> {
  return (await root.get(`/v1/${path}`)).expect(200).json.data;
}

/** All of these tokens have the same entity. */
async function tokenOfUser(policy: string): Promise<string> {
  await put("auth/token/roles/user", { allowed_entity_aliases: "user" });
  return (await put("auth/token/create/user", { policies: [policy], entity_alias: "user" })).auth
    .client_token;
}

test("a mistyped token is not blamed on policies", { skip }, async () => {
  await page().clock.install();
  await page().goto(at(""));
  await press("Token");
  await page().getByLabel("Token", { exact: true }).fill("hvs.mistyped");
  await press("Log in");
  await shown("The server does not know this token.");
});

test("the page locks when nobody is there, covers what it showed, and keeps what was typed", {
  skip,
}, async () => {
  await put("secret/data/app/db", { data: { user: "app", password: "first" } });
  await logIn(page(), "root");
  await open("secrets/secret/app/db");
  await press("Show password");
  await page().clock.fastForward("10:00");
  await shown("first");
  await page().clock.fastForward("05:01");
  await page().getByRole("heading", { name: "Locked after inactivity" }).waitFor();
  assert.equal(await page().getByText("first", { exact: true }).isVisible(), false);
  await logIn(page(), "root");
  await shown("first");
});

test("locking cancels an open confirmation", { skip }, async () => {
  await press("Destroy: Version 1");
  await page().getByRole("dialog").waitFor();
  await page().clock.fastForward("16:00");
  await page().getByRole("heading", { name: "Locked after inactivity" }).waitFor();
  await page().locator("#question").waitFor({ state: "detached" });
});

test("Escape does not dismiss the lock", { skip }, async () => {
  for (let presses = 0; presses < 4; presses++) await page().keyboard.press("Escape");
  await logIn(page(), "root");
});

test("deleting a version asks first, so that a second click deletes no other", { skip }, async () => {
  await put("secret/data/app/db", { data: { user: "app", password: "second" } });
  await open("secrets/secret/app/");
  await open("secrets/secret/app/db");
  await page().getByRole("button", { name: "Delete: Version 2" }).dblclick();
  await agree("Delete");
  await shown("This version is deleted.");
  const { versions } = await data("secret/metadata/app/db");
  assert.deepEqual([versions[1].deletion_time, versions[2].deletion_time !== ""], ["", true]);
  await press("Undelete: Version 2");
  await press("Show password");
});

test("after a conflict each one's changes stay", { skip }, async () => {
  await press("Edit");
  await page()
    .getByLabel(/^Value( \d)?$/)
    .last()
    .fill("mine");
  await put("secret/data/app/db", { data: { user: "colleague", password: "second", port: "5432" } });
  await press("Save");
  await shown(/Another user saved version 3/);
  await press("Save");
  await shown("Version 4,");
  assert.deepEqual((await data("secret/data/app/db")).data, {
    user: "colleague",
    password: "mine",
    port: "5432",
  });
});

test("a folder's address may lack its last slash", { skip }, async () => {
  await open("secrets/secret/app");
  await page().getByRole("link", { name: "db" }).waitFor();
});

test("the permissions of a user who has not logged in yet can be asked for", { skip }, async () => {
  await put("sys/auth/userpass", { type: "userpass" });
  await put("sys/policies/acl/app", { policy: 'path "secret/data/app/*" { capabilities = ["read"] }' });
  await put("auth/userpass/users/ann", { password: "correct-horse", token_policies: "app" });
  await open("policies/app");
  const asked = panel("Check access");
  await asked.getByLabel("Who").selectOption({ label: "This entity" });
  await fill(asked, { Name: "ann", Path: "secret/data/app/db" });
  await press("Check", asked);
  await shown("Yes: read is allowed at secret/data/app/db.", asked);
});

test("buttons that a user may not use are not there", { skip }, async () => {
  const policy = `path "secret/*" { capabilities = ["read", "list"] }
    path "secret/delete/*" { capabilities = ["update"] }
    path "sys/mounts/team-*" { capabilities = ["update"] }
    path "identity/*" { capabilities = ["read", "list"] }`;
  const { data: ann } = await put("identity/entity", { name: "ann" });
  await put("identity/group", { name: "payments", member_entity_ids: [ann.id] });
  await put("sys/policies/acl/reader", { policy });
  const { auth } = await put("auth/token/create", { policies: ["reader"] });
  const hers = await served.anotherPage();
  const questions: string[] = [];
  hers.on("request", (request) => {
    if (request.url().endsWith("capabilities-self")) questions.push(request.postDataJSON().paths.join(" "));
  });
  await hers.goto(at("secrets/secret/app/db"));
  await logIn(hers, auth.client_token);
  await hers.getByLabel("Delete / Destroy: Version 2").click();
  await hers.getByRole("button", { name: "Delete: Version 2" }).waitFor();
  assert.equal(await hers.getByRole("button", { name: /^(Destroy|Restore): / }).count(), 0);
  const ofScreen = questions.filter((paths) => paths.includes("secret/"));
  assert.equal(ofScreen.length, 1, questions.join("\n"));
  assert.equal(await hers.getByRole("button", { name: /^(Edit|Change)$/ }).count(), 0);
  await open("secrets/secret/", hers);
  await hers.getByRole("link", { name: "app/" }).waitFor();
  assert.equal(await hers.getByRole("button", { name: "New secret" }).count(), 0);
  await open("secrets/", hers);
  await hers.getByRole("button", { name: "Enable an engine" }).waitFor();
  for (const [at, other] of [
    [`entity/id/${ann.id}`, "payments"],
    ["group/name/payments", "ann"],
  ] as const) {
    await open(`access/identity/${at}`, hers);
    await hers.getByRole("link", { name: other }).waitFor();
    assert.equal(await hers.getByLabel("More actions").isVisible(), false);
    assert.equal(await hers.getByRole("button", { name: /^(Add|Remove|Change)/ }).count(), 0);
  }
  await hers.close();
});

test("menus are walked through by the arrow keys, and Escape leads back", { skip }, async () => {
  await open("secrets/secret/app/db");
  const menu = page().getByLabel("More actions");
  await menu.focus();
  const focused = (): Promise<string> => page().evaluate("document.activeElement.textContent.trim()");
  await page().keyboard.press("ArrowDown");
  assert.equal(await focused(), "Copy as JSON");
  await page().keyboard.press("ArrowUp");
  assert.equal(await focused(), "Delete permanently");
  await page().keyboard.press("Escape");
  assert.equal(await page().evaluate("document.activeElement.ariaLabel"), "More actions");
  await page().keyboard.press("/");
  await page().keyboard.press("Escape");
  assert.equal(await page().evaluate("document.activeElement.ariaLabel"), "More actions");
});

test("lines that are pasted into a list become separate names", { skip }, async () => {
  await put("auth/token/roles/ci", {});
  await open("access/auth/token/roles/ci");
  await page().getByRole("heading", { level: 1, name: "ci" }).waitFor();
  await press("Change");
  await labelled(page(), "disallowed_policies").focus();
  await page().evaluate(`{
    const clipboardData = new DataTransfer();
    clipboardData.setData("text", "admin\\r\\nops");
    document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, cancelable: true }));
  }`);
  await press("Save");
  await shown("Saved.");
  assert.deepEqual((await data("auth/token/roles/ci")).disallowed_policies, ["admin", "ops"]);
});

test("a new login finds nothing of the previous user", { skip }, async () => {
  const { auth } = await put("auth/token/create", { policies: ["default"], display_name: "guest" });
  const typeCommand = async (): Promise<void> => {
    await page().getByText("Command line").click();
    await page().getByLabel("Command", { exact: true }).focus();
  };
  await open("secrets/secret/app/db");
  await typeCommand();
  await page().keyboard.type("write secret/metadata/own max_versions=3");
  await page().keyboard.press("Enter");
  await shown("$ write secret/metadata/own");
  await page().clock.fastForward("16:00");
  await page().getByRole("heading", { name: "Locked after inactivity" }).waitFor();
  await logIn(page(), auth.client_token);
  await page().getByLabel("Account of token-guest").waitFor();
  await typeCommand();
  await page().keyboard.press("ArrowUp");
  assert.equal(await page().getByLabel("Command", { exact: true }).inputValue(), "");
  assert.equal(await page().getByText("$ write secret/metadata/own").count(), 0);
});

test("an abandoned login form does not log in later", { skip }, async () => {
  await put("sys/auth/company", { type: "oidc", config: { listing_visibility: "unauth" } });
  const hers = await served.anotherPage();
  await hers.clock.install();
  const waiting = {
    auth_url: at("icon.svg"),
    poll_interval: 5,
    state: "s",
    user_code: "ABCD-EFGH",
  };
  await hers.route("**/oidc/auth_url", (route) => route.fulfill({ json: { data: waiting } }));
  let asked = 0;
  await hers.route("**/oidc/poll", (route) => {
    asked++;
    return route.fulfill({ status: 400, json: { errors: ["authorization_pending"] } });
  });
  await hers.goto(at(""));
  await press("company", hers);
  await press("Log in", hers);
  await shown("ABCD-EFGH", hers);
  const received = hers.waitForResponse(/oidc.poll$/);
  await hers.clock.runFor(5000);
  await received;
  await press("Token", hers);
  await hers.clock.runFor(60_000);
  await logIn(hers, "root");
  assert.equal(asked, 1);
  await hers.close();
});

test("a session does not inherit the previous session's capabilities", { skip }, async () => {
  await put("sys/policies/acl/all", {
    policy: 'path "secret/*" { capabilities = ["read", "list", "update"] }',
  });
  const [first, next] = [await tokenOfUser("all"), await tokenOfUser("all")];
  const hers = await served.anotherPage();
  await hers.clock.install();
  // The page would not wait so long for this response.
  await hers.addInitScript("AbortSignal.timeout = () => new AbortController().signal");
  const question = Promise.withResolvers<Route>();
  await hers.route("**/sys/capabilities-self", (route) => question.resolve(route), { times: 1 });
  await hers.goto(at("secrets/secret/app/db"));
  await logIn(hers, first);
  const late = await question.promise;
  await hers.clock.fastForward("16:00");
  await hers.getByRole("heading", { name: "Locked after inactivity" }).waitFor();
  const response = await late.fetch();
  await put("sys/policies/acl/all", { policy: 'path "secret/*" { capabilities = ["read", "list"] }' });
  const received = hers.waitForResponse(/capabilities-self$/);
  await logIn(hers, next);
  await received;
  await late.fulfill({ response });
  await press("Show password", hers);
  assert.equal(await hers.getByRole("button", { name: "Edit" }).count(), 0);
  await hers.close();
});

for (const [button, others] of [
  ["Log out", "stays valid"],
  ["Log out and revoke the token", "is revoked"],
] as const) {
  test(`"${button}" logs out in all tabs, and the token ${others}`, { skip }, async () => {
    const policy = 'path "*" { capabilities = ["create", "read", "update", "list"] }';
    await put("sys/policies/acl/everything", { policy });
    const { auth } = await put("auth/token/create", { policies: ["everything"], display_name: "hers" });
    await put("secret/data/shared", { data: { password: "in clear" } });
    await using context = await page().context().browser()?.newContext();
    const openTab = async (path: string): Promise<Page> => {
      const tab = (await context?.newPage()) ?? assert.fail("no browser");
      await tab.goto(at(path));
      return tab;
    };
    const first = await openTab("");
    await first.getByLabel("Stay logged in after a reload").check();
    await logIn(first, auth.client_token);
    const [second, third] = [await openTab("secrets/secret/shared"), await openTab("secrets/secret/")];
    await press("Show password", second);
    await press("New secret", third);
    await third.getByLabel("Value", { exact: true }).fill("typed");
    const brought = await second.evaluate<Record<string, string>>("({ ...sessionStorage })");
    await first.getByLabel(/^Account of/).click();
    await press(button, first);
    for (const tab of [first, second]) {
      await tab.getByRole("heading", { name: "Log in" }).waitFor();
      await tab.waitForURL(at(""));
      assert.equal(await tab.evaluate("sessionStorage.getItem('coffer-ticket')"), null);
    }
    // Only the user who typed it gets it back.
    await third.getByRole("heading", { name: "Your session has expired" }).waitFor();
    assert.equal(await third.getByLabel("Value", { exact: true }).isVisible(), false);
    // A browser brings a closed tab back with its storage.
    await second.evaluate(`Object.assign(sessionStorage, ${JSON.stringify(brought)})`);
    await second.reload();
    await second.getByRole("heading", { name: "Log in" }).waitFor();
    const status = (await root.with({ token: auth.client_token }).get("/v1/auth/token/lookup-self")).status;
    assert.equal(status, others === "is revoked" ? 403 : 200);
  });
}

async function tokenWithoutEntity(policy: string): Promise<string> {
  return (await put("auth/token/create", { policies: [policy] })).auth.client_token;
}

for (const [what, tokenWith, policy] of [
  ["a token with other policies", tokenOfUser, "default"],
  ["another token without an entity", tokenWithoutEntity, "reader"],
] as const) {
  test(`${what} does not get the locked screen`, { skip }, async () => {
    await put("secret/data/locked", { data: { password: "loaded" } });
    await put("sys/policies/acl/reader", { policy: 'path "secret/*" { capabilities = ["read"] }' });
    const tab = await served.anotherPage();
    await tab.clock.install();
    await tab.goto(at("secrets/secret/locked"));
    await logIn(tab, await tokenWith("reader"));
    await press("Show password", tab);
    await tab.clock.fastForward("16:00");
    const locked = tab.getByRole("heading", { name: "Locked after inactivity" });
    await locked.waitFor();
    await logIn(tab, await tokenWith(policy));
    await locked.waitFor({ state: "hidden" });
    await tab.getByLabel(/^Account of/).waitFor();
    assert.equal(await tab.getByText("loaded", { exact: true }).count(), 0);
    await tab.close();
  });
}

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
