// The node's telemetry as a request thread serves it. Readings of all threads come from the main thread.
import type { Barrier } from "#core/barrier/barrier.ts";
import { CLUSTER_KEY, clusterRecord } from "#core/state/cluster-record.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import type {
  LoggerService,
  MetricsRequest,
  ProfileKind,
  TelemetryService,
} from "#core/telemetry/telemetry-service.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { Clock } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { LogFormat } from "#lib/base/log-line.ts";
import type { LogLevel } from "#lib/base/logger.ts";
import { mergeReadings, type Reading } from "#lib/metrics/reading.ts";
import { Exposure, type ExposureOptions } from "#lib/metrics/rendering/exposure.ts";
import { prometheusText } from "#lib/metrics/rendering/prometheus-text.ts";
import { textFormatOf } from "#lib/metrics/rendering/requested-format.ts";
import { INTERVAL_SECONDS, vaultJson } from "#lib/metrics/rendering/vault-json.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { MainMethods } from "../links/main-messages.ts";
import type { Rpc } from "../links/rpc.ts";
import type { LogLevels } from "../logging/log-levels.ts";
import { hostInfo } from "./host-info.ts";
import type { LogMonitors } from "./log-monitors.ts";

interface MetricsResponseOptions extends ExposureOptions {
  /** `prometheus_retention_time` of 0 turns that format off. */
  readonly isTextEnabled: boolean;
}

const INTERVAL_MS = INTERVAL_SECONDS * 1000;

interface Scrape {
  readonly request: MetricsRequest;
  readonly cluster: string;
  readonly readings: readonly Reading[];
}

/** The error for an invalid request, before any metrics are collected. */
function rejectionOf(request: MetricsRequest, options: MetricsResponseOptions): Response | undefined {
  const format = textFormatOf(request);
  if (format === "unknown")
    return plainRejection(`metric response format ${JSON.stringify(request.format)} unknown`);
  return format !== undefined && !options.isTextEnabled
    ? plainRejection("prometheus is not enabled")
    : undefined;
}

async function metricsResponse(
  scrape: Scrape,
  options: MetricsResponseOptions,
  clock: Clock,
): Promise<Response> {
  const format = textFormatOf(scrape.request);
  const reading = mergeReadings(scrape.readings);
  const exposure = new Exposure(options, scrape.cluster);
  if (format === "prometheus" || format === "openmetrics") {
    const { contentType, text } = await prometheusText(reading, exposure, format);
    return { raw: { contentType, body: utf8(text) } };
  }
  const body = utf8(vaultJson(reading, exposure, intervalStartMs(clock)));
  return { raw: { contentType: "application/json", body } };
}

/** The wall time at which the last whole interval began. Intervals are counted on the monotonic clock. */
function intervalStartMs(clock: Clock): number {
  const sinceMs = clock.monotonicMs() % INTERVAL_MS;
  return clock.wallMs() - sinceMs - INTERVAL_MS;
}

function plainRejection(text: string): Response {
  return { status: 400, raw: { contentType: "text/plain", body: utf8(text) } };
}

export interface NodeTelemetryOptions {
  main: Rpc<MainMethods>;
  clock: Clock;
  responses: MetricsResponseOptions;
  levels: LogLevels;
  monitors: LogMonitors;
  dataDirectory: string;
  /** "" while it is not known. */
  clusterName(): string;
  /** As of the start or the last SIGHUP. */
  configuration(): JsonObject;
  nodeFigures(): Promise<JsonObject>;
}

export class NodeTelemetry implements TelemetryService {
  readonly loggers: LoggerService;
  readonly #options: NodeTelemetryOptions;

  constructor(options: NodeTelemetryOptions) {
    const { levels } = options;
    this.#options = options;
    this.loggers = {
      levels: () => levels.all(),
      setLevel: (name, level) => levels.set(name, level),
      resetLevel: (name) => levels.reset(name),
    };
  }

  async metrics(request: MetricsRequest): Promise<Response> {
    const { main, responses, clock, clusterName } = this.#options;
    const rejection = rejectionOf(request, responses);
    if (rejection) return rejection;
    const { readings } = await main.call("collectReadings");
    return metricsResponse({ request, readings, cluster: clusterName() }, responses, clock);
  }

  nodeFigures(): Promise<JsonObject> {
    return this.#options.nodeFigures();
  }

  async inFlight(): Promise<JsonObject> {
    return this.#options.main.call("collectInFlight");
  }

  hostInfo(): Promise<JsonObject> {
    const { dataDirectory, clock } = this.#options;
    return hostInfo(["/", dataDirectory], clock.wallMs());
  }

  async profile(kind: ProfileKind, seconds: number): Promise<Uint8Array> {
    const profiles = await this.#options.main.call("collectProfiles", { kind, seconds });
    // Loaded on first use.
    const { pprofOf } = await import("./profiling/pprof.ts");
    return pprofOf(profiles, kind);
  }

  commandLine(): Promise<string> {
    return this.#options.main.call("commandLine");
  }

  configuration(): JsonObject {
    return this.#options.configuration();
  }

  monitor(level: LogLevel, format: LogFormat): ReadableStream<Uint8Array> {
    return this.#options.monitors.open(level, format);
  }
}

/**
 * The name of the cluster, a label of the metrics. It is stored encrypted, so a node that was never unsealed
 * takes the configured one. Once known it is kept while sealed, so that the series continue.
 */
export class ClusterName {
  readonly #barrier: Barrier;
  readonly #cache: StateCache;
  #known: string;

  constructor({ barrier, cache }: { barrier: Barrier; cache: StateCache }, configured = "") {
    this.#barrier = barrier;
    this.#cache = cache;
    this.#known = configured;
  }

  get current(): string {
    if (this.#barrier.isSealed) return this.#known;
    this.#cache.refresh();
    this.#known = this.#cache.read(clusterRecord, CLUSTER_KEY).value?.name ?? this.#known;
    return this.#known;
  }
}
