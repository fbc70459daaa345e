// A listener's response headers. Few combinations occur, so each is built once and shared.
import type { IncomingHttpHeaders } from "node:http";
import type { HttpResponse } from "./exchange.ts";

/** Custom headers by `default`, class (`2xx` … `5xx`) or status code. The most specific rule wins. */
export type ResponseHeaderRules = ReadonlyMap<string, Readonly<Record<string, string>>>;

export const NO_HEADER_RULES: ResponseHeaderRules = new Map();

type Headers = Readonly<Record<string, string>>;

const JSON_TYPE = "application/json";
const ALWAYS: Headers = {
  "Cache-Control": "no-store",
  "Strict-Transport-Security": "max-age=31536000; includeSubDomains",
};

export interface ResponseHeaderOptions {
  /** A function, since a reload of the configuration changes them. */
  rules(): ResponseHeaderRules;
  /** Sent with every response, such as the name of the node. */
  node: Headers;
  /** A request header that the response echoes. */
  repeated?: string;
}

export class ResponseHeaders {
  readonly #options: ResponseHeaderOptions;
  /** The header's name in Node's spelling. */
  readonly #repeated: string;
  /** The rules that `#json` and `#bare` were built from. */
  #rules: ResponseHeaderRules = NO_HEADER_RULES;
  #json: Record<number, Headers> = {};
  #bare: Record<number, Headers> = {};

  constructor(options: ResponseHeaderOptions) {
    this.#options = options;
    this.#repeated = (options.repeated ?? "").toLowerCase();
  }

  /** The result is shared, so the caller must not modify it. */
  of({ status, contentType, headers }: HttpResponse, requested: IncomingHttpHeaders): Headers {
    const shared = this.#shared(status, contentType);
    const repeated = requested[this.#repeated];
    if (!headers && repeated === undefined) return shared;
    // The response's own headers win over the listener's.
    const name = this.#options.repeated ?? "";
    return merged([shared, headers ?? {}, repeated === undefined ? {} : { [name]: String(repeated) }]);
  }

  #shared(status: number, contentType: string | undefined): Headers {
    this.#refresh();
    if (contentType === JSON_TYPE) {
      // hvac and the Agent's cache compare the type as text: no charset.
      this.#json[status] ??= this.#make(status, { "Content-Type": JSON_TYPE });
      return this.#json[status];
    }
    if (contentType === undefined) {
      this.#bare[status] ??= this.#make(status, {});
      return this.#bare[status];
    }
    return this.#make(status, { "Content-Type": contentType });
  }

  #refresh(): void {
    const rules = this.#options.rules();
    if (rules === this.#rules) return;
    this.#rules = rules;
    this.#json = {};
    this.#bare = {};
  }

  #make(status: number, type: Headers): Headers {
    return merged([ALWAYS, type, ...customHeaders(this.#rules, status), this.#options.node]);
  }
}

function customHeaders(rules: ResponseHeaderRules, status: number): Headers[] {
  const keys = ["default", `${Math.floor(status / 100)}xx`, String(status)];
  return keys.map((key) => rules.get(key) ?? {});
}

/** Later parts win. Names are compared without their case. */
function merged(parts: readonly Headers[]): Headers {
  const byLowerName = new Map<string, readonly [string, string]>();
  for (const part of parts) {
    for (const [name, value] of Object.entries(part)) byLowerName.set(name.toLowerCase(), [name, value]);
  }
  return Object.fromEntries(byLowerName.values());
}
