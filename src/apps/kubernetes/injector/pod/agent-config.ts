// The configuration of an injected agent, which its container gets in the variable VAULT_CONFIG.
import { posix } from "node:path";
import { type Annotations, nonEmpty } from "./annotations.ts";
import type { Mode } from "./mode.ts";
import type { SecretFile } from "./secret-files.ts";

export const HOME = "/home/vault";
export const TOKEN_FILE = `${HOME}/.vault-token`;
export const CACHE_FOLDER = "/vault/agent-cache";

export interface AgentConfigOptions {
  readonly annotations: Annotations;
  readonly mode: Mode;
  readonly files: readonly SecretFile[];
  /** Path of the service account's token. */
  readonly tokenPath: string;
  readonly isInit: boolean;
}

type Members = Readonly<Record<string, unknown>>;

/** @throws Rejection */
export function agentConfig(options: AgentConfigOptions): Members {
  const { annotations, files, isInit } = options;
  const telemetry = telemetryOf(annotations);
  const idle = annotations.list("agent-disable-idle-connections");
  const alive = annotations.list("agent-disable-keep-alives");
  return {
    auto_auth: autoAuth(options),
    exit_after_auth: isInit,
    pid_file: `${HOME}/.pid`,
    vault: server(annotations),
    ...(files.length > 0 && { template: files.map(({ template }) => template) }),
    ...listening(options),
    template_config: templateConfig(annotations),
    ...(idle.length > 0 && { disable_idle_connections: idle }),
    ...(alive.length > 0 && { disable_keep_alives: alive }),
    ...(telemetry && { telemetry }),
  };
}

function autoAuth({ annotations, tokenPath }: AgentConfigOptions): Members {
  const extra = annotations.below("auth-config-").map(([name, text]) => [name.replaceAll("-", "_"), text]);
  const role = annotations.text("role");
  const paths = [TOKEN_FILE];
  if (annotations.flag("agent-inject-token")) {
    paths.push(posix.join(annotations.text("secret-volume-path"), "token"));
  }
  return {
    method: {
      type: annotations.text("auth-type"),
      ...nonEmpty({
        mount_path: annotations.text("auth-path"),
        min_backoff: annotations.text("auth-min-backoff"),
        max_backoff: annotations.text("auth-max-backoff"),
        namespace: annotations.text("namespace"),
      }),
      config: { token_path: tokenPath, ...Object.fromEntries(extra), ...(role !== "" && { role }) },
      ...(annotations.flag("agent-auto-auth-exit-on-err") && { exit_on_err: true }),
    },
    sink: paths.map((path) => ({ type: "file", config: { path } })),
  };
}

function server(annotations: Annotations): Members {
  return {
    address: annotations.text("service"),
    ...nonEmpty({
      ca_cert: annotations.text("ca-cert"),
      ca_path: annotations.text("ca-key"),
      client_cert: annotations.text("client-cert"),
      client_key: annotations.text("client-key"),
      tls_server_name: annotations.text("tls-server-name"),
    }),
    ...(annotations.flag("tls-skip-verify") && { tls_skip_verify: true }),
  };
}

function templateConfig(annotations: Annotations): Members {
  const connections = annotations.wholeNumber("template-max-connections-per-host");
  const threshold = annotations.share("template-lease-renewal-threshold");
  return {
    exit_on_retry_failure: annotations.flag("template-config-exit-on-retry-failure"),
    ...(annotations.text("template-config-check-format") !== "" && {
      check_format: annotations.flag("template-config-check-format"),
    }),
    ...nonEmpty({
      static_secret_render_interval: annotations.text("template-static-secret-render-interval"),
    }),
    ...(connections > 0 && { max_connections_per_host: connections }),
    ...(threshold > 0 && { lease_renewal_threshold: threshold }),
  };
}

/** The listener for other containers of the pod, and the cache behind it. */
function listening({ annotations, mode, isInit }: AgentConfigOptions): Members {
  const hasCache =
    mode.sharesCache || (annotations.flag("agent-cache-enable") && mode.hasResident && !isInit);
  const canQuit = annotations.flag("agent-enable-quit");
  if (!hasCache && !canQuit) return {};
  const listener = {
    type: "tcp",
    address: `127.0.0.1:${annotations.text("agent-cache-listener-port")}`,
    tls_disable: true,
    ...(canQuit && { agent_api: { enable_quit: true } }),
  };
  if (!hasCache) return { listener: [listener], cache: {} };
  const exitsOnError = annotations.flag("agent-cache-exit-on-err");
  const persist = {
    type: "kubernetes",
    path: CACHE_FOLDER,
    ...(exitsOnError && { exit_on_err: true }),
  };
  return {
    listener: [listener],
    cache: {
      ...nonEmpty({ use_auto_auth_token: annotations.text("agent-cache-use-auto-auth-token") }),
      ...(mode.sharesCache && { persist }),
    },
  };
}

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

/**
 * Builds `telemetry` from `agent-telemetry-…`, whose values are strings or JSON. Invalid ones are omitted:
 * metrics must not block a pod.
 */
function telemetryOf(annotations: Annotations): Readonly<Record<string, unknown>> | undefined {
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
