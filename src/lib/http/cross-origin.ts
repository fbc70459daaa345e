// Requests from pages of other origins (CORS), answered as Vault does: the origin alone decides, before the
// request is read, and a preflight gets its whole answer here.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Exchange, HttpResponse } from "./exchange.ts";
import { checkFraming } from "./framing.ts";

export interface CrossOriginRules {
  /** As browsers write them; `*` alone: all. */
  readonly origins: readonly string[];
  /** Names of headers that pages may send. */
  readonly headers: readonly string[];
}

const METHODS = ["DELETE", "GET", "OPTIONS", "POST", "PUT", "PATCH", "LIST", "SCAN", "RECOVER"];
/** How long browsers may keep the answer to a preflight. */
const MAX_AGE_SECONDS = 300;
/** An empty body, not none: without one the answer would have no length and come in chunks. */
const PREFLIGHT_RESPONSE: HttpResponse = { status: 200, contentType: undefined, body: new Uint8Array(0) };

/**
 * Refuses origins that are not allowed. For others it sets the headers that let a browser show the answer to
 * the page, also when that is a refusal.
 * @returns the answer to a preflight, else nothing
 * @throws VaultError permission_denied, unsupported_operation, FramingError
 */
export function evaluateOrigin(
  { incoming, outgoing }: Exchange,
  { origins, headers }: CrossOriginRules,
): HttpResponse | undefined {
  const { host, "transfer-encoding": transferEncoding } = incoming.headers;
  checkFraming(incoming, { host, transferEncoding });
  const { origin = "", "access-control-request-method": method = "" } = incoming.headers;
  // HTTP/2 has the host elsewhere.
  const ownHost = incoming.headers[":authority"] ?? host;
  // Browsers name the origin with every write, also where the page comes from this server.
  if (ownHost !== undefined && URL.parse(origin)?.host === ownHost) return undefined;
  if (!origins.includes(origin) && origins[0] !== "*")
    throw new VaultError("permission_denied", "origin not allowed");
  const isPreflight = incoming.method === "OPTIONS";
  if (isPreflight && !METHODS.includes(method)) {
    throw new VaultError("unsupported_operation", "unsupported operation");
  }
  outgoing.setHeader("Access-Control-Allow-Origin", origin);
  outgoing.setHeader("Vary", "Origin");
  if (!isPreflight) return undefined;
  outgoing.setHeader("Access-Control-Allow-Methods", METHODS.join(","));
  outgoing.setHeader("Access-Control-Allow-Headers", headers.join(","));
  outgoing.setHeader("Access-Control-Max-Age", String(MAX_AGE_SECONDS));
  return PREFLIGHT_RESPONSE;
}
