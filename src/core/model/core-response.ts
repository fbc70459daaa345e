import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Transaction } from "../state/transaction.ts";

/** A new token, as it is returned to the client. */
export interface MintedToken {
  clientToken: string;
  accessor: string;
  policies: readonly string[];
  tokenPolicies: readonly string[];
  identityPolicies: readonly string[];
  metadata: Readonly<Record<string, string>> | null;
  leaseSeconds: number;
  renewable: boolean;
  entityId: string;
  type: "service" | "batch";
  orphan: boolean;
  numUses: number;
  /** There is no token yet: the login still needs a second factor. */
  mfaRequirement?: JsonObject;
  warnings?: readonly string[];
}

/** The token of a wrapped response. */
export interface WrapInfo {
  token: string;
  accessor: string;
  ttlSeconds: number;
  createdAtMs: number;
  /** Path of the request whose answer is wrapped. */
  creationPath: string;
  /** Accessor of the token or secret id in the response. */
  wrappedAccessor: string | undefined;
}

export interface GrantedLease {
  id: string;
  seconds: number;
  renewable: boolean;
  warnings: readonly string[];
  /** Log time. */
  expiresAtMs: number;
}

/** Commits the outcome of an act in place of the handler, after the caller was checked again. */
export type CommitOutcome = (call: WriteCall, transaction: Transaction) => MaybePromise<EffectOutcome>;

export interface EffectOutcome {
  response: Response | undefined;
  lease?: GrantedLease;
}

/** An effect that has been recorded, and can now be carried out. */
export interface StartedEffect {
  /** Acts, and settles through `commit`. It never throws "not executed", since the act may have happened. */
  perform(commit: (commitOutcome: CommitOutcome) => Promise<CoreResponse>): Promise<CoreResponse>;
}

/** The result of the pipeline, from which the HTTP response is written. */
export interface CoreResponse {
  requestId: string;
  /** Undefined: a response without a body (204, or 404 for a read). */
  response: Response | undefined;
  operation: string;
  auth?: MintedToken | undefined;
  /** The response is in the cubbyhole of this token; `reply` and `auth` are absent. */
  wrap?: WrapInfo;
  lease?: { id: string; seconds: number; renewable: boolean } | undefined;
  /** The lease that the request created, also if the response is wrapped. */
  newLease?: Pick<GrantedLease, "id" | "seconds"> | undefined;
  warnings: readonly string[];
  /** In addition to those of the reply. */
  headers?: Readonly<Record<string, string>> | undefined;
  mountType: string;
  /** The path's `dataAtTop`. */
  dataAtTop?: boolean;
  /** The request's writes are committed. */
  isCommitted?: boolean;
  /** The request acts on another server after the commit. The result replaces this answer. */
  begun?: StartedEffect | undefined;
  /** Runs after the commit and before the response is sent. Its reply replaces the answer's. */
  afterCommit?: (() => Promise<Response | undefined>) | undefined;
}

/** For a path below `sys/` that is answered outside of the pipeline. */
export function systemResponse({ id, operation }: Request, response: Response): CoreResponse {
  return { requestId: id, operation, response, warnings: [], mountType: "system" };
}

/** For an answer that nobody gets: until its stream ends, it may hold something, such as a frozen state. */
export function endStream({ response }: Pick<CoreResponse, "response">): void {
  const body = response?.raw?.body;
  if (body instanceof ReadableStream) body.cancel().catch(() => {});
}
