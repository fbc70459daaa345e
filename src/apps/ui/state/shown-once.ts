// Secrets that the server returns only once. The tab keeps them, also over a reload, until the user confirms
// that they are stored.
import { isObject, parseJson } from "../api/json.ts";
import { Store } from "./store.ts";

export interface ShownOnce {
  readonly name: string;
  readonly value: string;
  /** File name for the download. */
  readonly file: string;
  /** The session that received it. */
  readonly owner: string;
}

const STORAGE_KEY = "coffer-shown-once";

/** In this tab's session storage, which others cannot read. @param value `undefined` removes it */
export function storeInTab(name: string, value: unknown): void {
  if (value === undefined) window.sessionStorage.removeItem(name);
  else window.sessionStorage.setItem(name, JSON.stringify(value));
}

export function storedInTab(name: string): unknown {
  return parseJson(window.sessionStorage.getItem(name) ?? "null");
}

function firstOnes(): readonly ShownOnce[] {
  const kept = storedInTab(STORAGE_KEY);
  return Array.isArray(kept) ? kept.filter((one): one is ShownOnce => isObject(one)) : [];
}

/** Secrets that the user has not confirmed yet. */
export const shownOnce = new Store<readonly ShownOnce[]>(firstOnes());

function change(items: readonly ShownOnce[]): void {
  storeInTab(STORAGE_KEY, items.length > 0 ? items : undefined);
  shownOnce.set(items);
}

export function addShownOnce(item: ShownOnce): void {
  if (!shownOnce.value.some(({ value }) => value === item.value)) change([...shownOnce.value, item]);
}

export function removeShownOnce(secret: string): void {
  change(shownOnce.value.filter(({ value }) => value !== secret));
}

/** Called at logout. The screen still shows the secrets, and the browser asks before closing the tab. */
export function clearTabStorage(): void {
  storeInTab(STORAGE_KEY, undefined);
}

window.addEventListener("beforeunload", (event) => {
  if (shownOnce.value.length > 0) event.preventDefault();
});
