// The running injector: its server, and the loop that keeps its certificate valid and trusted.
import { setTimeout as delay } from "node:timers/promises";
import { type KubernetesEndpoint, kubernetesEndpoint } from "#integrations/kubernetes/call-kubernetes.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { InjectionMetrics } from "#lib/metrics/injection-metrics.ts";
import {
  CertificateFromFiles,
  type CertificateSource,
  OwnCertificate,
  type ServerCertificate,
} from "./certificate/server-certificate.ts";
import { WebhookTrust } from "./certificate/webhook-trust.ts";
import type { InjectorSettings } from "./settings/injector-settings.ts";
import { Reviewer } from "./webhook/review.ts";
import { WebhookServer } from "./webhook/webhook-server.ts";

/** Short, since `helm upgrade` empties the CA bundle, and pods get no secrets until it is refilled. */
const CHECK_INTERVAL_MS = 1000;
const CLOSE_MS = 3000;

export interface InjectorOptions {
  readonly settings: InjectorSettings;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  /** The service account directory, if it is not the Kubernetes default. */
  readonly serviceAccount?: string;
}

export class Injector {
  readonly #options: InjectorOptions;
  readonly #source: CertificateSource;
  readonly #ended = new AbortController();
  #hasFailed = false;

  /** @throws Error if the settings need the Kubernetes API outside a pod */
  constructor(options: InjectorOptions) {
    this.#options = options;
    const { files, hosts, webhookName } = options.settings.tls;
    const trust = webhookName === undefined ? undefined : new WebhookTrust(endpointOf(options), webhookName);
    this.#source = files ? new CertificateFromFiles(files, trust) : new OwnCertificate({ hosts, trust });
  }

  stop(): void {
    this.#ended.abort();
  }

  /** Runs until `stop`. @throws the system's error if the address is in use */
  async run(): Promise<void> {
    const { settings, logger } = this.#options;
    let served = await this.#firstCertificate();
    if (!served) return;
    const metrics = settings.metricsPath === undefined ? undefined : await loadMetrics();
    const reviewer = new Reviewer({ defaults: settings.defaults, logger, metrics });
    const server = new WebhookServer({ settings, reviewer, metrics, certificate: served, logger });
    logger.info("the injector is listening", { port: await server.listen() });
    while (await this.#pause()) {
      const next = await this.#certificate();
      if (next === undefined || next === served) continue;
      server.use(next);
      served = next;
      logger.info("loaded a new certificate");
    }
    await server.close(CLOSE_MS);
  }

  async #firstCertificate(): Promise<ServerCertificate | undefined> {
    for (;;) {
      const certificate = await this.#certificate();
      if (certificate || !(await this.#pause())) return certificate;
    }
  }

  async #certificate(): Promise<ServerCertificate | undefined> {
    try {
      const certificate = await this.#source.current(Date.now());
      this.#hasFailed = false;
      return certificate;
    } catch (error) {
      // Only the first failure of an outage is logged as an error.
      const level = this.#hasFailed ? "debug" : "error";
      this.#hasFailed = true;
      this.#options.logger[level]("could not renew the certificate or its trust; will retry", {
        error: (error as Error).message,
      });
      return undefined;
    }
  }

  /** @returns false once the injector is stopping */
  async #pause(): Promise<boolean> {
    const { signal } = this.#ended;
    await delay(CHECK_INTERVAL_MS, undefined, { signal }).catch(() => undefined);
    return !signal.aborted;
  }
}

function endpointOf({ environment, serviceAccount }: InjectorOptions): KubernetesEndpoint {
  const endpoint = kubernetesEndpoint(environment, serviceAccount);
  if (endpoint) return endpoint;
  throw new Error(
    "-tls-auto requires KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT, which Kubernetes sets in pods",
  );
}

/** The library is slow to load and rarely needed. */
async function loadMetrics(): Promise<InjectionMetrics> {
  const { InjectionMetrics: Loaded } = await import("#lib/metrics/injection-metrics.ts");
  return new Loaded();
}
