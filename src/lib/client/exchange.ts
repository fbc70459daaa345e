// Sends one request for the caller: rate limit, retries, at most one redirect, and one time limit for all.
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { ApiError, apiErrorOf, readBody } from "./response.ts";
import type { ServerAddress } from "./server-address.ts";
import {
  type BodySource,
  requestLineOf,
  type Transport,
  TransportError,
  type WireRequest,
  type WireResponse,
} from "./transport.ts";

export interface RateLimit {
  readonly perSecond: number;
  readonly burst: number;
}

/** A token bucket: at most `perSecond` requests a second on average, and `burst` in a burst. */
export class RateLimiter {
  readonly #limit: RateLimit;
  #tokens: number;
  #filledAtMs: number;

  constructor(limit: RateLimit, nowMs: number) {
    this.#limit = limit;
    this.#tokens = limit.burst;
    this.#filledAtMs = nowMs;
  }

  /** Takes a token, which may be a future one. @returns milliseconds to wait before sending */
  take(nowMs: number): number {
    const gained = ((nowMs - this.#filledAtMs) / 1000) * this.#limit.perSecond;
    this.#tokens = Math.min(this.#limit.burst, this.#tokens + gained) - 1;
    this.#filledAtMs = nowMs;
    return this.#tokens >= 0 ? 0 : (-this.#tokens / this.#limit.perSecond) * 1000;
  }
}

export interface ExchangeOptions {
  readonly transport: Transport;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly followRedirects: boolean;
  readonly rateLimit: RateLimit | undefined;
  readonly maxResponseBytes: number;
}

export interface OutgoingRequest {
  readonly method: string;
  readonly address: ServerAddress;
  readonly target: string;
  readonly headers: readonly (readonly [string, string])[];
  readonly body: BodySource | undefined;
  readonly isWanted?: () => boolean;
  readonly repeatable: boolean;
  /** Error statuses that count as normal responses for this request. */
  readonly expected: (status: number) => boolean;
}

interface Deadline {
  readonly signal: AbortSignal;
  readonly clear: () => void;
}

export class Exchange {
  readonly #options: ExchangeOptions;
  readonly #limiter: RateLimiter | undefined;

  constructor(options: ExchangeOptions) {
    this.#options = options;
    this.#limiter =
      options.rateLimit === undefined ? undefined : new RateLimiter(options.rateLimit, performance.now());
  }

  /**
   * Retries until a final response arrives, and passes it to `take` under the same time limit.
   * @throws ApiError for an unexpected status from 400 up, TransportError without a usable response
   */
  async run<T>(
    request: OutgoingRequest,
    take: (response: WireResponse, clear: () => void) => Promise<T>,
  ): Promise<T> {
    const deadline = this.#deadline();
    try {
      for (let number = 0; ; number++) {
        const attempted = await this.#attempt({ ...request, signal: deadline.signal });
        if (!("error" in attempted)) return await take(attempted, deadline.clear);
        // The rules for retries and redirects are loaded when one is due, so that clients start fast.
        const { failureOf, waitBeforeRetry } = await import("./resend.ts");
        const attempt = { number, limit: this.#options.retries, repeatable: request.repeatable, request };
        const waitMs = waitBeforeRetry(attempt, failureOf(attempted.outcome, attempted.body), Date.now());
        if (waitMs === undefined) throw attempted.error;
        await sleep(waitMs, deadline.signal, attempted.error);
      }
    } catch (error) {
      // The error of the last attempt says more than a timeout.
      const isExplained = error instanceof ApiError || error instanceof TransportError;
      throw deadline.signal.aborted && !isExplained ? timedOut(request, deadline.signal, error) : error;
    } finally {
      deadline.clear();
    }
  }

  async #attempt(request: OutgoingRequest & { signal: AbortSignal }): Promise<WireResponse | FailedAttempt> {
    const waitMs = this.#limiter?.take(performance.now()) ?? 0;
    if (waitMs > 0) await sleep(waitMs, request.signal, undefined);
    try {
      const response = await this.#sendFollowing(request);
      if (response.status < 400 || request.expected(response.status)) return response;
      const bytes = await readBody(response, this.#options.maxResponseBytes, requestLineOf(request));
      return {
        outcome: response,
        body: bytes,
        error: apiErrorOf(requestLineOf(request), response.status, bytes, response.headers.age),
      };
    } catch (error) {
      if (!(error instanceof TransportError) || isPermanent(error)) throw error;
      return { outcome: error, error };
    }
  }

  async #sendFollowing(request: WireRequest & Pick<OutgoingRequest, "expected">): Promise<WireResponse> {
    const { transport, followRedirects } = this.#options;
    const first = await transport.send(request);
    if (!followRedirects) return first;
    const redirect = await redirectFor(request, first);
    if (redirect === undefined) return first;
    first.body.resume();
    const redirected = { ...request, ...redirect };
    const second = await transport.send(redirected);
    if (request.expected(second.status) || !(await redirectFor(redirected, second))) return second;
    second.body.resume();
    // The leader changed and no node executed the request, so it may be sent again.
    throw new TransportError({
      ...requestLineOf(redirected),
      reason: "not executed: the active node has changed (redirected twice); try again",
      code: "REDIRECTED_TWICE",
      delivery: "not-sent",
    });
  }

  #deadline(): Deadline {
    const controller = new AbortController();
    const { timeoutMs } = this.#options;
    if (timeoutMs === 0) return { signal: controller.signal, clear: () => undefined };
    const waitMs = Math.min(timeoutMs, MAX_TIMER_MS);
    const late = () =>
      controller.abort(new Error(`no response within the time limit of ${timeoutMs / 1000} s`));
    const timer = setTimeout(late, waitMs);
    return { signal: controller.signal, clear: () => clearTimeout(timer) };
  }
}

interface FailedAttempt {
  readonly outcome: WireResponse | TransportError;
  readonly body?: Uint8Array;
  readonly error: Error;
}

async function redirectFor(request: WireRequest, { status, headers }: WireResponse) {
  if (status < 300 || status >= 400) return undefined;
  const { redirectOf } = await import("./resend.ts");
  const location = headers.location;
  try {
    return redirectOf({
      status,
      location: typeof location === "string" ? location : undefined,
      from: request.address,
      target: request.target,
    });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new TransportError({
      ...requestLineOf(request),
      reason,
      code: "REDIRECT",
      delivery: "unknown",
      cause: error,
    });
  }
}

/** Failures that a retry cannot fix: settings, a rejected redirect, a certificate, a TLS mismatch. */
function isPermanent({ code, reason }: TransportError): boolean {
  if (code === "SETUP" || code === "REDIRECT" || code === "TOO_LARGE") return true;
  return ["x509: ", "tls: ", "server gave HTTP response"].some((start) => reason.startsWith(start));
}

function timedOut(request: OutgoingRequest, signal: AbortSignal, error: unknown): TransportError {
  const reason = signal.reason instanceof Error ? signal.reason.message : "no response within the time limit";
  return new TransportError({
    ...requestLineOf(request),
    reason,
    code: "TIMEOUT",
    delivery: "unknown",
    cause: error,
  });
}

function sleep(ms: number, signal: AbortSignal, reasonIfAborted: Error | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const abort = () => {
      clearTimeout(timer);
      reject(reasonIfAborted ?? signal.reason);
    };
    const timer = setTimeout(() => {
      signal.removeEventListener("abort", abort);
      resolve();
    }, ms);
    if (signal.aborted) abort();
    else signal.addEventListener("abort", abort, { once: true });
  });
}
