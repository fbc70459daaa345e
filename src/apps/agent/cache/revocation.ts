// Detects requests that revoke leases or tokens, so that the cache removes them once the server has.
import { textOf } from "#lib/client/json-text.ts";
import { jsonObjectOf } from "./bodies.ts";
import { fullPath } from "./cached-request.ts";

export type Revocation =
  /** The value starts at the root namespace. */
  | { readonly kind: "lease prefix"; readonly value: string }
  | { readonly kind: "lease" | "token" | "accessor"; readonly value: string }
  /** Revokes a token, but not its children. */
  | { readonly kind: "token alone"; readonly value: string };

export interface RevokingRequest {
  /** Below `/v1/`, decoded, without the query. */
  readonly path: string;
  /** From the header. */
  readonly namespace?: string;
  /** The client's token. */
  readonly token: string;
  readonly body: Uint8Array | undefined;
}

// The path may start with a namespace.
const TOKEN = /(?:^|\/)auth\/token\/(revoke[a-z-]*)$/;
const PREFIX = /^((?:[^/]+\/)*?)sys\/(?:leases\/)?revoke-(?:prefix|force)\/(.+)$/;
const LEASE = /(?:^|\/)sys\/(?:leases\/)?revoke(?:\/(.+))?$/;

/** @returns undefined for all other requests */
export function revocationOf({ path, namespace = "", token, body }: RevokingRequest): Revocation | undefined {
  const [, inPath = "", prefix] = PREFIX.exec(path) ?? [];
  if (prefix !== undefined) return { kind: "lease prefix", value: fullPath(namespace, inPath + prefix) };
  const lease = LEASE.exec(path);
  if (lease !== null) return { kind: "lease", value: lease[1] ?? textIn(body, "lease_id") };
  switch (TOKEN.exec(path)?.[1]) {
    case "revoke-self":
      return { kind: "token", value: token };
    case "revoke":
      return { kind: "token", value: textIn(body, "token") };
    case "revoke-orphan":
      return { kind: "token alone", value: textIn(body, "token") };
    case "revoke-accessor":
      return { kind: "accessor", value: textIn(body, "accessor") };
    default:
      return undefined;
  }
}

function textIn(body: Uint8Array | undefined, name: string): string {
  const json = jsonObjectOf(body);
  return textOf(json ? json[name] : new URLSearchParams(new TextDecoder().decode(body)).get(name));
}

/** Whether it can affect a token that it does not name. */
export function mayRevokeAnyToken({ kind, value }: Revocation): boolean {
  return kind === "accessor" || kind === "lease prefix" || (kind === "lease" && value.startsWith("auth/"));
}
