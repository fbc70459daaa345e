// Users of a team with a namespace of its own, and administrators who look after several.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Page } from "playwright-core";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { address, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, fill, logIn, open, panel, press, shown } = handsOn(page);

const put = async (path: string, body: object) => (await root.put(`/v1/${path}`, body)).expect(200, 204);

const EVERYTHING = '["create", "read", "update", "delete", "list", "sudo"]';

/** Ann writes notes in team-a, and Adam administers it. Tina reads them with a login of the root namespace. */
before(async () => {
  if (skip) return;
  await put("sys/namespaces/team-a", {});
  await put("team-a/sys/mounts/notes", { type: "kv", options: { version: "2" } });
  await put("team-a/notes/data/app/wifi", { data: { password: "rosebud" } });
  await put("team-a/sys/policies/acl/writer", {
    policy: 'path "notes/*" { capabilities = ["read", "list", "create", "update"] }',
  });
  // As in Vault, the default policy decides about the first of the paths, unless another one names it.
  await put("team-a/sys/policies/acl/admin", {
    policy: `path "*" { capabilities = ${EVERYTHING} }
      path "sys/leases/lookup/" { capabilities = ["list", "sudo"] }`,
  });
  await put("sys/policies/acl/reader", {
    policy: 'path "team-a/notes/*" { capabilities = ["read", "list"] }',
  });
  const listed = { type: "userpass", config: { listing_visibility: "unauth" } };
  await put("team-a/sys/auth/staff", listed);
  await put("team-a/auth/staff/users/ann", { password: "ann-1234", token_policies: ["writer"] });
  await put("team-a/auth/staff/users/adam", { password: "adam-1234", token_policies: ["admin"] });
  await put("sys/auth/office", listed);
  await put("auth/office/users/tina", { password: "tina-1234", token_policies: ["reader"] });
});

async function enter(on: Page, username: string): Promise<void> {
  await fill(on, { Username: username, Password: `${username}-1234` });
  await press("Log in", on);
  await on.getByRole("navigation", { name: "Areas" }).waitFor();
}

async function endSessionOf(name: string): Promise<void> {
  const { keys } = (await root.get("/v1/auth/token/accessors?list=true")).expect(200).json.data;
  for (const accessor of keys) {
    const { json } = await root.put("/v1/auth/token/lookup-accessor", { accessor });
    if (json.data?.display_name === name) await put("auth/token/revoke-accessor", { accessor });
  }
}

test("a user logs in in the namespace of their team, and finds its secrets and no others", {
  skip,
}, async () => {
  const hers = await place.anotherPage();
  await hers.goto(`${address}/ui/?namespace=team-a`);
  await enter(hers, "ann");
  await hers.getByRole("link", { name: /notes/ }).first().click();
  await hers.getByRole("link", { name: "app/" }).waitFor();
  assert.equal(await hers.getByText("team-a", { exact: true }).count(), 1);
  assert.deepEqual(await axeFindings(hers), []);
  await hers.close();
});

test("a tab stays in its namespace when a user logs in to another one beside it", { skip }, async () => {
  const tabs = await page().context().browser()?.newContext();
  assert.ok(tabs);
  const [first, second, hers] = [await tabs.newPage(), await tabs.newPage(), await tabs.newPage()];
  await hers.goto(`${address}/ui/?namespace=team-a`);
  await first.goto(`${address}/ui/`);
  await first.getByLabel(/^Stay logged in/).check();
  await logIn(first, "root");
  await second.goto(`${address}/ui/`);
  await second.getByRole("navigation", { name: "Areas" }).waitFor();
  await hers.getByLabel(/^Stay logged in/).check();
  await enter(hers, "ann");
  const asked = second.waitForRequest(/\/internal\/ui\/mounts$/);
  await second.getByRole("link", { name: "Secrets", exact: true }).click();
  assert.equal((await asked).url(), `${address}/v1/sys/internal/ui/mounts`);
  await tabs.close();
});

test("an address leads a colleague to the same secret", { skip }, async () => {
  const hers = await place.anotherPage();
  await hers.goto(`${address}/ui/?namespace=team-a`);
  await enter(hers, "ann");
  await hers.getByRole("link", { name: /notes/ }).first().click();
  await hers.getByRole("link", { name: "app/" }).click();
  const link = hers.getByRole("link", { name: "wifi" });
  assert.match((await link.getAttribute("href")) ?? "", /namespace=team-a/);
  await link.click();
  await press("Show password", hers);
  const his = await place.anotherPage();
  await his.goto(hers.url());
  await enter(his, "adam");
  await press("Show password", his);
  await shown("rosebud", his);
  await Promise.all([hers.close(), his.close()]);
});

test("a namespace administrator is offered no cluster-wide action", { skip }, async () => {
  const his = await place.anotherPage();
  const rejected: string[] = [];
  his.on("response", (response) => {
    if (response.status() === 403) rejected.push(response.url());
  });
  await his.goto(`${address}/ui/cluster/?namespace=team-a`);
  await enter(his, "adam");
  await shown(/concern the whole cluster/, his);
  assert.equal(await his.getByRole("button", { name: "Download a snapshot" }).count(), 0);
  assert.equal(await his.getByRole("link", { name: /^Audit/ }).count(), 0);
  await open("cluster/ending/", his);
  await shown(/^No certificate expires/, his);
  assert.deepEqual(rejected, []);
  // This policy comes from Vault, which has no "scan".
  await open("cluster/leases/", his);
  for (const folder of ["auth/", "staff/", "login/", "adam/"])
    await his.getByRole("link", { name: folder, exact: true }).click();
  await his.getByRole("checkbox").nth(1).waitFor();
  await his.close();
});

test("a user with a login of the root namespace finds their team, and the buttons that she may use there", {
  skip,
}, async () => {
  const hers = await place.anotherPage();
  // What was opened lately is written down after two seconds, which could notice the end first.
  await hers.route("**/sys/internal/ui/bookmarks", (route) => route.fulfill({ json: { data: {} } }));
  await hers.goto(`${address}/ui/`);
  await enter(hers, "tina");
  await hers.getByRole("navigation", { name: "Namespaces" }).getByRole("link", { name: "team-a" }).click();
  await hers.getByRole("link", { name: /notes/ }).first().waitFor();
  await open("secrets/notes/app/wifi", hers);
  await press("Show password", hers);
  await press("Share once", hers);
  await panel("Share once", hers).getByRole("button", { name: "Create the link" }).waitFor();
  await panel("Metadata", hers).waitFor();
  assert.equal(await hers.getByRole("button", { name: /^(Edit|Change|Delete)/ }).count(), 0);
  await hers.getByLabel(/^Account of/).click();
  const renewal = hers.waitForResponse(/renew-self$/);
  await press("Renew the session", hers);
  assert.equal((await renewal).status(), 200);
  await hers.keyboard.press("Escape");
  await endSessionOf("office-tina");
  await hers.getByLabel("Folders above").getByText("app").click();
  await hers.getByRole("heading", { name: "Your session has expired" }).waitFor();
  // Her login is not in the team's namespace, and the screen stays there.
  await enter(hers, "tina");
  await hers.getByRole("link", { name: "wifi" }).waitFor();
  assert.equal(new URL(hers.url()).searchParams.get("namespace"), "team-a");
  await hers.close();
});

test("a login at a provider also works with the address that Vault's page had", { skip }, async () => {
  await put("team-a/sys/auth/company", { type: "oidc", config: { listing_visibility: "unauth" } });
  const hers = await place.anotherPage();
  const asked: string[] = [];
  await hers.route("**/v1/team-a/auth/company/oidc/auth_url", (route) => {
    const { redirect_uri } = route.request().postDataJSON();
    asked.push(redirect_uri);
    const auth_url = redirect_uri.endsWith("?namespace=team-a") ? `${address}/ui/icon.svg?state=s` : "";
    return route.fulfill({ json: { data: { auth_url } } });
  });
  await hers.goto(`${address}/ui/?namespace=team-a`);
  await press("company", hers);
  await press("Log in", hers);
  await hers.getByRole("link", { name: "Open the window again" }).waitFor();
  const callback = `${address}/ui/vault/auth/company/oidc/callback`;
  assert.deepEqual(asked, [callback, `${callback}?namespace=team-a`]);
  await hers.close();
});

test("an administrator makes a namespace, goes to others by the header, and deletes it", {
  skip,
}, async () => {
  await page().goto(`${address}/ui/access/namespaces/`);
  await logIn(page(), "root");
  await press("New namespace");
  await panel("New namespace").getByLabel("Name").fill("team-b");
  await press("Create", panel("New namespace"));
  await shown("No secrets engine is enabled yet. Enable one to store your first secret.");
  await shown("team-b");
  // They would lead to the revocation of the root token.
  assert.equal(await page().getByText("First steps").count(), 0);
  const choose = async (name: string): Promise<void> => {
    await page()
      .getByLabel(/^Namespace: /)
      .click();
    await page().getByRole("navigation", { name: "Namespace" }).getByText(name, { exact: true }).click();
  };
  await choose("team-a");
  await page().getByRole("link", { name: /notes/ }).first().waitFor();
  await choose("root");
  await page()
    .getByRole("link", { name: /secret\// })
    .waitFor();
  assert.equal(await page().getByRole("link", { name: /notes/ }).count(), 0);
  // A list of all namespaces stays, a name in it may not be there.
  await open("policies/default");
  await choose("team-a");
  await page().waitForURL(/\/ui\/policies\/\?namespace=team-a$/);
  await choose("root");
  await page().waitForURL(/\/ui\/policies\/$/);
  await open("access/namespaces/");
  await page().getByRole("button", { name: "Delete: team-b/" }).waitFor();
  assert.deepEqual(await axeFindings(page()), []);
  await press("Delete: team-b/");
  await page().getByLabel("Type team-b/ to confirm").fill("team-b/");
  const deleted = page().waitForResponse(
    (response) => response.request().method() === "DELETE" && response.url().endsWith("/team-b"),
  );
  await agree("Delete");
  await deleted;
  assert.notEqual((await root.get("/v1/team-b/sys/mounts")).status, 200);
});

test("a namespace that is not there is not opened, and the page stays as it is", { skip }, async () => {
  for (let number = 1; number < 9; number++) await put(`sys/namespaces/team-${number}`, {});
  await page().goto(`${address}/ui/policies/`);
  await logIn(page(), "root");
  const menu = page().getByLabel(/^Namespace: /);
  await menu.click();
  const filter = page().getByRole("searchbox", { name: "Namespaces" });
  await filter.fill("nowhere");
  await filter.press("Enter");
  assert.equal(await filter.inputValue(), "nowhere");
  await filter.fill("team-7");
  await filter.press("Enter");
  await page().waitForURL(/\/ui\/policies\/\?namespace=team-7$/);
});

test("a locked namespace shows the reason and keeps the session", { skip }, async () => {
  await put("sys/namespaces/frozen", {});
  await put("sys/namespaces/api-lock/lock/frozen", {});
  await page().goto(`${address}/ui/access/namespaces/`);
  await logIn(page(), "root");
  await page().getByRole("main").getByRole("link", { name: "frozen/" }).click();
  await shown(/has locked the API of the namespace/);
  assert.equal(
    await page()
      .getByLabel(/^Account of/)
      .count(),
    1,
  );
});

test("a denial of a cluster-wide path offers no access request in a namespace", { skip }, async () => {
  const his = await place.anotherPage();
  await his.goto(`${address}/ui/cluster/audit/?namespace=team-a`);
  await enter(his, "adam");
  await shown(/do not allow “read” at sys\/audit/, his);
  assert.equal(await his.getByRole("button", { name: "Request access" }).count(), 0);
  await his.close();
});

test("a child namespace does not offer its user's password as the own one", { skip }, async () => {
  await put("sys/namespaces/team-c", {});
  await put("team-c/sys/auth/office", { type: "userpass" });
  await put("sys/policies/acl/team-c", { policy: `path "team-c/*" { capabilities = ${EVERYTHING} }` });
  await put("auth/office/users/cleo", { password: "cleo-1234", token_policies: ["team-c"] });
  const { json } = await put("auth/office/login/cleo", { password: "cleo-1234" });
  const tab = await place.anotherPage();
  await tab.goto(`${address}/ui/access/auth/office/?namespace=team-c`);
  await logIn(tab, json.auth.client_token);
  await shown("All other API paths", tab);
  await tab.getByLabel(/^Account of/).click();
  assert.equal(await tab.getByRole("link", { name: "Change my password" }).count(), 0);
  await tab.close();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
