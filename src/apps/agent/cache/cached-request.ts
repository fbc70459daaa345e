// Describes a request for the cache: its token, namespace and path, and the key that equal requests share.
import { posix } from "node:path";
import { unescape as decodeLeniently } from "node:querystring";
import { withoutSlashes } from "#lib/base/slashes.ts";
import type { RelayedRequest } from "#lib/client/vault-client.ts";

export interface CachedRequest {
  /** Contains the token and the body, so it must not be logged. */
  readonly key: string;
  readonly token: string;
  readonly namespace: string;
  /** Below `/v1/`, decoded, without the query. */
  readonly path: string;
}

const MAX_BODY_BYTES = 64 * 1024;
/** These headers select the node, but do not change the response. */
const WITHOUT_MEANING = new Set(["x-vault-forward", "x-vault-inconsistent", "x-vault-index"]);

function headerOf({ headers }: RelayedRequest, name: string): string {
  return headers.find(([known]) => known === name)?.[1] ?? "";
}

/** Other `Authorization` schemes carry other credentials, such as an OIDC client's secret. */
export function isTokenHeader([name, value]: readonly [string, string]): boolean {
  return name === "x-vault-token" || (name === "authorization" && /^bearer /i.test(value));
}

/** @returns "" for a request without a token */
export function tokenOf(request: RelayedRequest): string {
  return headerOf(request, "x-vault-token") || headerOf(request, "authorization").replace(/^bearer /i, "");
}

export function cachedRequest(request: RelayedRequest): CachedRequest {
  const { method, target, headers, body } = request;
  const token = tokenOf(request);
  const others = headers
    .filter((header) => !isTokenHeader(header) && !WITHOUT_MEANING.has(header[0]))
    .map(([name, value]) => `${name}:${value}`)
    .sort();
  const text = body === undefined ? "" : Buffer.from(body).toString("latin1");
  return {
    key: JSON.stringify([token, method, target, others, text]),
    token,
    namespace: withoutSlashes(headerOf(request, "x-vault-namespace")),
    path: pathOf(target),
  };
}

/**
 * Leases and tokens come from engines and logins. Some responses of `sys`, such as events, may take long, so
 * other requests must not wait for them, and wrapping tokens must work only once. A renewal must always reach
 * the server, and its response contains no new token. The path may start with a namespace.
 */
const NEVER_KEPT = /(?:^|\/)(?:sys\/|auth\/token\/renew)/;

export function isCacheable({ target, body }: RelayedRequest): boolean {
  return (body?.length ?? 0) <= MAX_BODY_BYTES && !NEVER_KEPT.test(pathOf(target));
}

/** Below `/v1/`, without the query: as the server reads it, also after a redirect to the clean path. */
export function pathOf(target: string): string {
  const [path = ""] = target.split("?");
  return posix.normalize(decodeLeniently(path)).replace(/^\/v1\//, "");
}

/** The path from the root namespace, whether the request names its namespace in the header or the path. */
export function fullPath(namespace: string, path: string): string {
  return namespace === "" || namespace === "root" ? path : `${namespace}/${path}`;
}

/** The server then only describes the path. */
export function asksForHelp({ method, target }: RelayedRequest): boolean {
  return method === "HELP" || new URLSearchParams(target.replace(/^[^?]*/, "")).has("help");
}

export function isUpdate(request: RelayedRequest): boolean {
  return (request.method === "POST" || request.method === "PUT") && !asksForHelp(request);
}
