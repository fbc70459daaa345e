import type { IncomingMessage } from "node:http";
import { isIPv6 } from "node:net";
import { VaultError } from "#lib/base/vault-error.ts";

/** The request's boundaries are ambiguous. It is rejected, and the connection is not read further. */
export class FramingError extends VaultError {
  constructor(message: string) {
    super("invalid_request", message);
  }
}

interface FramingHeaders {
  readonly host: string | undefined;
  readonly transferEncoding: string | undefined;
}

/** Rejects framing that a proxy could parse differently (smuggling, RFC 9112 §11.2). @throws FramingError */
export function checkFraming(incoming: IncomingMessage, { host, transferEncoding }: FramingHeaders): void {
  if (incoming.httpVersionMajor !== 1) return;
  if (host === undefined && incoming.httpVersionMinor > 0) throw new FramingError("missing Host header");
  if (transferEncoding === undefined) return;
  if (transferEncoding.toLowerCase() !== "chunked" || incoming.httpVersionMinor === 0) {
    throw new FramingError("unsupported transfer encoding");
  }
}

const HOST = /^(?:\[[0-9A-Fa-f:.]+\]|[\w.\x80-\xff-]+)(?::\d{1,5})?$/;
/** Spares almost all requests the URL parser. */
const USUAL_HOST = /^(?:[A-Za-z][\w.-]*|(?:(?:0|[1-9]\d*)\.){3}(?:0|[1-9]\d*))(?::\d+)?$/;

/**
 * Rewrites a Host such as `[0::1]`, `127.1` or `name:` to its form in a URL, the only one that the Hono
 * adapter accepts. The adapter rejects invalid addresses.
 */
export function normalizeHost({ headers }: IncomingMessage): void {
  // `:authority` is the Host header of HTTP/2.
  const name = headers[":authority"] === undefined ? "host" : ":authority";
  const given = headers[name];
  if (typeof given !== "string" || USUAL_HOST.test(given)) return;
  const host = withStandardPort(given);
  const normal = HOST.test(host) ? URL.parse(`http://${host}`)?.host : undefined;
  if (normal !== undefined) headers[name] = normal;
}

/** Clients that join a host and a port as text leave out brackets, repeat the port, or send an empty one. */
function withStandardPort(host: string): string {
  if (isIPv6(host)) return `[${host}]`;
  const [, address = "", port = ""] = /^(.*):(\d*)$/.exec(host) ?? [];
  if (isIPv6(address)) return port === "" ? `[${address}]` : `[${address}]:${port}`;
  return address !== "" && (port === "" || /:\d+$/.test(address)) ? address : host;
}
