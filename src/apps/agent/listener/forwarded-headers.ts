// Selects the headers that are forwarded to the server or back to the client, and adds the agent's token and
// namespace to requests.
import type { IncomingHttpHeaders } from "node:http";
import { endToEndHeaders } from "#lib/http/end-to-end-headers.ts";
import type { OwnToken } from "../settings/forwarding.ts";

export interface ForwardingAccess {
  readonly ownToken: OwnToken;
  readonly token: () => string | undefined;
  /** Prefix for the namespaces of requests; `undefined` leaves them unchanged. */
  readonly namespace: (() => string | undefined) | undefined;
}

const CREDENTIALS = new Set(["x-vault-token", "authorization"]);

/** @returns the headers for the server, with namespace and token as configured */
export function forwardedHeaders(
  headers: IncomingHttpHeaders,
  { ownToken, token, namespace }: ForwardingAccess,
): [string, string][] {
  const given = within(namespace?.(), endToEndHeaders(headers));
  // An empty header, usually from an unset shell variable, is no token.
  const hasToken = given.some(([name, value]) => CREDENTIALS.has(name) && value !== "");
  const own = ownToken === "always" || (ownToken === "without another" && !hasToken) ? token() : undefined;
  if (own === undefined) return given;
  const others = given.filter(([name]) => !CREDENTIALS.has(name));
  return [...others, ["x-vault-token", own]];
}

function within(namespace: string | undefined, headers: [string, string][]): [string, string][] {
  if (namespace === undefined) return headers;
  const isNamespace = ([name]: readonly [string, string]): boolean => name === "x-vault-namespace";
  const inner = headers.find(isNamespace)?.[1] ?? "";
  const path = [namespace, inner].flatMap((text) => text.split("/")).filter((part) => part !== "");
  return [...headers.filter((header) => !isNamespace(header)), ["x-vault-namespace", path.join("/")]];
}
