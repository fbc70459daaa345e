// What the leader does for telemetry, on its first request thread.

import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { LeaderTask } from "#core/state/leader-task.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { UsageCount, type UsageFigures } from "#core/telemetry/usage-count.ts";
import { noteVersion } from "#core/telemetry/version-history.ts";
import { valueKey } from "#engines/kv/v1/kv-v1.ts";
import { keyPath } from "#engines/kv/v2/stored-keys.ts";
import type { Meter } from "#lib/metrics/meter.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import type { RequestThreadData } from "../main/thread-data.ts";

const RETRY_MS = 5000;

/** The telemetry tasks of the leader: counts what is stored, and records the version that it runs. */
export class TelemetryTasks {
  readonly #thread: CoreResources;
  readonly #data: RequestThreadData;
  readonly #count: UsageCount | undefined;
  readonly #counting: LeaderTask;
  readonly #noting: LeaderTask;

  constructor(thread: CoreResources, data: RequestThreadData, meter: Meter) {
    this.#thread = thread;
    this.#data = data;
    this.#count = this.#makeCount(meter);
    this.#counting = new LeaderTask(async (signal) => this.#count?.run(signal));
    this.#noting = new LeaderTask((signal) => this.#noteVersion(signal));
  }

  /** Undefined: not counted, or not on this node. */
  get latest(): UsageFigures | undefined {
    return this.#count?.latest;
  }

  /** This node leads. */
  start(): void {
    this.#counting.start();
    this.#noting.start();
  }

  async stop(): Promise<void> {
    await Promise.all([this.#counting.stop(), this.#noting.stop()]);
  }

  #makeCount(meter: Meter): UsageCount | undefined {
    const { usageGaugePeriodMs, leaseMetricsEpsilonMs, leaseMetricsBuckets } = this.#data.telemetry;
    if (usageGaugePeriodMs === undefined) return undefined;
    const timer = meter.timer("coffer.usage_count");
    return new UsageCount({
      ...this.#thread,
      logger: this.#thread.logger.named("usage"),
      secretsOf,
      onCounted: (tookMs, { irrevocableLeases }) => {
        timer.observe(tookMs);
        this.#thread.status.set("irrevocable", irrevocableLeases);
      },
      periodMs: usageGaugePeriodMs,
      expiryEpsilonMs: leaseMetricsEpsilonMs,
      expiryBuckets: leaseMetricsBuckets,
    });
  }

  async #noteVersion(signal: AbortSignal): Promise<void> {
    const { transactor, logger, pause } = this.#thread;
    const { vaultVersion: version, buildDate } = this.#data.facts;
    while (!signal.aborted) {
      try {
        await noteVersion(transactor, { version, buildDate });
        return;
      } catch (error) {
        logger.debug("could not record the version; will retry", { error: String(error) });
        await pause(RETRY_MS, signal);
      }
    }
  }
}

/** The prefix under which a mount has one key for each secret. */
function secretsOf({ kind, type, options }: MountEntry): string | undefined {
  if (kind !== "secret" || !isKvType(type)) return undefined;
  return options?.version === "2" ? keyPath("") : valueKey("");
}
