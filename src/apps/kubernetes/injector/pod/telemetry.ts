// The block `telemetry` of the agent's configuration, from `agent-telemetry-…`.
import type { Annotations } from "./annotations.ts";

type Kind = "text" | "number" | "switch" | "list";

/** The keys that Vault's agent accepts. It does not start with other keys. */
const KINDS: Readonly<Record<string, Kind>> = {
  usage_gauge_period: "text",
  maximum_gauge_cardinality: "number",
  disable_hostname: "switch",
  enable_hostname_label: "switch",
  lease_metrics_epsilon: "text",
  num_lease_metrics_buckets: "number",
  add_lease_metrics_namespace_labels: "switch",
  filter_default: "switch",
  prefix_filter: "list",
  statsite_address: "text",
  statsd_address: "text",
  circonus_api_token: "text",
  circonus_api_app: "text",
  circonus_api_url: "text",
  circonus_submission_interval: "text",
  circonus_submission_url: "text",
  circonus_check_id: "text",
  circonus_check_force_metric_activation: "text",
  circonus_check_instance_id: "text",
  circonus_check_search_tag: "text",
  circonus_check_display_name: "text",
  circonus_check_tags: "text",
  circonus_broker_id: "text",
  circonus_broker_select_tag: "text",
  dogstatsd_addr: "text",
  dogstatsd_tags: "list",
  prometheus_retention_time: "text",
  stackdriver_project_id: "text",
  stackdriver_location: "text",
  stackdriver_namespace: "text",
  stackdriver_debug_logs: "switch",
};

/** Values are JSON where they are no text. Misfits are left out: metrics are no reason to stop a pod. */
export function telemetryOf(annotations: Annotations): Readonly<Record<string, unknown>> | undefined {
  const given = annotations.below("agent-telemetry-");
  if (given.length === 0) return undefined;
  const members = given.map(([name, text]): [string, unknown] => {
    const key = name.replaceAll("-", "_");
    return [key, fittingValue(Object.hasOwn(KINDS, key) ? KINDS[key] : undefined, text)];
  });
  return Object.fromEntries(members.filter(([, value]) => value !== undefined));
}

function fittingValue(kind: Kind | undefined, text: string): unknown {
  if (kind === "text") return unquoted(text);
  const value = parsed(text);
  if (kind === "number" && Number.isSafeInteger(value)) return value;
  if (kind === "switch" && typeof value === "boolean") return value;
  const isList = kind === "list" && Array.isArray(value) && value.every((entry) => typeof entry === "string");
  return isList ? value : undefined;
}

function unquoted(text: string): string {
  const value = parsed(text);
  return typeof value === "string" ? value : text;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
