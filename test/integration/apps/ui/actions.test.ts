// Operators use the page on a working day: one browser, one server, from its first key to its seal.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { handsOn, labelled, openWithClock } from "#test/browser/hands.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { newKeeper } from "#test/pgp-keeper.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { until } from "#test/until.ts";

const skip = withoutBrowser;
const server = skip ? undefined : await ServerProcess.start({ tls: false, config: "ui = true" });
const browser = skip ? undefined : await startBrowser();
const context = await browser?.newContext({ permissions: ["clipboard-read", "clipboard-write"] });
const complaints: string[] = [];
let client: HttpClient | undefined;
let unsealKey = "";
after(async () => {
  client?.[Symbol.dispose]();
  await browser?.close();
  await server?.[Symbol.asyncDispose]();
});

async function openPage(path: string): Promise<Page> {
  assert.ok(context && server);
  return openWithClock(context, `${server.address}/ui/${path}`, complaints);
}

const opened = skip ? undefined : await openPage("");

function page(): Page {
  return opened ?? assert.fail("no browser");
}

function root(): HttpClient {
  return client ?? assert.fail("the cluster has not begun");
}

const { agree, choose, chooseFile, downloadedBy, fill, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, data: object): Promise<HttpResponse["json"]> {
  const response = (await root().put(`/v1/${path}`, data)).expect(200, 204);
  return response.status === 200 ? response.json : undefined;
}

async function data(path: string): Promise<HttpResponse["json"]> {
  return (await root().get(`/v1/${path}`)).expect(200).json.data;
}

async function leads(): Promise<boolean> {
  return (await root().get("/v1/sys/leader")).json.is_self === true;
}

async function comes(what: string, isThere: () => Promise<boolean>): Promise<void> {
  await until(what, async () => (await isThere()) || undefined, 60_000);
}

test("a cluster is begun whose key is encrypted to its keeper, who opens it", { skip }, async () => {
  await fill(page(), { "Key shares": "1", "Key threshold": "1" });
  const keeper = await newKeeper();
  await page().getByText("Encrypt the keys with PGP").click();
  await page().getByLabel("PGP keys of the key holders").fill(keeper.publicKey);
  await page().getByText("Migrate from Vault").click();
  await page().getByText("coffer import old.snap").waitFor();
  await press("Initialize the cluster");
  const keys = JSON.parse(await downloadedBy(() => press("Download as a file")));
  await page().getByLabel("I have stored the keys").check();
  await press("Continue");
  await page()
    .getByText(/^Continue/)
    .click();
  unsealKey = await keeper.decrypt(keys.keys_base64[0]);
  await page().getByLabel("Unseal key").fill(unsealKey);
  await press("Enter the key");
  await logIn(page(), keys.root_token);
  client = new HttpClient({ address: server?.address ?? "" }).with({ token: keys.root_token });
  await put("sys/mounts/secret", { type: "kv", options: { version: "2" } });
  await put("sys/mounts/old", { type: "kv" });
  await put("sys/mounts/transit", { type: "transit" });
  await put("sys/mounts/pki", { type: "pki" });
});

test("versions are deleted, brought back and destroyed", { skip }, async () => {
  for (const color of ["red", "green", "blue"]) await put("secret/data/app/web", { data: { color } });
  await open("secrets/secret/app/web");
  await shown(", by root", panel("Versions"));
  await press("Compare: Version 3");
  await shown("From version 2 to 3");
  await page().getByLabel("before", { exact: true }).selectOption("Version 1");
  await page().getByLabel("after", { exact: true }).selectOption("Version 2");
  await shown("From version 1 to 2");
  await press("Delete: Version 3");
  await agree("Delete");
  await shown("This version is deleted.");
  await press("Undelete: Version 3");
  await press("Show color");
  await shown("blue");
  await page().getByLabel("Delete / Destroy: Version 1").click();
  await press("Delete: Version 1");
  await agree("Delete");
  await page().getByRole("button", { name: "Undelete: Version 1" }).waitFor();
  await press("Destroy: Version 1");
  await agree("Destroy");
  await shown("destroyed", panel("Versions"));
  const { versions } = await data("secret/metadata/app/web");
  assert.deepEqual(
    [versions[1].destroyed, versions[3].destroyed, versions[3].deletion_time],
    [true, false, ""],
  );
});

test("a secret gets words of its owners, and a limit of versions", { skip }, async () => {
  await open("secrets/secret/app/web");
  const details = panel("Metadata");
  await press("Change", details);
  await fill(details, { Name: "owner", Value: "ann", "Versions to keep": "17" });
  await details.getByLabel("Delete versions after").fill("soon");
  await press("Save", details);
  await details.getByRole("alert").waitFor();
  await details.getByLabel("Delete versions after").fill("30d");
  await press("Save", details);
  await shown("owner: ann", details);
  const { custom_metadata, max_versions, delete_version_after } = await data("secret/metadata/app/web");
  assert.deepEqual([custom_metadata, max_versions, delete_version_after], [{ owner: "ann" }, 17, "720h0m0s"]);
});

async function transfer(how: "Copy" | "Move", to: string): Promise<void> {
  await choose("Copy or move…");
  await page().getByLabel("New path").fill(to);
  await press(how, panel("Copy or move…"));
  if (how === "Move") await agree("Move");
}

test("secrets and folders are copied and moved, and nothing is lost or overwritten", { skip }, async () => {
  await put("secret/data/app/gone", { data: { was: "here" } });
  (await root().delete("/v1/secret/data/app/gone")).expect(204);
  await put("secret/data/there", { data: { stays: "as it is" } });
  await open("secrets/secret/app/web");
  await transfer("Copy", "secret/there");
  await shown(/there exists already/);
  await press("Cancel", panel("Copy or move…"));
  await transfer("Move", "secret/new/site");
  await page().getByRole("heading", { level: 1, name: "site" }).waitFor();
  await shown("owner: ann");
  assert.equal((await data("secret/data/new/site")).data.color, "blue");
  (await root().get("/v1/secret/metadata/app/web")).expect(404);
  await open("secrets/secret/new/");
  await page().getByRole("link", { name: "site" }).waitFor();
  await transfer("Copy", "old/shop");
  await page().getByRole("heading", { level: 1, name: "shop/" }).waitFor();
  await page().getByRole("link", { name: "site" }).waitFor();
  assert.deepEqual(await data("old/shop/site"), { color: "blue" });
  await open("secrets/secret/app/");
  await page().getByRole("link", { name: "gone" }).waitFor();
  await transfer("Move", "secret/later/");
  await shown("Deleted secrets stay where they are: app/gone");
  (await root().get("/v1/secret/metadata/app/gone")).expect(200);
});

test("secrets leave and come as .env and JSON", { skip }, async () => {
  await put("secret/data/files/one", { data: { user: "app", words: 'a "b" $c' } });
  await open("secrets/secret/files/one");
  await page().getByRole("button", { name: "Show user" }).waitFor();
  const env = await downloadedBy(() => choose("Download as .env"));
  assert.equal(env, `user=app\nwords='a "b" $c'\n`);
  const json = await downloadedBy(() => choose("Download as JSON"));
  assert.deepEqual(JSON.parse(json), { user: "app", words: 'a "b" $c' });
  await press("Edit");
  await chooseFile("Import .env or JSON", { name: "more.env", text: "export PORT=5432\nuser='other'\n" });
  await press("Save");
  await page().getByRole("button", { name: "Show PORT" }).waitFor();
  assert.deepEqual((await data("secret/data/files/one")).data, {
    user: "other",
    words: 'a "b" $c',
    PORT: "5432",
  });
  await open("secrets/secret/files/");
  await page().getByRole("link", { name: "one" }).waitFor();
  const all = await downloadedBy(() => choose("Export all as JSON"));
  await open("secrets/secret/copies/");
  await shown("Nothing is here yet.");
  await choose("Import from a file…");
  await chooseFile("Choose a file", { name: "all.json", text: "[1]" });
  await page().getByRole("alert").waitFor();
  await chooseFile("Choose a file", { name: "all.json", text: all });
  await press("Import 1");
  await page().getByRole("link", { name: "one" }).waitFor();
  assert.equal((await data("secret/data/copies/one")).data.PORT, "5432");
});

test("a user without read access can write; the session is renewed and the clipboard cleared", {
  skip,
}, async () => {
  const policy = 'path "secret/data/drop/*" { capabilities = ["create", "update"] }';
  await put("sys/policies/acl/drop", { policy });
  const { auth } = await put("auth/token/create", { policies: ["drop"], ttl: "1h" });
  await put("secret/data/drop/box", { data: { a: "1" } });
  const hers = await openPage("secrets/secret/drop/box");
  await logIn(hers, auth.client_token);
  await shown(/You can still replace its values/, hers);
  await press("Edit", hers);
  await fill(hers, { Name: "b", Value: "2" });
  await press("Save", hers);
  await press("Save", hers.getByRole("dialog"));
  await shown("Saved.", hers);
  assert.deepEqual((await data("secret/data/drop/box")).data, { b: "2" });
  await open("secrets/secret/drop/", hers);
  await press("New secret", hers);
  await fill(hers, { Path: "new", Name: "c", Value: "3" });
  await press("Save", hers);
  await hers.getByRole("heading", { level: 1, name: "new" }).waitFor();
  assert.deepEqual((await data("secret/data/drop/new")).data, { c: "3" });
  const renewedBy = async (action: () => Promise<void>): Promise<void> => {
    const renewal = hers.waitForResponse(/renew-self$/);
    await action();
    assert.equal((await renewal).status(), 200);
  };
  await hers.getByLabel(/^Account of/).click();
  await renewedBy(() => press("Renew the session", hers));
  await press("Copy Token", hers);
  await hers.bringToFront();
  const clipboard = (): Promise<string> => hers.evaluate("navigator.clipboard.readText()");
  await comes("the token is copied", async () => (await clipboard()) === auth.client_token);
  await hers.clock.fastForward("01:01");
  await comes("the clipboard is empty", async () => (await clipboard()).trim() === "");
  await hers.close();
});

test("transit encrypts, decrypts, signs and verifies manually", { skip }, async () => {
  await put("transit/keys/box", {});
  await put("transit/keys/pen", { type: "ed25519" });
  const byHand = panel("Try this key");
  const result = byHand.locator(".masked .value");
  const act = async (deed: string, field: string, text: string): Promise<void> => {
    await press(deed, byHand.getByRole("group"));
    await labelled(byHand, field).fill(text);
    await press(deed, byHand.locator("form"));
  };
  await open("secrets/transit/keys/box");
  await act("Encrypt", "Text", "grüße 😀");
  assert.match(await result.innerText(), /^vault:v1:/);
  await act("Decrypt", "Ciphertext", "nonsense");
  await byHand.getByRole("alert").waitFor();
  await act("Encrypt", "Text", "grüße 😀");
  assert.match(await result.innerText(), /^vault:v1:/);
  await press("Decrypt", byHand.getByRole("group"));
  await press("Decrypt", byHand.locator("form"));
  await press("Show Result", byHand);
  assert.equal(await result.innerText(), "grüße 😀");
  const settings = panel("Settings");
  await press("Change", settings);
  await settings.getByLabel("Allow deletion").check();
  await press("Save", settings);
  await shown("Saved.", settings);
  assert.equal((await data("transit/keys/box")).deletion_allowed, true);
  await open("secrets/transit/keys/pen");
  await page().getByRole("heading", { level: 1, name: "pen" }).waitFor();
  await act("Sign", "Text", "a contract");
  const signature = await result.innerText();
  await press("Verify", byHand.getByRole("group"));
  await byHand.getByLabel("Signature or HMAC").fill(signature);
  await act("Verify", "Text", "a contract");
  await byHand.getByText("Valid", { exact: true }).waitFor();
  await act("Verify", "Text", "another contract");
  await byHand.getByText("Not valid").waitFor();
});

test("a secret is wrapped and opened once; random bytes and hashes are made", { skip }, async () => {
  await open("tools/");
  const [share, unwrap] = [panel("Share once"), panel("Unwrap")];
  await fill(share, { Name: "pin", Value: "4711" });
  await press("Create the link", share);
  await press("Show Wrapping token", share);
  const token = await share.locator(".masked .value").innerText();
  await unwrap.getByLabel("Wrapping token").fill(token);
  await press("Look up", unwrap);
  await shown(/Created by sys\/wrapping\/wrap/, unwrap);
  await press("Unwrap", unwrap);
  await press("Show pin", unwrap);
  await shown("4711", unwrap);
  await unwrap.getByLabel("Wrapping token").fill(token);
  await press("Unwrap", unwrap);
  await unwrap.getByRole("alert").waitFor();
  const [random, hash] = [panel("Random bytes"), panel("Hash")];
  await random.getByLabel("Bytes").fill("8");
  await random.getByLabel("Format").selectOption("hex");
  await press("Generate", random);
  await press("Show Result", random);
  assert.match(await random.locator(".masked .value").innerText(), /^[0-9a-f]{16}$/);
  await hash.getByLabel("Text").fill("abc");
  await press("Hash", hash);
  await shown(/^ba7816bf8f01cfea/, hash);
});

test("a token is made, looked up, renewed and revoked", { skip }, async () => {
  await open("access/tokens");
  await press("New token");
  const [fresh, found] = [panel("New token"), panel("Look up a token")];
  await fresh.getByLabel("Display name").fill("ci");
  await press("Create", fresh);
  await press("Show Token", fresh);
  const token = await fresh.locator(".masked .value").innerText();
  await found.getByLabel("Token or accessor").fill(token);
  await press("Look up", found);
  await shown("token-ci", found);
  await press("Renew", found);
  await shown("Last renewed", found);
  await press("Revoke", found);
  await agree("Revoke");
  await found.getByText("token-ci").waitFor({ state: "hidden" });
  (await root().with({ token }).get("/v1/auth/token/lookup-self")).expect(403);
});

test("a lease is looked at and revoked", { skip }, async () => {
  await put("pki/root/generate/internal", { common_name: "example.org", key_type: "ec" });
  await put("pki/roles/web", { allow_any_name: true, generate_lease: true, key_type: "ec" });
  const { lease_id } = await put("pki/issue/web", { common_name: "a.example.org", ttl: "1h" });
  await open("cluster/leases/");
  await page().getByRole("link", { name: "pki/", exact: true }).click();
  await page()
    .getByRole("link", { name: lease_id.split("/").at(-1) })
    .click();
  await shown("Expires");
  await press("Revoke");
  await agree("Revoke");
  await shown("There are no leases here.");
  (await root().put("/v1/sys/leases/lookup", { lease_id })).expect(400, 403, 404);
});

test("an audit device is enabled and disabled", { skip }, async () => {
  const file = join(server?.folder ?? "", "audit.log");
  await open("cluster/audit/");
  await shown(/No audit device is enabled/);
  const fresh = panel("Enable an audit device");
  await fresh.getByLabel("File path").fill(join(server?.folder ?? "", "server.hcl", "no-folder.log"));
  await press("Enable", fresh);
  await fresh.getByRole("alert").waitFor();
  await fresh.getByLabel("File path").fill(file);
  await press("Enable", fresh);
  await press("Disable: file/");
  assert.ok(existsSync(file));
  await agree("Disable");
  await shown(/No audit device is enabled/);
});

test("a snapshot is saved and restored", { skip }, async () => {
  await put("secret/data/kept", { data: { at: "first" } });
  await open("cluster/");
  const snapshots = panel("Snapshots");
  const file = await downloadedBy(() => press("Download a snapshot", snapshots));
  await put("secret/data/kept", { data: { at: "last" } });
  await chooseFile("Restore a snapshot", { name: "bad.snap", text: "nonsense" });
  await agree("Restore");
  await snapshots.getByRole("alert").waitFor();
  await chooseFile("Restore a snapshot", { name: "good.snap", text: file });
  await agree("Restore");
  await shown("The snapshot was restored", snapshots);
  assert.equal((await data("secret/data/kept")).data.at, "first");
});

test("the node steps down, is sealed, and opened again", { skip }, async () => {
  await open("cluster/");
  await page().locator("[data-node]").getByText("leader").waitFor();
  await choose("Step down");
  const steppedDown = page().waitForResponse(/step-down$/);
  await agree("Step down");
  assert.equal((await steppedDown).status(), 204);
  await comes("it leads again", leads);
  await choose("Seal this node");
  await agree("Seal this node");
  await shown("This node is sealed.");
  await page().getByLabel("Unseal key").fill(unsealKey);
  await press("Enter the key");
  await page().getByText("This node is sealed.").waitFor({ state: "hidden" });
  await comes("it leads again", leads);
  await open("secrets/secret/kept");
  await press("Show at");
  await shown("first");
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
