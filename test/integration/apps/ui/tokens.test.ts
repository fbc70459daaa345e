// Tokens and leases as users think of them: whose, since when, until when.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const place = await openNamespace("tokens");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, logIn, open, panel, press, row, shown } = handsOn(page);

async function put(path: string, body: object): Promise<HttpResponse["json"]> {
  const response = (await root.put(`/v1/${path}`, body)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

test("tokens and leases tell whose they are and when they end, and several are revoked at once", {
  skip,
}, async () => {
  await put("sys/mounts/pki", { type: "pki" });
  await put("pki/root/generate/internal", { common_name: "example.org", key_type: "ec" });
  await put("pki/roles/web", { allow_any_name: true, generate_lease: true, key_type: "ec" });
  await page().goto(at("access/"));
  await logIn(page(), "root");
  await put("sys/auth/staff", { type: "userpass" });
  await put("auth/staff/users/ann", { password: "ann-1234", token_policies: ["default"], token_ttl: "20h" });
  const { auth } = await put("auth/staff/login/ann", { password: "ann-1234" });
  for (const name of ["first", "second"]) await put("auth/token/create", { display_name: name, ttl: "1h" });
  await open("access/tokens");
  const tokens = panel("Active tokens");
  await row(/ann staff\/ default.* in 20 hours/, tokens);
  assert.deepEqual(await axeFindings(page()), []);
  assert.deepEqual(await tokens.locator("a.code").allTextContents(), ["ann", "first", "second"]);
  await tokens.getByLabel(/^Filter/).fill("auth/token/create");
  await tokens.getByLabel("Choose all that are shown").check();
  await press("Revoke 2", tokens);
  await shown(/first \(\S+\)\s+second \(/, page().getByRole("dialog"));
  await agree("Revoke");
  await shown("No name matches.", tokens);
  // Keyboard users continue from here.
  await tokens.locator("input[type=search]:focus").waitFor();
  await tokens.getByLabel(/^Filter/).fill("");
  await tokens.getByRole("link", { name: /^ann/ }).click();
  await shown("staff-ann", panel("Look up a token"));
  const hers = root.with({ token: auth.client_token });
  const hersToo = await place.anotherPage();
  await hersToo.goto(at(""));
  await logIn(hersToo, auth.client_token);
  assert.deepEqual(await axeFindings(hersToo), []);
  await hersToo.close();
  await put("sys/policies/acl/default", { policy: 'path "pki/issue/web" { capabilities = ["update"] }' });
  (await hers.put("/v1/pki/issue/web", { common_name: "b.example.org", ttl: "10h" })).expect(200);
  await open("cluster/leases/");
  await row(/pki.issue.web.*staff-ann.*in 10 hours/);
});

test("tokens sort by any column, and the filter finds policies and roles", { skip }, async () => {
  await put("auth/token/roles/deploy", { allowed_policies: "releases" });
  const { auth } = await put("auth/token/create/deploy", { display_name: "zed", ttl: "1h" });
  await open("access/tokens");
  const tokens = panel("Active tokens");
  const names = () => tokens.locator("a.code").allTextContents();
  await press("Expires", tokens);
  await tokens.locator("[aria-sort=ascending]").waitFor();
  assert.deepEqual(await names(), ["zed", "ann"]);
  await tokens.getByLabel(/^Filter/).fill("releases deploy");
  await tokens.getByRole("link", { name: "ann" }).waitFor({ state: "detached" });
  assert.deepEqual(await names(), ["zed"]);
  await put("auth/token/revoke", { token: auth.client_token });
  await open("access/");
});

test("a list that could not be loaded again at once has each token once afterwards", { skip }, async () => {
  await put("auth/token/create", { display_name: "third", ttl: "1h" });
  await open("access/tokens");
  const tokens = panel("Active tokens");
  await tokens.getByLabel("Choose third").check();
  let failures = 0;
  await page().route("**/auth/token/accessors?*", (route) =>
    failures++ === 0
      ? route.fulfill({ status: 503, json: { errors: ["Vault is sealed"] } })
      : route.fallback(),
  );
  await press("Revoke 1", tokens);
  await agree("Revoke");
  const failed = tokens.getByText("Available as soon as a node is unsealed.");
  await failed.waitFor();
  await failed.waitFor({ state: "detached" });
  assert.deepEqual(await tokens.locator("a.code").allTextContents(), ["ann"]);
});

test("when one token cannot be revoked, the list says so, and goes on with no others", { skip }, async () => {
  const count = 20;
  for (let number = 0; number < count; number++)
    await put("auth/token/create", { display_name: `old-${number}`, ttl: "1h" });
  await open("access/");
  await open("access/tokens");
  const tokens = panel("Active tokens");
  await tokens.getByLabel(/^Filter/).fill("old-");
  await tokens.getByLabel("Choose all that are shown").check();
  let asked = 0;
  await page().route("**/auth/token/revoke-accessor", (route) =>
    asked++ === 0
      ? route.fulfill({ status: 400, json: { errors: ["not today"] } })
      : route.fulfill({ status: 204 }),
  );
  await press(`Revoke ${count}`, tokens);
  await agree("Revoke");
  await shown("not today", tokens);
  // The list has been loaded again by then.
  await open("access/");
  await page().getByRole("heading", { level: 1, name: "Access" }).waitFor();
  await page().unroute("**/auth/token/revoke-accessor");
  assert.ok(asked < count, `${asked} were asked for`);
});

test("an administrator sees all leases, although the default policy has a rule for their prefix", {
  skip,
}, async () => {
  const own = 'path "sys/leases/lookup" { capabilities = ["update"] }';
  await put("sys/policies/acl/default", { policy: own });
  await put("sys/policies/acl/all", {
    policy: 'path "*" { capabilities = ["read", "update", "list", "scan", "sudo"] }',
  });
  const { auth } = await put("auth/token/create", { policies: ["all"] });
  const other = await place.anotherPage();
  await other.goto(at("cluster/leases/"));
  await logIn(other, auth.client_token);
  await row(/pki.issue.web.*staff-ann/, other);
  await other.close();
});

test("on a phone the last use of a token can be read, too", { skip }, async () => {
  const phone = await place.anotherPage();
  await phone.setViewportSize({ width: 390, height: 760 });
  // The server writes uses down every five minutes.
  await phone.route("**/auth/token/accessors?*", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    const used = { last_use_time: new Date(Date.now() - 36_000_000).toISOString() };
    for (const info of Object.values<object>(json.data.key_info)) Object.assign(info, used);
    await route.fulfill({ response, json });
  });
  await phone.goto(at("access/tokens"));
  await logIn(phone, "root");
  await row(/Last used 10 hours ago/, phone);
  const cut = `[...document.querySelectorAll(".data td")]
    .filter((one) => one.scrollHeight > one.clientHeight + 1 || one.scrollWidth > one.clientWidth + 1)
    .map((one) => one.textContent)`;
  assert.deepEqual(await phone.evaluate(cut), []);
  await phone.close();
});

test("metadata that a token's creator chose is not its role", { skip }, async () => {
  const { auth } = await put("auth/token/create", { meta: { role_name: "ci", role: "ci" } });
  const { data } = (await root.get("/v1/auth/token/accessors?list=true&detailed=true")).expect(200);
  assert.equal(data.key_info[auth.accessor].role, "");
});

test("a list that ends with a full page is filtered, and short words do not match accessors", {
  skip,
}, async () => {
  const keys = Array.from({ length: 1000 }, (_, at) => `xCi${1000 + at}`);
  const info = keys.map((key, at) => [
    key,
    { display_name: at === 0 ? "ci" : "web", path: "auth/token/create" },
  ]);
  const other = await place.anotherPage();
  await other.route("**/auth/token/accessors?*", (route) =>
    route.request().url().includes("after=")
      ? route.fulfill({ status: 404, json: { errors: [] } })
      : route.fulfill({ json: { data: { keys, key_info: Object.fromEntries(info) } } }),
  );
  await other.goto(at("access/tokens"));
  await logIn(other, "root");
  const tokens = panel("Active tokens", other);
  await tokens.getByLabel(/^Filter/).fill("ci");
  await tokens.getByPlaceholder("Filter names (1,000)").waitFor();
  assert.deepEqual(await tokens.locator("a.code").allTextContents(), ["ci"]);
  await tokens.getByLabel(/^Filter/).fill("xCi1500");
  await row(/web token/, tokens);
  await other.close();
});

test("on a phone the tab of the current page is in view", { skip }, async () => {
  const phone = await place.anotherPage();
  await phone.setViewportSize({ width: 375, height: 740 });
  await phone.goto(at("access/namespaces/"));
  await logIn(phone, "root");
  const isInView = 'document.querySelector(".pages [aria-current]")?.getBoundingClientRect().right <= 375';
  await until("the tab is in view", async () => (await phone.evaluate(isInView)) || undefined);
  await phone.close();
});

test("a use limit is not dropped from a batch token", { skip }, async () => {
  await page().goto(at("access/tokens"));
  await logIn(page(), "root");
  await press("New token");
  const form = panel("New token");
  await form.getByLabel("Uses", { exact: true }).fill("1");
  await form.getByLabel("Type", { exact: true }).selectOption("batch");
  await press("Create", form);
  await shown('batch tokens cannot have "num_uses" set', form);
});

test("a selection that includes the own token is revoked completely", { skip }, async () => {
  await put("sys/policies/acl/revoker", {
    policy: 'path "auth/token/*" { capabilities = ["read", "list", "update", "sudo"] }',
  });
  const create = async (display_name: string): Promise<string> =>
    (await put("auth/token/create", { display_name, policies: ["revoker"] })).auth.client_token;
  const own = await create("bulk-a");
  const others = await Promise.all(Array.from({ length: 20 }, () => create("bulk-b")));
  const tab = await place.anotherPage();
  await tab.goto(at("access/tokens"));
  await logIn(tab, own);
  const tokens = panel("Active tokens", tab);
  await tokens.getByLabel(/^Filter/).fill("bulk-");
  await tokens.getByLabel("Choose all that are shown").check();
  await press("Revoke 21", tokens);
  await press("Revoke", tab.getByRole("dialog"));
  await tab.getByRole("heading", { name: "Your session has expired" }).waitFor();
  for (const token of others) (await root.put("/v1/auth/token/lookup", { token })).expect(403);
  await tab.close();
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
