// The injector's HTTPS server for admission reviews, probes and Prometheus.
import type { HostPort } from "#lib/address/host-port.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type App, buildApp } from "#lib/http/app.ts";
import type { ExchangeHandler, HttpResponse } from "#lib/http/exchange.ts";
import { Listener } from "#lib/http/listener.ts";
import { checkDeclaredLength, readBody } from "#lib/http/read-body.ts";
import { NO_HEADER_RULES } from "#lib/http/response-headers.ts";
import type { TlsOptions } from "#lib/http/tls-options.ts";
import type { InjectionMetrics } from "#lib/metrics/injection-metrics.ts";
import type { ServerCertificate } from "../certificate/server-certificate.ts";
import { MalformedReview } from "../pod/pod.ts";
import type { InjectorSettings } from "../settings/injector-settings.ts";
import type { Reviewer } from "./review.ts";

/** The API takes objects of 3 MiB, and a review may hold one twice. */
const MAX_REVIEW_BYTES = 8 * 1024 * 1024;
/** The maximum webhook timeout. */
const REVIEW_MS = 30_000;
const IDLE_MS = 120_000;
const STATUSES: Readonly<Partial<Record<VaultError["code"], number>>> = {
  too_large: 413,
  timed_out: 408,
  not_found: 404,
  unsupported_operation: 405,
  internal: 500,
};

export interface WebhookServerOptions {
  readonly settings: Pick<InjectorSettings, "metricsPath" | "tls"> & { readonly address: HostPort };
  readonly reviewer: Reviewer;
  readonly metrics: InjectionMetrics | undefined;
  readonly certificate: ServerCertificate;
  readonly logger: Logger;
}

export class WebhookServer {
  readonly #options: WebhookServerOptions;
  readonly #listener: Listener;

  constructor(options: WebhookServerOptions) {
    this.#options = options;
    const { address } = options.settings;
    this.#listener = new Listener(this.#app(), {
      ...address,
      tls: this.#tls(options.certificate),
      readHeaderTimeoutMs: REVIEW_MS,
      readTimeoutMs: REVIEW_MS,
      idleTimeoutMs: IDLE_MS,
    });
  }

  /** @returns the port. @throws the system's error when the address is taken */
  listen(): Promise<number> {
    return this.#listener.listen();
  }

  use(certificate: ServerCertificate): void {
    this.#listener.setTls(this.#tls(certificate));
  }

  close(deadlineMs: number): Promise<void> {
    return this.#listener.close(deadlineMs);
  }

  #app(): App {
    const { settings, logger, metrics } = this.#options;
    const routes = new Map<string, ExchangeHandler>([
      ["/mutate", (exchange) => this.#mutate(exchange)],
      ["/health/ready", () => ({ status: 204, contentType: undefined, body: undefined })],
    ]);
    if (settings.metricsPath !== undefined && metrics) {
      routes.set(settings.metricsPath, async () => plain(200, await metrics.text()));
    }
    return buildApp({
      respond: () => {
        throw new VaultError("not_found", "404 page not found");
      },
      routes,
      rejection: (error) =>
        error instanceof VaultError
          ? plain(STATUSES[error.code] ?? 400, `${error.message}\n`)
          : plain(500, "internal error\n"),
      headers: { rules: () => NO_HEADER_RULES, node: {} },
      logger,
    });
  }

  #mutate: ExchangeHandler = ({ incoming }) => {
    const type = incoming.headers["content-type"] ?? "";
    if (type !== "application/json") {
      throw new VaultError("invalid_request", `Invalid content-type: ${JSON.stringify(type)}`);
    }
    const limit = { bytes: MAX_REVIEW_BYTES };
    checkDeclaredLength(incoming, limit);
    const { reviewer, metrics } = this.#options;
    const ended = metrics?.began();
    const parse = (body: Uint8Array): HttpResponse => {
      try {
        return json(reviewer.respond(parsed(body)));
      } catch (error) {
        if (!(error instanceof MalformedReview)) throw error;
        throw new VaultError("invalid_request", `error decoding admission request: ${error.message}`);
      } finally {
        ended?.();
      }
    };
    return readBody(incoming, { limit, parse });
  };

  #tls({ certificatePem, keyPem }: ServerCertificate): TlsOptions {
    const { minVersion, ciphers } = this.#options.settings.tls;
    return {
      certificate: Buffer.from(certificatePem),
      privateKey: Buffer.from(keyPem),
      minVersion,
      maxVersion: "TLSv1.3",
      ...(ciphers !== undefined && { ciphers }),
      requestClientCertificate: false,
      requireClientCertificate: false,
    };
  }
}

function parsed(body: Uint8Array): unknown {
  if (body.length === 0) throw new VaultError("invalid_request", "Empty request body");
  try {
    return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(body));
  } catch {
    throw new MalformedReview("the body is not valid JSON");
  }
}

function json(value: object): HttpResponse {
  return { status: 200, contentType: "application/json", body: Buffer.from(JSON.stringify(value)) };
}

function plain(status: number, text: string): HttpResponse {
  return { status, contentType: "text/plain; charset=utf-8", body: Buffer.from(text) };
}
