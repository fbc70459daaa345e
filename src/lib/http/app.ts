// A listener's Hono app. Routes match the raw path, so routing and authorization read a URL the same way.
import type { HttpBindings } from "@hono/node-server";
import { Hono } from "hono";
import type { Logger } from "#lib/base/logger.ts";
import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type CrossOriginRules, evaluateOrigin } from "./cross-origin.ts";
import type { Exchange, ExchangeHandler, HttpResponse } from "./exchange.ts";
import { checkFraming, FramingError } from "./framing.ts";
import type { RequestLog } from "./request-log.ts";
import { rawPathOf } from "./request-target.ts";
import { type ResponseHeaderOptions, ResponseHeaders } from "./response-headers.ts";
import { closeAfterwards, leaveUnread } from "./streamed-body.ts";

export interface AppOptions {
  /** Handles every request that matches no route. It checks the framing itself. */
  respond: ExchangeHandler;
  /** Hono patterns; the first match wins. A pattern with `/*` also matches its parent path. */
  routes?: ReadonlyMap<string, ExchangeHandler>;
  /** Builds an error response. @param target from the request line */
  rejection(error: unknown, target: string | undefined): HttpResponse;
  /** Applied to every response before it is counted and sent. */
  rewrite?: ((response: HttpResponse) => HttpResponse) | undefined;
  headers: ResponseHeaderOptions;
  logger: Logger;
  /** Rules for the origin that a browser names; `undefined` while CORS is off. */
  crossOrigin?(origin: string): CrossOriginRules | undefined;
  /** Waits until `crossOrigin` reflects every acknowledged change. Never rejects. */
  refreshCrossOrigin?: (() => MaybePromise<unknown>) | undefined;
  requestLog?: RequestLog;
  /** Called with the status of every response. */
  responded?(status: number, url: string | undefined): void;
}

type ResponseBody = ConstructorParameters<typeof Response>[0];
type Bindings = { Bindings: HttpBindings };
export type App = Hono<Bindings>;

export function buildApp(options: AppOptions): App {
  const responder = new Responder(options);
  const app = new Hono<Bindings>({
    getPath: (_request, given) => rawPathOf(given?.env?.incoming.url ?? "/"),
  });
  const serve = (path: string, respond: ExchangeHandler) =>
    app.all(path, ({ env }) => responder.respond(env as unknown as Exchange, respond));
  for (const [path, respond] of options.routes ?? [])
    serve(path, (exchange) => respond(wellFramed(exchange)));
  serve("*", options.respond);
  return app;
}

class Responder {
  readonly #options: AppOptions;
  readonly #headers: ResponseHeaders;

  constructor(options: AppOptions) {
    this.#options = options;
    this.#headers = new ResponseHeaders(options.headers);
  }

  respond(exchange: Exchange, route: ExchangeHandler): MaybePromise<Response> {
    const { requestLog } = this.#options;
    return requestLog
      ? requestLog.follow(exchange.incoming, () => this.#respond(exchange, route))
      : this.#respond(exchange, route);
  }

  #respond(exchange: Exchange, route: ExchangeHandler): MaybePromise<Response> {
    try {
      const refreshed = exchange.incoming.headers.origin ? this.#options.refreshCrossOrigin?.() : undefined;
      const response = isPromise(refreshed)
        ? refreshed.then(() => this.#preflight(exchange) ?? route(exchange))
        : (this.#preflight(exchange) ?? route(exchange));
      if (!isPromise(response)) return this.#responseOf(exchange, response);
      return response.then(
        (given) => this.#responseOf(exchange, given),
        (error: unknown) => this.#reject(exchange, error),
      );
    } catch (error) {
      return this.#reject(exchange, error);
    }
  }

  #preflight(exchange: Exchange): HttpResponse | undefined {
    const { crossOrigin } = this.#options;
    // Only browsers send an origin, so other clients skip the lookup.
    const { origin } = exchange.incoming.headers;
    const rules = origin ? crossOrigin?.(origin) : undefined;
    return rules && evaluateOrigin(exchange, rules);
  }

  #reject(exchange: Exchange, error: unknown): Response {
    const { incoming, outgoing } = exchange;
    logRejection(error, incoming.method, this.#options.logger);
    if (error instanceof FramingError) closeAfterwards(incoming, outgoing);
    // The client's next connection may lead to another node, as through a Kubernetes Service.
    if (error instanceof VaultError && error.code === "sealed") outgoing.shouldKeepAlive = false;
    return this.#responseOf(exchange, this.#options.rejection(error, incoming.url));
  }

  #responseOf({ incoming, outgoing }: Exchange, given: HttpResponse): Response {
    const result = this.#options.rewrite?.(given) ?? given;
    if (!incoming.complete) leaveUnread(incoming, outgoing);
    const { status } = result;
    this.#options.responded?.(status, incoming.url);
    const headers = this.#headers.of(result, incoming.headers);
    const body = incoming.method === "HEAD" ? null : ((result.body ?? null) as ResponseBody);
    const response = new Response(body, { status, headers: headers as Record<string, string> });
    if (result.cookies) for (const cookie of result.cookies) response.headers.append("set-cookie", cookie);
    return response;
  }
}

/** @throws FramingError */
function wellFramed(exchange: Exchange): Exchange {
  const { host, "transfer-encoding": transferEncoding } = exchange.incoming.headers;
  checkFraming(exchange.incoming, { host, transferEncoding });
  return exchange;
}

/** A rejection concerns only the client. Any other error is a bug or corruption, and must be logged. */
function logRejection(error: unknown, method: string | undefined, logger: Logger): void {
  if (error instanceof VaultError) {
    if (error.cause !== undefined)
      logger.debug("request rejected", { code: error.code, reason: String(error.cause) });
    return;
  }
  logger.error("request failed", { method, error: faultText(error) });
}

/** The message of a SyntaxError quotes what could not be parsed, so it is left out. */
export function faultText(error: unknown): string {
  if (!(error instanceof Error)) return `thrown: ${typeof error}`;
  const stack = error.stack ?? `${error.name}: ${error.message}`;
  return error instanceof SyntaxError ? stack.replace(error.message, "[redacted]") : stack;
}
