// Takes the pictures of docs/integrate/web-ui.md and the README from the running product.
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { startBrowser } from "#test/browser/browser.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";

const FOLDER = join(import.meta.dirname, "../../docs/pictures");
const QUALITY = 0.82;

const POLICY = `# What the shop may read
path "secret/data/shop/*" {
  capabilities = ["read"]
}

path "secret/metadata/shop/*" {
  capabilities = ["list", "read"]
}
`;

const SECRETS: readonly [path: string, data: object, owner: string][] = [
  ["shop/payments", { user: "shop", password: "rosebud" }, "payments"],
  ["shop/payments", { user: "shop", password: "xanadu-1941", host: "db3.example.com" }, "payments"],
  ["shop/mail", { host: "mail.example.com", password: "sled" }, "operations"],
  ["shop/search", { api_key: "0123" }, "search"],
  ["checkout/dev/stripe", { api_key: "a", currency: "usd", webhook_secret: "w" }, "checkout"],
  ["checkout/staging/stripe", { api_key: "b", currency: "usd", webhook_secret: "w" }, "checkout"],
  ["checkout/prod/stripe", { api_key: "c", currency: "usd" }, "checkout"],
  ["ci/registry", { token: "abc" }, "builds"],
];

async function fill(cluster: TestCluster): Promise<void> {
  const root = cluster.root(await cluster.leader());
  const put = async (path: string, body: object): Promise<void> =>
    void (await root.put(`/v1/${path}`, body)).expect(200, 204);
  await put("sys/mounts/secret", { type: "kv", options: { version: "2" }, description: "Of all teams" });
  await put("sys/policies/acl/shop", { policy: POLICY });
  await put("sys/mounts/transit", { type: "transit", description: "Keys of the shop" });
  for (const [path, data, owner] of SECRETS) {
    await put(`secret/data/${path}`, { data });
    await put(`secret/metadata/${path}`, { custom_metadata: { owner } });
  }
  await put("secret/metadata/shop/payments", {
    custom_metadata: { owner: "payments", expires_at: inDays(20) },
  });
  await put("secret/metadata/ci/registry", { custom_metadata: { owner: "builds", expires_at: inDays(-2) } });
  await put("sys/auth/staff", { type: "userpass", config: { listing_visibility: "unauth" } });
  for (const name of ["ann", "bob", "carol"]) {
    await put(`auth/staff/users/${name}`, {
      password: `${name}-1234`,
      token_policies: ["shop"],
      token_ttl: "8h",
    });
    await put(`auth/staff/login/${name}`, { password: `${name}-1234` });
  }
  await put("sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
  await put("pki/root/generate/internal", { common_name: "Example Root", ttl: "87600h" });
  await put("pki/roles/web", { allow_any_name: true, key_type: "ec" });
  for (const [name, ttl] of [
    ["www.example.com", "72h"],
    ["mail.example.com", "500h"],
  ])
    await put("pki/issue/web", { common_name: name, ttl });
  await put("sys/auth/ldap", { type: "ldap" });
  await put("auth/ldap/config", {
    url: "ldap://ldap.example.com",
    binddn: "cn=coffer,dc=example,dc=com",
    bindpass: "example",
    userdn: "ou=users,dc=example,dc=com",
  });
  await put("sys/mounts/aws", { type: "aws", description: "Buckets of the shop" });
  await put("aws/config/root", { access_key: "AKIAIOSFODNN7EXAMPLE", secret_key: "example" });
}

function inDays(days: number): string {
  return new Date(Date.now() + days * 86_400_000).toISOString().slice(0, "2026-12-31".length);
}

/** As WebP, which the browser itself can write: a quarter of a PNG's size. */
async function keep(browser: Browser, page: Page, name: string): Promise<void> {
  const png = (await page.screenshot()).toString("base64");
  const painter = await browser.newPage();
  const webp = await painter.evaluate<string>(`(async () => {
    const image = new Image();
    image.src = "data:image/png;base64,${png}";
    await image.decode();
    const canvas = Object.assign(document.createElement("canvas"), { width: image.width, height: image.height });
    canvas.getContext("2d").drawImage(image, 0, 0);
    return canvas.toDataURL("image/webp", ${QUALITY}).split(",")[1];
  })()`);
  await painter.close();
  writeFileSync(join(FOLDER, `${name}.webp`), Buffer.from(webp, "base64"));
}

async function open(
  browser: Browser,
  cluster: TestCluster,
  look: { colorScheme: "light" | "dark"; viewport: { width: number; height: number } },
): Promise<Page> {
  const page = await browser.newPage(look);
  page.setDefaultTimeout(TIMEOUT_MS);
  await page.goto(`${cluster.node(0).address}/ui/`);
  await page.getByRole("button", { name: "Token", exact: true }).click();
  await page.getByLabel("Token", { exact: true }).fill(cluster.rootToken);
  await page.getByLabel("Stay logged in").check();
  await page.getByRole("button", { name: "Log in" }).click();
  await page.getByRole("navigation", { name: "Areas" }).waitFor();
  return page;
}

const WIDE = { width: 1280, height: 800 };
const TIMEOUT_MS = 90_000;
const PHONE = { width: 390, height: 760 };
/** Of load for the charts. */
const LOAD_MS = 30_000;

mkdirSync(FOLDER, { recursive: true });
using logs = mkdtempDisposableSync(join(tmpdir(), "coffer-pictures-"));
await using cluster = await startCluster({ nodes: 3, config: "ui = true" });
await fill(cluster);
const browser = await startBrowser();
const page = await open(browser, cluster, { colorScheme: "light", viewport: WIDE });
const at = (path: string): Promise<unknown> => page.goto(`${cluster.node(0).address}/ui/${path}`);

await at("secrets/secret/shop/payments");
await page.getByRole("button", { name: "Compare: Version 1" }).click();
await page.locator(".comparison .check").click();
await keep(browser, page, "secret");
await page.keyboard.press("/");
await page.keyboard.type("se");
await page.locator(".found").getByText("owner: search").waitFor();
await keep(browser, page, "search");
await at("access/auth/ldap/config");
await page.getByRole("button", { name: "Change", exact: true }).click();
await page.getByLabel("StartTLS").check();
await keep(browser, page, "form");
await at("policies/shop");
await page.getByLabel("Path", { exact: true }).last().fill("secret/data/shop/mail");
await page.getByRole("button", { name: "Check" }).click();
await page.getByText("line 2").waitFor();
await page.getByText("line 2").scrollIntoViewIfNeeded();
await keep(browser, page, "policy");
await page.getByRole("button", { name: "Add a rule" }).click();
await page.keyboard.type("secret/");
await page.getByRole("option", { name: "secret/metadata/" }).waitFor();
await keep(browser, page, "suggestions");
await page.keyboard.press("Escape");
await page.getByRole("link", { name: "Cluster", exact: true }).click();
await page.getByRole("button", { name: "Leave without saving" }).click();
const root = cluster.root(cluster.node(1));
const endsAtMs = Date.now() + LOAD_MS;
while (Date.now() < endsAtMs) {
  const wave = 20 + 15 * Math.sin(Date.now() / 3000);
  await Promise.all(Array.from({ length: wave }, () => root.get("/v1/secret/data/shop/mail")));
  await Promise.all(cluster.nodes.map((node) => cluster.root(node).put("/v1/cubbyhole/load", { wave })));
  await new Promise((resolve) => setTimeout(resolve, 200));
}
await keep(browser, page, "cluster");
await at("");
await page.getByText("First steps").waitFor();
await keep(browser, page, "first-steps");
await page.locator(".first-steps > button").click();
await at("access/tokens");
await page.getByText("Active tokens").waitFor();
await page.getByRole("link", { name: /^carol/ }).waitFor();
await keep(browser, page, "tokens");
await at("cluster/ending/");
await page.getByRole("link", { name: /^aws/ }).waitFor();
await keep(browser, page, "ending");
await at("secrets/secret/checkout/");
await page.getByRole("button", { name: "Compare environments" }).click();
await page.getByRole("button", { name: "Compare", exact: true }).click();
await page.getByText("Secrets compared").waitFor();
await keep(browser, page, "environments");
await at("secrets/secret/shop/payments");
await page.getByRole("button", { name: "Share once" }).click();
await page.getByRole("button", { name: "Create the link" }).click();
const link = await page.getByRole("region", { name: "Share once" }).locator("code").first().innerText();
const guest = await browser.newPage({ colorScheme: "light", viewport: PHONE });
guest.setDefaultTimeout(TIMEOUT_MS);
await guest.goto(link);
await guest.getByRole("button", { name: "Show it now" }).waitFor();
await keep(browser, guest, "shared");
const login = await root.put("/v1/auth/staff/login/ann", { password: "ann-1234" });
const request = {
  paths: ["secret/data/checkout/prod/stripe"],
  reason: "Refunds fail since the last release",
};
const asked = await root
  .with({ token: login.json.auth.client_token })
  .put("/v1/identity/access/own", request);
await at(`access/requests/${asked.expect(200).data.id}`);
await page.getByText("In no group.").waitFor();
await keep(browser, page, "approval");
await root.put("/v1/sys/audit/file", { type: "file", options: { file_path: join(logs.path, "audit.log") } });
await root.with({ token: login.json.auth.client_token }).get("/v1/secret/data/checkout/prod/stripe");
await at("");
await page.getByRole("region", { name: "Overdue" }).waitFor();
await page.getByRole("region", { name: "Denied in the last 24 hours" }).waitFor();
await keep(browser, page, "home");
const phone = await open(browser, cluster, { colorScheme: "dark", viewport: PHONE });
await phone.goto(`${cluster.node(0).address}/ui/secrets/secret/shop/payments`);
await phone.getByText("Version 2,").waitFor();
await keep(browser, phone, "phone");
await browser.close();
