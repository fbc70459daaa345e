// The page in the browser's language: no text is missing, and all have room on a phone.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import type { Browser, Page } from "playwright-core";
import { CATALOG } from "#config/builtins/catalog.ts";
import type { Description } from "#sdk/logical/description.ts";
import { startBrowser, withoutBrowser } from "#test/browser/browser.ts";
import { sharedServer } from "#test/browser/server-with-page.ts";

const FOLDER = join(import.meta.dirname, "../../../../src/apps/ui/texts");
type Texts = Readonly<Record<string, string>>;
const textsOf = (language: string): Texts =>
  JSON.parse(readFileSync(join(FOLDER, `${language}.json`), "utf8"));

const english = textsOf("en");
const languages = readdirSync(FOLDER)
  .filter((name) => name.endsWith(".json") && name !== "en.json")
  .map((name) => name.slice(0, -".json".length));

test("each text is there in each language, with the same places for values", () => {
  assert.deepEqual(languages.sort(), ["de", "es", "fr", "ja", "zh"]);
  const places = (text: string): readonly string[] => (text.match(/\{\w+\}/g) ?? []).sort();
  for (const language of languages) {
    const texts = textsOf(language);
    assert.deepEqual(Object.keys(texts), Object.keys(english), language);
    for (const [name, text] of Object.entries(texts)) {
      assert.notEqual(text.trim(), "", `${language}: ${name}`);
      assert.deepEqual(places(text), places(english[name] ?? ""), `${language}: ${name}`);
    }
  }
});

test("no sentence was left in English", () => {
  const isSentence = (text: string): boolean => text.split(" ").length > 3;
  for (const language of languages) {
    const left = Object.entries(textsOf(language)).filter(
      ([name, text]) => isSentence(text) && text === english[name],
    );
    assert.deepEqual(left, [], language);
  }
});

/** All texts of users that a description contains; programs use the others. */
function textsIn({ about, login, lists = [], setup, forms = {} }: Description): readonly string[] {
  const ofLists = lists.flatMap(({ title, newText, empty }) => [title, newText, empty]);
  const ofGroups = Object.values(forms).flatMap(({ groups }) => groups.map(([title]) => title));
  const labels = login?.fields.map(({ label }) => label) ?? [];
  return [about, login?.name, ...labels, ...ofLists, setup?.text, ...ofGroups].filter(
    (text): text is string => text !== undefined && text !== "",
  );
}

/** Names of products are the same everywhere. */
const NAMES = new Set(["AppRole", "GitHub", "Kubernetes", "LDAP", "OpenID Connect", "Okta", "RADIUS"]);

test("engines and auth methods are described in each language", () => {
  // What the page says itself is translated there.
  const ofPage = new Set(Object.values(english));
  const others = CATALOG.flatMap(textsIn).filter((text) => !NAMES.has(text) && !ofPage.has(text));
  for (const language of languages) {
    const texts = textsOf(`catalog/${language}`);
    assert.deepEqual(Object.keys(texts).sort(), [...new Set(others)].sort(), language);
    for (const [text, translated] of Object.entries(texts)) assert.notEqual(translated.trim(), "", text);
  }
});

const skip = withoutBrowser;
const server = skip ? undefined : await sharedServer();
const browser: Browser | undefined = skip ? undefined : await startBrowser();
after(async () => {
  await browser?.close();
  await server?.[Symbol.asyncDispose]();
});

const WAIT_MS = 60_000;
const SCREENS = ["", "secrets/", "access/tokens", "policies/default", "cluster/"];

/** Words of buttons and of the navigation that do not fit into their place. */
const CUT = `[...document.querySelectorAll("button, nav.areas span, h1, h2, .tag")]
  .filter((one) => one.clientWidth > 0 && one.scrollWidth > one.clientWidth + 1)
  .map((one) => one.textContent)`;

async function logIn(page: Page, texts: Texts): Promise<void> {
  await page.goto(`${server?.address}/ui/`);
  await page.getByLabel(texts.token ?? "", { exact: true }).fill("root");
  await page.getByLabel(texts.keepSession ?? "").check();
  await page.getByRole("button", { name: texts.logIn ?? "", exact: true }).click();
  await page.getByRole("navigation", { name: texts.areas ?? "" }).waitFor();
}

for (const language of languages) {
  test(`all has room on a phone in ${language}`, { skip }, async () => {
    const size = { width: 390, height: 760 };
    const page = await browser?.newPage({ locale: language, viewport: size });
    assert.ok(page);
    page.setDefaultTimeout(WAIT_MS);
    await logIn(page, textsOf(language));
    assert.equal(await page.evaluate("document.documentElement.lang"), language);
    for (const path of SCREENS) {
      await page.goto(`${server?.address}/ui/${path}`);
      await page.locator("main h1").waitFor();
      await page.locator(".waiting").first().waitFor({ state: "detached" });
      const wide: number = await page.evaluate("document.documentElement.scrollWidth - innerWidth");
      assert.equal(wide, 0, path);
      assert.deepEqual(await page.evaluate(CUT), [], path);
    }
    await page.close();
  });
}

test("a user chooses another language than the browser's, and stays logged in", { skip }, async () => {
  const page = await browser?.newPage({ locale: "en-GB" });
  assert.ok(page);
  page.setDefaultTimeout(WAIT_MS);
  await page.goto(`${server?.address}/ui/`);
  await page.getByLabel("Token", { exact: true }).fill("root");
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await page.getByLabel("Account of root").click();
  await page.getByLabel("Language").selectOption("Deutsch");
  await page.getByRole("heading", { level: 1, name: "Start" }).waitFor();
  for (const word of ["passwort generator", "random"]) {
    await page.getByLabel("Alles durchsuchen").fill(word);
    await page.getByRole("option", { name: "Zufällige Bytes" }).waitFor();
  }
  await page.close();
});
