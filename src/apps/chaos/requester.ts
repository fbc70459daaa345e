// Sends requests within the rate limit, and decides what each response proves about the request's effect.
import { Secret } from "#lib/base/secret.ts";
import { RateLimiter } from "#lib/client/exchange.ts";
import { type JsonObject, objectOf, parseJson, textsOf } from "#lib/client/json-text.ts";
import { reasonInOneLine } from "#lib/client/response.ts";
import { TransportError } from "#lib/client/transport.ts";
import type { ApiRequest, VaultClient } from "#lib/client/vault-client.ts";
import { ChaosError } from "./chaos-error.ts";
import { pause } from "./pause.ts";

/** `unexpected` is a response that a correct cluster does not give. Its effect counts as unknown. */
export type Outcome = "completed" | "not executed" | "unknown" | "unexpected";

export interface Result {
  readonly outcome: Outcome;
  /** 0 if there was no response. */
  readonly status: number;
  readonly body: JsonObject;
  /** The error message, if any. */
  readonly reason: string;
}

export interface Request extends Pick<ApiRequest, "method" | "path" | "query" | "json" | "headers"> {
  /** Default: the operator's. An empty string sends none. */
  readonly token?: string;
  /** Default: the requester's. */
  readonly namespace?: string;
  readonly timeoutMs?: number;
  /** Executing it twice does no harm. */
  readonly repeatable?: boolean;
  /** It changes nothing, so `retry` may have several copies in flight. Default: true for GET. */
  readonly readOnly?: boolean;
  /** Makes `retry` give up after the current attempt. */
  readonly interrupted?: AbortSignal;
}

/** One address of the cluster: a node or a load balancer. */
export interface Endpoint {
  readonly name: string;
  readonly client: VaultClient;
}

export interface RequesterOptions {
  readonly endpoints: readonly Endpoint[];
  readonly namespace: string;
  /** Only Coffer promises that a 503 was not executed. */
  readonly isCoffer: boolean;
  readonly perSecond: number;
}

interface Attempt {
  readonly index: number;
  readonly result: Result;
}

export const DISK_FULL = 423;
/** Longer than any election. */
export const TIMEOUT_MS = 15_000;
/**
 * A standby waits up to 3 s for a leader, 5 s on a silent link, and 13 s for the outcome in its log. Still
 * shorter than the longest pause of a local node.
 */
const WRITE_TIMEOUT_MS = 25_000;
/** How long the cluster may be unavailable during setup, verification and cleanup. */
export const RECOVERY_MS = 60_000;
const RETRY_MS = 250;
/** Longer than the wait of an event poll. */
const HEDGE_MS = 1500;
/** More concurrent copies of a read could keep an overloaded server from recovering. */
const MAX_COPIES = 3;
const MAX_RESPONSE_BYTES = 32 << 20;
const MAX_REASON_LENGTH = 300;
/** Rejections are results too: a check-and-set mismatch, a missing key, a revoked token, an old cursor. */
const REJECTIONS: ReadonlySet<number> = new Set([400, 403, 404, 410]);
const REDIRECTED = "redirected to another node";
const NO_LEADER = "active cluster node not found";
/** The response to the request that finds the damage, before the node stops serving. */
export const DAMAGED = "this node's data is damaged";
/** Vault and OpenBao reject requests to a new mount for a moment, while it upgrades or reaches a standby. */
const SETTLE_MS = 3000;

export class Requester {
  readonly endpoints: readonly Endpoint[];
  readonly namespace: string;
  readonly isCoffer: boolean;
  readonly #limiter: RateLimiter;
  readonly #options: RequesterOptions;
  /** The endpoint that responded last to `retry`. */
  #preferred = 0;

  constructor(options: RequesterOptions) {
    this.#options = options;
    this.endpoints = options.endpoints;
    this.namespace = options.namespace;
    this.isCoffer = options.isCoffer;
    this.#limiter = new RateLimiter({ perSecond: options.perSecond, burst: 1 }, performance.now());
  }

  /** The new requester has a separate rate limit. */
  with(changes: Partial<RequesterOptions>): Requester {
    return new Requester({ ...this.#options, ...changes });
  }

  /** Wraps around. */
  endpoint(index: number): Endpoint {
    return this.endpoints[index % this.endpoints.length] as Endpoint;
  }

  /** Waits until the rate limit allows `count` calls of `sendNow`. */
  async reserve(count: number): Promise<void> {
    let waitMs = 0;
    for (let taken = 0; taken < count; taken++) waitMs = this.#limiter.take(performance.now());
    if (waitMs > 0) await pause(waitMs);
  }

  async send(index: number, request: Request): Promise<Result> {
    await this.reserve(1);
    return await this.sendNow(index, request);
  }

  /** Sends the request exactly once. The caller is responsible for the rate limit. */
  async sendNow(index: number, request: Request): Promise<Result> {
    const defaultMs = request.method === "GET" ? TIMEOUT_MS : WRITE_TIMEOUT_MS;
    const { token, namespace = this.namespace, timeoutMs = defaultMs, ...call } = request;
    const client = this.endpoint(index).client.with({
      ...(token !== undefined && { token: Secret.ofText(token) }),
      // A Vault standby also redirects a request that it forwarded without getting a response.
      ...(!this.isCoffer && !request.repeatable && { followRedirects: false }),
      namespace,
      timeoutMs,
      retries: 0,
      rateLimit: undefined,
      maxResponseBytes: MAX_RESPONSE_BYTES,
    });
    try {
      const { status, bytes } = await client.call({ ...call, expected: () => true });
      return resultOf(status, new TextDecoder().decode(bytes), this.isCoffer);
    } catch (error) {
      const isNotSent = error instanceof TransportError && error.delivery === "not-sent";
      const reason = shortened(error instanceof TransportError ? error.reason : error);
      return { outcome: isNotSent ? "not executed" : "unknown", status: 0, body: {}, reason };
    }
  }

  /**
   * For idempotent requests: tries all endpoints until a response is final. A slow read is sent again without
   * waiting for its timeout, because a load balancer can route every attempt to one unresponsive node.
   * @param first the endpoint to start with
   * @throws ChaosError
   */
  async retry(
    request: Request,
    isFinal: (result: Result) => boolean = () => true,
    first = this.#preferred,
  ): Promise<Result> {
    const deadlineMs = performance.now() + RECOVERY_MS;
    const { readOnly = request.method === "GET" } = request;
    const pending = new Map<number, Promise<Attempt>>();
    for (let next = first; ; next++) {
      await this.reserve(1);
      const sent = this.sendNow(next, { ...request, repeatable: true });
      pending.set(
        next,
        sent.then((result) => ({ index: next, result })),
      );
      const earliest = Promise.race(pending.values());
      const attempt = await (readOnly && pending.size < MAX_COPIES ? within(HEDGE_MS, earliest) : earliest);
      if (attempt === undefined) continue;
      const { index, result } = attempt;
      pending.delete(index);
      if (result.outcome === "completed" && isFinal(result)) {
        this.#preferred = index;
        return result;
      }
      if (request.interrupted?.aborted) throw failure(request, result);
      if (performance.now() > deadlineMs)
        throw new ChaosError(`${describe(request, result)} (retried for ${RECOVERY_MS / 1000} s)`);
      await pause(RETRY_MS);
    }
  }

  /** Like `retry`, but the status must be 200, 204 or one of `allowed`. @throws ChaosError */
  async require(request: Request, ...allowed: readonly number[]): Promise<Result> {
    const isAccepted = ({ status }: Result): boolean => status < 300 || allowed.includes(status);
    const settledAtMs = performance.now() + (this.isCoffer ? 0 : SETTLE_MS);
    const result = await this.retry(
      request,
      (found) => isAccepted(found) || performance.now() >= settledAtMs,
    );
    if (isAccepted(result)) return result;
    throw failure(request, result);
  }
}

/** @returns `undefined` if `promise` takes longer than `ms` */
async function within<T>(ms: number, promise: Promise<T>): Promise<T | undefined> {
  const settled = new AbortController();
  const overdue = pause(ms, settled.signal).then(() => undefined);
  return await Promise.race([promise, overdue]).finally(() => settled.abort());
}

export function failure(request: Request, result: Result): ChaosError {
  const lacksPolicy = result.status === 403 && !result.reason.includes("invalid token");
  const advice = lacksPolicy ? ". Add -output-policy to print the policy that the token needs" : "";
  return new ChaosError(describe(request, result) + advice);
}

function describe({ method, path }: Request, result: Result): string {
  return `${method} ${path}: ${summaryOf(result)}`;
}

export function summaryOf({ status, reason }: Pick<Result, "status" | "reason">): string {
  return status === 0 ? reason : `${status} ${reason}`.trim();
}

export function resultOf(status: number, text: string, isCoffer: boolean): Result {
  const body = jsonIn(text);
  const isFromServer = Array.isArray(body?.errors) && body.errors.every((error) => typeof error === "string");
  const reason = status < 300 ? "" : shortened(isFromServer ? textsOf(body?.errors).join("; ") : text);
  const result = (outcome: Outcome): Result => ({ outcome, status, body: body ?? {}, reason });
  if (status === 204 || (status === 200 && body !== undefined)) return result("completed");
  if (status === 307) return { ...result(isCoffer ? "not executed" : "unknown"), reason: REDIRECTED };
  // A 404 with data or warnings has the usual envelope instead of errors.
  if (status === 404 && body?.lease_id !== undefined) return result("completed");
  // An error of a load balancer or gateway, even in JSON, says nothing about what the node behind it did.
  if (!isFromServer) return result("unknown");
  if (REJECTIONS.has(status)) return result("completed");
  if (status === 429) return result("not executed");
  if (!isCoffer || status === 409 || reason === DAMAGED) return result("unknown");
  const isRejected = status === 503 || status === DISK_FULL || (status === 500 && reason.includes(NO_LEADER));
  return result(isRejected ? "not executed" : "unexpected");
}

function jsonIn(text: string): JsonObject | undefined {
  try {
    return objectOf(parseJson(text));
  } catch {
    return undefined;
  }
}

function shortened(reason: unknown): string {
  return reasonInOneLine(reason).slice(0, MAX_REASON_LENGTH);
}

/** The `data` object of a response. */
export function dataOf({ body }: Result): JsonObject {
  return objectOf(body.data);
}
