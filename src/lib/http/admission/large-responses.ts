// Makes large responses take turns, because building and auditing one takes several times its size. That size
// is unknown in advance, so a request asks for its turn as its response grows (docs/decisions/overload.md).

import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { HUGE_BYTES, LARGE_BYTES, type ResponseRoom } from "#lib/base/response-room.ts";
import { AdmissionQueue, STARTS_PER_TURN } from "#lib/queues/admission-queue.ts";
import type { QueueHost } from "#lib/queues/queue-host.ts";
import { MAX_WAIT_MS } from "#lib/queues/waiting-line.ts";
import type { HttpResponse } from "../exchange.ts";

/**
 * How many run at a time. One thread builds no faster in parallel, and reads that are confirmed together are
 * built in one turn. `expected` paces requests whose target last had a large response, even if the leader
 * builds it or it follows a write.
 */
const RUNNING = { expected: 32, large: 6, huge: 1 };
type Line = keyof typeof RUNNING;
/**
 * The load of unsent responses above which a line stops. Huge downloads can be slow for minutes without
 * stalling, so they must leave room for the others.
 */
const MAX_UNSENT_LOAD: Readonly<Record<Line, number>> = { expected: 1.5, large: 1.5, huge: 1 };

/** Then the newest goes first, so that it does not wait for all readers that have stalled before it. */
const IN_ORDER_MS = 2000;
/** An expected request that takes longer is waiting for something else, such as an external system. */
const EXPECTED_MS = 250;
const MAX_TARGETS = 256;

interface ClientRequest {
  remainingMs?(): number;
  responseRoom?: ResponseRoom;
}

export class LargeResponses {
  readonly #host: QueueHost;
  readonly #queue: AdmissionQueue;
  /** Targets whose last response was large, oldest first. */
  readonly #expected = new Set<string>();

  constructor(host: QueueHost) {
    this.#host = host;
    this.#queue = new AdmissionQueue(host, {
      name: "large_response",
      perTurn: STARTS_PER_TURN,
      maxWaitMs: MAX_WAIT_MS,
      inOrderMs: IN_ORDER_MS,
      maxRunning: (line) =>
        host.budget.unsentLoad > MAX_UNSENT_LOAD[line as Line] ? 0 : RUNNING[line as Line],
    });
  }

  /**
   * Gives the request its `responseRoom`. @param target the same for requests with similar responses
   * @throws VaultError too_many_requests, and what `respond` throws
   */
  build(
    request: ClientRequest,
    target: string,
    respond: () => MaybePromise<HttpResponse>,
  ): MaybePromise<HttpResponse> {
    const turn = new Turn(this, request, target);
    request.responseRoom = turn;
    const response = this.isExpected(target) ? turn.take("expected", 0).then(respond) : respond();
    if (!isPromise(response)) return this.#learn(target, response);
    return response.then(
      (built) => {
        turn.end();
        return this.#learn(target, built);
      },
      (error: unknown) => {
        turn.end();
        throw error;
      },
    );
  }

  /** @returns a function that ends the turn. @throws VaultError too_many_requests */
  wait(line: Line, bytes: number, request: ClientRequest, maxWaitMs: number): Promise<() => void> {
    const endMs = this.#host.monotonicMs() + maxWaitMs;
    const remainingMs = (): number =>
      Math.max(0, Math.min(request.remainingMs?.() ?? maxWaitMs, endMs - this.#host.monotonicMs()));
    return new Promise((started, rejected) => {
      const run = (): Promise<void> =>
        new Promise((end) => {
          started(end);
          if (line === "expected") this.#host.after(EXPECTED_MS, end);
        });
      this.#queue.run({ line, bytes, remainingMs }, run).catch(rejected);
    });
  }

  isExpected(target: string): boolean {
    return this.#expected.size > 0 && this.#expected.has(target);
  }

  expect(target: string): void {
    if (this.#expected.add(target).size <= MAX_TARGETS) return;
    const [oldest = ""] = this.#expected;
    this.#expected.delete(oldest);
  }

  #learn(target: string, response: HttpResponse): HttpResponse {
    const { status, body } = response;
    if (body instanceof Uint8Array && body.length >= LARGE_BYTES) this.expect(target);
    else if (this.#expected.size > 0 && status < 300) this.#expected.delete(target);
    return response;
  }
}

/** The place of one request. It only moves to lines for larger responses. */
class Turn implements ResponseRoom {
  readonly #responses: LargeResponses;
  readonly #request: ClientRequest;
  readonly #target: string;
  #line: Line | "none" | "ended" = "none";
  /** Resolves with the function that ends the current turn. */
  #turn: Promise<() => void> | undefined;

  constructor(responses: LargeResponses, request: ClientRequest, target: string) {
    this.#responses = responses;
    this.#request = request;
    this.#target = target;
  }

  grow(bytes: number, maxWaitMs?: number): MaybePromise<unknown> {
    if (bytes < LARGE_BYTES || this.#line === "ended") return undefined;
    const line = bytes < HUGE_BYTES ? "large" : "huge";
    if (this.#line === line || this.#line === "huge") return this.#turn;
    this.#responses.expect(this.#target);
    return this.take(line, bytes, maxWaitMs);
  }

  turnFor(bytes: number): (() => Promise<unknown>) | undefined {
    if (this.#line !== "none" && this.#line !== "expected") return undefined;
    if (bytes >= LARGE_BYTES) this.#responses.expect(this.#target);
    else if (bytes > 0 || !this.#responses.isExpected(this.#target)) return undefined;
    return () => this.take(bytes < HUGE_BYTES ? "large" : "huge", 0);
  }

  take(line: Line, bytes: number, maxWaitMs = Number.POSITIVE_INFINITY): Promise<unknown> {
    this.end();
    this.#line = line;
    this.#turn = this.#responses.wait(line, bytes, this.#request, maxWaitMs);
    return this.#turn;
  }

  end(): void {
    this.#line = "ended";
    // A rejection has reached the caller of `take`.
    this.#turn?.then(
      (end) => end(),
      () => {},
    );
  }
}
