// The two kinds of scratch space, a namespace or a pair of mounts, and the marker that proves who created
// one.
import { type JsonObject, objectOf } from "#lib/client/json-text.ts";
import { ChaosError } from "../chaos-error.ts";
import { isOpenBao } from "../cluster-watch.ts";
import { pause } from "../pause.ts";
import { dataOf, failure, type Request, type Requester, TIMEOUT_MS } from "../requester.ts";

export type ScratchKindName = "namespace" | "mount";

/** Where a run's requests go. */
export interface Space {
  readonly namespace: string;
  /** The name of both the KV mount and the AppRole mount. */
  readonly mount: string;
  /** Whether the namespace belongs to the run. */
  readonly isIsolated: boolean;
}

/** A list of named objects that can carry a marker: namespaces, secrets engines or auth methods. */
export interface Table {
  readonly path: string;
  readonly query?: Request["query"];
  /** The prefix of the paths that an entry serves, if it is a mount. */
  readonly route?: string;
  readonly entries: (data: JsonObject) => JsonObject;
  readonly markerOf: (entry: JsonObject) => unknown;
  readonly settings: (marker: string) => JsonObject;
}

export const PREFIX = "coffer-chaos-";
const DELETION_MS = 10_000;
/** Longer than Vault's default `max_request_duration`, after which it cancels the deletion. */
const DELETE_TIMEOUT_MS = 120_000;
/** Enough for the data of the largest run, at a few milliseconds per storage entry. */
const MAX_DELETION_MS = 3_600_000;
/** OpenBao's deletion stops only if its leader changes, so it is restarted this rarely. */
const RESTART_MS = 900_000;
/** Rounds of requests that may fail without starting the deletion, as on an unresponsive node. */
const MAX_LOST_ROUNDS = 3;
const POLL_MS = { short: 200, long: 2000 };
const NAME = /^coffer-chaos-[0-9a-f]{16}$/;

export const NAMESPACES: Table = {
  path: "sys/namespaces",
  query: [["list", "true"]],
  entries: (data) => objectOf(data.key_info),
  markerOf: (entry) => objectOf(entry.custom_metadata).description,
  settings: (description) => ({ custom_metadata: { description } }),
};

export const MOUNTS: Table = {
  path: "sys/mounts",
  route: "",
  entries: (data) => data,
  markerOf: (entry) => entry.description,
  settings: (description) => ({ type: "kv", options: { version: "2" }, description }),
};

export const AUTH_METHODS: Table = {
  ...MOUNTS,
  path: "sys/auth",
  route: "auth/",
  settings: (description) => ({ type: "approle", description }),
};

/** Contains the name, so that a moved or copied mount no longer matches. */
function markerFor(name: string): string {
  return `Temporary data of "coffer chaos" (${name}). A later run deletes it.`;
}

export function spaceOf(kind: ScratchKindName, parent: string, name: string): Space {
  if (kind === "mount") return { namespace: parent, mount: name, isIsolated: false };
  return { namespace: parent === "" ? name : `${parent}/${name}`, mount: "chaos", isIsolated: true };
}

async function entriesOf(requester: Requester, table: Table, namespace?: string): Promise<JsonObject> {
  const { path, query, entries } = table;
  const request = { method: "GET", path, query, namespace: namespace ?? requester.namespace };
  return entries(dataOf(await requester.require(request, 404)));
}

/** Whether neither of the space's two mounts was disabled. */
export async function hasMounts(requester: Requester, { mount, namespace }: Space): Promise<boolean> {
  for (const table of [MOUNTS, AUTH_METHODS]) {
    const entry = (await entriesOf(requester, table, namespace))[`${mount}/`];
    if (entry === undefined || objectOf(entry).tainted === true) return false;
  }
  return true;
}

/** The entries whose name and marker both prove that a run created them. */
export async function listOwned(requester: Requester, table: Table): Promise<string[]> {
  return Object.entries(await entriesOf(requester, table)).flatMap(([key, entry]) => {
    // The server is already deleting it.
    if (objectOf(entry).tainted === true) return [];
    const name = key.replace(/\/$/, "");
    return NAME.test(name) && table.markerOf(objectOf(entry)) === markerFor(name) ? [name] : [];
  });
}

/** The marker is part of the creating request, so a crash cannot leave an unmarked entry. */
export async function createEntry(
  requester: Requester,
  table: Table,
  { name, namespace }: { readonly name: string; readonly namespace: string },
): Promise<void> {
  const json = table.settings(markerFor(name));
  const request = { method: "POST", path: `${table.path}/${name}`, json, namespace };
  const result = await requester.retry(request);
  // The name is random, so only an earlier attempt with an unknown outcome can have taken it.
  if (result.status >= 300 && !result.reason.includes(`already in use at ${name}/`))
    throw failure(request, result);
}

/**
 * Does nothing unless the entry has its marker. Vault and OpenBao delete a mount's data before they respond,
 * and Vault cancels that when the request times out, so a large mount takes several requests. OpenBao
 * continues, and each further request would compete with the running deletion.
 * @param onSlow called after each round of requests that did not finish
 * @throws ChaosError
 */
export async function deleteOwned(
  requester: Requester,
  table: Table,
  name: string,
  onSlow: () => void,
): Promise<void> {
  const timeoutMs = requester.isCoffer ? TIMEOUT_MS : DELETE_TIMEOUT_MS;
  const request = { method: "DELETE", path: `${table.path}/${name}`, timeoutMs };
  const isOwned = async (): Promise<boolean> => (await listOwned(requester, table)).includes(name);
  if (!(await isOwned())) return;
  const deadlineMs = performance.now() + MAX_DELETION_MS;
  for (let lost = 0, sendsTwice = false; ;) {
    let error = await slowFailureOf(requester, request);
    // If reads separate them, a round-robin load balancer can send every DELETE to one unresponsive node.
    if (error !== undefined && sendsTwice) error = await slowFailureOf(requester, request);
    if (error === undefined) break;
    if (performance.now() > deadlineMs) throw error;
    // In this order, because a mount whose deletion has just finished is no longer tainted.
    const hasStarted = await isTainted(requester, table, name);
    if (!(await isOwned())) break;
    if (!hasStarted && ++lost === MAX_LOST_ROUNDS) throw error;
    onSlow();
    const isRunning = hasStarted && (await isOpenBao(requester));
    if (isRunning && (await becomesUnlisted(requester, table, name, RESTART_MS))) return;
    sendsTwice = !isRunning;
  }
  // A namespace is deleted in the background. A large one may outlast this wait without harm.
  await becomesUnlisted(requester, table, name, DELETION_MS);
}

/** @returns the error of a deletion that took long to fail. @throws ChaosError if it was rejected promptly */
async function slowFailureOf(requester: Requester, request: Request): Promise<ChaosError | undefined> {
  const sentAtMs = performance.now();
  try {
    await requester.require(request, 404);
    return undefined;
  } catch (error) {
    if (error instanceof ChaosError && performance.now() - sentAtMs >= DELETION_MS) return error;
    throw error;
  }
}

/** Vault and OpenBao show only in this error that a mount's deletion has started. */
async function isTainted(requester: Requester, { route }: Table, name: string): Promise<boolean> {
  if (route === undefined) return false;
  const { reason } = await requester.retry({ method: "GET", path: `${route}${name}/config` });
  return reason.includes("is tainted");
}

async function becomesUnlisted(
  requester: Requester,
  table: Table,
  name: string,
  withinMs: number,
): Promise<boolean> {
  const startMs = performance.now();
  while (`${name}/` in (await entriesOf(requester, table))) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs >= withinMs) return false;
    await pause(waitedMs < DELETION_MS ? POLL_MS.short : POLL_MS.long);
  }
  return true;
}
