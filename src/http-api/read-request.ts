// Turns an HTTP exchange into a Request: operation, canonical path, parameters, token, address.
import type { IncomingMessage } from "node:http";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Connections } from "#lib/http/client-connection.ts";
import type { Exchange } from "#lib/http/exchange.ts";
import { checkFraming } from "#lib/http/framing.ts";
import { canonicalPath, rawPathOf, rawQueryOf } from "#lib/http/request-target.ts";
import { streamedBody } from "#lib/http/streamed-body.ts";
import { isListOperation, type Operation } from "#sdk/logical/operation.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";
import { SNAPSHOT_PARAMETERS } from "#sdk/logical/snapshot-requests.ts";
import { NO_PARAMETERS, parseQuery, queryFlag } from "./parameters.ts";
import type { PathLookup } from "./path-lookup.ts";
import { type ReadBodyOptions, readParameters } from "./request-body.ts";
import {
  checkFurtherHeaders,
  givenNamespace,
  IncomingHeaders,
  type PickedHeaders,
  pickHeaders,
  wrapTtlOf,
} from "./request-headers.ts";

/**
 * Maps an HTTP method to an operation. Methods that no path supports are rejected before the token is
 * checked, which reveals nothing. @throws VaultError unsupported_operation, invalid_request
 */
function operationOf(
  method: string,
  query: ReadonlyMap<string, Parameter>,
  { supportsHead, recovers }: { readonly supportsHead: boolean; readonly recovers: boolean },
): Operation {
  if (query.size > 0 && wantsHelp(query)) return "help";
  switch (method) {
    case "GET":
      return query.size > 0 ? questionOf(query) : "read";
    case "POST":
    case "PUT":
      return recovers ? "recover" : "update";
    case "RECOVER":
      return "recover";
    case "DELETE":
      return "delete";
    case "LIST":
      return "list";
    case "SCAN":
      return "scan";
    case "PATCH":
      return "patch";
    case "HELP":
      return "help";
    case "HEAD":
      if (supportsHead) return "read";
  }
  throw new VaultError("unsupported_operation", "unsupported operation");
}

function questionOf(query: ReadonlyMap<string, Parameter>): Operation {
  const [isList, isScan] = [queryFlag(query, "list"), queryFlag(query, "scan")];
  if (isList && isScan) throwInvalid("a request is either a list or a scan");
  return isList ? "list" : isScan ? "scan" : "read";
}

/** Any value counts, as in Vault. */
function wantsHelp(query: ReadonlyMap<string, Parameter>): boolean {
  const help = query.get("help");
  return help !== undefined && help !== "";
}

/** What to recover from a loaded snapshot, from headers or query parameters. */
function recoveryOf(
  { recoverSnapshot, recoverSource }: PickedHeaders,
  query: ReadonlyMap<string, Parameter>,
): ReadonlyMap<string, Parameter> {
  const id = recoverSnapshot ?? query.get(SNAPSHOT_PARAMETERS.recover);
  if (id === undefined) return NO_PARAMETERS;
  const source = recoverSource || query.get(SNAPSHOT_PARAMETERS.source);
  const parameters = new Map<string, Parameter>([[SNAPSHOT_PARAMETERS.recover, id]]);
  return source ? parameters.set(SNAPSHOT_PARAMETERS.source, source) : parameters;
}

const PREFIX = "/v1/";

/** The path is not below `/v1/`. */
export class NonApiPathError extends VaultError {
  /** Whether the client seems to be a browser or health check. API clients should get an error. */
  readonly isLook: boolean;

  constructor({ method = "", headers }: IncomingMessage) {
    super("unsupported_path", "");
    const isOfClient = "x-vault-request" in headers || "x-vault-token" in headers;
    this.isLook = ["GET", "HEAD", "OPTIONS"].includes(method) && !isOfClient;
  }
}

export interface ReadRequestOptions extends ReadBodyOptions {
  readonly connections: Connections;
  readonly paths?: PathLookup;
}

/** @param outsidePath for a route outside `/v1/`: the API path that it maps to. @throws VaultError */
export function readRequest(
  exchange: Exchange,
  options: ReadRequestOptions,
  outsidePath?: string,
): MaybePromise<Request> {
  const { incoming } = exchange;
  const target = incoming.url ?? "/";
  const headers = pickHeaders(incoming.rawHeaders);
  checkFraming(incoming, headers);
  const rawPath = rawPathOf(target);
  if (outsidePath === undefined && !rawPath.startsWith(PREFIX)) throw new NonApiPathError(incoming);
  const query = parseQuery(rawQueryOf(target));
  const asked = givenNamespace(headers.namespace);
  const isBase64 = (whole: string) =>
    options.paths?.endsWithBase64({ path: whole, givenNamespace: asked }) === true;
  const path = outsidePath ?? canonicalPath(rawPath.slice(PREFIX.length), isBase64);
  const { method = "" } = incoming;
  const supportsHead =
    method === "HEAD" && options.paths?.supportsHead({ path, givenNamespace: asked }) === true;
  const recovery = recoveryOf(headers, query);
  const operation = operationOf(method, query, { supportsHead, recovers: recovery.size > 0 });
  const parameters = operation === "recover" ? recovery : query;
  const request = requestOf(incoming, { headers, operation, path, query: parameters }, options);
  if (asked !== undefined) request.givenNamespace = asked;
  if (supportsHead) request.isHead = true;
  if (operation !== "update" && operation !== "patch") return request;
  return andThen(readParameters(exchange, { headers, request }, options), (parameters) => {
    if (parameters === "streamed") request.rawBody = streamedBody(incoming, options.bodyDeadlines);
    else request.parameters = parameters;
    return request;
  });
}

interface Head {
  headers: PickedHeaders;
  operation: Operation;
  path: string;
}

function requestOf(
  incoming: IncomingMessage,
  { headers, operation, path, query }: Head & { query: ReadonlyMap<string, Parameter> },
  { connections }: ReadRequestOptions,
): Request {
  const isWrite = operation === "update" || operation === "patch";
  const request: Request = {
    id: randomUuid(),
    operation,
    target: incoming.url ?? "/",
    path: isListOperation(operation) && !path.endsWith("/") ? `${path}/` : path,
    namespace: ROOT_NAMESPACE,
    // The parameters of a write come from its body alone.
    parameters: isWrite ? NO_PARAMETERS : query,
    token: headers.token === undefined ? undefined : secretOf(headers.token),
    connection: connections.of(incoming, headers.forwardedFor),
    headers: new IncomingHeaders(incoming.headers),
  };
  const wrapTtlSeconds = headers.wrapTtl === undefined ? undefined : wrapTtlOf(headers.wrapTtl);
  if (wrapTtlSeconds !== undefined) request.wrapTtlSeconds = wrapTtlSeconds;
  checkFurtherHeaders(headers);
  return request;
}

/** Node decodes headers as Latin-1, one character per byte. */
function secretOf(token: string): Secret {
  return new Secret(Buffer.from(token, "latin1"));
}
