// CORS as in Vault: only the origin decides, before the request is read. Preflights are served here.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Exchange, HttpResponse } from "./exchange.ts";
import { checkFraming } from "./framing.ts";

export interface CrossOriginRules {
  /** As browsers send them; a lone `*` allows all. */
  readonly origins: readonly string[];
  /** Names of headers that pages may send. */
  readonly headers: readonly string[];
}

const METHODS = ["DELETE", "GET", "OPTIONS", "POST", "PUT", "PATCH", "LIST", "SCAN", "RECOVER"];
/** How long browsers may cache a preflight response. */
const MAX_AGE_SECONDS = 300;
/** Without a body, even an empty one, the response would have no length and be chunked. */
const PREFLIGHT_RESPONSE: HttpResponse = { status: 200, contentType: undefined, body: new Uint8Array(0) };

/**
 * Rejects a disallowed origin, or sets the CORS headers, which error responses need too.
 * @returns the response to a preflight, else nothing
 * @throws VaultError permission_denied, unsupported_operation, FramingError
 */
export function evaluateOrigin(
  { incoming, outgoing }: Exchange,
  { origins, headers }: CrossOriginRules,
): HttpResponse | undefined {
  const { host, "transfer-encoding": transferEncoding } = incoming.headers;
  checkFraming(incoming, { host, transferEncoding });
  const { origin = "", "access-control-request-method": method = "" } = incoming.headers;
  // HTTP/2 sends the host as `:authority`.
  const ownHost = incoming.headers[":authority"] ?? host;
  // Browsers send an origin with every write, even a same-origin one.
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
