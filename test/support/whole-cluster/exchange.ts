// One request and its response, as the client saw them.

export interface Call {
  readonly method: "GET" | "PUT" | "DELETE";
  /** Below /v1/. */
  readonly path: string;
  readonly token?: string;
  readonly body?: object | Uint8Array;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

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

/** @throws Error if the response lacks it */
export function text(exchange: Exchange, path: string): string {
  const value = field(exchange, path);
  if (typeof value !== "string") throw new Error(`no ${path} in ${exchange.summary}`);
  return value;
}
