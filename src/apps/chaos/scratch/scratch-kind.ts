// The two kinds of scratch space, a namespace or a pair of mounts, and the marker that proves who created
// one.
import { type JsonObject, objectOf } from "#lib/client/json-text.ts";
import { pause } from "../pause.ts";
import { dataOf, failure, RECOVERY_MS, type Request, type Requester } from "../requester.ts";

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
  readonly entries: (data: JsonObject) => JsonObject;
  readonly markerOf: (entry: JsonObject) => unknown;
  readonly settings: (marker: string) => JsonObject;
}

export const PREFIX = "coffer-chaos-";
const DELETION_MS = 10_000;
const POLL_MS = 200;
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
  entries: (data) => data,
  markerOf: (entry) => entry.description,
  settings: (description) => ({ type: "kv", options: { version: "2" }, description }),
};

export const AUTH_METHODS: Table = {
  ...MOUNTS,
  path: "sys/auth",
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

/** Does nothing unless the entry has its marker. */
export async function deleteOwned(requester: Requester, table: Table, name: string): Promise<void> {
  if (!(await listOwned(requester, table)).includes(name)) return;
  // Vault deletes a mount's data before it responds.
  await requester.require({ method: "DELETE", path: `${table.path}/${name}`, timeoutMs: RECOVERY_MS }, 404);
  // A namespace is deleted in the background. A large one may outlast this wait, and needs no further
  // request.
  const deadlineMs = performance.now() + DELETION_MS;
  while (`${name}/` in (await entriesOf(requester, table)) && performance.now() < deadlineMs)
    await pause(POLL_MS);
}
