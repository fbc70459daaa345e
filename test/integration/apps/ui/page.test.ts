// The server's responses for /ui/, and the actions of users with a browser there.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { axeFindings } from "#test/browser/axe.ts";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { Slapd, slapdMissing } from "#test/ldap/slapd.ts";
import { CLIENT, TestProvider } from "#test/oidc/test-provider.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { ServerProcess } from "#test/server/server-process.ts";

const skip = withoutBrowser;
const server = await ServerProcess.start({ dev: ["-dev-root-token-id=root"] });
const root = new HttpClient({ address: server.address }).with({ token: "root" });
const browser = skip ? undefined : await startBrowser();
const complaints: string[] = [];
after(async () => {
  await browser?.close();
  root[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
});

async function openPage(path = "", colorScheme: "light" | "dark" = "light"): Promise<Page> {
  assert.ok(browser);
  const page = await browser.newPage({ colorScheme });
  page.setDefaultTimeout(60_000);
  page.on("pageerror", (error) => complaints.push(error.message));
  page.on("console", (message) => {
    // The browser itself notes answers such as 404.
    if (!message.text().startsWith("Failed to load resource")) complaints.push(message.text());
  });
  await page.goto(`${server.address}/ui/${path}`);
  return page;
}

async function logIn(page: Page, token = "root", keeps = false): Promise<void> {
  await page.getByRole("button", { name: "Token" }).click();
  if (keeps) await page.getByLabel("Stay logged in after a reload").check();
  await page.getByLabel("Token", { exact: true }).fill(token);
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("navigation", { name: "Areas" }).waitFor();
}

function put(path: string, data: object): Promise<unknown> {
  return root.put(`/v1/${path}`, data).then((response) => assert.ok(response.status < 300, response.text));
}

test("values are hidden until they are asked for; a change can be compared and taken back", {
  skip,
}, async () => {
  await put("secret/data/app/db", { data: { user: "app", port: 5432 } });
  const page = await openPage("secrets/secret/app/db");
  await logIn(page);
  await page.getByRole("button", { name: "Show port" }).waitFor();
  assert.equal(await page.getByText("5432").count(), 0);
  await page.getByRole("button", { name: "Show port" }).click();
  await page.getByText("5432").waitFor();
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("Value", { exact: true }).fill("other");
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("button", { name: "Compare: Version 1" }).click();
  await page.getByText("user changed").waitFor();
  await page.getByRole("button", { name: "Restore: Version 1" }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Restore" }).click();
  await page.getByText("Version 3,").waitFor();
  const { json } = (await root.get("/v1/secret/data/app/db")).expect(200);
  assert.deepEqual(json.data.data, { user: "app", port: 5432 });
  await page.close();
});

test("a user sees only their own paths, even without list; an expired session loses no input", {
  skip,
}, async () => {
  const policy = 'path "secret/data/ann/*" { capabilities = ["create", "read", "update"] }';
  await put("sys/policies/acl/ann", { policy });
  await put("sys/auth/userpass", { type: "userpass" });
  await put("sys/auth/userpass/tune", { listing_visibility: "unauth", description: "Staff" });
  await put("auth/userpass/users/ann", { password: "correct-horse", token_policies: "ann" });
  await put("secret/data/ann/mail", { data: { password: "old" } });
  const page = await openPage("secrets/secret/");
  // What was opened lately is written down after two seconds, which could notice the end first.
  await page.route("**/sys/internal/ui/bookmarks", (route) => route.fulfill({ json: { data: {} } }));
  const enter = async (): Promise<void> => {
    await page.getByLabel("Username").fill("ann");
    await page.getByLabel("Password", { exact: true }).fill("correct-horse");
    await page.getByRole("button", { name: "Log in" }).click();
  };
  await enter();
  await page.getByRole("link", { name: "ann/" }).waitFor();
  assert.equal(await page.getByRole("link", { name: "app/" }).count(), 0);
  await page.goto(`${server.address}/ui/secrets/secret/ann/mail`);
  await enter();
  await page.getByRole("button", { name: "Edit" }).click();
  await page.getByLabel("Value", { exact: true }).fill("typed for an hour");
  const { json } = (await root.get("/v1/auth/token/accessors?list=true")).expect(200);
  for (const accessor of json.data.keys) {
    const { json: token } = await root.put("/v1/auth/token/lookup-accessor", { accessor });
    if (token.data.display_name === "userpass-ann") await put("auth/token/revoke-accessor", { accessor });
  }
  await page.getByRole("button", { name: "Save" }).click();
  await page.getByRole("heading", { name: "Your session has expired" }).waitFor();
  assert.equal(await page.getByLabel("Username").inputValue(), "ann");
  await enter();
  await page.getByRole("button", { name: "Edit" }).waitFor();
  assert.equal((await root.get("/v1/secret/data/ann/mail")).json.data.data.password, "typed for an hour");
  await page.close();
});

test("tabs share a session: its renewal, its end, and the next log-in", { skip }, async () => {
  await put("auth/token/roles/tabs", { allowed_entity_aliases: "tabs" });
  const create = () => root.put("/v1/auth/token/create/tabs", { ttl: "1h", entity_alias: "tabs" });
  const { json } = (await create()).expect(200);
  const context = await (browser ?? assert.fail("no browser")).newContext();
  context.setDefaultTimeout(60_000);
  const first = await context.newPage();
  await first.goto(`${server.address}/ui/`);
  await logIn(first, json.auth.client_token, true);
  await first.getByLabel(/^Account of/).click();
  await first.getByLabel("Lock after inactivity of").selectOption("Never");
  const second = await context.newPage();
  await second.clock.install();
  await second.goto(`${server.address}/ui/secrets/secret/`);
  await second.getByRole("button", { name: "New secret" }).click();
  await second.getByLabel("Path").fill("typed");
  const ended = second.getByRole("heading", { name: "Your session has expired" });
  // By what this tab knew the token is at its end; the server knows better.
  const lookedUp = second.waitForResponse(/lookup-self$/);
  await second.clock.fastForward("01:00:05");
  assert.equal((await lookedUp).status(), 200);
  assert.equal(await ended.count(), 0);
  await put("auth/token/revoke", { token: json.auth.client_token });
  await second.clock.fastForward("01:00:05");
  await ended.waitFor();
  // A dialog may stand before the links already.
  await first.evaluate('history.pushState(null, "", "/ui/policies/"); dispatchEvent(new Event("popstate"))');
  await first.getByRole("heading", { name: "Your session has expired" }).waitFor();
  await logIn(first, (await create()).expect(200).json.auth.client_token, true);
  await ended.waitFor({ state: "hidden" });
  assert.equal(await second.getByLabel("Path").inputValue(), "typed");
  await context.close();
});

test("a folder of many secrets comes in pages, and its filter looks through all of them", {
  skip,
}, async () => {
  const names = Array.from({ length: 12_000 }, (_, at) => `service-${String(at).padStart(5, "0")}`);
  const page = await openPage();
  let asked = 0;
  // Writing them would take longer than the whole test.
  await page.route("**/v1/secret/metadata/many/?*", (route) => {
    asked++;
    const { searchParams } = new URL(route.request().url());
    const from = names.indexOf(searchParams.get("after") ?? "") + 1;
    const keys = names.slice(from, from + Number(searchParams.get("limit")));
    return route.fulfill({ json: { data: { keys } } });
  });
  await logIn(page);
  await page.evaluate(
    'history.pushState(null, "", "/ui/secrets/secret/many/"); dispatchEvent(new Event("popstate"))',
  );
  await page.getByRole("link", { name: "service-00000" }).focus();
  assert.equal(asked, 1);
  assert.ok((await page.locator(".long li").count()) < 100);
  await page.keyboard.press("End");
  await page.getByRole("link", { name: "service-04999" }).and(page.locator(":focus")).waitFor();
  await page.keyboard.press("ArrowDown");
  await page.getByRole("link", { name: "service-05000" }).waitFor();
  assert.equal(asked, 2);
  await page.getByLabel("Filter this list").fill("11999");
  await page.getByText("Names found: 1 of 12,000").waitFor();
  assert.equal(asked, 3);
  await page.close();
});

const PEOPLE = "ou=people,dc=example,dc=org";
const LEE = `dn: uid=lee,${PEOPLE}\nobjectClass: inetOrgPerson\nuid: lee\ncn: lee\nsn: lee\nuserPassword: lee-pw\n`;

test("a user of a directory logs in under Other, and sees what their policies name", {
  skip: skip || slapdMissing(),
}, async () => {
  await using slapd = await Slapd.start(
    `dn: ${PEOPLE}\nobjectClass: organizationalUnit\nou: people\n\n${LEE}`,
  );
  await put("sys/auth/ldap", { type: "ldap" });
  await put("auth/ldap/config", { url: slapd.url, userdn: PEOPLE, userattr: "uid" });
  await put("sys/policies/acl/lee", { policy: 'path "secret/data/lee/car" { capabilities = ["read"] }' });
  await put("auth/ldap/users/lee", { policies: "lee" });
  const page = await openPage("secrets/secret/");
  await page.getByRole("button", { name: "Other" }).click();
  await page.locator("select").selectOption("ldap");
  await page.getByLabel("Username").fill("lee");
  await page.getByLabel("Password", { exact: true }).fill("lee-pw");
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("link", { name: "lee/" }).waitFor();
  assert.equal(await page.locator(".long li").count(), 1);
  await page.close();
});

test("a user logs in at an OpenID provider, in a window of its own", { skip }, async () => {
  const callback = `${server.address}/ui/vault/auth/oidc/oidc/callback`;
  await using provider = await TestProvider.start({ redirectUris: [callback] });
  await put("sys/auth/oidc", {
    type: "oidc",
    description: "Company",
    config: { listing_visibility: "unauth" },
  });
  const config = { ...CLIENT, oidc_discovery_url: provider.url, default_role: "web" };
  await put("auth/oidc/config", config);
  await put("auth/oidc/role/web", { user_claim: "sub", allowed_redirect_uris: [callback] });
  const page = await openPage();
  await page.getByRole("button", { name: "Company" }).click();
  const opening = page.context().waitForEvent("page");
  await page.getByRole("button", { name: "Log in" }).click();
  const there = await opening;
  await there.locator("[name=login]").fill("eve");
  await there.locator("[name=password]").fill("any");
  await there.locator("[type=submit]").click();
  await there.getByRole("button", { name: "Continue" }).click();
  await page.locator(".account .name").getByText("eve").waitFor();
  await page.close();
});

const HOSTILE = [
  "<img src=x onerror=alert(1)>",
  "</script><script>alert(1)</script>",
  "javascript:alert(1)",
  "{{7*7}} ${7*7}",
  "'\"><svg onload=alert(1)>",
  "__proto__",
  "\u202etxt.exe",
  "&lt;b&gt;",
];

test("D4, CVE-2023-2121: text of users stays text on every screen, whatever it is", { skip }, async () => {
  const random = seededRandom(23);
  const word = (): string => HOSTILE[random.below(HOSTILE.length)] ?? "";
  const names = HOSTILE.map((name) => encodeURIComponent(name.replaceAll("/", "|").replaceAll("\\", "|")));
  for (const name of names) {
    await put(`secret/data/hostile/${name}`, { data: Object.fromEntries([[word(), word()]]) });
    await put(`secret/metadata/hostile/${name}`, {
      custom_metadata: { owner: word().replace("\u202e", "") },
    });
  }
  const page = await openPage("secrets/secret/hostile/");
  let dialogs = 0;
  page.on("dialog", (dialog) => {
    dialogs++;
    void dialog.dismiss();
  });
  await logIn(page);
  for (const name of names) {
    const shown = decodeURIComponent(name);
    await page.getByRole("link", { name: shown, exact: true }).click();
    await page.getByRole("heading", { level: 1, name: shown, exact: true }).waitFor();
    await page.getByLabel("Show values").check();
    await page.keyboard.press("/");
    await page.keyboard.type("hostile");
    await page.locator(".found [role=option]").first().waitFor();
    await page.goBack();
  }
  const [name = ""] = HOSTILE;
  await put("identity/entity", { name, metadata: { [name]: name } });
  await page.evaluate(
    `history.pushState(null, "", "/ui/access/identity/entity/name/"); dispatchEvent(new Event("popstate"))`,
  );
  await page.getByRole("link", { name, exact: true }).click();
  await page.getByRole("heading", { level: 1, name, exact: true }).waitFor();
  const foreign = "document.querySelectorAll('main img, main script, main svg[onload], .found img').length";
  assert.deepEqual([dialogs, await page.evaluate(foreign)], [0, 0]);
  await page.close();
});

const SCREENS = [
  ...[
    "",
    "secrets/",
    "secrets/secret/",
    "secrets/secret/app/db",
    "secrets/transit/",
    "secrets/transit/keys/",
  ],
  ...[
    "secrets/transit/keys/first",
    "secrets/transit/encrypt/",
    "access/",
    "access/tokens",
    "access/namespaces/",
    "access/identity/",
    "access/identity/oidc/",
    "access/identity/entity/name/",
    "access/identity/group/name/staff",
    "access/auth/userpass/",
  ],
  ...["access/auth/userpass/users/ann", "policies/", "policies/ann", "tools/", "tools/api/sys/"],
  ...["cluster/", "cluster/audit/", "cluster/leases/"],
];

/** Elements that a user with a phone would have to scroll sideways. The policy editor does not wrap lines. */
const TOO_WIDE = `[document.documentElement, ...document.querySelectorAll("main .wide-table, main pre:not(.code-area *)")]
  .filter((one) => one.scrollWidth > one.clientWidth)
  .map((one) => one.className || one.tagName)`;

test("axe finds nothing on any screen, light or dark, and all of them are as narrow as a phone", {
  skip,
}, async () => {
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/first", {});
  await put("identity/group", { name: "staff" });
  for (const scheme of ["light", "dark"] as const) {
    // The other theme differs in colours alone.
    const rules = scheme === "light" ? undefined : ["color-contrast"];
    const page = await openPage("", scheme);
    if (scheme === "dark") await page.setViewportSize({ width: 390, height: 800 });
    await page.getByRole("button", { name: "Log in" }).waitFor();
    assert.deepEqual(await axeFindings(page, rules), [], `log-in ${scheme}`);
    await logIn(page);
    for (const screen of SCREENS) {
      await page.evaluate(
        `history.pushState(null, "", "/ui/${screen}"); dispatchEvent(new Event("popstate"))`,
      );
      await page.locator("h1").waitFor();
      await page.locator(".waiting").waitFor({ state: "detached" });
      assert.deepEqual(await axeFindings(page, rules), [], `${screen} ${scheme}`);
      if (scheme === "dark") assert.deepEqual(await page.evaluate(TOO_WIDE), [], screen);
    }
    await page.close();
  }
});

test("no script failed, and the browser rejected nothing", { skip }, () => {
  assert.deepEqual(complaints, []);
});

const MAX_BYTES = 200_000;

function get(path: string, headers: Record<string, string> = {}): Promise<Response> {
  return fetch(server.address + path, { headers, redirect: "manual" });
}

test("browsers and health checks that ask for no path of the API are led to the page", async () => {
  for (const path of ["/", "/ui", "/favicon.ico", "/v2/x"]) {
    const asking = await get(path, { Accept: "*/*" });
    assert.deepEqual([asking.status, asking.headers.get("location")], [307, "/ui/"], path);
  }
  const writing = await fetch(`${server.address}/secret/a`, { method: "POST", body: "{}" });
  assert.deepEqual([writing.status, await writing.text()], [404, '{"errors":[]}\n']);
});

test("an address within the page gets the page, which may run its own script and nothing else", async () => {
  const page = await get("/ui/secrets/secret/app/db");
  assert.match(await page.text(), /<script type="module" src="\/ui\/page\.js">/);
  const policy = page.headers.get("content-security-policy") ?? "";
  for (const rule of ["default-src 'none'", "script-src 'self'", "require-trusted-types-for 'script'"])
    assert.ok(policy.includes(rule), rule);
  assert.doesNotMatch(policy, /unsafe|\*|data:/);
  assert.equal(page.headers.get("x-content-type-options"), "nosniff");
});

test("operators add headers to the page, and none of them opens it to other scripts", async () => {
  await put("sys/config/ui/headers/Strict-Transport-Security", { values: ["max-age=60"] });
  await put("sys/config/ui/headers/Content-Security-Policy", { values: ["script-src *; default-src *"] });
  const { headers } = await get("/ui/");
  assert.equal(headers.get("strict-transport-security"), "max-age=60");
  const [own = "", added] = headers.get("content-security-policy")?.split(", ") ?? [];
  assert.match(own, /^default-src 'none'; script-src 'self';/);
  assert.equal(added, "script-src *; default-src *");
  (await root.delete("/v1/sys/config/ui/headers/Content-Security-Policy")).expect(204);
});

test("a file that the browser has is not sent again, and all files are small", async () => {
  let bytes = 0;
  for (const name of ["", "page.js", "uplot.js", "style.css", "icon.svg"]) {
    const first = await get(`/ui/${name}`, { "Accept-Encoding": "gzip" });
    assert.equal(first.headers.get("content-encoding"), "gzip");
    bytes += Number(first.headers.get("content-length"));
    await first.arrayBuffer();
    const again = await get(`/ui/${name}`, { "If-None-Match": first.headers.get("etag") ?? "" });
    assert.equal(again.status, 304, name);
  }
  assert.ok(bytes > 0 && bytes <= MAX_BYTES, `${bytes} bytes`);
});

test("nothing can be written there", async () => {
  const response = await fetch(`${server.address}/ui/page.js`, { method: "PUT", body: "x" });
  assert.equal(response.status, 405);
});
