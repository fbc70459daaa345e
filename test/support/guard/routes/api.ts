// Sends requests to the server under test. The properties reach the product only through this file.

import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

export type Values = Readonly<Record<string, unknown>>;

export interface Call {
  readonly method: string;
  /** With a trailing slash; "" is the root namespace. */
  readonly namespace: string;
  /** Relative to the namespace. */
  readonly path: string;
  readonly query?: Values;
  readonly body?: unknown;
  /** Replaces the root token, for a route that needs an entity or acts on the caller's own token. */
  readonly standIn?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Requests in flight. More than one lets the server batch its log writes. */
const CONCURRENCY = 8;

export class Api {
  readonly rootToken: string;
  readonly #client: HttpClient;
  requests = 0;

  constructor(client: HttpClient, rootToken: string) {
    this.#client = client;
    this.rootToken = rootToken;
  }

  /** @param token "" sends none */
  send(token: string, call: Call): Promise<HttpResponse> {
    const { method, namespace, body } = call;
    const headers = {
      ...(token !== "" && { "X-Vault-Token": token }),
      ...(namespace !== "" && { "X-Vault-Namespace": namespace }),
      ...(method === "PATCH" && { "Content-Type": "application/merge-patch+json" }),
      ...call.headers,
    };
    this.requests++;
    const verb = method === "LIST" || method === "SCAN" ? "GET" : method;
    const query = verb === method ? call.query : { ...call.query, [method.toLowerCase()]: true };
    return this.#client.send({ method: verb, path: `/v1/${call.path}${queryString(query)}`, body, headers });
  }

  /** Retries on 503, which means "not executed": a mount's path stays taken while its data is deleted. */
  sendSettled(token: string, call: Call): Promise<HttpResponse> {
    return until(`${describeCall(call)} to be executed`, async () => {
      const response = await this.send(token, call);
      return response.status === 503 ? undefined : response;
    });
  }

  root(call: Call): Promise<HttpResponse> {
    return this.send(call.standIn ?? this.rootToken, call);
  }

  /** A setup step. @throws Error unless it succeeds */
  async must(call: Call, token = this.rootToken): Promise<HttpResponse> {
    const response = await this.sendSettled(token, call);
    if (!response.isDone) throw new Error(`setup failed: ${describeCall(call)}: ${summarize(response)}`);
    return response;
  }

  write(namespace: string, path: string, body: unknown = {}): Promise<HttpResponse> {
    return this.must({ method: "POST", namespace, path, body });
  }

  delete(namespace: string, path: string): Promise<HttpResponse> {
    return this.must({ method: "DELETE", namespace, path });
  }
}

function queryString(query: Values = {}): string {
  const pairs = Object.entries(query).map(([name, value]): [string, string] => [name, String(value)]);
  return pairs.length === 0 ? "" : `?${new URLSearchParams(pairs)}`;
}

export function describeCall({ method, namespace, path, query, headers = {} }: Call): string {
  const more = Object.entries({ ...(namespace !== "" && { "X-Vault-Namespace": namespace }), ...headers });
  return `${method} ${path}${queryString(query)}${more.map(([name, value]) => ` [${name}: ${value}]`).join("")}`;
}

export function summarize({ status, text }: HttpResponse): string {
  return `${status} ${text
    .slice(0, 200)
    .replaceAll(/[\s\p{C}]+/gu, " ")
    .trim()}`;
}

export function isDenied({ status }: HttpResponse): boolean {
  return status === 403;
}

/** `undefined` for a response that is not JSON, such as a certificate. */
export function dataOf(response: HttpResponse): Values | undefined {
  const isJson =
    response.headers["content-type"]?.startsWith("application/json") && response.bytes.length > 0;
  return isJson ? response.json.data : undefined;
}

export async function forEachConcurrently<T>(
  items: readonly T[],
  work: (item: T) => Promise<void>,
): Promise<void> {
  const queue = items.values();
  const worker = async (): Promise<void> => {
    for (const item of queue) await work(item);
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, worker));
}
