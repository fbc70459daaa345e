// A storage backend with a JSON API over HTTP.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { isJsonObject, type Json, type JsonObject } from "#lib/client/json-text.ts";
import { NodeTransport } from "#lib/client/node-transport.ts";
import { proxyOfEnvironment } from "#lib/client/proxy-settings.ts";
import { readBody, readJson } from "#lib/client/response.ts";
import { parseServerAddress, type ServerAddress } from "#lib/client/server-address.ts";
import { requestLineOf, TransportError, type WireResponse } from "#lib/client/transport.ts";
import type { StorageAccess } from "./storage-settings.ts";

export interface JsonResponse {
  readonly status: number;
  readonly json: Json;
  readonly headers: WireResponse["headers"];
}

const TIMEOUT_MS = 45_000;
/** A page of the largest entries, in base64. */
const MAX_RESPONSE_BYTES = 512 * 1024 * 1024;

export class JsonServer implements Disposable {
  readonly #transport: NodeTransport;
  readonly #headers: readonly (readonly [name: string, value: string])[];
  #addresses: readonly ServerAddress[];

  /** @param addresses of one cluster; any may respond @throws TypeError for an invalid one */
  constructor(
    { settings, environment }: StorageAccess,
    addresses: readonly string[],
    headers: readonly (readonly [name: string, value: string])[] = [],
  ) {
    this.#addresses = addresses.map(parseServerAddress);
    this.#headers = headers;
    this.#transport = new NodeTransport({
      tls: {
        caFile: settings.get("tls_ca_file"),
        certificateFile: settings.get("tls_cert_file"),
        keyFile: settings.get("tls_key_file"),
        skipVerify: parseBoolean(settings.get("tls_skip_verify") ?? ""),
        requiresTls13: settings.get("tls_min_version")?.trim().toLowerCase() === "tls13",
      },
      proxy: proxyOfEnvironment(environment),
    });
  }

  /** @throws TransportError if no server responds */
  async ask(
    method: string,
    target: string,
    body?: JsonObject | readonly Json[],
    headers = this.#headers,
  ): Promise<JsonResponse> {
    const [first, ...others] = this.#addresses;
    if (first === undefined) throw new TypeError("address is empty");
    const request = {
      method,
      address: first,
      target,
      headers,
      body: body && utf8(JSON.stringify(body)),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    };
    try {
      const response = await this.#transport.send(request);
      const bytes = await readBody(response, MAX_RESPONSE_BYTES, requestLineOf(request));
      return {
        status: response.status,
        headers: response.headers,
        json: jsonIn(bytes, requestLineOf(request)),
      };
    } catch (error) {
      if (!(error instanceof TransportError) || error.delivery !== "not-sent" || others.length === 0)
        throw error;
      this.#addresses = others;
      return await this.ask(method, target, body, headers);
    }
  }

  [Symbol.dispose](): void {
    this.#transport.close();
  }
}

/** Errors may be plain text. */
function jsonIn(bytes: Uint8Array, asked: Parameters<typeof readJson>[1]): Json {
  try {
    return readJson(bytes, asked);
  } catch {
    return Buffer.from(bytes.subarray(0, 500)).toString().trim();
  }
}

/** @throws Error with the server's reason */
export function rejection(storage: string, { status, json }: JsonResponse): Error {
  const reason = isJsonObject(json) ? (json.message ?? json.error ?? "") : json;
  return new Error(
    `${storage} returned ${status}: ${typeof reason === "string" ? reason : "no reason given"}`,
  );
}
