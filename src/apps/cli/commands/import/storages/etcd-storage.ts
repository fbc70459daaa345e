// `storage "etcd"`, read through the JSON gateway that etcd 3.4 and later have at the same address
// (https://etcd.io/docs/v3.5/dev-guide/api_grpc_gateway/).
import { posix } from "node:path";
import { concatBytes, EMPTY_BYTES, encodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { isJsonObject, type JsonObject } from "#lib/client/json-text.ts";
import { AUTH_DISABLED, checkCommonName } from "#physical/etcd/etcd-errors.ts";
import { withLostSlash } from "#sdk/vault-format/lost-slash.ts";
import type { VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { type JsonResponse, JsonServer, rejection } from "./json-server.ts";
import { PAGE_ENTRIES, type StorageAccess } from "./storage-settings.ts";

interface Pair {
  readonly key: string;
  readonly value?: string;
}

/** Reads a consistent snapshot. */
export async function* etcdEntries(access: StorageAccess): AsyncGenerator<VaultEntry> {
  const { settings, environment } = access;
  if (settings.has("discovery_srv") || environment.ETCD_DISCOVERY_SRV)
    throw new Error("discovery_srv: list the servers in address instead");
  const addresses = environment.ETCD_ADDR ?? settings.get("address") ?? "http://127.0.0.1:2379";
  using server = new JsonServer(
    access,
    addresses.split(",").map((address) => address.trim()),
  );
  const headers = await login(server, access);
  const prefix = utf8(posix.join("/", settings.get("path") ?? "vault", "/"));
  // The byte after the last slash ends the range.
  const end = concatBytes(prefix.subarray(0, -1), Uint8Array.of(0x30));
  let start = prefix;
  let revision: unknown;
  for (;;) {
    const range = {
      key: encodeBase64(start),
      range_end: encodeBase64(end),
      limit: PAGE_ENTRIES,
      ...(typeof revision === "string" && { revision }),
    };
    const page = wellDone(await server.ask("POST", "/v3/kv/range", range, headers));
    revision ??= isJsonObject(page.header) ? page.header.revision : undefined;
    const pairs = (page.kvs ?? []) as unknown as readonly Pair[];
    for (const { key, value = "" } of pairs)
      yield { key: withLostSlash(utf8Text(bytesOf(key).subarray(prefix.length))), value: bytesOf(value) };
    const last = pairs.at(-1);
    if (!last || page.more !== true) return;
    start = concatBytes(bytesOf(last.key), Uint8Array.of(0));
  }
}

async function login(server: JsonServer, { settings, environment }: StorageAccess) {
  const name = environment.ETCD_USERNAME || settings.get("username");
  const password = environment.ETCD_PASSWORD || settings.get("password");
  if (!name || !password) return [];
  const response = await server.ask("POST", "/v3/auth/authenticate", { name, password });
  if (rejection("etcd", response).message.includes(AUTH_DISABLED)) return [];
  const { token } = wellDone(response);
  return [["Authorization", String(token)]] as const;
}

function wellDone(response: JsonResponse): JsonObject {
  if (response.status === 404)
    throw new Error("this etcd has no /v3 gateway: version 3.4 or later is needed");
  if (response.status === 200 && isJsonObject(response.json)) return response.json;
  const error = rejection("etcd", response);
  checkCommonName(error.message);
  throw error;
}

function bytesOf(text: string): Uint8Array {
  return text === "" ? EMPTY_BYTES : Buffer.from(text, "base64");
}
