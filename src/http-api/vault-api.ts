// Vault's HTTP API on one listener: an exchange becomes a Request, and its outcome an HTTP response.
import type { Http2ServerRequest } from "node:http2";
import { andThen, isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { PROBE_PATHS } from "#lib/http/admission/probe-paths.ts";
import { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import { type App, type AppOptions, buildApp } from "#lib/http/app.ts";
import { type ConnectionRules, Connections } from "#lib/http/client-connection.ts";
import { Deadlines } from "#lib/http/deadlines.ts";
import type { Exchange, HttpResponse } from "#lib/http/exchange.ts";
import { declaredLength, hasBody, SMALL_BODY_BYTES } from "#lib/http/read-body.ts";
import type { RequestLog } from "#lib/http/request-log.ts";
import { awaitRoom, requireReader } from "#sdk/framework/await-room.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { RequestLimits } from "./limits.ts";
import type { PathLookup } from "./path-lookup.ts";
import { NonApiPathError, type ReadRequestOptions, readRequest } from "./read-request.ts";
import type { LargeBodyRules } from "./request-body.ts";
import { type Outcome, writeError, writeOutcome } from "./write-response.ts";

export interface VaultApiOptions extends ConnectionRules {
  limits: RequestLimits;
  /** How long a body may take to arrive. */
  bodyTimeoutMs: number;
  /** Serves the request, on this node or on the leader. */
  handle(request: Request): MaybePromise<Outcome>;
  requestLog?: RequestLog;
  /** Absent: all bodies are JSON, and no path supports HEAD. */
  paths?: PathLookup;
  /** Absent: large bodies get no special treatment. */
  largeBodies?: LargeBodyRules;
  /** Absent: the default limits. */
  admission?: ThreadAdmission;
}

/**
 * A half-close counts as a disconnect, unless it comes right after the request, as with `nc -N` and socat.
 */
const HALF_CLOSED_MS = 2000;
/** The objects of a request in progress, without its content. */
const REQUEST_BYTES = 8 * 1024;

export class VaultApi {
  readonly #options: VaultApiOptions;
  readonly #reading: ReadRequestOptions;
  readonly #deadlines: Deadlines;
  readonly #admission: ThreadAdmission;

  constructor(options: VaultApiOptions) {
    const { limits, bodyTimeoutMs } = options;
    this.#options = options;
    this.#admission = options.admission ?? new ThreadAdmission();
    this.#reading = {
      limits,
      most: { bytes: limits.maxBodyBytes },
      connections: new Connections(options),
      bodyDeadlines: new Deadlines(bodyTimeoutMs),
      ...(options.paths && { paths: options.paths }),
      ...(options.largeBodies && { largeBodies: options.largeBodies }),
    };
    this.#deadlines = new Deadlines(limits.maxDurationSeconds * 1000);
  }

  /**
   * @param path for a route outside `/v1/`: the API path that it maps to
   * @param handle overrides the listener's handler
   * @throws VaultError
   */
  respond(exchange: Exchange, path?: string, handle = this.#options.handle): MaybePromise<HttpResponse> {
    return andThen(readRequest(exchange, this.#reading, path), (request) => {
      request.remainingMs = this.#remainingTimeOf(exchange, request);
      this.#options.requestLog?.read(exchange.incoming, request);
      const isProbe = PROBE_PATHS.has(request.path);
      this.#requireRoom(request, isProbe);
      const { url = "/" } = exchange.incoming;
      const build = () => andThen(handle(request), (outcome) => writeInTurn(request, outcome, url));
      const response = isProbe ? build() : this.#admission.largeResponses.build(request, url, build);
      // Most responses are synchronous and need no deadline. Uploads have no time limit.
      if (!isPromise(response)) return response;
      this.#admission.budget.hold(response, heldBytes(exchange));
      return request.rawBody ? response : this.#deadlines.within(response, () => this.#timedOut(request));
    });
  }

  #requireRoom({ connection }: Request, isProbe: boolean): void {
    if (isProbe) this.#admission.noteMonitor(connection.remoteAddress);
    const shortage = this.#admission.budget.shortage(isProbe ? "probe" : "request");
    if (shortage !== undefined)
      throw this.#admission.refuse("request", { reason: "memory", detail: shortage });
  }

  #remainingTimeOf({ incoming }: Exchange, { rawBody }: Request): () => number {
    // HTTP/2 requests share a socket, so the stream shows whether the client is still connected.
    const { stream } = incoming as unknown as Partial<Http2ServerRequest>;
    const { socket } = incoming;
    const channel = stream ?? socket;
    const lengthMs = rawBody ? Number.POSITIVE_INFINITY : this.#options.limits.maxDurationSeconds * 1000;
    const startedAtMs = performance.now();
    return () => {
      if (channel.destroyed) return 0;
      const ageMs = performance.now() - startedAtMs;
      // Not a countdown, which a queue would report as a timeout.
      const hasLeft = stream === undefined && socket.readableEnded && ageMs >= HALF_CLOSED_MS;
      return hasLeft ? 0 : Math.max(0, lengthMs - ageMs);
    };
  }

  /** After the deadline a write's outcome is unknown: a client that retries might apply it twice. */
  #timedOut({ operation }: Request): VaultError {
    const reason = `the request took longer than ${this.#options.limits.maxDurationSeconds} seconds`;
    if (isReadOperation(operation)) return new VaultError("timed_out", reason);
    return new VaultError("outcome_unknown", `write outcome unknown: ${reason}`);
  }
}

/** Encodes an outcome once there is memory for it. @throws VaultError too_many_requests */
export function writeInTurn(request: Request, outcome: Outcome, target?: string): MaybePromise<HttpResponse> {
  if (!("requestId" in outcome)) return writeOutcome(outcome, target);
  return andThen(awaitRoom(request, outcome), () =>
    writeOutcome(outcome, target, () => requireReader(request, outcome)),
  );
}

/** Large bodies have their own budget. */
function heldBytes({ incoming }: Exchange): number {
  const bodyBytes = declaredLength(incoming) ?? (hasBody(incoming) ? SMALL_BODY_BYTES : 0);
  let bytes = REQUEST_BYTES + (incoming.url?.length ?? 0) + Math.min(bodyBytes, SMALL_BODY_BYTES);
  for (const text of incoming.rawHeaders) bytes += text.length;
  return bytes;
}

interface VaultAppOptions extends Omit<AppOptions, "respond" | "rejection"> {
  /** Where browsers and health checks that request `/` and similar paths are redirected. Absent: 404. */
  startPage?: string | undefined;
}

/** The app of a listener that serves Vault's API and any additional `routes`. */
export function buildVaultApp(api: VaultApi, { startPage, ...options }: VaultAppOptions): App {
  return buildApp({
    ...options,
    headers: { ...options.headers, repeated: "X-Vault-Namespace" },
    respond: (exchange) => api.respond(exchange),
    rejection(error, target) {
      const page = error instanceof NonApiPathError && error.isLook ? startPage : undefined;
      return page === undefined ? writeError(error, target) : redirectTo(page);
    },
  });
}

export function redirectTo(location: string): HttpResponse {
  return { status: 307, contentType: undefined, body: undefined, headers: { Location: location } };
}
