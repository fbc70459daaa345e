// A cached response. As in Vault's agent, only responses with a renewable lease or a new token are cached.
import { type Envelope, readEnvelope } from "#lib/client/envelope.ts";
import type { HttpResponse } from "#lib/http/exchange.ts";
import { jsonObjectOf } from "./bodies.ts";
import type { CachedRequest } from "./cached-request.ts";

export interface Grant {
  readonly kind: "lease" | "token";
  /** The lease's id, or the new token itself. */
  readonly id: string;
  /** The accessor of a new token; empty for a lease. */
  readonly accessor: string;
  readonly lifeMs: number;
  /** Whether the new token stays valid if the token that created it expires. */
  readonly isOrphan: boolean;
}

export interface CachedResponse {
  readonly request: CachedRequest;
  readonly response: HttpResponse & { readonly body: Uint8Array };
  readonly grant: Grant;
  /** The response becomes invalid with this token. */
  parent: string | undefined;
  lifeMs: number;
  /** When the response arrived or was last renewed, by the monotonic clock. */
  freshAtMs: number;
  isRenewable: boolean;
  dueAtMs: number;
}

/** @returns undefined for a response that is not cached */
export function grantOf({ status, contentType, body, headers }: HttpResponse): Grant | undefined {
  const isPlainJson = contentType === "application/json" && headers?.["content-encoding"] === undefined;
  if (status >= 300 || !isPlainJson || !(body instanceof Uint8Array)) return undefined;
  const object = jsonObjectOf(body);
  return object && grantIn(readEnvelope(object));
}

function grantIn({ auth, leaseId, leaseDurationSeconds, renewable }: Envelope): Grant | undefined {
  if (auth?.renewable === true && auth.clientToken !== "") {
    const { clientToken: id, accessor, orphan: isOrphan } = auth;
    return { kind: "token", id, accessor, isOrphan, lifeMs: auth.leaseDurationSeconds * 1000 };
  }
  if (leaseId === "" || !renewable) return undefined;
  return { kind: "lease", id: leaseId, accessor: "", isOrphan: false, lifeMs: leaseDurationSeconds * 1000 };
}

/** Approximate memory usage. */
export function sizeOf({ response, request }: CachedResponse): number {
  const ofObjects = 2048;
  return response.body.length + request.key.length + ofObjects;
}
