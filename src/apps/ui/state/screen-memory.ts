// State that the back button restores: list filter, scroll position and focus. It is kept in memory only,
// since names can be confidential.
import { useState } from "preact/hooks";
import { whenLoaded } from "./when-loaded.ts";

/** Browsers keep about as many steps in their history. */
const MAX_STEPS = 50;
const SCROLLED = "scrolled";
const FOCUSED = "focused";

/** By position in the browser's history. */
const steps = new Map<number, Map<string, unknown>>();
let current = new Map<string, unknown>();
let restoring: AbortController | undefined;

/** Called before another screen is shown. @param isNew false after the browser's own buttons */
export function changeStep(from: number, to: number, isNew: boolean): void {
  restoring?.abort();
  current.set(SCROLLED, window.scrollY);
  if (isNew) current.set(FOCUSED, document.activeElement?.getAttribute("href"));
  steps.set(from, current);
  current = (isNew ? undefined : steps.get(to)) ?? new Map();
  steps.set(to, current);
  steps.delete(to - MAX_STEPS);
}

/** A state that is still there when the user returns to the screen. */
export function useKept<T>(name: string, first: T): [value: T, set: (value: T) => void] {
  const [memory] = useState(current);
  const [value, setValue] = useState(memory.has(name) ? (memory.get(name) as T) : first);
  const set = (to: T): void => {
    memory.set(name, to);
    setValue(to);
  };
  return [value, set];
}

/** Scrolls to where the user was, once enough is loaded and unless the user does something else. */
export function restorePosition(): void {
  const [top, href] = [Number(current.get(SCROLLED) ?? 0), current.get(FOCUSED)];
  restoring = whenLoaded(() => {
    window.scrollTo(0, top);
    const links = typeof href === "string" ? document.querySelectorAll<HTMLElement>("main a") : [];
    const link = [...links].find((one) => one.getAttribute("href") === href);
    if (Math.abs(window.scrollY - top) > 1 || (links.length > 0 && !link)) return false;
    if (document.activeElement?.matches("body, main")) link?.focus({ preventScroll: true });
    return true;
  });
}
