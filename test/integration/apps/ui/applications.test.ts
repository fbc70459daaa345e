// Users open an application, log in at the web UI, and are back in the application.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { Page } from "playwright-core";
import { axeFindings } from "#test/browser/axe.ts";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";
import { ApplicationWithLogin } from "#test/oidc/application.ts";

const skip = withoutBrowser;
const server = await openNamespace("applications");
const { page } = server;
const hands = handsOn(page);
const { agree, fill, panel, press } = hands;
const application = await ApplicationWithLogin.start();
after(async () => {
  await application[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function put(path: string, data: object): Promise<Record<string, string>> {
  const response = await server.root.put(`/v1/${path}`, data);
  assert.ok(response.status < 300, response.text);
  return response.text === "" ? {} : response.json.data;
}

/** The first one may use the application, and the others may not. @param at a namespace, or "" */
async function provide(at: string, people: readonly string[]): Promise<void> {
  await put(`${at}sys/auth/userpass`, { type: "userpass", config: { listing_visibility: "unauth" } });
  const accessor = (await server.root.get(`/v1/${at}sys/auth/userpass`)).json.data.accessor;
  for (const name of people) {
    await put(`${at}auth/userpass/users/${name}`, { password: "correct-horse" });
    const { id = "" } = await put(`${at}identity/entity`, { name });
    await put(`${at}identity/entity-alias`, { name, canonical_id: id, mount_accessor: accessor });
    if (name === people[0]) await put(`${at}identity/oidc/assignment/friends`, { entity_ids: id });
  }
  await put(`${at}identity/oidc/scope/profile`, { template: '{"name": {{identity.entity.name}}}' });
  await put(`${at}identity/oidc/provider/default`, { scopes_supported: "profile" });
  const client = { redirect_uris: application.redirectUri, assignments: "friends" };
  await put(`${at}identity/oidc/client/app`, client);
}

before(async () => {
  if (skip) return;
  await provide("", ["ann", "bob"]);
  await put("sys/namespaces/team-a", {});
  await provide("team-a/", ["eve"]);
});

async function register(asks: Record<string, string> = {}, at = ""): Promise<void> {
  const { data } = (await server.root.get(`/v1/${at}identity/oidc/client/app`)).json;
  const issuer = `${server.address}/v1/applications/${at}identity/oidc/provider/default`;
  application.register({ issuer, clientId: data.client_id, clientSecret: data.client_secret, asks });
}

async function logIn(page: Page, name: string, keeps = false): Promise<void> {
  await page.getByLabel("Username").fill(name);
  await page.getByLabel("Password").fill("correct-horse");
  if (keeps) await page.getByLabel("Stay logged in after a reload").check();
  await page.getByRole("button", { name: "Log in" }).click();
}

test("a user who opens an application logs in here, and is redirected back", { skip }, async () => {
  await register();
  const page = await server.anotherPage();
  await page.goto(application.address);
  await page.getByText(`${new URL(application.address).host} asks you to log in`).waitFor();
  await logIn(page, "ann");
  await page.getByText("Hello, ann").waitFor();
  await page.close();
});

test("an application of a team is opened by its users", { skip }, async () => {
  await register({}, "team-a/");
  const page = await server.anotherPage();
  await page.goto(application.address);
  await logIn(page, "eve");
  await page.getByText("Hello, eve").waitFor();
  await page.close();
});

test("a logged-in user is not prompted again, unless the application requires it", { skip }, async () => {
  await register();
  const page = await server.anotherPage();
  await page.goto(application.address);
  await logIn(page, "ann", true);
  await page.getByText("Hello, ann").waitFor();
  await page.goto(application.address);
  await page.getByText("Hello, ann").waitFor();
  await register({ prompt: "consent" });
  await page.goto(application.address);
  await page.getByRole("button", { name: "Continue as userpass-ann" }).click();
  await page.getByText("Hello, ann").waitFor();
  await register({ prompt: "login" });
  await page.goto(application.address);
  await logIn(page, "ann");
  await page.getByText("Hello, ann").waitFor();
  await page.close();
});

test("an application is set up by clicking, and lets in whom it should", { skip }, async () => {
  await page().goto(server.at("access/"));
  await hands.logIn(page(), "root");
  await page().locator("main").getByRole("link", { name: "OIDC clients" }).click();
  await press("New OIDC client");
  const form = panel("New OIDC client");
  await fill(form, { Name: "wiki", "Redirect URIs": application.redirectUri });
  await form.getByLabel("Entities").fill("bob");
  await press("Create", form);
  const needs = panel("Client configuration");
  await press("Show client_secret", needs);
  const valueCalled = (name: string): Promise<string> =>
    needs.locator("dl > div", { hasText: name }).locator(".value").first().innerText();
  const [issuer, clientId, clientSecret, scope] = await Promise.all(
    ["issuer", "client_id", "client_secret", "scope"].map(valueCalled),
  );
  assert.ok(issuer && clientId && clientSecret && scope);
  assert.deepEqual(await axeFindings(page()), []);
  application.register({ issuer, clientId, clientSecret, asks: { scope } });
  const theirs = await server.anotherPage();
  await theirs.goto(application.address);
  await logIn(theirs, "ann");
  await theirs.getByText("Refused: identity entity not authorized by client assignment").waitFor();
  const who = panel("Entities that may log in");
  await who.getByLabel("Entity name").fill("ann");
  await press("Add", who);
  await who.getByRole("link", { name: "ann" }).waitFor();
  await theirs.goto(application.address);
  await logIn(theirs, "ann");
  await theirs.getByText("Hello, ann").waitFor();
  await theirs.close();
  await press("Delete");
  await agree("Delete");
  await page().getByRole("heading", { level: 1, name: "OIDC clients" }).waitFor();
});

test("the application learns that a user is denied", { skip }, async () => {
  await register();
  const page = await server.anotherPage();
  await page.goto(application.address);
  await logIn(page, "bob");
  await page.getByText("Refused: identity entity not authorized by client assignment").waitFor();
  await page.close();
});

test("nobody is sent to an address that the application has not registered", { skip }, async () => {
  await register({ redirect_uri: "https://evil.example/" });
  const page = await server.anotherPage();
  await page.goto(application.address);
  await logIn(page, "ann");
  await page.getByText("redirect_uri is not allowed for the client").waitFor();
  assert.ok(page.url().startsWith(server.address));
  await page.goto(`${server.at("vault/identity/oidc/provider/none/authorize")}&client_id=x`);
  await page.getByRole("alert").waitFor();
  assert.equal(await page.getByLabel("Password").count(), 0);
  await page.close();
});
