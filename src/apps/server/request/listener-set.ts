// The listeners of one request thread, as configured: each has an app and a port.

import { placeOf } from "#config/listener.ts";
import type { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import type { ChainValidity } from "#core/verification/conditions/node-rules.ts";
import type { LargeBodyRules } from "#http-api/request-body.ts";
import { servesWebSocket, upgrade } from "#http-api/upgrade.ts";
import { buildVaultApp, VaultApi } from "#http-api/vault-api.ts";
import { overloadAs503 } from "#http-api/write-response.ts";
import type { Logger, LogLevel } from "#lib/base/logger.ts";
import type { ThreadAdmission } from "#lib/http/admission/thread-admission.ts";
import type { App, AppOptions } from "#lib/http/app.ts";
import type { CrossOriginRules } from "#lib/http/cross-origin.ts";
import type { ExchangeHandler } from "#lib/http/exchange.ts";
import { Listener, type ListenerOptions } from "#lib/http/listener.ts";
import { RequestLog } from "#lib/http/request-log.ts";
import type { ResponseHeaderRules } from "#lib/http/response-headers.ts";
import type { TlsOptions } from "#lib/http/tls-options.ts";
import { giveAccess } from "#lib/http/unix-socket.ts";
import type { UpgradeOptions } from "#lib/http/upgrade.ts";
import type { ServedListener as ListenerConfig } from "../listener-certificates/served-listener.ts";
import type { RequestTelemetry } from "../observability/threads/request-telemetry.ts";
import type { ResponseWatch } from "./conditions/response-watch.ts";
import { rootRoutes } from "./config-clients/root-routes.ts";
import type { ListenerAccess } from "./listener-access.ts";
import { ListenerTls } from "./listener-tls.ts";
import type { RequestHandler } from "./request-handler.ts";
import { UI_PATH, type WebUi } from "./web-ui.ts";

export interface ListenerSetOptions {
  listeners: readonly ListenerConfig[];
  responses: Pick<ResponseWatch, "watch">;
  /** The contents of their TLS files when the server started, by `placeOf`. */
  startTls: ReadonlyMap<string, TlsOptions>;
  /** Sockets cannot be shared by threads, so one of them serves them. */
  servesSockets: boolean;
  /** Of each listener, for all threads together. */
  maxConnections: number;
  /** Their counts in shared memory, in the order of `listeners`. */
  openConnections: Int32Array;
  logger: Logger;
  /** X-Vault-Hostname and X-Vault-Raft-Node-ID, where the configuration wants them. */
  nodeHeaders: Readonly<Record<string, string>>;
  /** The log level of completed requests; `undefined`: not logged. */
  requestsLevel: LogLevel | undefined;
  handler: Pick<RequestHandler, "serve" | "upgrade">;
  paths: DeclaredPaths;
  readonly admission: ThreadAdmission;
  readonly largeBodies: LargeBodyRules;
  /** `undefined`: CORS is off. */
  crossOrigin(origin: string): CrossOriginRules | undefined;
  readonly refreshCrossOrigin?: AppOptions["refreshCrossOrigin"];
  telemetry: RequestTelemetry;
  /** `undefined`: the web UI is disabled. */
  webPage: WebUi | undefined;
}

export class ListenerSet {
  readonly #running: readonly RunningListener[];
  readonly #requestLog: RequestLog;

  constructor(options: ListenerSetOptions) {
    const requestLog = new RequestLog(options.logger, options.requestsLevel);
    this.#requestLog = requestLog;
    this.#running = options.listeners
      .filter(({ socket }) => !socket || options.servesSockets)
      .map((config) => new RunningListener(config, requestLog, options));
  }

  async listen(): Promise<number[]> {
    return Promise.all(this.#running.map((running) => running.listen()));
  }

  /** By `placeOf`. */
  get servedTls(): ReadonlyMap<string, TlsOptions> {
    return new Map(this.#running.flatMap(({ place, tls }) => (tls ? [[place, tls.served] as const] : [])));
  }

  /** @param servedTls of another thread */
  inherit(servedTls: ReadonlyMap<string, TlsOptions>): void {
    for (const { place, tls } of this.#running) {
      const served = servedTls.get(place);
      if (served) tls?.inherit(served);
    }
  }

  rebalance(): void {
    for (const running of this.#running) running.rebalance();
  }

  /** By listener address. */
  get certificates(): ReadonlyMap<string, ChainValidity> {
    return new Map(this.#running.flatMap(({ place, tls }) => (tls ? [[place, tls.validity]] : [])));
  }

  /**
   * Applies the reloadable settings and reads the certificates again.
   * @param configs of all running listeners
   * @returns the listeners that keep their previous certificate or client CAs, and why
   */
  reload(configs: readonly ListenerConfig[], requestsLevel: LogLevel | undefined): string[] {
    this.#requestLog.level = requestsLevel;
    const byPlace = new Map(configs.map((config) => [placeOf(config), config]));
    const failures: string[] = [];
    for (const running of this.#running) {
      try {
        running.reload(byPlace.get(running.place));
      } catch (error) {
        failures.push(`listener ${running.place}: ${(error as Error).message}`);
      }
    }
    return failures;
  }

  async close(deadlineMs: number): Promise<void> {
    await Promise.all(this.#running.map((running) => running.close(deadlineMs)));
  }
}

class RunningListener {
  /** Host and port, or the socket. */
  readonly place: string;
  readonly #options: ListenerSetOptions;
  readonly #api: VaultApi;
  readonly #access: ListenerAccess;
  readonly #hidesAddresses: boolean;
  readonly #requestLog: RequestLog;
  readonly #responded: (status: number, url: string | undefined) => void;
  readonly #listener: Listener;
  /** As of the start or the last reload. */
  #config: ListenerConfig;
  /** Built again with each reload, since its routes may change. */
  #app: App;
  #headerRules: ResponseHeaderRules;
  readonly tls: ListenerTls | undefined;

  constructor(config: ListenerConfig, requestLog: RequestLog, options: ListenerSetOptions) {
    const { telemetry } = options;
    this.#options = options;
    this.#config = config;
    this.#requestLog = requestLog;
    this.place = placeOf(config);
    this.#access = telemetry.accessOf(config.access, options.paths);
    this.#hidesAddresses = config.redaction.addresses === true;
    this.#headerRules = rulesOf(config);
    this.#api = this.#makeApi(config);
    const meters = telemetry.instruments.http(this.place);
    this.#responded = (status, url) => meters.responded(status, url);
    this.#app = this.#makeApp();
    const tls = options.startTls.get(this.place);
    const fetch: App["fetch"] = (...given) => this.#app.fetch(...given);
    this.#listener = new Listener(
      { fetch },
      {
        ...listenerOptions(config, tls, this.#webSockets()),
        admission: options.admission,
        maxConnections: options.maxConnections,
        openConnections: options.openConnections.subarray(options.listeners.indexOf(config)),
        onProxyHeader: () =>
          options.logger.warn(
            "rejected a connection that begins with a PROXY header: if a load balancer sends it, set " +
              "proxy_protocol_behavior",
            { listener: this.place },
          ),
      },
    );
    const { logger } = options;
    if (config.tls && tls) this.tls = new ListenerTls(config.tls, tls, { listener: this.#listener, logger });
  }

  async listen(): Promise<number> {
    const port = await this.#listener.listen();
    if (this.#config.socket) giveAccess(this.#config.socket);
    return port;
  }

  rebalance(): void {
    if (!this.#config.socket) this.#listener.rebalance();
  }

  reload(config = this.#config): void {
    this.#config = config;
    this.#headerRules = rulesOf(config);
    this.#access.reload(config.access);
    this.#app = this.#makeApp();
    if (config.tls) this.tls?.reload(config.tls);
  }

  close(deadlineMs: number): Promise<void> {
    this.tls?.close();
    return this.#listener.close(deadlineMs);
  }

  #makeApp(): App {
    const { logger, nodeHeaders, crossOrigin, refreshCrossOrigin } = this.#options;
    return buildVaultApp(this.#api, {
      headers: { rules: () => this.#headerRules, node: nodeHeaders },
      logger,
      requestLog: this.#requestLog,
      crossOrigin,
      refreshCrossOrigin,
      routes: this.#routes(),
      rewrite: this.#config.overloadAs503 ? overloadAs503 : undefined,
      startPage: this.#webPage && UI_PATH,
      responded: this.#responded,
    });
  }

  #makeApi(config: ListenerConfig): VaultApi {
    const { handler, paths, largeBodies, admission, responses } = this.#options;
    const { redaction, limits } = config;
    const redacts = Object.values(redaction).includes(true);
    return new VaultApi({
      limits: {
        maxBodyBytes: limits.maxRequestBytes,
        maxDurationSeconds: limits.maxRequestDurationMs / 1000,
        json: limits.json,
      },
      bodyTimeoutMs: config.timeouts.readMs,
      forwardedFor: config.forwardedFor,
      certificateHeader: config.clientCertificateHeader,
      requestLog: this.#requestLog,
      paths,
      handle: (request) => {
        if (redacts) request.redaction = redaction;
        return responses.watch(request, () => handler.serve(request, this.#access));
      },
      largeBodies,
      admission,
    });
  }

  #webSockets(): UpgradeOptions {
    const { handler } = this.#options;
    return {
      serves: servesWebSocket,
      upgrade: (incoming) =>
        upgrade(this.#api, incoming, (request) => handler.upgrade(request, this.#access)),
    };
  }

  get #webPage(): WebUi | undefined {
    return this.#access.servesOnlyMetrics ? undefined : this.#options.webPage;
  }

  /** Routes other than the API. */
  #routes(): ReadonlyMap<string, ExchangeHandler> {
    const { metricsPath, servesOnlyMetrics } = this.#access;
    if (servesOnlyMetrics) return new Map(metricsPath === undefined ? [] : [[metricsPath, this.#metrics]]);
    return new Map([
      ...(this.#webPage?.routes(this.#hidesAddresses) ?? []),
      ...rootRoutes((exchange, path) => this.#api.respond(exchange, path)),
    ]);
  }

  readonly #metrics: ExchangeHandler = (exchange) =>
    this.#api.respond(exchange, "sys/metrics", (request) =>
      this.#options.handler.serve(request, this.#access, true),
    );
}

function listenerOptions(
  { address, socket, timeouts, proxyProtocol }: ListenerConfig,
  tls: TlsOptions | undefined,
  webSockets: UpgradeOptions,
): ListenerOptions {
  return {
    host: address.host,
    port: address.port,
    ...(socket && { socketPath: socket.socketPath }),
    tls,
    readHeaderTimeoutMs: timeouts.readHeaderMs,
    readTimeoutMs: timeouts.readMs,
    idleTimeoutMs: timeouts.idleMs,
    writeTimeoutMs: timeouts.writeMs,
    webSockets,
    proxyProtocol,
  };
}

function rulesOf(config: ListenerConfig): ResponseHeaderRules {
  return new Map(
    config.responseHeaders.map(({ status, headers }) => [
      status,
      Object.fromEntries(headers.map(({ name, value }) => [name, value])),
    ]),
  );
}
