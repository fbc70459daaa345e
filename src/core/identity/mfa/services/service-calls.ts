// Calls to external MFA services. A response may take over a minute, since the user confirms the login.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { EgressError, type EgressExchange } from "#sdk/logical/egress.ts";

export interface ServiceCallsOptions {
  readonly egress: EgressExchange;
  readonly pause: Pause;
  wallMs(): number;
}

export interface ServiceRequest {
  readonly method: "GET" | "POST";
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
}

export interface ServiceResponse {
  readonly status: number;
  readonly text: string;
}

const APPROVAL_MS = 90_000;
const PAUSE_MS = 1000;

/** The calls for one login. They are aborted when the client stops waiting. */
export class ServiceCalls {
  readonly #options: ServiceCallsOptions;
  readonly #remainingMs: () => number;

  /** @param remainingMs how long the client still waits */
  constructor(options: ServiceCallsOptions, remainingMs: () => number) {
    this.#options = options;
    this.#remainingMs = remainingMs;
  }

  wallMs(): number {
    return this.#options.wallMs();
  }

  /** @throws EgressError */
  async send({ method, url, headers, body }: ServiceRequest): Promise<ServiceResponse> {
    const timeoutMs = Math.floor(Math.min(APPROVAL_MS, this.#remainingMs()));
    if (timeoutMs <= 0) throw new EgressError("given up", "the client has disconnected");
    const sent = body === undefined ? undefined : utf8(body);
    const response = await this.#options.egress.exchange({ method, url, headers, body: sent, timeoutMs });
    return { status: response.status, text: utf8Text(response.bytes) };
  }

  /** Polls until there is a result. @throws EgressError on timeout */
  async until<T>(ask: () => Promise<T | undefined>): Promise<T> {
    for (;;) {
      const found = await ask();
      if (found !== undefined) return found;
      // The next poll takes time as well.
      if (this.#remainingMs() < 2 * PAUSE_MS) {
        throw new EgressError("timed out", "the login was not confirmed in time");
      }
      await this.#options.pause(PAUSE_MS);
    }
  }
}

/** @throws EgressError */
export function jsonOf(product: string, { status, text }: ServiceResponse): JsonObject {
  try {
    const json: unknown = JSON.parse(text);
    if (typeof json === "object" && json !== null) return json as JsonObject;
  } catch {
    // Reported below.
  }
  throw new EgressError("unusable answer", `${product} returned ${status} without JSON`);
}
