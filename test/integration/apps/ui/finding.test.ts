// Finding things among very many, and learning what to ask for where a user may not look.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Route } from "playwright-core";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const place = await openNamespace("finding");
const { anotherPage, at, complaints, page, root } = place;
after(() => place[Symbol.asyncDispose]());

const { agree, choose, logIn, open, panel, press, shown } = handsOn(page);

async function put(path: string, body: object): Promise<void> {
  (await root.put(`/v1/${path}`, body)).expect(200, 204);
}

/** Lists of the API that hold many names, which would take long to write. */
async function pretend(path: string, names: readonly string[]): Promise<void> {
  await page().route(`**/${path}?*list=true*`, (route) => route.fulfill({ json: { data: { keys: names } } }));
}

const numbered = (count: number, name: string): string[] =>
  Array.from({ length: count }, (_, at) => `${name}-${at}`);

test("an owner's keywords find a secret in a later response, past a sealed node", { skip }, async () => {
  const names = [...numbered(8000, "service"), "the-last-one"];
  let wasSealed = false;
  await page().route("**/sys/internal/ui/secrets?*after*", (route) => {
    const { searchParams } = new URL(route.request().url());
    const areOnlyNames = searchParams.has("names_only");
    if (!areOnlyNames && !wasSealed) {
      wasSealed = true;
      return route.fulfill({ status: 503, json: { errors: ["Vault is sealed"] } });
    }
    const custom_metadata = areOnlyNames ? {} : { "the-last-one": { owner: "ann" } };
    return route.fulfill({ json: { data: { mounts: { "secret/": { keys: names, custom_metadata } } } } });
  });
  await page().route("**/sys/internal/ui/secrets", async (route) => {
    const response = await (await route.fetch()).json();
    return route.fulfill({ json: { data: { ...response.data, next: "secret/a" } } });
  });
  await put("sys/mounts/plain", { type: "kv" });
  await put("plain/below/two/folders", { a: "1" });
  await page().goto(at(""));
  await logIn(page(), "root");
  await page().keyboard.press("/");
  await page().keyboard.type("owner ann");
  await page().getByRole("option", { name: "secret/the-last-one" }).waitFor();
  await page().getByLabel("Search everything").fill("two folders");
  await page().getByRole("option", { name: "plain/below/two/folders" }).waitFor();
  await page().keyboard.press("Escape");
});

test("recent items are one keystroke away, and leave no trace in the browser", { skip }, async () => {
  for (const name of ["mail", "web"]) {
    await put(`secret/data/app/${name}`, { data: { a: "1" } });
    await open(`secrets/secret/app/${name}`);
    await page().getByRole("heading", { level: 1, name }).waitFor();
  }
  await page().keyboard.press("/");
  await page().keyboard.press("Enter");
  await page().getByRole("heading", { level: 1, name: "mail" }).waitFor();
  const kept = "JSON.stringify([localStorage, sessionStorage, history.state])";
  assert.doesNotMatch(await page().evaluate(kept), /mail|web/);
});

test("screens and actions are found by the words that users and the API have for them, and used by keys", {
  skip,
}, async () => {
  const choose = async (typed: string, option: string): Promise<void> => {
    await page().keyboard.press("Control+k");
    await page().keyboard.type(typed);
    await page().getByRole("option", { name: option, selected: true }).waitFor();
    await page().keyboard.press("Enter");
  };
  await choose("mfa", "MFA");
  await page().getByRole("heading", { level: 1, name: "MFA" }).waitFor();
  await choose("create policy", "New policy");
  await page().getByRole("textbox", { name: "Name" }).and(page().locator(":focus")).waitFor();
  await page().keyboard.press("Escape");
  await open("secrets/secret/app/");
  await choose("new secret", "New secret");
  await shown("secret/app/", panel("New secret"));
  await page().keyboard.press("Escape");
  await choose("import", "Import from a file…");
  await shown("KeePass", panel("Import from a file…"));
  await open("secrets/secret/app/mail");
  await shown("Version 1");
  await choose("can read", "Who can read this?");
  await shown(/^Based on all policies/);
  await choose("edit", "Edit");
  await page().getByRole("textbox", { name: "Name" }).and(page().locator(":focus")).waitFor();
  await choose("language", "Language");
  await page().getByLabel("Language").and(page().locator(":focus")).waitFor();
  await page().keyboard.press("Escape");
  await page().keyboard.press("Control+k");
  await page().getByRole("option", { name: "Language" }).waitFor();
  await page().keyboard.press("Escape");
});

test("an action from the search applies to the current folder while that is still loading", {
  skip,
}, async () => {
  const loaded = Promise.withResolvers<void>();
  await page().route(/capabilities-self$/, async (route) => {
    if (route.request().postData()?.includes("slow/")) await loaded.promise;
    await route.continue();
  });
  await page().keyboard.press("Control+k");
  await page().keyboard.type("new secret");
  await page().getByRole("option", { name: "New secret", selected: true }).waitFor();
  await page().keyboard.press("Escape");
  await open("secrets/secret/slow/");
  await page().getByRole("heading", { level: 1, name: "slow/" }).waitFor();
  await page().keyboard.press("Control+k");
  await page().keyboard.type("new secret");
  await page().getByRole("option", { name: "New secret", selected: true }).waitFor();
  await page().keyboard.press("Enter");
  loaded.resolve();
  await shown("secret/slow/", panel("New secret"));
  await page().unrouteAll({ behavior: "wait" });
  await page().keyboard.press("Escape");
});

test("nobody is offered what she may not use", { skip }, async () => {
  const { auth } = (await root.put("/v1/auth/token/create", { policies: ["default"] })).expect(200).json;
  const hers = await anotherPage();
  await hers.goto(at("tools/"));
  await logIn(hers, auth.client_token);
  const received = hers.waitForResponse(/capabilities-self$/);
  await hers.keyboard.press("/");
  await hers.keyboard.type("policies");
  await received;
  await hers.getByText("Still loading").waitFor({ state: "hidden" });
  const offered = await hers.locator(".found [role=option]").allInnerTexts();
  assert.deepEqual(offered, ["Check access…\naction"]);
  await hers.close();
});

test("a secret that is not there can be written where it was looked for", { skip }, async () => {
  await open("secrets/secret/app/missing");
  await press("Create it");
  await page().getByLabel("Name", { exact: true }).fill("user");
  await page().getByLabel("Value", { exact: true }).fill("ann");
  await page().keyboard.press("Control+Enter");
  await shown("Version 1,");
  await press("JSON");
  assert.doesNotMatch(await panel("Values").innerText(), /ann/);
  await page().getByLabel("Show values").check();
  await shown(/"user": "ann"/);
});

test("a key of transit offers what it is good for, and gets a next version", { skip }, async () => {
  await put("sys/mounts/transit", { type: "transit" });
  await put("transit/keys/pen", { type: "ed25519" });
  await open("secrets/transit/keys/pen");
  await panel("Try this key").waitFor();
  const deeds = await panel("Try this key").getByRole("group").getByRole("button").allInnerTexts();
  assert.deepEqual(deeds, ["Sign", "Verify", "HMAC"]);
  await press("Rotate the key");
  await agree("Rotate the key");
  await page().getByRole("heading", { name: "Version 2" }).waitFor();
});

test("a search among many mounts takes one request", { skip }, async () => {
  const MOUNTS = 40;
  for (let at = 0; at < MOUNTS; at++) {
    await put(`sys/mounts/many-${at}`, { type: "kv", options: { version: "2" } });
    await put(`many-${at}/data/app/needle-${at}`, { data: { a: "1" } });
  }
  const another = await anotherPage();
  const asked: string[] = [];
  another.on("request", (request) => {
    if (/\/v1\/finding\/(many-|sys\/internal\/ui\/secrets)/.test(request.url())) asked.push(request.url());
  });
  await another.goto(at("tools/"));
  await logIn(another, "root");
  await another.keyboard.press("/");
  await another.keyboard.type(`needle-${MOUNTS - 1}`);
  await another.getByRole("option", { name: `many-${MOUNTS - 1}/app/needle-${MOUNTS - 1}` }).waitFor();
  await another.getByText("Still loading").waitFor({ state: "hidden" });
  assert.equal(asked.length, 1);
  await another.close();
  for (let at = 0; at < MOUNTS; at++) (await root.delete(`/v1/sys/mounts/many-${at}`)).expect(204);
});

test("roles and keys are a search away", { skip }, async () => {
  await open("tools/");
  await page().reload();
  await logIn(page(), "root");
  await page().keyboard.press("/");
  await page().keyboard.type("pen");
  await page().getByRole("option", { name: "transit/keys/pen" }).click();
  await page().getByRole("heading", { level: 1, name: "pen" }).waitFor();
});

test("of long lists the first part is in sight, and what follows them in reach", { skip }, async () => {
  await pretend("transit/keys", numbered(300, "key"));
  await open("secrets/transit/");
  const keys = panel("Keys");
  await keys.getByRole("link", { name: "key-9" }).waitFor();
  assert.equal(await keys.getByRole("link").count(), 10);
  await keys.getByLabel(/Filter/).fill("299");
  await keys.getByRole("link", { name: "key-299" }).waitFor();
  await keys.getByLabel(/Filter/).fill("");
  await press("Show all 300", keys);
  await keys.getByRole("link", { name: "key-10" }).first().waitFor();
  await choose("Settings of this mount");
  await panel("Settings of this mount").getByLabel("Description").waitFor();
  await pretend("sys/policies/acl", numbered(300, "team"));
  await open("policies/");
  await press("Check access…");
  await panel("Check access").waitFor();
  await page().getByPlaceholder("Filter names (300)").fill("team-299");
  await page().getByRole("link", { name: "team-299" }).waitFor();
});

test("content below a loading section waits instead of shifting", {
  skip,
}, async () => {
  const policy = "**/sys/policies/acl/default";
  const held = new Promise<Route>((resolve) => void page().route(policy, resolve));
  await open("policies/default");
  const route = await held;
  const question = panel("Check access");
  await question.waitFor({ state: "attached" });
  const changing = (): Promise<string> =>
    page().evaluate(
      "getComputedStyle(document.querySelector('main > .panel:last-of-type')).transitionProperty",
    );
  assert.equal(await changing(), "visibility");
  await route.continue();
  await panel("Text of the policy").waitFor();
  assert.equal(await changing(), "all");
  await page().unroute(policy);
});

test("a denial names the missing permission", { skip }, async () => {
  const { json } = (await root.put("/v1/auth/token/create", { policies: ["default"] })).expect(200);
  const hers = await anotherPage();
  await hers.goto(at("policies/"));
  await logIn(hers, json.auth.client_token);
  await shown("Your policies do not allow “list” at sys/policies/acl", hers);
  await hers.close();
});

test("a user who may see one folder finds its secrets by name and by the words of their owners", {
  skip,
}, async () => {
  for (const path of ["ann/mail", "bob/mail"]) {
    await put(`secret/data/${path}`, { data: { a: "1" } });
    await put(`secret/metadata/${path}`, { custom_metadata: { owner: "postmaster" } });
  }
  const policy = `path "secret/metadata/ann/*" { capabilities = ["list", "read"] }`;
  await put("sys/policies/acl/ann", { policy });
  const { json } = (await root.put("/v1/auth/token/create", { policies: ["ann"] })).expect(200);
  const hers = await anotherPage();
  await hers.goto(at(""));
  await logIn(hers, json.auth.client_token);
  await hers.keyboard.press("/");
  await hers.keyboard.type("mail");
  await hers.getByRole("option", { name: "secret/ann/mail" }).waitFor();
  await hers.keyboard.press("Control+A");
  await hers.keyboard.type("postmaster");
  await hers.getByRole("option").nth(0).getByText("owner: postmaster").waitFor();
  assert.equal(await hers.locator(".found [role=option]").count(), 1);
  await hers.close();
});

test("data that was unavailable while sealed loads automatically afterward", {
  skip,
}, async () => {
  const list = "**/secret/metadata/later/?*";
  const sealed = { status: 503, json: { errors: ["Vault is sealed"] } };
  await put("secret/data/later/one", { data: { a: "1" } });
  await page().route(list, (route) => route.fulfill(sealed));
  await open("secrets/secret/later/");
  await shown("Available as soon as a node is unsealed.");
  await page().unroute(list);
  await page().getByRole("link", { name: "one" }).waitFor();
});

test("a user who may not list a folder finds the paths in their policies, also after a failure", {
  skip,
}, async () => {
  const policy = 'path "secret/data/team/mail" { capabilities = ["read"] }';
  await put("sys/policies/acl/team", { policy });
  const { auth } = (await root.put("/v1/auth/token/create", { policies: ["team"] })).expect(200).json;
  const hers = await anotherPage();
  const acl = "**/sys/internal/ui/resultant-acl";
  await hers.route(acl, (route) => route.fulfill({ status: 500, json: { errors: ["out of order"] } }));
  await hers.goto(at("secrets/secret/team/"));
  await logIn(hers, auth.client_token);
  await shown("out of order", hers);
  await hers.unroute(acl);
  await open("tools/", hers);
  await open("secrets/secret/team/", hers);
  await hers.getByRole("link", { name: "mail" }).waitFor();
  await shown("Your policies do not allow “list” at secret/metadata/team/", hers);
  await open("secrets/secret/finance/", hers);
  await shown("Your policies do not allow “list” at secret/metadata/finance/", hers);
  await shown("There may be secrets here that you cannot see.", hers);
  assert.equal(await hers.getByText("Nothing is here yet.").count(), 0);
  await open("secrets/secret/team/web", hers);
  await shown("Your policies do not allow “read” at secret/data/team/web", hers);
  assert.equal(await hers.getByText("You can still replace its values.").count(), 0);
  await hers.close();
});

test("the back button leads back to the same place of a list, and a version has its own address", {
  skip,
}, async () => {
  for (const value of ["first", "second"]) await put("secret/data/crowd/name-990", { data: { value } });
  await page().route(/metadata.crowd.\?/, (route) =>
    route.fulfill({ json: { data: { keys: numbered(1000, "name") } } }),
  );
  await open("secrets/secret/crowd/");
  await page().getByLabel("Filter this list").fill("name-99");
  const link = page().getByRole("link", { name: "name-990" });
  await link.click();
  await page().getByRole("link", { name: "Version 1" }).click();
  await press("Show value");
  await shown("first");
  await page().reload();
  await logIn(page(), "root");
  await press("Show value");
  await shown("first");
  await page().goBack();
  await shown("Version 2,");
  await page().goBack();
  await page().getByLabel("Filter this list").fill("");
  await page().mouse.wheel(0, 43_000);
  await link.click();
  await shown("Version 2,");
  await page().goBack();
  await page().locator("a:focus").getByText("name-990").waitFor();
  assert.ok((await page().evaluate<number>("scrollY")) > 42_000);
  await link.click();
  await page().goBack();
  await page().getByLabel("Filter this list").fill("name-99");
  await link.click();
  await shown("Version 2,");
  await page().goBack();
  await link.waitFor();
  assert.equal(await page().getByLabel("Filter this list").inputValue(), "name-99");
});

test("a filter does not ask again and again for names that the server rejects", { skip }, async () => {
  let rejected = 0;
  await page().route("**/v1/finding/secret/metadata/busy/?*", (route) => {
    const { searchParams } = new URL(route.request().url());
    if (searchParams.has("after")) {
      rejected++;
      return route.fulfill({ status: 429, json: { errors: ["rate limit quota exceeded"] } });
    }
    const keys = Array.from({ length: Number(searchParams.get("limit")) }, (_, number) => `s${number}`);
    return route.fulfill({ json: { data: { keys } } });
  });
  await open("secrets/secret/busy/");
  const words = ["4", "49", "499", "4999"];
  for (const word of words) {
    await page().getByLabel("Filter this list").fill(word);
    await shown("rate limit quota exceeded");
  }
  assert.ok(rejected <= words.length, `asked ${rejected} times`);
});

test("no script failed", { skip }, () => assert.deepEqual(complaints, []));
