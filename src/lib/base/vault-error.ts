// The one error a caller may see. Refusals are thrown; an absent value is `undefined`; broken invariants are
// assertions (assert.ts) and never become answers.

/** Each reason to refuse a request. `http-api/write-response.ts` maps it to a status; a test walks the list. */
export type ErrorCode =
  | "invalid_request"
  /** A failed login: counted by the lockout. */
  | "invalid_credentials"
  /** The client is to show who it is in another way, as Kerberos asks for it. */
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
  /** Of the answer. */
  headers?: Readonly<Record<string, string>>;
}

/** A refusal with a stable code and a message that is safe to show to the client. */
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

/** Refuses what a client sent: status 400. @throws VaultError invalid_request */
export function throwInvalidRequest(message: string): never {
  throw new VaultError("invalid_request", message);
}

/** The form in which Vault joins several errors. Clients search it for the words. */
export function oneError(reason: string): string {
  return `1 error occurred:\n\t* ${reason}\n\n`;
}
