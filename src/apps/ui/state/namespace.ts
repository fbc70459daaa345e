// This tab's namespace. Every URL contains it, as in Vault's UI, so that links can be shared.
import { encodedPath, withoutSlashes } from "#lib/base/slashes.ts";
import { Store } from "./store.ts";

const START = "/ui/";
const PARAMETER = "namespace";
/** The last one in this tab, for an address without a screen. */
const STORAGE_KEY = "coffer-namespace";
/** A namespace's OIDC clients redirect users to a URL that contains its path. */
const OF_APPLICATION = /^\/ui\/vault\/(.+)\/identity\/oidc\/provider\/[^/]+\/authorize\/?$/;

/** @returns `undefined` for the web UI's base URL */
function namedIn({ pathname, search }: Location): string | undefined {
  const named = new URLSearchParams(search).get(PARAMETER) ?? OF_APPLICATION.exec(pathname)?.[1];
  if (named !== undefined) return decodeURIComponent(named);
  return pathname === START ? undefined : "";
}

const named = namedIn(window.location);
if (named !== undefined) remember(namespacePath(named));

/** Path with trailing slash; "": the root namespace. */
export const namespace = new Store<string>(
  namespacePath(named ?? window.sessionStorage.getItem(STORAGE_KEY) ?? ""),
);

/** @returns the path with a trailing slash */
export function namespacePath(typed: string): string {
  const path = withoutSlashes(typed.trim());
  return path === "" || path === "root" ? "" : `${path}/`;
}

/** The query parameters of a URL in a namespace. */
export function withNamespace(
  query: Readonly<Record<string, string>> = {},
  path: string = namespace.value,
): string {
  const inside = path.slice(0, -1);
  const asked = new URLSearchParams({ ...query, ...(inside !== "" && { [PARAMETER]: inside }) }).toString();
  return asked && `?${asked}`;
}

/** The URL of a screen in a namespace, by default the home screen. */
export function startAddress(path: string = namespace.value, screen = ""): string {
  return START + encodedPath(screen) + withNamespace({}, path);
}

function remember(path: string): void {
  if (path === "") window.sessionStorage.removeItem(STORAGE_KEY);
  else window.sessionStorage.setItem(STORAGE_KEY, path);
}

/** Reloads the web UI at a screen of a namespace. */
export function loadNamespace(path: string, screen?: string): void {
  remember(path);
  window.location.assign(startAddress(path, screen));
}

/** @param path with trailing slash; "": the root namespace */
export function chooseNamespace(path: string): void {
  remember(path);
  namespace.set(path);
  const { pathname, search, hash } = window.location;
  const { [PARAMETER]: _, ...query } = Object.fromEntries(new URLSearchParams(search));
  window.history.replaceState(window.history.state, "", pathname + withNamespace(query) + hash);
}

/** Called when another tab shares its session. A URL that the user opened explicitly is kept. */
export function suggestNamespace(path: string): void {
  if (named === undefined) chooseNamespace(path);
}
