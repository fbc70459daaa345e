// telemetry: the content of sys/metrics and the names of its metrics. Metrics are never pushed.
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toTexts, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { emptyBlock } from "#lib/base/hcl/hcl-block.ts";
import { toDurationMs } from "#lib/config-reader/convert-value.ts";
import { ignored, rejected, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { SettingsOf, Stanza } from "#lib/config-reader/stanza.ts";

export type TelemetryOptions = SettingsOf<typeof readOptions>;

const PULLED = "metrics are pulled from sys/metrics, not pushed";
const UNUSED = "this metric does not exist";

export const TELEMETRY = {
  title: "telemetry",
  description: "Settings for sys/metrics.",
  keys: {
    prometheus_retention_time: used("0 disables the Prometheus format; other values have no effect.", {
      defaultValue: '"24h"',
    }),
    disable_hostname: ignored("metric names never contain the host name; use enable_hostname_label"),
    enable_hostname_label: used("Add the host name as a label.", { defaultValue: "false" }),
    metrics_prefix: used("Prefix of all metric names.", { defaultValue: '"vault"' }),
    vault_units: used(
      "Report vault_seal_unreachable_time in milliseconds, as Vault does, instead of seconds.",
      {
        defaultValue: "false",
      },
    ),
    usage_gauge_period: used('Usage gauge refresh interval; "none" disables them.', {
      defaultValue: '"10m"',
    }),
    maximum_gauge_cardinality: used("Maximum series per usage gauge.", { defaultValue: "500" }),
    lease_metrics_epsilon: used("Bucket width for lease expiration metrics.", { defaultValue: '"1h"' }),
    num_lease_metrics_buckets: used("Number of such buckets.", { defaultValue: "168" }),
    add_lease_metrics_namespace_labels: used("Add the namespace as a label.", { defaultValue: "false" }),
    filter_default: used("Serve metrics that prefix_filter does not match.", { defaultValue: "true" }),
    prefix_filter: used('Prefixes to include ("+vault.token") or exclude ("-vault.expire").'),
    statsd_address: ignored(PULLED),
    statsite_address: ignored(PULLED),
    dogstatsd_addr: ignored(PULLED),
    dogstatsd_tags: ignored(PULLED),
    circonus_api_token: ignored(PULLED, { secret: true }),
    circonus_api_app: ignored(PULLED),
    circonus_api_url: ignored(PULLED),
    circonus_submission_interval: ignored(PULLED),
    circonus_submission_url: ignored(PULLED, { secret: true }),
    circonus_check_id: ignored(PULLED),
    circonus_check_force_metric_activation: ignored(PULLED),
    circonus_check_instance_id: ignored(PULLED),
    circonus_check_search_tag: ignored(PULLED),
    circonus_check_tags: ignored(PULLED),
    circonus_check_display_name: ignored(PULLED),
    circonus_broker_id: ignored(PULLED),
    circonus_broker_select_tag: ignored(PULLED),
    stackdriver_project_id: ignored(PULLED),
    stackdriver_location: ignored(PULLED),
    stackdriver_namespace: ignored(PULLED),
    stackdriver_debug_logs: ignored(PULLED),
    add_mount_point_rollback_metrics: ignored(UNUSED),
    rollback_metrics_include_mount_point: ignored(UNUSED),
    disable_per_mount_metrics: rejected(
      "per-mount metrics are always enabled; exclude them with prefix_filter",
      { acceptsFalse: true },
    ),
  },
} satisfies StanzaShape;

type TelemetryKey = keyof (typeof TELEMETRY)["keys"];

const MAX_MS = 366 * 86_400_000;

export function readTelemetry(root: Stanza<"telemetry">): TelemetryOptions {
  const block = root.block("telemetry") ?? emptyBlock(root.location.object.position);
  return root.child(TELEMETRY, { block, name: "telemetry", field: "telemetry" }, readOptions);
}

function readOptions(stanza: Stanza<TelemetryKey>) {
  return {
    /** 0 turns the Prometheus format off. */
    prometheusRetentionMs:
      stanza.durationMs("prometheus_retention_time", { max: MAX_MS, isCapped: true }) ?? 86_400_000,
    labelsHost: stanza.flag("enable_hostname_label") ?? false,
    prefix: readPrefix(stanza),
    usesVaultUnits: stanza.flag("vault_units") ?? false,
    /** `undefined`: usage gauges are off. */
    usageGaugePeriodMs: readUsageGaugePeriod(stanza),
    maximumGaugeCardinality:
      stanza.integer("maximum_gauge_cardinality", { min: 0, max: 100_000, isCapped: true }) ?? 500,
    leaseMetricsEpsilonMs:
      stanza.durationMs("lease_metrics_epsilon", { min: 1000, max: MAX_MS, isZeroUnset: true }) ?? 3_600_000,
    leaseMetricsBuckets:
      stanza.integer("num_lease_metrics_buckets", { min: 1, max: 10_000, isZeroUnset: true }) ?? 168,
    labelsLeaseNamespaces: stanza.flag("add_lease_metrics_namespace_labels") ?? false,
    /** Whether metrics that match no filter are served. */
    servesByDefault: stanza.flag("filter_default") ?? true,
    filters: (stanza.value("prefix_filter", toFilterTexts) ?? []).map((text) => ({
      prefix: text.slice(1),
      serves: text.startsWith("+"),
    })),
  };
}

function readPrefix(stanza: Stanza<TelemetryKey>): string {
  const prefix = stanza.word("metrics_prefix") ?? "vault";
  if (!/^[A-Za-z_][\w.-]{0,63}$/.test(prefix)) stanza.error("metrics_prefix", "must be a word such as vault");
  return prefix;
}

function readUsageGaugePeriod(stanza: Stanza<TelemetryKey>): number | undefined {
  const periodMs = stanza.value("usage_gauge_period", (value) =>
    value.kind === "string" && value.value.toLowerCase() === "none" ? 0 : toDurationMs(value),
  );
  return periodMs === 0 ? undefined : (periodMs ?? 600_000);
}

function toFilterTexts(value: HclValue): readonly string[] {
  return toTexts(value).map((text) => {
    if (!/^[+-]./.test(text))
      throw unfit(value, 'must contain prefixes such as "+vault.token" or "-vault.expire"');
    return text;
  });
}
