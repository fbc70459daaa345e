// Measures one operation on a cluster: its duration, the CPU time and memory of the nodes, and what a client sees.
import { setTimeout as delay } from "node:timers/promises";
import { cpuSeconds, rssAnonMiB } from "../process/usage.ts";
import type { BulkCluster } from "./bulk-cluster.ts";
import { SteadyClient } from "./steady-client.ts";

export type Figures = Record<string, number>;

const SAMPLE_MS = 100;
const QUIET_MS = 500;
/** Of one core, for all nodes. */
const QUIET_SHARE = 0.2;
const MAX_SETTLING_MS = 120_000;

/** Follows the nodes through restarts. */
class Usage implements Disposable {
  peakMiB = 0;
  readonly #cluster: BulkCluster;
  readonly #seconds = new Map<number, number>();
  readonly #timer = setInterval(() => this.cpuSeconds(), SAMPLE_MS);

  constructor(cluster: BulkCluster) {
    this.#cluster = cluster;
  }

  cpuSeconds(): number {
    for (const pid of this.#cluster.servers.pids) {
      try {
        this.#seconds.set(pid, cpuSeconds(pid));
        this.peakMiB = Math.max(this.peakMiB, rssAnonMiB(pid) || 0);
      } catch {
        // The node is stopped.
      }
    }
    return this.#seconds.values().reduce((sum, seconds) => sum + seconds, 0);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}

/** Waits for compactions and checks in the background, which would otherwise count toward the next row. */
export async function settle(cluster: BulkCluster): Promise<void> {
  using usage = new Usage(cluster);
  for (let waitedMs = 0; waitedMs < MAX_SETTLING_MS; waitedMs += QUIET_MS) {
    const before = usage.cpuSeconds();
    await delay(QUIET_MS);
    if (usage.cpuSeconds() - before < (QUIET_SHARE * QUIET_MS) / 1000) return;
  }
}

/**
 * @param node the client's
 * @param operation gets a function that returns the seconds since its start
 */
export async function timed(
  cluster: BulkCluster,
  node: number,
  operation: (elapsed: () => number) => Promise<Figures>,
): Promise<Figures> {
  using usage = new Usage(cluster);
  using reader = cluster.plan.hasClient ? new SteadyClient(cluster, node, "read") : undefined;
  using writer = cluster.plan.hasClient ? new SteadyClient(cluster, node, "write") : undefined;
  const before = usage.cpuSeconds();
  const startedMs = performance.now();
  const elapsed = (): number => (performance.now() - startedMs) / 1000;
  const own = await operation(elapsed);
  const figures = { seconds: elapsed(), cpuSeconds: usage.cpuSeconds() - before, peakMiB: usage.peakMiB };
  const [reads, writes] = await Promise.all([reader?.finish(), writer?.finish()]);
  if (!reads || !writes) return { ...figures, ...own };
  const failed = reads.failed + writes.failed;
  return { ...figures, ...own, readPauseMs: reads.pauseMs, writePauseMs: writes.pauseMs, failed };
}
