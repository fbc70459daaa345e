// The injector's metrics, under the names that dashboards for vault-k8s expect.
import { Counter, Gauge, Histogram, Registry } from "prom-client";

export type InjectionType = "init_only" | "sidecar_only" | "init_and_sidecar";

const BUCKETS_MS = [5, 10, 25, 50, 75, 100, 250, 500, 1000, 2500, 5000, 7500, 10_000];
const PREFIX = "vault_agent_injector";

export class InjectionMetrics {
  readonly #registry = new Registry();
  readonly #waiting = new Gauge({
    name: `${PREFIX}_request_queue_length`,
    help: "Admission reviews in progress",
    registers: [this.#registry],
  });
  readonly #durations = new Histogram({
    name: `${PREFIX}_request_processing_duration_ms`,
    help: "Duration of admission reviews in milliseconds",
    buckets: BUCKETS_MS,
    registers: [this.#registry],
  });
  readonly #injections = new Counter({
    name: `${PREFIX}_injections_by_namespace_total`,
    help: "Pods injected with an agent",
    labelNames: ["namespace", "injection_type"],
    registers: [this.#registry],
  });
  readonly #rejections = new Counter({
    name: `${PREFIX}_failed_injections_by_namespace_total`,
    help: "Pods rejected",
    labelNames: ["namespace"],
    registers: [this.#registry],
  });

  /** @returns a function to call when the admission review completes */
  began(): () => void {
    const startedAt = performance.now();
    this.#waiting.inc();
    return () => {
      this.#waiting.dec();
      this.#durations.observe(performance.now() - startedAt);
    };
  }

  injected(namespace: string, type: InjectionType): void {
    this.#injections.inc({ namespace, injection_type: type });
  }

  rejected(namespace: string): void {
    this.#rejections.inc({ namespace });
  }

  text(): Promise<string> {
    return this.#registry.metrics();
  }
}
