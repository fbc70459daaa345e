// The injector's server in this process, with settings as a chart gives them.
import { readFlags } from "#apps/kubernetes/injector/settings/injector-flags.ts";
import { injectorSettings } from "#apps/kubernetes/injector/settings/injector-settings.ts";
import { Reviewer } from "#apps/kubernetes/injector/webhook/review.ts";
import { WebhookServer } from "#apps/kubernetes/injector/webhook/webhook-server.ts";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { InjectionMetrics } from "#lib/metrics/injection-metrics.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { type LoggedLine, recordingLogger } from "#test/recording-logger.ts";

export interface TextResponse {
  readonly status: number;
  readonly text: string;
}

const METRICS_PATH = "/metrics";

export class RunningInjector implements AsyncDisposable {
  readonly lines: LoggedLine[] = [];
  readonly #server: WebhookServer;
  readonly #client: HttpClient;

  private constructor(server: WebhookServer, client: HttpClient, lines: LoggedLine[]) {
    this.#server = server;
    this.#client = client;
    this.lines = lines;
  }

  static async start(environment: Readonly<Record<string, string>>): Promise<RunningInjector> {
    const settings = injectorSettings(readFlags([], environment).texts);
    const certificate = await makeSelfSignedCertificate({ names: ["injector"], addresses: ["127.0.0.1"] });
    const metrics = new InjectionMetrics();
    const lines: LoggedLine[] = [];
    const logger = recordingLogger(lines);
    const server = new WebhookServer({
      settings: { ...settings, address: { host: "127.0.0.1", port: 0 }, metricsPath: METRICS_PATH },
      reviewer: new Reviewer({ defaults: settings.defaults, logger, metrics }),
      metrics,
      certificate,
      logger,
    });
    const address = `https://127.0.0.1:${await server.listen()}`;
    return new RunningInjector(server, new HttpClient({ address, ca: certificate.certificatePem }), lines);
  }

  /** Sends a review as the API server does. */
  async review(
    body: string | Uint8Array | object,
    headers: Readonly<Record<string, string>> = { "Content-Type": "application/json" },
  ): Promise<TextResponse> {
    const response = await this.#client.send({ method: "POST", path: "/mutate?timeout=30s", body, headers });
    return { status: response.status, text: response.text };
  }

  async get(path: string): Promise<TextResponse> {
    const { status, text } = await this.#client.send({ method: "GET", path });
    return { status, text };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client[Symbol.dispose]();
    await this.#server.close(1000);
  }
}
