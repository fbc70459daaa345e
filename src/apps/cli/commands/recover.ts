// `recover`: compares a loaded snapshot with the live data, and recovers secrets, folders, policies and
// mounts.
import { type FlagSet, switchFlag, textFlag } from "#lib/base/flags/flag.ts";
import { isJsonObject, type JsonObject, objectOf, textsOf } from "#lib/client/json-text.ts";
import { ApiError } from "#lib/client/response.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";
import { defineCommand } from "../command.ts";
import { printData, printDone, printTable, printWarnings } from "../output/print.ts";
import { findSecret } from "./kv/secret-path.ts";

const LOADED = "sys/storage/raft/snapshot-load";
const MOUNT = /(?:^|\/)sys\/(?:mounts|auth)\/(?!.*\/tune$)/;
const REVERTED =
  "WARNING! The mount is as it was in the snapshot. Repeat later revocations, such as of users, secret IDs and certificates.";

const flags = {
  "snapshot-id": textFlag("ID of the loaded snapshot. Default: the snapshot that is loaded."),
  from: textFlag("Copy the KV secret at this path of the snapshot to PATH."),
  compare: switchFlag("Show what differs, without values, and change nothing."),
};
type RecoverCall = Call<typeof flags & FlagSet>;

export const recover = defineCommand({
  summary: "Recover data from a loaded snapshot",
  usage: "[options] PATH",
  description: [
    "Restores PATH from the loaded snapshot. Current policies apply. If PATH ends with a slash, everything below it that was deleted or changed is restored.",
    "Load a snapshot first with `operator raft snapshot load`.",
  ],
  examples: [
    ["Show what has changed since the snapshot:", "recover -compare shop/"],
    ["Recover a secret:", "recover shop/db"],
    ["Copy it to another path:", "recover -from=shop/db shop/db-yesterday"],
    ["Recover a policy:", "recover sys/policies/acl/shop"],
    ["Recover a mount with all of its data:", "recover sys/mounts/shop"],
  ],
  flags,
  output: "format",
  predict: ["path"],
  isNeverWrapped: true,
  async run(call) {
    const path = call.argument(0).trim().replace(/^\/+/, "");
    const { compare, from } = call.flags;
    if (from && (compare || path.endsWith("/")))
      throw new CliError("-from copies one secret: it cannot be used with -compare or a prefix");
    const id = call.flags["snapshot-id"] ?? (await loadedId(call));
    if (compare) return await showDifference(call, id, await differenceAt(call, id, path));
    if (path.endsWith("/")) return await recoverFolder(call, id, path);
    await recoverFirst(call, id, await readingsOf(call, path, from || undefined));
    if (MOUNT.test(path)) call.warn(REVERTED);
  },
});

/** API paths. */
interface Recovery {
  readonly target: string;
  readonly source?: string | undefined;
}

/** Tries the next interpretation of a path only if the caller can see no secret at the previous one. */
async function recoverFirst(
  call: RecoverCall,
  id: string,
  readings: readonly Recovery[],
): Promise<undefined> {
  for (const [at, { target, source }] of readings.entries()) {
    const headers: [string, string][] = [["X-Vault-Recover-Snapshot-Id", id]];
    if (source) headers.push(["X-Vault-Recover-Source-Path", source]);
    const warnings = await call.request(`Error recovering ${target}`, (client) =>
      client.json({ method: "PUT", path: target, headers }).then(
        (body) => (isJsonObject(body) ? textsOf(body.warnings) : []),
        async (error: unknown) => {
          if (at === readings.length - 1 || !isMissing(error)) throw error;
          if (await isVisible(client, id, source ?? target)) throw error;
          return undefined;
        },
      ),
    );
    if (!warnings) continue;
    printWarnings(call, warnings);
    return void printDone(call, `Success! Data written to: ${target}`);
  }
}

/** Whether the caller can read a secret in the snapshot or live. `-compare` decides the same way. */
async function isVisible(client: VaultClient, id: string, path: string): Promise<boolean> {
  for (const query of [[["read_snapshot_id", id] as const], []]) {
    try {
      if (await client.read(path, query)) return true;
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 403)) throw error;
    }
  }
  return false;
}

function isMissing(error: unknown): boolean {
  return (
    error instanceof ApiError && (error.status === 403 || /no data in the snapshot$/m.test(error.message))
  );
}

async function recoverFolder(call: RecoverCall, id: string, path: string): Promise<undefined> {
  const { deleted, changed, lostVersions, isComplete } = await differenceAt(call, id, path);
  if (!isComplete)
    throw new CliError(
      `${path} has more than 1000 paths: recover one longer prefix at a time, or the whole mount`,
    );
  const targets = [...deleted, ...changed.map(([one]) => one)];
  const tooLarge: string[] = [];
  for (const target of targets)
    await recoverFirst(call, id, [{ target }]).catch((error: unknown) => {
      // A retry would stop at the same secret, so the later ones could never be recovered.
      if (!(error instanceof CliError && error.cause instanceof ApiError && error.cause.status === 413))
        throw error;
      tooLarge.push(error.message);
    });
  if (deleted.some((target) => MOUNT.test(target))) call.warn(REVERTED);
  if (targets.length === 0) printDone(call, `No current value in ${path} was deleted or changed.`);
  for (const [one, versions] of lostVersions) printDone(call, `${one}: ${lostVersionsText(id, versions)}`);
  if (tooLarge.length > 0) throw new CliError(tooLarge.join("\n\n"), 2);
}

function lostVersionsText(id: string, versions: readonly number[]): string {
  const read = `read -snapshot-id=${id} PATH version=N`;
  return `only the snapshot has version ${versions.join(", ")}; recover does not restore it: use \`${read}\``;
}

async function loadedId(call: RecoverCall): Promise<string> {
  // Snapshots are loaded for the whole cluster, in the root namespace.
  const listed = await call.request("Error listing loaded snapshots (name one with -snapshot-id)", (client) =>
    client.with({ namespace: undefined }).list(LOADED),
  );
  const [id] = textsOf(listed?.data?.keys);
  if (id === undefined)
    throw new CliError("No snapshot is loaded: load one with `operator raft snapshot load`");
  return id;
}

/**
 * `shop/data/db` is the secret `data/db` to `kv get`, and the secret `db` to the API. The first
 * interpretation applies if the snapshot has that secret.
 */
async function readingsOf(call: RecoverCall, path: string, from: string | undefined): Promise<Recovery[]> {
  const target = await apiPaths(call, path);
  // A mount that has moved exists only in the snapshot, so its path must be an API path.
  const asGiven = (one: string): ApiPaths => {
    const namespacePrefix = one.replace(/^\/+/, "").startsWith(target.namespacePrefix)
      ? target.namespacePrefix
      : "";
    return { asKv: one, asApi: one, namespacePrefix };
  };
  const source = from === undefined ? undefined : await apiPaths(call, from).catch(() => asGiven(from));
  if (source && source.namespacePrefix !== target.namespacePrefix)
    throw new CliError(
      `${from} and ${path} are in different namespaces: start both paths with the same namespace, or use -namespace`,
    );
  const asApi = { target: target.asApi, source: source?.asApi };
  const decisive = source ?? target;
  return decisive.asKv === decisive.asApi ? [asApi] : [{ target: target.asKv, source: source?.asKv }, asApi];
}

interface ApiPaths {
  readonly asKv: string;
  readonly asApi: string;
  readonly namespacePrefix: string;
}

async function apiPaths(call: RecoverCall, path: string): Promise<ApiPaths> {
  if (path.startsWith("sys/")) return { asKv: path, asApi: path, namespacePrefix: "" };
  const secret = await findSecret(call, path, undefined);
  const asKv = secret.apiPath("data");
  const asApi = secret.isVersioned && secret.name.startsWith("data/") ? path : asKv;
  return { asKv, asApi, namespacePrefix: secret.namespacePrefix };
}

interface Difference {
  readonly deleted: readonly string[];
  readonly added: readonly string[];
  readonly changed: readonly (readonly [path: string, names: readonly string[]])[];
  readonly lostVersions: readonly (readonly [path: string, versions: readonly number[]])[];
  readonly isComplete: boolean;
}

async function differenceAt(call: RecoverCall, id: string, path: string): Promise<Difference> {
  const pages: JsonObject[] = [];
  let after = "";
  do {
    const query: [string, string][] = [["path", path]];
    if (after !== "") query.push(["after", after]);
    const page = (await call.read(`Error comparing ${path}`, `${LOADED}/${id}/compare`, query))?.data ?? {};
    pages.push(page);
    // A `next` that does not advance would loop forever.
    after = typeof page.next === "string" && page.next > after ? page.next : "";
  } while (after !== "");
  const entries = (field: string) => pages.flatMap((page) => Object.entries(objectOf(page[field])));
  return {
    deleted: pages.flatMap(({ deleted }) => textsOf(deleted)),
    added: pages.flatMap(({ added }) => textsOf(added)),
    changed: entries("changed").map(([one, names]) => [one, textsOf(names)] as const),
    lostVersions: entries("lost_versions") as [string, number[]][],
    isComplete: pages.at(-1)?.is_complete === true,
  };
}

async function showDifference(call: RecoverCall, id: string, found: Difference): Promise<undefined> {
  const { deleted, added, changed, lostVersions, isComplete } = found;
  if (call.format !== "table")
    return await printData(call, {
      deleted,
      added,
      changed: Object.fromEntries(changed),
      lost_versions: Object.fromEntries(lostVersions),
      is_complete: isComplete,
    });
  const rows = [
    ...deleted.map((path) => [path, "deleted since"]),
    ...changed.map(([path, names]) => [path, `changed: ${names.join(", ")}`]),
    ...lostVersions.map(([path, versions]) => [path, lostVersionsText(id, versions)]),
    ...added.map((path) => [path, "new since"]),
  ];
  if (rows.length === 0) printDone(call, "Nothing differs.");
  else printTable(call, [["Path", "Today"], ...rows]);
  if (!isComplete)
    printDone(call, "Only the first 1000 paths were compared: use a longer prefix to see the rest.");
}
