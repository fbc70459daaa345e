// Gauges of what is stored, under Vault's names.
import type { MountFigure } from "#core/telemetry/stored-figures.ts";
import type { Counts, UsageFigures } from "#core/telemetry/usage-count.ts";
import type { GaugeName } from "#lib/metrics/catalogue.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";

export function mountGauges(figures: readonly MountFigure[]): GaugeReading[] {
  return figures.flatMap(({ kind, isLocal, entries, bytes }): GaugeReading[] => {
    const labels = { type: kind, local: String(isLocal) };
    return [
      gauge("core.mount_table.num_entries", entries, labels),
      gauge("core.mount_table.size", bytes, labels),
    ];
  });
}

/** Under the names of Vault's queues for revoking leases, which are durable jobs here. */
export function jobGauges(jobs: number): GaugeReading[] {
  return [
    gauge("expire.job_manager.total_jobs", jobs),
    gauge("expire.job_manager.queue_length", jobs, { queue_id: "jobs" }),
  ];
}

export interface UsageGaugesOptions {
  nowMs: number;
  /** The most series of one name. The largest values are shown. */
  maxSeries: number;
  /** `add_lease_metrics_namespace_labels`. */
  labelsLeaseNamespaces: boolean;
}

interface Count {
  readonly namespace: string;
  readonly name: string;
  readonly count: number;
}

function countsOf(counts: Counts): Count[] {
  return [...counts].flatMap(([namespace, byName]) =>
    [...byName].map(([name, count]) => ({ namespace, name, count })),
  );
}

function total(counts: readonly Count[]): number {
  return counts.reduce((sum, { count }) => sum + count, 0);
}

/** Only on the node that has counted them: a 0 on the others would be wrong. */
export function usageGauges(usage: UsageFigures, options: UsageGaugesOptions): GaugeReading[] {
  const { nowMs, maxSeries, labelsLeaseNamespaces } = options;
  const largest = (name: GaugeName, counts: Counts, label?: string): GaugeReading[] =>
    countsOf(counts)
      .sort((a, b) => b.count - a.count)
      .slice(0, maxSeries)
      .map(({ namespace, name: value, count }) =>
        gauge(name, count, { namespace, ...(label !== undefined && { [label]: value }) }),
      );
  return [
    ...largest("token.count", usage.tokens),
    ...largest("token.count.by_policy", usage.tokensByPolicy, "policy"),
    ...largest("token.count.by_auth", usage.tokensByAuth, "auth_method"),
    ...largest("token.count.by_ttl", usage.tokensByTtl, "creation_ttl"),
    ...largest("secret.kv.count", usage.secretsByMount, "mount_point"),
    ...expiryGauges(usage.endingByTime, labelsLeaseNamespaces),
    gauge("identity.num_entities", total(countsOf(usage.entities))),
    ...largest("identity.entity.count", usage.entities),
    gauge("coffer.usage_count_age_seconds", (nowMs - usage.endedAtMs) / 1000),
  ];
}

function expiryGauges(endingByTime: Counts, labelsNamespaces: boolean): GaugeReading[] {
  const counts = countsOf(endingByTime);
  const byTime = Map.groupBy(counts, ({ name }) => name);
  return labelsNamespaces
    ? counts.map(({ namespace, name, count }) =>
        gauge("expire.leases.by_expiration", count, { namespace, expiring: name }),
      )
    : [...byTime].map(([expiring, some]) => gauge("expire.leases.by_expiration", total(some), { expiring }));
}
