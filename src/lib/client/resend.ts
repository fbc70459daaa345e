// Decides when a request is sent again: after a failure, or to where a redirect leads. A repeated write is
// worse than an error, so a write is repeated only if it was certainly not executed: no connection was made,
// or the server says so (412, 429 with Retry-After, 503). A gateway's own status proves nothing: Envoy
// responds with 503 when a connection breaks, even after the request was delivered. After that status,
// only harmless writes are repeated.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { isHarmlessWrite, type SentRequest } from "./harmless-writes.ts";
import { isServerError } from "./response.ts";
import { parseServerAddress, type ServerAddress } from "./server-address.ts";
import { TransportError, type WireResponse } from "./transport.ts";

export interface Attempt {
  /** 0 for the first attempt. */
  readonly number: number;
  readonly limit: number;
  /** It can be repeated safely: it only reads, or the caller said so. */
  readonly repeatable: boolean;
  readonly request: SentRequest;
}

export interface Failure {
  /** `undefined`: no response came. */
  readonly status: number | undefined;
  readonly wasNotSent: boolean;
  readonly retryAfter: string | undefined;
  /** The response has the server's error body. */
  readonly isFromServer: boolean;
}

/**
 * @param outcome a response that is an error, or the reason why there is none
 * @param body of that response, if it was read
 */
export function failureOf(
  outcome: Pick<WireResponse, "status" | "headers"> | TransportError,
  body?: Uint8Array,
): Failure {
  if (outcome instanceof TransportError)
    return {
      status: undefined,
      wasNotSent: outcome.delivery === "not-sent",
      retryAfter: undefined,
      isFromServer: false,
    };
  const retryAfter = outcome.headers["retry-after"];
  return {
    status: outcome.status,
    wasNotSent: false,
    retryAfter: typeof retryAfter === "string" ? retryAfter : undefined,
    isFromServer: body !== undefined && isServerError(body),
  };
}

const RETRY: Backoff = { firstMs: 1000, maxMs: 1500 };
/** Caps the wait that a Retry-After header may request. */
const MAX_RETRY_AFTER_MS = 30_000;

/** Milliseconds to wait before the next attempt, or `undefined` when there must be none. */
export function waitBeforeRetry(attempt: Attempt, failure: Failure, nowMs: number): number | undefined {
  if (attempt.number >= attempt.limit || !mayRepeat(attempt, failure)) return undefined;
  const requested = retryAfterMs(failure.retryAfter, nowMs);
  return requested ?? backoffMs(attempt.number + 1, RETRY);
}

function mayRepeat(
  { repeatable, request }: Attempt,
  { status, wasNotSent, retryAfter, isFromServer }: Failure,
): boolean {
  if (status === undefined) return wasNotSent || repeatable;
  if (!repeatable && !isFromServer && !isHarmlessWrite(request)) return false;
  if (status === 412 || status === 503) return true;
  // Without the header, 429 is the sys/health status of a standby.
  if (status === 429) return retryAfter !== undefined;
  return repeatable && status >= 500 && status !== 501;
}

/** The header holds seconds or a date (RFC 9110, section 10.2.3). */
function retryAfterMs(retryAfter: string | undefined, nowMs: number): number | undefined {
  if (retryAfter === undefined) return undefined;
  const waitMs = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - nowMs;
  if (Number.isNaN(waitMs)) return undefined;
  return Math.min(Math.max(waitMs, 0), MAX_RETRY_AFTER_MS);
}

export interface RedirectResponse {
  readonly status: number;
  readonly location: string | undefined;
  readonly from: ServerAddress;
  /** Path and query of the redirected request. */
  readonly target: string;
}

export interface Redirect {
  readonly address: ServerAddress;
  readonly target: string;
}

const REDIRECTS = new Set([301, 302, 307, 308]);

/**
 * Follows one redirect, with the token: that is how a standby sends clients to the leader's `api_addr`. So
 * that an open redirect in an engine cannot leak a token, it rejects https to http, a Unix socket to the
 * network, and another path on another host.
 * @returns `undefined` if the response is not a redirect. @throws TypeError for a rejected redirect
 */
export function redirectOf(question: RedirectResponse): Redirect | undefined {
  const { status, location, from, target } = question;
  if (!REDIRECTS.has(status) || location === undefined) return undefined;
  if (location.startsWith("/") && !location.startsWith("//")) return { address: from, target: location };
  if (from.socketPath !== undefined) throw new TypeError("rejected a redirect from a Unix socket");
  const parts = /^(https?:\/\/[^/?#]+)([^#]*)/.exec(location);
  if (parts === null) throw new TypeError("rejected a redirect to a non-HTTP address");
  const [, origin = "", rest = ""] = parts;
  const address = parseServerAddress(origin);
  if (from.scheme === "https" && address.scheme === "http")
    throw new TypeError("redirect would cause protocol downgrade");
  const sameHost = address.host === from.host && address.port === from.port;
  if (!sameHost && rest !== target)
    throw new TypeError("rejected a redirect to another path on another host");
  return { address, target: rest };
}
