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

/** Vault's multierror format, which clients match on. */
export function oneError(reason: string): string {
  return `1 error occurred:\n\t* ${reason}\n\n`;
}

/** After these errors, clients send the request again. */
export const NOT_EXECUTED: ReadonlySet<ErrorCode> = new Set([
  "not_executed",
  "namespace_locked",
  "standby",
  "no_leader",
  "sealed",
]);
