// Services that require a bearer token with each call, such as Azure's and Google's (RFC 6750).
import { utf8Text } from "#lib/base/bytes.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import type { EgressExchangeRequest, EgressExchangeResponse } from "#sdk/logical/egress.ts";
import type { Granted } from "./cloud-account.ts";
import { jsonObjectOf } from "./metadata-service.ts";
import { type ServiceCall, ServiceRejection } from "./service-call.ts";

export interface BearerRequest extends Omit<EgressExchangeRequest, "body"> {
  /** The service's name, for messages. */
  readonly service: string;
  /** Builds the JSON of one attempt. */
  readonly body?: () => Uint8Array;
  readonly isRepeatable: boolean;
}

export function bearerCall(
  token: string,
  { service, body, isRepeatable, headers, ...request }: BearerRequest,
): ServiceCall {
  const sent = {
    Authorization: `Bearer ${token}`,
    ...(body && { "Content-Type": "application/json" }),
    ...headers,
  };
  return {
    request: async () => ({ ...request, headers: sent, ...(body && { body: body() }) }),
    rejectionOf: (response) => jsonRejection(`${service} at ${new URL(request.url).host}`, response),
    isRepeatable,
  };
}

export function isAboutToken({ status }: ServiceRejection): boolean {
  return status === 401;
}

/** `{"error": {"code" or "status": …, "message": …}}`, or the form of OAuth (RFC 6749 §5.2). */
export function jsonRejection(place: string, response: EgressExchangeResponse): ServiceRejection | undefined {
  const { status, bytes } = response;
  if (status >= 200 && status < 300) return undefined;
  const { error, error_description: description } = jsonObjectOf(new TextDecoder().decode(bytes));
  if (typeof error !== "object" || error === null) {
    return new ServiceRejection(place, {
      status,
      code: String(error ?? ""),
      said: String(description ?? ""),
    });
  }
  const { status: word, code, message } = error as Record<string, unknown>;
  return new ServiceRejection(place, {
    status,
    code: String(word ?? code ?? ""),
    said: String(message ?? ""),
  });
}

/** Parses and wipes the response of a token endpoint (RFC 6749 §5.1). @throws CredentialError */
export function grantedToken(source: string, response: Uint8Array, nowMs: number): Granted<string> {
  const { access_token: token, expires_in: seconds, expires_on: end } = jsonObjectOf(utf8Text(response));
  response.fill(0);
  if (typeof token !== "string" || token === "") throw new CredentialError(`${source} returns no token`);
  const lifeMs = Number(seconds) * 1000;
  if (lifeMs > 0) return { value: token, endsAtMs: nowMs + lifeMs };
  // Some Azure services only return the expiry, in seconds since 1970.
  return { value: token, endsAtMs: Number(end) > 0 ? Number(end) * 1000 : undefined };
}
