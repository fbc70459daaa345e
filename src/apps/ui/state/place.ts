// The current screen: the URL below /ui/, with one name per segment. URLs never contain secret values.
import { encodedPath } from "#lib/base/slashes.ts";
import { numberOf, objectOf } from "../api/json.ts";
import { clearRecentRequests, keepChanges } from "../api/recent-requests.ts";
import { clearWarnings } from "../api/warnings.ts";
import { withNamespace } from "./namespace.ts";
import { redirectedPath } from "./old-address.ts";
import { changeStep, restorePosition } from "./screen-memory.ts";
import { tokenInAddress } from "./shared-link.ts";
import { Store } from "./store.ts";
import { hasUnsaved } from "./unsaved.ts";

const ROOT = "/ui/";

interface Place {
  /** Decoded; an empty last segment stands for a folder. */
  readonly segments: readonly string[];
  readonly query: URLSearchParams;
}

const ownPath = tokenInAddress() === undefined ? redirectedPath(read().segments) : undefined;
if (ownPath !== undefined) window.history.replaceState(null, "", addressOf(ownPath));

export const place = new Store<Place>(read());

function read(): Place {
  const { pathname, search } = window.location;
  return {
    segments: pathname.slice(ROOT.length).split("/").map(decoded),
    query: new URLSearchParams(search),
  };
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/** @param path names separated by slashes, as in the API */
export function addressOf(path: string, query?: Readonly<Record<string, string>>): string {
  return pathnameOf(path) + withNamespace(query);
}

function pathnameOf(path: string): string {
  return ROOT + encodedPath(path);
}

/** @param path as for `addressOf` */
export function isCurrent(path: string): boolean {
  return pathnameOf(path) === window.location.pathname;
}

/** Number of previous screens in the browser's history, stored in the history state. */
let step = keptStep();
if (window.history.state === null) window.history.replaceState({ step }, "");
// Content loads after navigation, too late for the browser's own scroll restoration.
window.history.scrollRestoration = "manual";

function keptStep(): number {
  return numberOf(objectOf(window.history.state).step);
}

/** Clears the previous screen's requests and the server's warnings. */
export function forgetScreen(): void {
  clearRecentRequests();
  clearWarnings();
}

/**
 * For opening the screen that shows the result of a request. The returned function does nothing if the user
 * has left the screen in the meantime: a slow response must not replace the new screen and its unsaved input.
 */
export function useRedirect(): (path: string, how?: "replace") => void {
  const { pathname } = window.location;
  return (path, how) => {
    if (window.location.pathname === pathname) go(addressOf(path), how);
  };
}

/** Opens a screen. Keeps the request and the server's warnings. */
export function go(address: string, how: "push" | "replace" = "push"): void {
  const before = step;
  if (how === "push") step++;
  changeStep(before, step, true);
  window.history[`${how}State`]({ step }, "", address);
  keepChanges();
  place.set(read());
  window.scrollTo(0, 0);
  // Screen readers continue from the focus, and Tab moves into the new screen.
  document.getElementById("main")?.focus({ preventScroll: true });
}

function arrive(steps: number): void {
  changeStep(step, step + steps, false);
  step += steps;
  forgetScreen();
  place.set(read());
  restorePosition();
}

/** A link to a part of the same screen, which the browser has followed. */
function arriveAtPart(): void {
  changeStep(step, ++step, true);
  window.history.replaceState({ step }, "");
  forgetScreen();
  place.set(read());
}

type Asks = () => Promise<boolean>;

/**
 * With the browser's own buttons, the URL changes before the user can be asked about unsaved input. So the
 * web UI returns to the previous screen, asks there, and repeats the navigation if the user confirms.
 * @param mayLeave called if there is unsaved input
 */
export function guardHistory(mayLeave: Asks): void {
  let isOwnStep = false;
  let isLeaving = false;
  window.addEventListener("popstate", async () => {
    if (window.history.state === null) return arriveAtPart();
    const steps = keptStep() - step;
    if (isOwnStep) {
      isOwnStep = false;
      return;
    }
    if (isLeaving || steps === 0 || !hasUnsaved()) {
      isLeaving = false;
      arrive(steps);
      return;
    }
    isOwnStep = true;
    window.history.go(-steps);
    if (!(await mayLeave())) return;
    isLeaving = true;
    window.history.go(steps);
  });
}
