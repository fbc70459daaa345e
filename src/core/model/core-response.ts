import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import type { WriteCall } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Transaction } from "../state/transaction.ts";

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
  /** There is no token yet: the login still needs MFA validation. */
  mfaRequirement?: JsonObject;
  /** The policies that such a login gets after its validation. Clients do not see them. */
  pendingPolicies?: readonly string[];
  warnings?: readonly string[];
}

export interface WrapInfo {
  token: string;
  accessor: string;
  ttlSeconds: number;
  createdAtMs: number;
  /** Path of the request whose response is wrapped. */
  creationPath: string;
  /** Accessor of the token or secret id in the response. */
  wrappedAccessor: string | undefined;
  /** For the audit log, which does not see the wrapped token's policies. */
  wrapsRootToken?: boolean;
}

export interface GrantedLease {
  id: string;
  seconds: number;
  renewable: boolean;
  warnings: readonly string[];
  /** Log time. */
  expiresAtMs: number;
  /** It exceeds a quota. The pipeline revokes it after the commit, and responds with this error. */
  rejection?: VaultError;
}

/** Runs in place of the handler after an external call, once the request has been authorized again. */
export type CommitOutcome = (call: WriteCall, transaction: Transaction) => MaybePromise<EffectOutcome>;

interface EffectOutcome {
  response: Response | undefined;
  lease?: GrantedLease;
  /** The commit only reverts the intent, and the request then fails. */
  isUndo?: true;
}

/** An effect whose intent has been recorded. */
export interface StartedEffect {
  /** Makes the external call, then commits its outcome. Must not report "not executed" after a change. */
  perform(commit: (commitOutcome: CommitOutcome) => Promise<CoreResponse>): Promise<CoreResponse>;
}

/** The result of the pipeline, from which the HTTP response is written. */
export interface CoreResponse {
  requestId: string;
  /** Undefined: a response without a body (204, or 404 for a read). */
  response: Response | undefined;
  operation: string;
  auth?: MintedToken | undefined;
  /** The response is in the cubbyhole of this token; `response` and `auth` are absent. */
  wrap?: WrapInfo;
  lease?: { id: string; seconds: number; renewable: boolean } | undefined;
  /** The lease that the request created, also if the response is wrapped. */
  newLease?: Pick<GrantedLease, "id" | "seconds" | "rejection"> | undefined;
  warnings: readonly string[];
  /** In addition to the headers of `response`. */
  headers?: Readonly<Record<string, string>> | undefined;
  mountType: string;
  dataAtTop?: boolean;
  /** From the request's `RequestProgress`: no later error may invite a retry. */
  hasEffect?: boolean;
  /** An effect to perform after the commit. Its result replaces this one. */
  begun?: StartedEffect | undefined;
  /** Runs after the commit and before the response is sent. Its result replaces `response`. */
  afterCommit?: (() => Promise<Response | undefined>) | undefined;
}

/** For a path below `sys/` that is served outside the pipeline. */
export function systemResponse({ id, operation }: Request, response: Response): CoreResponse {
  return { requestId: id, operation, response, warnings: [], mountType: "system" };
}

/**
 * Cancels the stream of a response that will not be sent, since it may hold a resource such as a snapshot.
 */
export function endStream({ response }: Pick<CoreResponse, "response">): void {
  const body = response?.raw?.body;
  if (body instanceof ReadableStream) body.cancel().catch(() => {});
}
