import type { IncomingMessage } from "node:http";
import { VaultError } from "#lib/base/vault-error.ts";

/** The borders of the request are ambiguous. It is refused, and nothing more is read from the connection. */
export class FramingError extends VaultError {
  constructor(message: string) {
    super("invalid_request", message);
  }
}

interface FramingHeaders {
  readonly host: string | undefined;
  readonly transferEncoding: string | undefined;
}

/**
 * Refuses what a proxy in front could cut differently: so requests are smuggled (RFC 9112 §11.2).
 * @throws FramingError
 */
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
 * Writes an IPv6 address in the Host header in its shortest form. There are many spellings (RFC 4291 §2.2),
 * and the Hono adapter accepts only that one. It refuses what is no address.
 */
export function shortenHostAddress({ headers }: IncomingMessage): void {
  // `:authority` is the Host header of HTTP/2.
  const name = headers[":authority"] === undefined ? "host" : ":authority";
  const host = headers[name];
  if (typeof host !== "string" || !host.startsWith("[") || !IPV6_HOST.test(host)) return;
  const shortest = URL.parse(`http://${host}`)?.host;
  if (shortest !== undefined) headers[name] = shortest;
}
