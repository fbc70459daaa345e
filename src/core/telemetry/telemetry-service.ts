import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { LogFormat } from "#lib/base/log-line.ts";
import type { LogLevel } from "#lib/base/logger.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Response } from "#sdk/logical/response.ts";

export interface MetricsRequest {
  readonly format: string | undefined;
  readonly accept: string | undefined;
}

export interface LoggerService {
  /** Levels by name of the logger. */
  levels(): ReadonlyMap<string, LogLevel>;
  /** @param name undefined: all loggers. @returns false when there is no such logger */
  setLevel(name: string | undefined, level: LogLevel): boolean;
  /** Resets to the level of the configuration. @returns false when there is no such logger */
  resetLevel(name: string | undefined): boolean;
}

/** CPU time, allocated memory that is still in use, or all allocated memory. */
export type ProfileKind = "cpu" | "heap" | "allocs";

export interface TelemetryService {
  metrics(request: MetricsRequest): Promise<Response>;
  /** The load and disk use of each member, by node ID. */
  nodeFigures(): Promise<JsonObject>;
  /** Requests that any thread is serving, by id. */
  inFlight(): Promise<JsonObject>;
  hostInfo(): Promise<JsonObject>;
  /** The configuration, without secrets. */
  configuration(): JsonObject;
  readonly loggers: LoggerService;
  /** A profile as a file for pprof. @throws VaultError too_many_requests while another one is running */
  profile(kind: ProfileKind, seconds: number): Promise<Uint8Array>;
  /** Command line of the process, without secrets. */
  commandLine(): Promise<string>;
  /** Streams the log until the client disconnects or the node stops. @throws VaultError too_many_requests */
  monitor(level: LogLevel, format: LogFormat): MaybePromise<ReadableStream<Uint8Array>>;
}
