// Calls a cloud service, and retries transient failures as the vendors' clients do: several attempts,
// each signed again, with randomized exponential backoff that honors throttling and Retry-After.
import { backoffMs } from "#lib/base/backoff.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import {
  EgressError,
  type EgressExchange,
  type EgressExchangeRequest,
  type EgressExchangeResponse,
} from "#sdk/logical/egress.ts";

/** What cloud calls need. A mount's context provides it. */
export interface CloudContext {
  readonly egress: EgressExchange;
  readonly pause: Pause;
  /** For the date of signatures; may differ from the service's. */
  readonly wallMs: () => number;
  /** Reports fallbacks. */
  readonly logger?: Logger;
}

/** An error response of the service. */
export class ServiceRejection extends Error {
  readonly status: number;
  /** The service's error code, such as `ThrottlingException`. */
  readonly code: string;

  constructor(service: string, { status, code, said }: { status: number; code: string; said: string }) {
    super(plainReason(`${service} returned ${status} ${code}: ${said || "no reason given"}`));
    this.name = "ServiceRejection";
    this.status = status;
    this.code = code;
  }

  /** The service is overloaded or had a conflicting request, and did not execute this one. */
  get isThrottled(): boolean {
    return this.status === 429 || THROTTLED.test(this.code);
  }

  /** A retry would be rejected too. */
  get isFinal(): boolean {
    return this.status < 500 && !this.isThrottled;
  }
}

/** Whether the error means that the resource does not exist. */
export function isAbsent(error: unknown): boolean {
  return error instanceof ServiceRejection && error.status === 404;
}

/** @returns whether the resource existed */
export async function unlessAbsent(work: Promise<unknown>): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (!isAbsent(error)) throw error;
    return false;
  }
}

export interface ServiceCall {
  /** Builds one attempt's request for this time on the service's clock. Its body is wiped after sending. */
  readonly request: (nowMs: number) => Promise<EgressExchangeRequest>;
  /** `undefined` if the response is not an error. */
  readonly rejectionOf: (response: EgressExchangeResponse) => ServiceRejection | undefined;
  /** Whether it is idempotent. Other calls are retried only if they were certainly not executed. */
  readonly isRepeatable: boolean;
  /** Whether an error is transient although its status does not say so. */
  readonly mayPass?: (rejection: ServiceRejection) => boolean;
  /** Whether a transient error tends to last for seconds, and so gets more attempts. */
  readonly mayLast?: (rejection: ServiceRejection) => boolean;
  /** Receives the time of the successful response, by the service's clock. */
  readonly onDate?: ((serviceMs: number) => void) | undefined;
}

/** How far the cloud's clock is ahead of this machine's, as learned from error responses. */
export interface ServiceClock {
  skewMs: number;
}

const ATTEMPTS = 3;
const LASTING_ATTEMPTS = 6;
const FIRST_WAIT_MS = 100;
const FIRST_THROTTLED_WAIT_MS = 500;
/** A service that demands a longer wait would reject, and count, every attempt until then. */
const LONGEST_WAIT_MS = 10_000;
const THROTTLED =
  /throttl|throughputexceeded|toomanyrequests|requestlimitexceeded|slowdown|serverbusy|resource_exhausted|conditionalrequestconflict|operationaborted|concurrencyviolation/i;
/** Signatures are valid for 15 minutes on either side; clocks that differ by less are left alone. */
const NOTABLE_SKEW_MS = 4 * 60_000;

/** @returns the response; the caller wipes secrets. @throws ServiceRejection, EgressError, as `request` */
export async function callService(
  { request, rejectionOf, isRepeatable, mayPass = () => false, mayLast, onDate }: ServiceCall,
  { egress, pause, wallMs }: CloudContext,
  clock: ServiceClock = { skewMs: 0 },
): Promise<EgressExchangeResponse> {
  for (let attempt = 1; ; attempt++) {
    const made = await request(wallMs() + clock.skewMs);
    let failure: ServiceRejection | EgressError;
    let askedMs = 0;
    try {
      const response = await egress.exchange(made).finally(() => made.body?.fill(0));
      const rejection = rejectionOf(response);
      if (!rejection) {
        onDate?.(dateOf(response) || wallMs() + clock.skewMs);
        return response;
      }
      failure = rejection;
      askedMs = wantedWaitMs(response, wallMs());
      // After a server error, it is unknown whether the call was executed.
      if (adoptClock(clock, response, wallMs()) && rejection.isFinal && attempt < ATTEMPTS) continue;
    } catch (error) {
      if (!(error instanceof EgressError)) throw error;
      failure = error;
    }
    const isWorthIt =
      isPassing(failure, isRepeatable) || (failure instanceof ServiceRejection && mayPass(failure));
    const isLasting = failure instanceof ServiceRejection && mayLast?.(failure) === true;
    const { attempts, firstMs } = patienceFor(failure, isLasting);
    if (attempt >= attempts || !isWorthIt || askedMs > LONGEST_WAIT_MS) throw failure;
    await pause(askedMs + Math.random() * backoffMs(attempt, { firstMs, maxMs: Infinity }), made.signal);
  }
}

function patienceFor(
  failure: ServiceRejection | EgressError,
  isLasting: boolean,
): { attempts: number; firstMs: number } {
  return {
    attempts: isLasting ? LASTING_ATTEMPTS : ATTEMPTS,
    firstMs: isLasting || isThrottled(failure) ? FIRST_THROTTLED_WAIT_MS : FIRST_WAIT_MS,
  };
}

/** The response's Retry-After (RFC 9110 §10.2.3). */
function wantedWaitMs({ headers }: EgressExchangeResponse, nowMs: number): number {
  const wanted = String(headers["retry-after"] ?? "");
  const waitMs = /^\d+$/.test(wanted) ? Number(wanted) * 1000 : Date.parse(wanted) - nowMs;
  return Math.max(0, waitMs || 0);
}

/** NaN if the response has none. */
function dateOf({ headers }: EgressExchangeResponse): number {
  return Date.parse(String(headers.date ?? ""));
}

/** Clock skew can cause a rejection. @returns whether the offset was adjusted */
function adoptClock(clock: ServiceClock, response: EgressExchangeResponse, nowMs: number): boolean {
  const serviceMs = dateOf(response);
  if (Number.isNaN(serviceMs) || Math.abs(serviceMs - nowMs - clock.skewMs) < NOTABLE_SKEW_MS) return false;
  clock.skewMs = serviceMs - nowMs;
  return true;
}

/** A timeout has used up the time that a caller waits. */
function isPassing(failure: ServiceRejection | EgressError, isRepeatable: boolean): boolean {
  if (isThrottled(failure)) return true;
  if (failure instanceof ServiceRejection) return isRepeatable && failure.status >= 500;
  return failure.failure === "unreachable" || (isRepeatable && failure.failure === "unusable answer");
}

function isThrottled(failure: ServiceRejection | EgressError): boolean {
  return failure instanceof ServiceRejection && failure.isThrottled;
}
