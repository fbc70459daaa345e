// Detects requests that revoke leases or tokens, so that the cache removes them once the server has.
import { textOf } from "#lib/client/json-text.ts";
import { jsonObjectOf } from "./bodies.ts";

export type Revocation =
  | { readonly kind: "lease" | "lease prefix" | "token" | "accessor"; readonly value: string }
  /** Revokes a token, but not its children. */
  | { readonly kind: "token alone"; readonly value: string };

export interface RevokingRequest {
  /** Below `/v1/`, decoded, without the query. */
  readonly path: string;
  /** The client's token. */
  readonly token: string;
  readonly body: Uint8Array | undefined;
}

// The path may start with a namespace.
const TOKEN = /(?:^|\/)auth\/token\/(revoke[a-z-]*)$/;
const PREFIX = /(?:^|\/)sys\/(?:leases\/)?revoke-(?:prefix|force)\/(.+)$/;
const LEASE = /(?:^|\/)sys\/(?:leases\/)?revoke(?:\/(.+))?$/;

/** @returns undefined for all other requests */
export function revocationOf({ path, token, body }: RevokingRequest): Revocation | undefined {
  const prefix = PREFIX.exec(path)?.[1];
  if (prefix !== undefined) return { kind: "lease prefix", value: prefix };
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
  return textOf(jsonObjectOf(body)?.[name]);
}
