import type { IncomingMessage } from "node:http";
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

const IPV6_HOST = /^\[[0-9A-Fa-f:.]+\](?::\d{1,5})?$/;

/**
 * Rewrites an IPv6 Host to its shortest form (RFC 4291 §2.2), the only one that the Hono adapter accepts. The
 * adapter rejects invalid addresses.
 */
export function shortenHostAddress({ headers }: IncomingMessage): void {
  // `:authority` is the Host header of HTTP/2.
  const name = headers[":authority"] === undefined ? "host" : ":authority";
  const host = headers[name];
  if (typeof host !== "string" || !host.startsWith("[") || !IPV6_HOST.test(host)) return;
  const shortest = URL.parse(`http://${host}`)?.host;
  if (shortest !== undefined) headers[name] = shortest;
}
