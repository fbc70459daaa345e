// The reply of a handler. `undefined` means 204 for a write and 404 for a read.
import type { JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import type { AuthGrant, SecretGrant } from "./grants.ts";

export interface Response {
  data?: JsonObject;
  /** Used instead of `data`: an object as JSON text. */
  rawData?: RawJson;
  warnings?: readonly string[];
  /** A successful login, for which the core makes a token. */
  auth?: AuthGrant;
  /** A secret that exists already, or with the writes of this call. It gets a lease. */
  secret?: SecretGrant;
  /** `lease_duration` of an answer without a lease (kv v1). */
  leaseDurationSeconds?: number;
  /** Overrides 200 and 204. */
  status?: number;
  /** The body is `data` itself, without the usual envelope. */
  bare?: boolean;
  /** A body that is not JSON. */
  raw?: RawResponse;
  headers?: Readonly<Record<string, string>>;
  /** Accessor of the credential in `data`, which the token that wraps the answer shows. */
  credentialAccessor?: string;
  /** The answer is wrapped even if the client did not ask for it. */
  wrap?: WrapRequest;
}

/** A list that tells something of each name. `undefined` (404): there is none. */
export function namesWithInfo(
  all: readonly (readonly [name: string, info: JsonObject])[],
): Response | undefined {
  if (all.length === 0) return undefined;
  return { data: { keys: all.map(([name]) => name), key_info: Object.fromEntries(all) } };
}

export interface WrapRequest {
  /** A shorter time that the client asks for takes precedence. */
  ttlSeconds: number;
  /** Default: the path of the request. */
  creationPath?: string;
  /** Display name of whoever asked for the wrapped answer first. Default: the caller's. */
  wrappedBy?: string;
}

export interface RawResponse {
  contentType: string;
  body: Uint8Array | ReadableStream<Uint8Array>;
}
