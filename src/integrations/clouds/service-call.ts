// One call of a cloud's service: each attempt is signed anew, and what may pass is tried again, as the
// vendors' own clients do it: three attempts, with a random wait that doubles, longer when the service asks
// to slow down or says how long.
import type { Pause } from "#lib/base/clock.ts";
import { plainReason } from "#sdk/framework/plain-reason.ts";
import {
  EgressError,
  type EgressExchange,
  type EgressExchangeRequest,
  type EgressExchangeResponse,
} from "#sdk/logical/egress.ts";

/** The surroundings of calls. The context of a mount has them all. */
export interface CloudContext {
  readonly egress: EgressExchange;
  readonly pause: Pause;
  /** For the date of signatures; may differ from the service's. */
  readonly wallMs: () => number;
}

/** The service has answered, and refused. */
export class ServiceRejection extends Error {
  readonly status: number;
  /** The service's own word for the reason, such as `ThrottlingException`. */
  readonly code: string;

  constructor(service: string, { status, code, said }: { status: number; code: string; said: string }) {
    super(plainReason(`${service} returned ${status} ${code}: ${said || "no reason given"}`));
    this.name = "ServiceRejection";
    this.status = status;
    this.code = code;
  }

  /** The service is overloaded, or had another request of the same thing. It has not executed this one. */
  get isThrottled(): boolean {
    return this.status === 429 || THROTTLED.test(this.code);
  }

  /** Sent again, the same request would be refused again. */
  get isFinal(): boolean {
    return this.status < 500 && !this.isThrottled;
  }
}

/** Whether the service does not know what the call names. */
export function isAbsent(error: unknown): boolean {
  return error instanceof ServiceRejection && error.status === 404;
}

/** @returns whether it was there */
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
  /** Makes one attempt's request, as of this time by the service's clock. Its body is wiped after sending. */
  readonly request: (nowMs: number) => Promise<EgressExchangeRequest>;
  /** `undefined` for an answer that is none. */
  readonly rejectionOf: (response: EgressExchangeResponse) => ServiceRejection | undefined;
  /**
   * Sent twice, the call changes nothing more than once. Others are tried again only when the service has
   * surely not executed them.
   */
  readonly isRepeatable: boolean;
  /** Whether a refusal passes automatically, though its status does not say so. */
  readonly mayPass?: (rejection: ServiceRejection) => boolean;
}

/** How far the clock of a cloud is ahead of this machine's, as refusals have shown it. Calls adjust it. */
export interface ServiceClock {
  skewMs: number;
}

const ATTEMPTS = 3;
const FIRST_WAIT_MS = 100;
const FIRST_THROTTLED_WAIT_MS = 500;
/** Services that want more time would refuse until then, and count each attempt. */
const LONGEST_WAIT_MS = 10_000;
const THROTTLED =
  /throttl|throughputexceeded|toomanyrequests|requestlimitexceeded|slowdown|serverbusy|resource_exhausted|conditionalrequestconflict|operationaborted/i;
/** Signatures are valid for 15 minutes on either side; clocks that differ by less are left alone. */
const NOTABLE_SKEW_MS = 4 * 60_000;

/** @returns the answer; the caller wipes secrets. @throws ServiceRejection, EgressError, and as `request` */
export async function callService(
  { request, rejectionOf, isRepeatable, mayPass = () => false }: ServiceCall,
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
      if (!rejection) return response;
      failure = rejection;
      askedMs = wantedWaitMs(response, wallMs());
      // Of a service that is out of order, nobody knows what it has done.
      if (adoptClock(clock, response, wallMs()) && rejection.isFinal && attempt < ATTEMPTS) continue;
    } catch (error) {
      if (!(error instanceof EgressError)) throw error;
      failure = error;
    }
    const isWorthIt =
      isPassing(failure, isRepeatable) || (failure instanceof ServiceRejection && mayPass(failure));
    if (attempt === ATTEMPTS || !isWorthIt || askedMs > LONGEST_WAIT_MS) throw failure;
    const firstMs = isThrottled(failure) ? FIRST_THROTTLED_WAIT_MS : FIRST_WAIT_MS;
    await pause(askedMs + Math.random() * firstMs * 2 ** (attempt - 1), made.signal);
  }
}

/** What a service asks for with its refusal (RFC 9110 §10.2.3). */
function wantedWaitMs({ headers }: EgressExchangeResponse, nowMs: number): number {
  const wanted = String(headers["retry-after"] ?? "");
  const waitMs = /^\d+$/.test(wanted) ? Number(wanted) * 1000 : Date.parse(wanted) - nowMs;
  return Math.max(0, waitMs || 0);
}

/** A refusal may come from a clock that is wrong. @returns whether the service's clock was news */
function adoptClock(clock: ServiceClock, { headers }: EgressExchangeResponse, nowMs: number): boolean {
  const serviceMs = Date.parse(String(headers.date ?? ""));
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
