// Browsers write their storage and restorable form fields to disk, so neither may get a secret.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { Page } from "playwright-core";
import { withoutBrowser } from "#test/browser/browser.ts";
import { handsOn } from "#test/browser/hands.ts";
import { openNamespace } from "#test/browser/server-with-page.ts";

const skip = withoutBrowser;
const served = await openNamespace("storage");
after(() => served[Symbol.asyncDispose]());
const { at, page, root } = served;
const { logIn, open } = handsOn(page);

/** Logs in with a new token, and collects everything that the tab ever stores. */
async function newSession(keeps: boolean) {
  const { json } = (await root.put("/v1/auth/token/create", { policies: ["default"] })).expect(200);
  const token: string = json.auth.client_token;
  const tab = (await page().context().browser()?.newPage()) ?? assert.fail("no browser");
  const stored: string[] = [];
  await tab.exposeFunction("onStored", (value: string) => stored.push(value));
  await tab.addInitScript(`{
    const { setItem } = Storage.prototype;
    Storage.prototype.setItem = function (name, value) { onStored(value); setItem.call(this, name, value); };
  }`);
  await tab.goto(at(""));
  if (keeps) await tab.getByLabel("Stay logged in after a reload").check();
  await logIn(tab, token);
  return { tab, token, stored, [Symbol.asyncDispose]: () => tab.close() };
}

const loggedIn = (tab: Page) => tab.getByRole("navigation", { name: "Areas" }).waitFor();

test("CVE-2021-38554: the token is in no storage, address or history", { skip }, async () => {
  await using session = await newSession(false);
  const { tab, token, stored } = session;
  const rest = await tab.evaluate("JSON.stringify([location.href, history.state, document.cookie])");
  assert.ok(![...stored, rest].join().includes(token));
  await tab.reload();
  await tab.getByRole("heading", { name: "Log in" }).waitFor();
});

test("a change of language keeps the session without storing its token", { skip }, async () => {
  await using session = await newSession(false);
  const { tab, token, stored } = session;
  await tab.getByLabel(/^Account of/).click();
  await Promise.all([tab.waitForEvent("load"), tab.getByLabel("Language").selectOption("en")]);
  await loggedIn(tab);
  assert.ok(!stored.join().includes(token));
});

test("what Stay logged in has stored is worthless after its use", { skip }, async () => {
  await using session = await newSession(true);
  const { tab, token, stored } = session;
  const { wrappingToken } = JSON.parse(await tab.evaluate("sessionStorage.getItem('coffer-ticket')"));
  await tab.reload();
  await loggedIn(tab);
  assert.ok(!stored.join().includes(token));
  (await root.put("/v1/sys/wrapping/lookup", { token: wrappingToken })).expect(400);
});

test("the browser may not restore the value of a text area", { skip }, async () => {
  await using session = await newSession(false);
  const { tab } = session;
  await open("tools/", tab);
  assert.equal(await tab.locator("textarea").first().getAttribute("autocomplete"), "off");
});
