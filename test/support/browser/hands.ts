// Users's actions on the web UI, by the words that they read on it.
import type { BrowserContext, Download, Locator, Page } from "playwright-core";

type Place = Page | Locator;

interface ChosenFile {
  readonly name: string;
  readonly text: string;
}

const WAIT_MS = 60_000;

/** A page whose time a test can wind on. @param complaints get the errors of its scripts */
export async function openWithClock(
  context: BrowserContext,
  address: string,
  complaints: string[],
): Promise<Page> {
  const page = await context.newPage();
  page.setDefaultTimeout(WAIT_MS);
  page.on("pageerror", (error) => complaints.push(error.message));
  await page.clock.install();
  await page.goto(address);
  return page;
}

async function textOf(file: Download): Promise<string> {
  return Buffer.concat(await (await file.createReadStream()).toArray()).toString("latin1");
}

function press(name: string, within: Place): Promise<void> {
  return within.getByRole("button", { name, exact: true }).click();
}

/** @param label or the field's API name */
export function labelled(within: Place, label: string): Locator {
  if (!/^[a-z][a-z_]*$/.test(label)) return within.getByLabel(label, { exact: true });
  return within.locator(
    `:is(.named[data-name="${label}"], .field:has(> .named[data-name="${label}"])) :is(input, select, textarea)`,
  );
}

/** @param page the one that is meant where a call names no other */
export function handsOn(page: () => Page) {
  return {
    /** Into the field that has the focus. */
    paste: (text: string): Promise<void> =>
      page().evaluate(`{
        const clipboardData = new DataTransfer();
        clipboardData.setData("text", ${JSON.stringify(text)});
        document.activeElement.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
      }`),

    /** To another screen of the namespace without a reload, as the page's links lead there. */
    open: (path: string, on = page()): Promise<void> =>
      on.evaluate(`{
        const namespace = new URLSearchParams(location.search).get("namespace");
        history.pushState(null, "", "/ui/${path}" + (namespace ? "?namespace=" + namespace : ""));
        dispatchEvent(new Event("popstate"));
      }`),
    panel: (name: string, on = page()): Locator => on.getByRole("region", { name, exact: true }),
    press: (name: string, within: Place = page()): Promise<void> => press(name, within),
    /** Says yes to the question that stands before what cannot be undone. */
    agree: (action: string): Promise<void> => press(action, page().getByRole("dialog")),
    /** In the menu of the screen. */
    choose: async (action: string): Promise<void> => {
      await page().getByLabel("More actions").click();
      await press(action, page().locator(".actions-menu"));
    },
    shown: (text: string | RegExp, within: Place = page()): Promise<void> =>
      within.getByText(text).first().waitFor(),
    /** Waits for a table row, whose name is the text of its cells. */
    row: (name: RegExp, within: Place = page()): Promise<void> =>
      within.getByRole("row", { name }).first().waitFor(),
    /** Fields by their labels. */
    fill: async (within: Place, texts: Readonly<Record<string, string>>): Promise<void> => {
      for (const [label, text] of Object.entries(texts)) await labelled(within, label).fill(text);
    },
    /** One letter a byte. */
    downloadedBy: async (action: () => Promise<void>): Promise<string> => {
      const loading = page().waitForEvent("download");
      await action();
      return textOf(await loading);
    },
    chooseFile: (label: string, { name, text }: ChosenFile): Promise<void> =>
      page()
        .getByLabel(label)
        .and(page().locator("input"))
        .setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(text, "latin1") }),
    logIn: async (on: Page, token: string): Promise<void> => {
      await press("Token", on);
      await on.getByLabel("Token", { exact: true }).fill(token);
      await press("Log in", on);
      await on.getByRole("navigation", { name: "Areas" }).waitFor();
    },
  };
}
