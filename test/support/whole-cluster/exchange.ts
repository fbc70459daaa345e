// One request and its response, as the client saw them.
import type { IncomingHttpHeaders } from "node:http";
import { Violation } from "#test/simulation/world/violation.ts";

export const CLIENT_ADDRESS = "10.0.1.1";

export interface Call {
  readonly method: "GET" | "PUT" | "PATCH" | "DELETE";
  /** Below /v1/. */
  readonly path: string;
  readonly token?: string;
  readonly body?: object | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

export const get = (path: string): Call => ({ method: "GET", path });
export const put = (path: string, body: object = {}): Call => ({ method: "PUT", path, body });
export const remove = (path: string): Call => ({ method: "DELETE", path });

/** `begunAt` and `endedAt` are positions in the order of all request starts and ends. */
export interface Interval {
  readonly begunAt: number;
  /** Infinity while it may still take effect. */
  endedAt: number;
}

/** `rejected`: the cluster's verdict. `unserved`: no verdict and no effect. `unknown`: it may have an effect. */
export type Outcome = "succeeded" | "rejected" | "unserved" | "unknown";

export interface Exchange extends Interval {
  readonly begunMs: number;
  readonly endedMs: number;
  readonly outcome: Outcome;
  /** 0 without a response. */
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  /** `undefined` unless the body is JSON. */
  readonly json: unknown;
  /** For traces. */
  readonly summary: string;
}

export function outcomeOf(status: number): Outcome {
  if (status >= 200 && status < 300) return "succeeded";
  if ([400, 403, 404].includes(status)) return "rejected";
  return [307, 423, 429, 503].includes(status) ? "unserved" : "unknown";
}

/** @param path names joined by dots */
export function field({ json }: Pick<Exchange, "json">, path: string): unknown {
  return path.split(".").reduce((value, name) => Object(value)[name], json);
}

/** @throws Violation if the response lacks it */
export function text(exchange: Exchange, path: string): string {
  const value = field(exchange, path);
  if (typeof value !== "string")
    throw new Violation("valid requests succeed", `no ${path} in ${exchange.summary}`);
  return value;
}
