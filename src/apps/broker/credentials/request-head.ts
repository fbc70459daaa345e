// Reads a request that came through a tunnel. It is written anew for the host: nothing of its form is passed
// on.
import type { IncomingMessage } from "node:http";
import { endToEndHeaders } from "#lib/http/end-to-end-headers.ts";
import { checkFraming, FramingError } from "#lib/http/framing.ts";
import { BrokerRejection } from "../broker-rejection.ts";
import type { RequestHead } from "./place-credential.ts";

/** Where requests of a connection go: what their headers say cannot change it. */
export interface Destination {
  readonly scheme: "http" | "https";
  /** In lower case; IPv6 in brackets. */
  readonly host: string;
  readonly port: number;
}

const DEFAULT_PORTS = { http: 80, https: 443 };

/** `api.example.com`, with a port unless it is the scheme's own. */
export function authorityOf({ scheme, host, port }: Destination): string {
  return port === DEFAULT_PORTS[scheme] ? host : `${host}:${port}`;
}

/** @throws BrokerRejection for what servers could understand in different ways */
export function readHead(incoming: IncomingMessage, destination: Destination): RequestHead {
  const { method = "GET", url = "/" } = incoming;
  const { ":authority": authority, ...given } = incoming.headers;
  const named = String(authority ?? given.host ?? "").toLowerCase();
  const { host, port } = destination;
  if (named !== authorityOf(destination) && named !== `${host}:${port}`)
    throw new BrokerRejection(421, `the Host header does not match the tunnel's host, ${host}`);
  try {
    checkFraming(incoming, { host: named, transferEncoding: given["transfer-encoding"] });
  } catch (error) {
    throw error instanceof FramingError ? new BrokerRejection(400, error.message) : error;
  }
  // Some programs name the whole URL also inside a tunnel.
  const target = url.replace(/^https?:\/\/[^/?]*/i, "").replace(/^(?!\/)/, "/");
  // HTTP does not allow a fragment here, and servers cut the target off at it.
  if (url.includes("#")) throw new BrokerRejection(400, 'the request target must not contain "#"');
  const headers = endToEndHeaders(given).filter(([name]) => !name.startsWith(":"));
  return { method, target, headers: Object.fromEntries(headers) };
}
