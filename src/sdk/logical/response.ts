// A handler's response. `undefined` means 204 for a write and 404 for a read.
import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import type { AuthGrant, SecretGrant } from "./grants.ts";

export interface Response {
  data?: JsonObject;
  /** Used instead of `data`: an object as JSON text. */
  rawData?: RawJson;
  warnings?: readonly string[];
  /**
   * The write-only fields that have a stored value. Sent as `secrets_set` next to `data`, which stays as in
   * Vault.
   */
  secretsSet?: readonly string[];
  /** A successful login, for which the core issues a token. */
  auth?: AuthGrant;
  /** A secret to lease. It already exists, or this call's writes create it. */
  secret?: SecretGrant;
  /** `lease_duration` of a response without a lease (KV v1). */
  leaseDurationSeconds?: number;
  /** Overrides 200 and 204. */
  status?: number;
  /** The body is `data` itself, without the usual envelope. */
  bare?: boolean;
  /** A body that is not JSON. */
  raw?: RawResponse;
  headers?: Readonly<Record<string, string>>;
  /** Accessor of the credential in `data`, shown with the wrapping token. */
  credentialAccessor?: string;
  /** Wraps the response even if the client did not request it. */
  wrap?: WrapRequest;
}

/** For `secretsSet`. @param stored values by field name */
export function namesSet(stored: Readonly<Record<string, unknown>>): readonly string[] {
  return Object.keys(stored).filter((name) => stored[name]);
}

/** A list response with `key_info`. `undefined` (404) if it is empty. */
export function namesWithInfo(
  all: readonly (readonly [name: string, info: JsonObject])[],
): Response | undefined {
  if (all.length === 0) return undefined;
  return { data: { keys: all.map(([name]) => name), key_info: Object.fromEntries(all) } };
}

interface WrapRequest {
  /** A shorter TTL requested by the client takes precedence. */
  ttlSeconds: number;
  /** Default: the path of the request. */
  creationPath?: string;
  /** Display name of the original requester. Default: the caller's. */
  wrappedBy?: string;
}

export interface RawResponse {
  contentType: string;
  body: Uint8Array | ReadableStream<Uint8Array>;
}
