// OAuth 2.0 and OpenID Connect errors. They are responses, not exceptions, so the request's writes are still
// committed: a code that was tried cannot be used again.
import type { Response } from "#sdk/logical/response.ts";

type ProtocolErrorCode =
  /** RFC 6749 §4.1.2.1 and §5.2. */
  | "invalid_request"
  | "invalid_client"
  | "invalid_grant"
  | "unauthorized_client"
  | "unsupported_grant_type"
  | "unsupported_response_type"
  | "access_denied"
  /** OpenID Connect Core 1.0 §3.1.2.6. */
  | "request_not_supported"
  | "request_uri_not_supported"
  /** Vault's own: the web UI shows them, since the user cannot be redirected or has to log in again. */
  | "invalid_client_id"
  | "invalid_redirect_uri"
  | "max_age_violation";

export class Rejection {
  readonly code: ProtocolErrorCode;
  readonly description: string;

  constructor(code: ProtocolErrorCode, description: string) {
    this.code = code;
    this.description = description;
  }
}

/** For the authorization endpoint, whose responses the web UI passes on. */
export function rejectedAuthorization({ code, description }: Rejection, state: string): Response {
  return { status: 400, bare: true, data: { error: code, error_description: description, state } };
}

export const NOT_KEPT = { "Cache-Control": "no-store", Pragma: "no-cache" };

/** RFC 6749 §5.2. */
export function rejectedToken({ code, description }: Rejection): Response {
  const isUnknown = code === "invalid_client";
  return {
    status: isUnknown ? 401 : 400,
    bare: true,
    headers: { ...NOT_KEPT, ...(isUnknown && { "WWW-Authenticate": "Basic" }) },
    data: { error: code, error_description: description },
  };
}
