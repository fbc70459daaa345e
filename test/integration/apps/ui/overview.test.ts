// What an operator looks after: the first steps of a cluster, and whatever ends or gets old.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { startServerWithPage } from "#test/browser/server-with-page.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await startServerWithPage();
const { address, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { fill, logIn, open, panel, press, row, shown } = handsOn(page);

async function put(path: string, body: object): Promise<void> {
  (await root.put(`/v1/${path}`, body)).expect(200, 204);
}

test("certificates, dated secrets and logins at other servers stand on one screen", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki" });
  await put("pki/root/generate/internal", { common_name: "Example Root", key_type: "ec" });
  await put("pki/roles/web", { allow_any_name: true, key_type: "ec" });
  await put("pki/issue/web", { common_name: "www.example.org", ttl: "48h" });
  await put("secret/data/shop/bank", { data: { pin: "4711" } });
  await put("secret/metadata/shop/bank", {
    custom_metadata: { last_rotated: "2020-01-01", owner: "payments", expires: "2125-02-01" },
  });
  await put("sys/mounts/aws", { type: "aws" });
  await put("aws/config/root", { access_key: "AKIAEXAMPLE0000000", secret_key: "abc" });
  await page().goto(`${address}/ui/cluster/ending/`);
  await logIn(page(), "root");
  await row(/www\.example\.org Certificate web in 2 days/, panel("Upcoming"));
  await row(/secret\/shop\/bank Secret payments Feb 1, 2125/, panel("Upcoming"));
  await row(/aws\//, panel("Passwords, keys and tokens by age"));
  assert.deepEqual(await axeFindings(page()), []);
});

test("a deleted secret has no row, and a date in expires_at is in UTC", { skip }, async () => {
  for (const name of ["kept", "retired"]) {
    await put(`secret/data/dated/${name}`, { data: { a: "1" } });
    await put(`secret/metadata/dated/${name}`, { custom_metadata: { expires_at: "2020-01-01" } });
  }
  (await root.delete("/v1/secret/data/dated/retired")).expect(204);
  await open("tools/");
  await open("cluster/ending/");
  // Shown after the scan of all secrets.
  await row(/secret\/shop\/bank/, panel("Upcoming"));
  assert.deepEqual(await panel("Overdue").getByRole("link").allInnerTexts(), ["secret/dated/kept"]);
  assert.equal(await panel("Overdue").locator("time").getAttribute("datetime"), "2020-01-01T23:59:59Z");
});

test("Home shows an expired secret that its scan does not reach", { skip }, async () => {
  await page().route("**/v1/sys/internal/ui/secrets?changed_since*", (route) =>
    route.fulfill({ json: { data: { mounts: {}, next: "more" } } }),
  );
  await page().goto(`${address}/ui/`);
  await logIn(page(), "root");
  await row(/secret\/dated\/kept/, panel("Overdue"));
  await page().unroute("**/v1/sys/internal/ui/secrets?changed_since*");
});

test("all secrets are searched for dates, with progress", { skip }, async () => {
  const PAGES = 12;
  const last = Promise.withResolvers<void>();
  await page().route("**/v1/sys/internal/ui/secrets*", async (route) => {
    const query = new URL(route.request().url()).searchParams;
    const indexed = { keys: ["indexed"], custom_metadata: { indexed: { expires_at: "2125-01-01" } } };
    if (query.has("expiring")) return route.fulfill({ json: { data: { mounts: { "secret/": indexed } } } });
    const at = Number(query.get("after") ?? 0);
    const keys = Array.from({ length: 2000 }, (_, key) => `${at}-${key}`);
    const isLast = at === PAGES - 1;
    if (isLast) await last.promise;
    const custom_metadata = isLast ? { [`${at}-7`]: { rotate: "2125-02-01" } } : {};
    const next = isLast ? {} : { next: String(at + 1) };
    await route.fulfill({ json: { data: { mounts: { "secret/": { keys, custom_metadata } }, ...next } } });
  });
  await open("tools/");
  await open("cluster/ending/");
  const ends = panel("Upcoming");
  await ends.getByRole("link", { name: "www.example.org" }).waitFor();
  await shown(/Secrets checked for a date: 2\d,000 so far/);
  await ends.getByRole("link", { name: "secret/indexed" }).waitFor();
  last.resolve();
  await ends.getByRole("link", { name: `secret/${PAGES - 1}-7` }).waitFor();
  await page().getByText("so far").waitFor({ state: "hidden" });
  await page().unroute("**/v1/sys/internal/ui/secrets*");
});

test("the command line runs vault commands on any screen", { skip }, async () => {
  await open("policies/");
  await page().getByText("Command line", { exact: true }).click();
  const line = page().getByRole("textbox", { name: "Command" });
  const type = async (text: string): Promise<void> => {
    await line.fill(text);
    await page().keyboard.press("Enter");
  };
  const log = page().getByRole("log");
  await type("vault write secret/metadata/shop/till max_versions=3");
  await shown("Done.", log);
  await type("list secret/metadata/shop");
  await shown(/^till$/m, log);
  await type("read -field=pin secret/data/shop/bank");
  await shown("4711", log);
  await type("vault kv get -mount=secret shop/bank");
  await log.getByRole("button", { name: "Show pin", pressed: false }).waitFor();
  await type("help secret/data/shop/bank");
  await shown("The value of a secret.", log);
  await type("remove everything");
  await shown("There is no command “remove” here.");
  await page().keyboard.press("ArrowUp");
  assert.equal(await line.inputValue(), "help secret/data/shop/bank");
  assert.deepEqual(await axeFindings(page()), []);
});

test("the command line keeps what is typed while a command runs", { skip }, async () => {
  const line = page().getByRole("textbox", { name: "Command" });
  const isTyped = Promise.withResolvers<void>();
  await page().route("**/v1/secret/metadata/dated*", (route) => isTyped.promise.then(() => route.continue()));
  await line.fill("list secret/metadata/dated");
  await page().keyboard.press("Enter");
  await line.fill("read secret/");
  isTyped.resolve();
  await shown(/^kept$/m, page().getByRole("log"));
  assert.equal(await line.inputValue(), "read secret/");
});

test("the API explorer hides the values of secrets at first, and loads the description of their mount only", {
  skip,
}, async () => {
  const described: string[] = [];
  page().on("request", (request) => {
    if (/openapi|help=/.test(request.url())) described.push(request.url().slice(address.length));
  });
  await open("tools/api/secret/data/shop/bank");
  await page().getByRole("button", { name: "Show data" }).waitFor();
  const value = panel("Settings").getByText('"pin": "4711"');
  assert.equal(await value.count(), 0);
  await press("Show data");
  await value.waitFor();
  assert.deepEqual(described, ["/v1/secret/?help=1"]);
});

test("the users who use the cluster are counted", { skip }, async () => {
  await put("sys/auth/staff", { type: "userpass", config: { listing_visibility: "unauth" } });
  await put("auth/staff/users/kim", { password: "kim-1234" });
  const { auth } = (await root.put("/v1/auth/staff/login/kim", { password: "kim-1234" })).expect(200).json;
  (await root.with({ token: auth.client_token }).get("/v1/auth/token/lookup-self")).expect(200);
  const isCounted = async (): Promise<true | undefined> =>
    (await root.get("/v1/sys/internal/counters/activity")).status === 200 || undefined;
  await until("her request is counted", isCounted, 60_000);
  await open("cluster/clients/");
  await panel("Clients").getByRole("row").nth(1).getByText("1", { exact: true }).first().waitFor();
});

test("a page that was loaded before other nodes joined says how to go on with them", { skip }, async () => {
  const hers = await place.anotherPage();
  await hers.clock.install();
  let members: readonly string[] = [];
  await hers.route("**/ui/nodes.json", (route) => route.fulfill({ json: { nodes: members, members } }));
  await hers.goto(`${address}/ui/policies/`);
  await logIn(hers, "root");
  const reload = hers.getByRole("button", { name: "Reload the page" });
  assert.equal(await reload.count(), 0);
  members = ["http://127.0.0.2:8200"];
  await hers.clock.runFor(12_000);
  await reload.click();
  await reload.waitFor({ state: "detached" });
  await hers.getByRole("heading", { name: "Policies" }).waitFor();
  members = ["http://127.0.0.2:8200", "http://127.0.0.3:8200"];
  await hers.clock.runFor(12_000);
  await reload.waitFor();
  await hers.route("**/v1/**", (route) => route.abort());
  await hers.clock.runFor(5000);
  const other = hers.getByRole("alert").getByRole("link");
  await other.waitFor();
  assert.deepEqual(await other.allTextContents(), ["http://127.0.0.3:8200"]);
  await hers.close();
});

test("a node that will join says so, and not that its leader is away", { skip }, async () => {
  // It responds, but lets no page of a stranger read that.
  const leader = createServer((_, response) => response.end("{}")).listen(0, "127.0.0.1");
  await once(leader, "listening");
  const nodes = [`http://127.0.0.1:${(leader.address() as AddressInfo).port}`, "http://127.0.0.1:1"];
  // In truth the page's own node names them when it is loaded.
  await using context = await page().context().browser()?.newContext({ bypassCSP: true });
  const joining = (await context?.newPage()) ?? assert.fail("no browser");
  await joining.route("**/ui/nodes.json", (route) => route.fulfill({ json: { nodes } }));
  const state = { initialized: true, sealed: true, t: 2, n: 3, progress: 0 };
  await joining.route(`${address}/v1/sys/seal-status`, (route) => route.fulfill({ json: state }));
  await joining.goto(`${address}/ui/`);
  const told = joining.getByRole("list", { name: "Nodes" }).locator(".tag");
  await told.getByText("no access until this node joins").waitFor();
  assert.deepEqual((await told.allTextContents()).sort(), [
    "no access until this node joins",
    "not reachable from here",
    "sealed",
  ]);
  leader.close();
});

/** The nodes as a user with these policies sees them. */
async function openAs(policies: readonly string[]): Promise<Page> {
  const { auth } = (await root.put("/v1/auth/token/create", { policies })).expect(200).json;
  const theirs = await place.anotherPage();
  await theirs.goto(`${address}/ui/cluster/`);
  await logIn(theirs, auth.client_token);
  return theirs;
}

test("a user who may only save snapshots sees no other button", { skip }, async () => {
  const policy = 'path "sys/storage/raft/*" { capabilities = ["read"] }';
  await put("sys/policies/acl/saver", { policy });
  const hers = await openAs(["saver"]);
  await hers.getByRole("button", { name: "Download a snapshot" }).waitFor();
  assert.equal(await hers.getByLabel("More actions").isVisible(), false);
  for (const name of [/^Seal/, /^Restore/]) assert.equal(await hers.getByRole("button", { name }).count(), 0);
  await hers.close();
});

test("a user without access to the nodes sees why they are hidden, without an alert", {
  skip,
}, async () => {
  const hers = await openAs(["default"]);
  await hers.getByRole("status").getByText("Your policies do not allow").waitFor();
  assert.equal(await hers.getByRole("alert").count(), 0);
  assert.equal(await hers.getByRole("region", { name: "Snapshots" }).count(), 0);
  await hers.close();
});

test("the first steps are hidden if the token list may omit root tokens", { skip }, async () => {
  const tab = await place.anotherPage();
  const keys = Array.from({ length: 1000 }, (_, at) => `accessor${at}`);
  await tab.route("**/auth/token/accessors?*", (route) => route.fulfill({ json: { data: { keys } } }));
  await tab.goto(`${address}/ui/`);
  const listed = tab.waitForResponse(/auth.token.accessors/);
  await logIn(tab, "root");
  await listed;
  await tab.getByText("Waiting for approval").waitFor();
  await tab.getByLabel(/^Account of/).click();
  assert.equal(await tab.locator(".first-steps").count(), 0);
  await tab.close();
});

test("the first steps count only an administrator who can log in", { skip }, async () => {
  // An empty group is not an administrator.
  await put("sys/policies/acl/owner", { policy: 'path "*" { capabilities = ["update"] }' });
  await put("identity/group", { name: "owners", policies: "owner" });
  // Neither is an entity that cannot log in.
  await put("identity/entity", { name: "no-alias", policies: "owner" });
  const { id } = (await root.put("/v1/identity/entity", { name: "no-user", policies: "owner" })).data;
  const { accessor } = (await root.get("/v1/sys/auth/staff")).data;
  await put("identity/entity-alias", { name: "gone", canonical_id: id, mount_accessor: accessor });
  const fresh = await place.anotherPage();
  await fresh.goto(`${address}/ui/`);
  await logIn(fresh, "root");
  await fresh.getByText("First steps").waitFor();
  assert.equal(await fresh.locator("li.done", { hasText: "Create an administrator" }).count(), 0);
  await fresh.close();
  await open("");
  const steps = page().locator(".first-steps");
  // Kim can log in, but may not look after the cluster.
  await fill(steps, { Username: "ann", Password: "ann-1234" });
  await press("Create the user", steps);
  await steps.locator("li.done", { hasText: "Create an administrator" }).waitFor();
  assert.deepEqual(await axeFindings(page()), []);
  // Revoking its parent would leave the remaining root tokens valid.
  const child = await place.anotherPage();
  await child.goto(`${address}/ui/`);
  await logIn(child, (await root.put("/v1/auth/token/create", {})).expect(200).json.auth.client_token);
  await child.getByText("Log in as the administrator first").waitFor();
  await child.close();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
