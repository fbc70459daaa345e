// Tuning a mount sends only the changed settings.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";

const skip = withoutBrowser;
const place = await openNamespace("mounts");
const { at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, fill, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, body: object): Promise<void> {
  (await root.put(`/v1/${path}`, body)).expect(200, 204);
}

async function data(path: string): Promise<HttpResponse["json"]> {
  return (await root.get(`/v1/${path}`)).expect(200).json.data;
}

test("a mount gets other settings, and is disabled", { skip }, async () => {
  await put("sys/mounts/old", { type: "kv" });
  await page().goto(at("secrets/old/"));
  await logIn(page(), "root");
  await choose("Settings of this mount");
  const settings = panel("Settings of this mount");
  assert.equal(await settings.getByLabel("Default lease TTL").inputValue(), "32d");
  await fill(settings, { Description: "Left over", "Default lease TTL": "nonsense" });
  await press("Save", settings);
  await settings.getByRole("alert").waitFor();
  await settings.getByLabel("Default lease TTL").fill("2h");
  await press("Save", settings);
  await shown("Saved.", settings);
  const tuned = await data("sys/mounts/old/tune");
  assert.deepEqual([tuned.description, tuned.default_lease_ttl], ["Left over", 7200]);
  // Nobody has changed the other lifetime: it still follows the server's default.
  const config = async () => (await data("sys/mounts"))["old/"].config;
  assert.deepEqual([(await config()).default_lease_ttl, (await config()).max_lease_ttl], [7200, 0]);
  await settings.getByLabel("Default lease TTL").fill("");
  await press("Save", settings);
  await shown("Saved.", settings);
  assert.equal((await config()).default_lease_ttl, 0);
  await press("Disable", settings);
  // So much would be lost that a slip is not enough.
  const question = page().getByRole("dialog");
  await question.getByLabel("Type old/ to confirm").fill("old");
  assert.ok(await question.getByRole("button", { name: "Disable" }).isDisabled());
  await question.getByLabel("Type old/ to confirm").fill("old/");
  await agree("Disable");
  await page().getByRole("link", { name: "secret/" }).waitFor();
  assert.equal(await page().getByRole("link", { name: "old/" }).count(), 0);
});

test("a mount of secrets says how many versions it keeps", { skip }, async () => {
  await open("secrets/secret/");
  await choose("Settings of this mount");
  const settings = panel("Settings of this mount");
  await fill(settings, { "Versions to keep": "3", "Delete versions after": "30d" });
  await press("Save", settings);
  await shown("destroys its versions beyond the limit");
  await press("Save", page().getByRole("dialog"));
  await shown("Saved.", settings);
  const { max_versions, delete_version_after } = await data("secret/config");
  assert.deepEqual([max_versions, delete_version_after], [3, "720h0m0s"]);
  assert.equal((await data("sys/mounts"))["secret/"].config.max_lease_ttl, 0);
});

async function runCommand(command: string): Promise<void> {
  const line = page().getByRole("textbox", { name: "Command" });
  if (!(await line.isVisible())) await page().getByText("Command line", { exact: true }).click();
  await line.fill(command);
  await line.press("Enter");
}

test("shell commands omit the values that were typed in the command line", { skip }, async () => {
  await open("tools/");
  await runCommand("write cubbyhole/aws secret_key=hunter2");
  await page().getByText("Requests of this page").click();
  assert.doesNotMatch(await page().getByText("vault write cubbyhole/aws").innerText(), /hunter2/);
});

test("a token that was looked up is masked", { skip }, async () => {
  const { auth } = (await root.put("/v1/auth/token/create", {})).expect(200).json;
  await runCommand(`write auth/token/lookup token=${auth.client_token}`);
  await shown(auth.accessor);
  assert.equal(await page().getByText(auth.client_token).count(), 0);
});

async function wrapped(values: object): Promise<string> {
  const response = await fetch(`${place.address}/v1/sys/wrapping/wrap`, {
    method: "POST",
    headers: { "X-Vault-Token": "root", "X-Vault-Wrap-TTL": "5m" },
    body: JSON.stringify(values),
  });
  const { wrap_info }: HttpResponse["json"] = await response.json();
  return wrap_info.token;
}

test("the command line masks unwrapped values", { skip }, async () => {
  await runCommand(`write sys/wrapping/unwrap token=${await wrapped({ wifi: "hunter2" })}`);
  await shown("wifi");
  assert.equal(await page().getByText("hunter2").count(), 0);
});

test("a new template of a broker service replaces its hosts", { skip }, async () => {
  await put("sys/mounts/broker", { type: "broker" });
  await put("broker/services/api", { template: "github", source: "secret/data/api" });
  await open("tools/");
  await page().reload();
  await logIn(page(), "root");
  await open("secrets/broker/services/api");
  await press("Change");
  await page().getByRole("combobox", { name: "Template", exact: true }).selectOption("openai");
  await press("Save");
  await shown("Saved.");
  assert.deepEqual((await data("broker/services/api")).hosts, ["api.openai.com"]);
});

test("an unchanged save in the API explorer keeps inherited TTLs", { skip }, async () => {
  await open("tools/api/sys/mounts/secret/tune");
  await press("Change");
  await press("Save");
  await shown("Saved.");
  assert.equal((await data("sys/mounts"))["secret/"].config.max_lease_ttl, 0);
});

test("disabling an access key does not assign its policies again", { skip }, async () => {
  await put("sys/mounts/config", { type: "config" });
  await put("config/apps/shop", {});
  await put("config/access-keys/shop/web", { policies: "reader" });
  await page().goto(at("tools/api/config/access-keys/shop/web"));
  await logIn(page(), "root");
  await press("Change");
  await page().getByRole("checkbox", { name: "Disabled" }).check();
  const saved = page().waitForRequest((one) => one.method() === "POST" && one.url().includes("access-keys"));
  await press("Save");
  assert.deepEqual((await saved).postDataJSON(), { disabled: true });
});

test("search finds the fields of key settings, write-only settings and token roles", { skip }, async () => {
  for (const type of ["transit", "rabbitmq"]) await put(`sys/mounts/${type}`, { type });
  await page().reload();
  await logIn(page(), "root");
  await page()
    .getByLabel(/^Account of/)
    .waitFor();
  for (const [field, name] of [
    ["deletion_allowed", "transit/keys/"],
    ["connection_uri", "rabbitmq/config/connection"],
    ["allowed_policies", "auth/token/roles/"],
  ] as const) {
    await page()
      .getByRole("combobox", { name: /^Search/ })
      .fill(field);
    await page().getByRole("option", { name }).waitFor();
  }
});

test("the expiry page stops loading if the certificates cannot be listed", { skip }, async () => {
  await put("sys/mounts/pki", { type: "pki" });
  const tab = await place.anotherPage();
  await tab.route("**/pki/issuers?*", (route) =>
    route.fulfill({ status: 400, json: { errors: ["rejected"] } }),
  );
  await tab.route("**/ui/secrets?*", (route) => route.fulfill({ json: { data: {} } }));
  await tab.goto(at("cluster/ending/"));
  await logIn(tab, "root");
  await tab.getByRole("alert").waitFor();
  await tab.getByText("Loading…").first().waitFor({ state: "hidden" });
  await tab.close();
});

test("a rotation that is due before the expiry makes a secret overdue", { skip }, async () => {
  await put("secret/data/late", { data: { a: "1" } });
  await put("secret/metadata/late", {
    custom_metadata: { expires_at: "2125-01-01", rotation_due: "2020-01-01" },
  });
  await open("cluster/ending/");
  await page().getByRole("table", { name: "Overdue" }).getByText("secret/late").waitFor();
});

test("the API explorer masks unwrapped values", { skip }, async () => {
  await open("tools/api/sys/wrapping/unwrap");
  await fill(page().locator("main"), { Token: await wrapped({ wifi: "unwrapped-value" }) });
  await press("Send");
  await shown("wifi", panel("Response"));
  assert.equal(await page().getByText("unwrapped-value").count(), 0);
});

test("a token with a custom ID is masked", { skip }, async () => {
  await open("tools/api/auth/token/lookup-self");
  await page().getByRole("button", { name: "Show id", exact: true }).waitFor();
});

test("the command line masks the secrets of a child namespace", { skip }, async () => {
  await put("sys/namespaces/team", {});
  await put("team/sys/mounts/kv", { type: "kv" });
  await put("team/kv/db", { team_dsn: "team-value" });
  await runCommand("read team/kv/db");
  await shown("team_dsn");
  assert.equal(await page().getByText("team-value").count(), 0);
});

test("clearing a TTL in the API explorer restores the default", { skip }, async () => {
  await put("sys/mounts/short", { type: "kv", config: { max_lease_ttl: "1h" } });
  await open("tools/api/sys/mounts/short/tune");
  await press("Change");
  await labelled(page().locator("main"), "max_lease_ttl").fill("");
  await press("Save");
  await shown("Saved.");
  assert.equal((await data("sys/mounts"))["short/"].config.max_lease_ttl, 0);
});

test("a static role shows its next rotation after its schedule is saved", { skip }, async () => {
  await put("sys/mounts/database", { type: "database" });
  const role = { db_name: "shop", username: "app", rotation_schedule: "0 0 * * *" };
  await using tab = await place.anotherPage();
  // A real static role needs a database.
  await tab.route("**/v1/**/static-roles/app", (route) => {
    if (route.request().method() === "GET") return route.fulfill({ json: { data: role } });
    Object.assign(role, route.request().postDataJSON());
    return route.fulfill({ status: 204 });
  });
  await tab.goto(at("secrets/database/static-roles/app"));
  await logIn(tab, "root");
  const form = panel("Settings", tab);
  await press("Change", form);
  await form.locator("details").evaluateAll((all) => {
    for (const one of all) one.setAttribute("open", "");
  });
  await fill(form, { rotation_schedule: "0 6 * * *" });
  await press("Save", form);
  await shown("is rotated now", tab.getByRole("dialog"));
  await press("Save", tab.getByRole("dialog"));
  await shown("Rotation schedule: 0 6 * * *", panel("Static credentials", tab));
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
