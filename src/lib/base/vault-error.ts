// The only error type that a client may see. Rejections are thrown and absent values are `undefined`. Broken
// invariants are assertions (assert.ts) and never become responses.

/** Why a request is rejected. `http-api/write-response.ts` maps each code to a status. */
export type ErrorCode =
  | "invalid_request"
  /** A failed login: counted by the lockout. */
  | "invalid_credentials"
  /** The client must authenticate another way, as in Kerberos negotiation. */
  | "unauthenticated"
  | "permission_denied"
  | "not_found"
  /** It existed, and is no longer kept. */
  | "gone"
  | "unsupported_path"
  | "unsupported_operation"
  | "unsupported_media_type"
  | "timed_out"
  | "too_large"
  | "too_many_requests"
  | "header_too_large"
  | "missing_state"
  | "outcome_unknown"
  /** Not executed, and not to be sent again until an operator has freed space. */
  | "disk_full"
  | "not_executed"
  /** Not executed, and every other node would reject it too. */
  | "namespace_locked"
  | "sealed"
  | "standby"
  | "no_leader"
  | "removed"
  | "audit_failed"
  | "upstream_failed"
  | "internal";

export interface VaultErrorOptions {
  /** The reason, for the server's log only: may name paths and policies, never a secret. */
  cause?: unknown;
  /** Extra members of the error body where Vault sends them (kv v2 deleted versions, help). */
  data?: unknown;
  warnings?: readonly string[];
  /** Response headers. */
  headers?: Readonly<Record<string, string>>;
}

/** A rejection with a stable code and a message that is safe to show to the client. */
export class VaultError extends Error {
  readonly code: ErrorCode;
  readonly data: unknown;
  readonly warnings: readonly string[];
  readonly headers: Readonly<Record<string, string>> | undefined;

  constructor(code: ErrorCode, message: string, options: VaultErrorOptions = {}) {
    super(message, "cause" in options ? { cause: options.cause } : undefined);
    this.name = "VaultError";
    this.code = code;
    this.data = options.data;
    this.warnings = options.warnings ?? [];
    this.headers = options.headers;
  }
}

/** Rejects client input with status 400. */
export function throwInvalid(message: string): never {
  throw new VaultError("invalid_request", message);
}

/** Marks a 500 that is no fault of the server. As a header, it survives forwarding. */
export const CAUSED_BY_CLIENT = "X-Coffer-Caused-By-Client";

/** Rejects client input with status 500, where Vault's clients rely on that status. */
export function throwInvalidAs500(message: string): never {
  throw new VaultError("internal", message, { headers: { [CAUSED_BY_CLIENT]: "true" } });
}

/** Vault's multierror format, which clients match on. */
export function oneError(reason: string): string {
  return `1 error occurred:\n\t* ${reason}\n\n`;
}

export interface RetryRule {
  /**
   * Who sends the request again. All but `never` promise that it had no effect.
   * - `always`: the node that received it, to the next leader, and failing that the client.
   * - `if-forwarded`: the same, but only if another node reported the error.
   * - `by-client`: every node would respond alike, but clients retry after the status.
   */
  readonly resend: "always" | "if-forwarded" | "by-client" | "never";
  /** The response has a `Retry-After` header. */
  readonly retryAfter: boolean;
}

const FINAL: RetryRule = { resend: "never", retryAfter: false };

/** The only definition of "not executed". sdk/logical/request-progress.ts keeps its promise. */
export const RETRY_RULES: Readonly<Record<ErrorCode, RetryRule>> = {
  not_executed: { resend: "always", retryAfter: true },
  no_leader: { resend: "always", retryAfter: true },
  standby: { resend: "always", retryAfter: true },
  sealed: { resend: "if-forwarded", retryAfter: false },
  namespace_locked: { resend: "by-client", retryAfter: true },
  too_many_requests: { resend: "by-client", retryAfter: true },
  missing_state: { resend: "by-client", retryAfter: false },
  removed: { resend: "by-client", retryAfter: false },
  invalid_request: FINAL,
  invalid_credentials: FINAL,
  unauthenticated: FINAL,
  permission_denied: FINAL,
  not_found: FINAL,
  gone: FINAL,
  unsupported_path: FINAL,
  unsupported_operation: FINAL,
  unsupported_media_type: FINAL,
  timed_out: FINAL,
  too_large: FINAL,
  header_too_large: FINAL,
  outcome_unknown: FINAL,
  disk_full: FINAL,
  audit_failed: FINAL,
  upstream_failed: FINAL,
  internal: FINAL,
};

export function resendRuleOf(error: unknown): RetryRule["resend"] {
  return error instanceof VaultError ? RETRY_RULES[error.code].resend : "never";
}

/** Whether a node or a client sends the request again after this error. */
export function saysNotExecuted(error: unknown): error is VaultError {
  return resendRuleOf(error) !== "never";
}
