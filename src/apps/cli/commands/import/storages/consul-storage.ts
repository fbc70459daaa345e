// `storage "consul"`: keys under a prefix (https://developer.hashicorp.com/consul/api-docs/kv).
import { readFile } from "node:fs/promises";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { encodedPath } from "#lib/base/slashes.ts";
import { isJsonObject, objectOf } from "#lib/client/json-text.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { requireProvableAccess } from "./consul-access.ts";
import { JsonServer, rejection } from "./json-server.ts";
import { type StorageAccess, stillRuns } from "./storage-settings.ts";

/** The transaction size that every Consul version allows. */
const CONCURRENCY = 64;
/** Consul 1.11 and later set this header when they omit keys that the token may not read. */
const FILTERED = "x-consul-results-filtered-by-acls";
const PARTIAL_ACCESS = "the token may not read all keys of the old server";
const MISSING = /doesn't exist/;

interface Result {
  readonly KV: { readonly Key: string; readonly Value: string | null };
}

export async function* consulEntries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const { settings, environment, warn } = access;
  const scope = ["CONSUL_NAMESPACE", "CONSUL_PARTITION"].find(
    (name) => (environment[name] || "default") !== "default",
  );
  if (scope) throw new Error(`${scope}: only Consul's default namespace and partition can be read`);
  using server = new JsonServer(access, [consulAddress(access)], await consulHeaders(access));
  // As in Vault, an empty path is the top of the key space.
  const root = (settings.get("path") ?? "vault").replace(/\/?$/, "/").replace(/^\//, "");
  if (!access.tokenReadsAll) await requireProvableAccess(server);
  if (await isLocked(server, `${root}core/lock`)) warn(stillRuns("Consul"));
  let keys: string[] = [];
  for await (const key of keysBelow(server, root)) {
    keys.push(key);
    if (keys.length < CONCURRENCY) continue;
    yield* entriesOf(server, root, keys);
    keys = [];
  }
  yield* entriesOf(server, root, keys);
}

export function consulAddress({ settings, environment }: StorageAccess): string {
  const address = settings.get("address") ?? environment.CONSUL_HTTP_ADDR ?? "127.0.0.1:8500";
  if (address.startsWith("unix://")) return address;
  const [, written, place] = /^(?:(https?):\/\/)?(.*)$/.exec(address) ?? [];
  if (written === "https") return address;
  const usesTls = parseBoolean(environment.CONSUL_HTTP_SSL ?? "");
  // Only a configured scheme overrides the variable, so that the token is not sent in plain text.
  const configured = settings.get("scheme") ?? (settings.has("address") ? written : undefined);
  return `${configured ?? (usesTls ? "https" : "http")}://${place}`;
}

export async function consulHeaders({ settings, environment }: StorageAccess): Promise<[string, string][]> {
  const { CONSUL_HTTP_TOKEN, CONSUL_HTTP_TOKEN_FILE: file, CONSUL_HTTP_AUTH: user } = environment;
  const token = settings.get("token") || (file && (await readFile(file, "utf8")).trim()) || CONSUL_HTTP_TOKEN;
  const headers: [string, string][] = [];
  if (token) headers.push(["X-Consul-Token", token]);
  if (user) headers.push(["Authorization", `Basic ${Buffer.from(user).toString("base64")}`]);
  return headers;
}

/** Consul does not paginate, so one prefix is listed at a time. */
async function* keysBelow(server: JsonServer, folder: string): AsyncGenerator<string> {
  const response = await server.ask("GET", `${keyPath(folder)}?keys&separator=/`);
  if (response.headers[FILTERED] === "true") throw new Error(PARTIAL_ACCESS);
  if (response.status === 404) return;
  if (response.status !== 200 || !Array.isArray(response.json)) throw rejection("Consul", response);
  for (const key of response.json as readonly string[]) {
    // A folder in its own list is an entry whose key ends in a slash.
    if (!key.endsWith("/") || key === folder) yield key;
    else yield* keysBelow(server, key);
  }
}

async function* entriesOf(
  server: JsonServer,
  root: string,
  keys: readonly string[],
): AsyncGenerator<VaultEntry> {
  if (keys.length === 0) return;
  const response = await server.ask(
    "PUT",
    "/v1/txn",
    keys.map((Key) => ({ KV: { Verb: "get", Key } })),
  );
  const { Results, Errors } = objectOf(response.json) as unknown as {
    readonly Results?: readonly Result[];
    readonly Errors?: readonly { readonly OpIndex: number; readonly What: string }[];
  };
  if (response.status === 409 && Errors?.length && Errors.every(({ What }) => MISSING.test(What))) {
    // Keys that were deleted since they were listed.
    const gone = new Set(Errors.map(({ OpIndex }) => OpIndex));
    yield* entriesOf(
      server,
      root,
      keys.filter((_, at) => !gone.has(at)),
    );
    return;
  }
  if (response.status !== 200 || !Results) throw rejection("Consul", response);
  // Consul leaves out what a token may not read.
  if (Results.length < keys.length) throw new Error(PARTIAL_ACCESS);
  for (const { KV } of Results)
    yield { key: KV.Key.slice(root.length), value: Buffer.from(KV.Value ?? "", "base64") };
}

/** Whether a server is active. */
async function isLocked(server: JsonServer, key: string): Promise<boolean> {
  const { json } = await server.ask("GET", keyPath(key));
  return Array.isArray(json) && isJsonObject(json[0]) && Boolean(json[0].Session);
}

function keyPath(key: string): string {
  return `/v1/kv/${encodedPath(key)}`;
}
