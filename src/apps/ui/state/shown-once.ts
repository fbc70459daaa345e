// Secrets that the server returns only once. The page keeps them until the user confirms that they are
// stored, and only in memory: browsers write even session storage to disk.
import { Store } from "./store.ts";

export interface ShownOnce {
  readonly name: string;
  readonly value: string;
  /** File name for the download. */
  readonly file: string;
  /** The session that received it. */
  readonly owner: string;
}

/** Secrets that the user has not confirmed yet. */
export const shownOnce = new Store<readonly ShownOnce[]>([]);

export function addShownOnce(item: ShownOnce): void {
  if (!shownOnce.value.some(({ value }) => value === item.value)) shownOnce.set([...shownOnce.value, item]);
}

export function removeShownOnce(secret: string): void {
  shownOnce.set(shownOnce.value.filter(({ value }) => value !== secret));
}

window.addEventListener("beforeunload", (event) => {
  if (shownOnce.value.length > 0) event.preventDefault();
});
