// The access rules of one listener: which paths it serves at all, and which without a token. As in Vault,
// metrics and in-flight requests are served without policies and audit, also on a sealed node.
import type { OpenAccess } from "#config/listener/open-access.ts";
import { type CoreResponse, systemResponse } from "#core/model/core-response.ts";
import { isOpened } from "#core/model/tokenless-access.ts";
import type { DeclaredPaths } from "#core/pipeline/declared-paths.ts";
import type { MetricsRequest, TelemetryService } from "#core/telemetry/telemetry-service.ts";
import { utf8 } from "#lib/base/bytes.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { ListenerOpening } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { InFlight } from "../observability/in-flight.ts";

export interface ListenerAccessOptions {
  access: OpenAccess;
  paths: Pick<DeclaredPaths, "ofSystem">;
  telemetry: Pick<TelemetryService, "metrics" | "inFlight">;
  inFlight: InFlight;
}

const ONLY_METRICS = "this listener only serves the metrics endpoint";

export class ListenerAccess {
  readonly #options: ListenerAccessOptions;
  #access: OpenAccess;
  #openings: ReadonlySet<ListenerOpening>;

  constructor(options: ListenerAccessOptions) {
    this.#options = options;
    this.#access = options.access;
    this.#openings = openingsOf(options.access);
  }

  /** A further path of the metrics, outside `/v1/`. */
  get metricsPath(): string | undefined {
    return this.#access.metricsPath;
  }

  get servesOnlyMetrics(): boolean {
    return this.#access.metrics === "only";
  }

  /** After SIGHUP, from the next request on. */
  reload(access: OpenAccess): void {
    this.#access = access;
    this.#openings = openingsOf(access);
  }

  /** @returns the listener's own response; `undefined`: continue, marked if it needs no token */
  respond(request: Request, isMetricsPath = false): MaybePromise<CoreResponse> | undefined {
    const { metrics, metricsPath } = this.#access;
    const path = this.#options.paths.ofSystem(request.path);
    const isMetrics = path?.opening === "metrics";
    if (metrics === "none" && isMetrics)
      return rejected(request, 403, "metrics endpoint is disabled for this listener");
    // A custom metrics path disables the standard one.
    if (metrics === "only" && (!isMetrics || isMetricsPath !== (metricsPath !== undefined)))
      return rejected(request, 404, ONLY_METRICS);
    if (!isOpened(path, this.#openings)) return undefined;
    if (path?.opening === "metrics") return asksForOwnMetrics(request) ? this.#metrics(request) : undefined;
    if (path?.opening === "in-flight requests")
      return request.operation === "read" ? this.#inFlight(request) : undefined;
    request.isFromNode = true;
    return undefined;
  }

  async #metrics(request: Request): Promise<CoreResponse> {
    return systemResponse(request, await this.#options.telemetry.metrics(formatOf(request)));
  }

  async #inFlight(request: Request): Promise<CoreResponse> {
    const ended = this.#options.inFlight.begin(request);
    try {
      return systemResponse(request, { data: await this.#options.telemetry.inFlight(), bare: true });
    } finally {
      ended();
    }
  }
}

function openingsOf(access: OpenAccess): ReadonlySet<ListenerOpening> {
  const openings = new Set<ListenerOpening>();
  if (access.metricsWithoutToken) openings.add("metrics");
  if (access.inFlightRequestsWithoutToken) openings.add("in-flight requests");
  if (access.rekeyWithoutToken) openings.add("rekey");
  if (access.generateRootWithoutToken) openings.add("generate-root");
  return openings;
}

/** The figures of other members always need a token. */
function asksForOwnMetrics({ operation, parameters }: Request): boolean {
  return operation === "read" && parameters.get("nodes") !== "true";
}

function formatOf({ parameters, headers }: Request): MetricsRequest {
  const format = parameters.get("format");
  if (format !== undefined && typeof format !== "string") {
    throwInvalid("format is given more than once");
  }
  return { format, accept: headers.get("accept") };
}

function rejected(request: Request, status: number, text: string): CoreResponse {
  const raw = { contentType: "text/plain; charset=utf-8", body: utf8(`${text}\n`) };
  return systemResponse(request, { status, raw });
}
