// The capabilities of the session for the buttons of a screen, checked with a single request.
import { ApiError, type ApiResponse, type Call, namespaceFor, send } from "../api/client.ts";
import { isObject, type JsonObject, objectOf, textsOf } from "../api/json.ts";
import { session } from "../api/session.ts";
import { Store } from "./store.ts";

export type Capability =
  "patch" | "read" | "list" | "scan" | "create" | "update" | "write" | "delete" | "sudo";

interface CapabilitiesResponse {
  readonly capabilities: readonly string[];
  readonly atMs: number;
}

/** Policies can change during a session. */
export const FRESH_MS = 60_000;
/** Without a response the buttons are shown, and the server checks the request. */
const TIMEOUT_MS = 2500;
const ANYTHING = ["root"];
const MANNER = { isQuiet: true, limitMs: TIMEOUT_MS } as const;

/** By path. */
export const rights = new Store<ReadonlyMap<string, CapabilitiesResponse>>(new Map());

let wanted = new Set<string>();
/** Paths whose check is in progress, for the current token. */
let asked = new Set<string>();
let token: string | undefined;

/** @param path with a trailing slash it stands for any name below it */
export function loadCapabilities(path: string): void {
  if (session.value?.token !== token) {
    token = session.value?.token;
    asked = new Set();
    rights.set(new Map());
  }
  const known = rights.value.get(path);
  if (asked.has(path) || (known && performance.now() - known.atMs < FRESH_MS)) return;
  if (wanted.size === 0) setTimeout(() => void askAll());
  wanted.add(path);
}

async function askAll(): Promise<void> {
  const paths = [...wanted];
  wanted = new Set();
  const mine = asked;
  for (const path of paths) mine.add(path);
  const found = await capabilitiesOf(paths);
  // The response is about the previous token, and callers are still waiting.
  if (mine !== asked) return paths.forEach(loadCapabilities);
  for (const path of paths) mine.delete(path);
  const atMs = performance.now();
  rights.set(
    new Map([
      ...rights.value,
      ...paths.map((path, at) => [path, { capabilities: found[at] ?? ANYTHING, atMs }] as const),
    ]),
  );
}

/** Checks before a request that might be denied, to keep noise out of the audit log. */
export function isAllowed(at: string, needed: readonly Capability[]): Promise<boolean> {
  loadCapabilities(at);
  return new Promise((resolve) => {
    const look = (): void => {
      const response = rights.value.get(at);
      if (!response) return;
      unsubscribe();
      resolve(mayDo(response.capabilities, needed));
    };
    const unsubscribe = rights.subscribe(look);
    look();
  });
}

/** As `isAllowed`, but a cached denial is checked again: access may just have been granted. */
export async function isAllowedNow(at: string, needed: readonly Capability[]): Promise<boolean> {
  const isCached = rights.value.has(at);
  if (await isAllowed(at, needed)) return true;
  return isCached && mayDo((await capabilitiesOf([at]))[0] ?? ANYTHING, needed);
}

const NEEDS_SUDO =
  /^(auth\/token\/accessors|sys\/(audit$|leases\/(lookup\/|release)|internal\/ui\/activity|.*snapshot-auto\/config))/;
const READING: Partial<Record<Call["method"], Capability>> = { LIST: "list", SCAN: "scan" };

/**
 * For reads that a screen sends when it opens. A denied one would appear in the audit log as the user's
 * attempt, so it fails here with the same error. Only for paths that policies govern.
 */
export async function sendIfAllowed(call: Call): Promise<ApiResponse> {
  const needed: Capability[] = [READING[call.method] ?? "read"];
  if (NEEDS_SUDO.test(call.path)) needed.push("sudo");
  if (await isAllowedNow(call.path.replace(/\/$/, ""), needed)) return send(call);
  throw new ApiError(403, "permission denied", {}, call);
}

/** As `dataAt`, with the check of `sendIfAllowed`. */
export async function dataIfAllowed(path: string): Promise<JsonObject> {
  return (await sendIfAllowed({ method: "GET", path, isQuiet: true })).data;
}

/** The path as the session's policies see it. @returns `undefined` outside of their namespace */
function pathFromHome(path: string, home: string): string | undefined {
  const fromRoot = namespaceFor(path) + path;
  return fromRoot.startsWith(home) ? fromRoot.slice(home.length) : undefined;
}

async function capabilitiesOf(asked: readonly string[]): Promise<readonly (readonly string[])[]> {
  const home = session.value?.home ?? "";
  const paths = asked.map((path) => pathFromHome(path, home));
  const probes = paths.map((path) => (path?.endsWith("/") ? `${path}new` : path));
  // A list request has a trailing slash, so other rules may apply to it.
  const folders = paths.map((path) => (path === undefined || path.endsWith("/") ? undefined : `${path}/`));
  const body = { paths: [...probes, ...folders].filter((path) => path !== undefined) };
  if (body.paths.length === 0) return paths.map(() => []);
  try {
    const path = "sys/capabilities-self";
    const { data } = await send({ method: "POST", path, body, at: home, ...MANNER });
    const found = probes.map((probe) => (probe === undefined ? [] : textsOf(data[probe] ?? ANYTHING)));
    const isOpen = paths.every((one, at) => !one?.endsWith("/") || mayDo(found[at], ["write"]));
    const named = isOpen ? {} : await rulesByPath(home);
    return paths.map((one, at) => [
      ...(found[at] ?? []),
      ...(one?.endsWith("/") ? namedBelow(named, one) : forListing(textsOf(data[`${one}/`]))),
    ]);
  } catch {
    return [];
  }
}

function forListing(ofFolder: readonly string[]): readonly string[] {
  const listing = ofFolder.filter((word) => word === "list" || word === "scan");
  return listing.length > 0 && ofFolder.includes("sudo") ? [...listing, "sudo"] : listing;
}

/** Some users may enable mounts only with certain names, or list the leases of certain prefixes. */
async function rulesByPath(home: string): Promise<JsonObject> {
  const path = "sys/internal/ui/resultant-acl";
  const { data } = await send({ method: "GET", path, query: { wildcards: "true" }, at: home, ...MANNER });
  return { ...objectOf(data.exact_paths), ...objectOf(data.glob_paths) };
}

function namedBelow(rules: JsonObject, path: string): readonly string[] {
  return Object.entries(rules).flatMap(([of, rule]) =>
    of.startsWith(path) && isObject(rule) ? textsOf(rule.capabilities) : [],
  );
}

export function mayDo(capabilities: readonly string[] = [], needed: readonly Capability[]): boolean {
  const has = (word: string): boolean => capabilities.includes(word);
  return (
    has("root") ||
    needed.every((capability) => (capability === "write" ? has("create") || has("update") : has(capability)))
  );
}
