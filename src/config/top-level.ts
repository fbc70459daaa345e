import {
  ignored,
  type KeyTable,
  overriddenBy,
  rejected,
  type StanzaShape,
  used,
} from "#lib/config-reader/key-table.ts";
import { ADDRESS_KEYS } from "./addresses.ts";
import { LEASE_KEYS } from "./leases.ts";
import { LOG_KEYS } from "./log.ts";
import { PLUGIN_KEYS } from "./plugins.ts";

const ENTERPRISE = "it is a Vault Enterprise feature";
const PLUGINS = "register plugins from plugin_directory through the API";

const BLOCKS = {
  storage: used("Block: the storage backend.", { defaultValue: '"raft"' }),
  backend: used("Block: alias of storage."),
  listener: used('Block: at least one `listener "tcp"` or `listener "unix"`.'),
  seal: used("Block: the seal. Repeatable for auto-unseal.", {
    defaultValue: '"shamir"',
  }),
  telemetry: used("Block: metrics settings."),
  service_registration: used("Block: service registration."),
  user_lockout: used("Block: user lockout after failed logins."),
  audit: used("Block: audit devices."),
  snapshot_schedule: used(
    "Block: a snapshot schedule, with its name as the label and the API's fields as keys. Repeatable.",
    { secret: true },
  ),
  ha_storage: rejected(
    "remove this block; for HA, use raft or a shared storage backend, which has its own lock",
  ),
  ha_backend: rejected(
    "remove this block; for HA, use raft or a shared storage backend, which has its own lock",
  ),
  kms: rejected("use seal"),
  hsm: rejected("use seal"),
  entropy: rejected(ENTERPRISE),
  kms_library: used("Block: an HSM library for managed keys. Repeatable.", {
    reloads: true,
  }),
  initialize: used("Block: requests for self-initialization. Repeatable."),
  initialize_recovery: used("Block: recovery keys for self-initialization."),
  plugin: rejected(PLUGINS),
  replication: ignored(ENTERPRISE),
  sentinel: ignored(ENTERPRISE),
  reporting: ignored(ENTERPRISE),
  adaptive_overload_protection: ignored(ENTERPRISE),
  request_limiter: ignored("the adaptive request limiter is not supported"),
} satisfies KeyTable;

const NODE_KEYS = {
  cluster_name: used("Cluster name. Generated at initialization if unset."),
  ui: used("Serve the web UI at /ui/.", {
    defaultValue: "false",
    ...overriddenBy("UI"),
  }),
  snapshot_folder: used(
    "Absolute directory path for automatic daily snapshots. Change the schedule through the API.",
  ),
  request_threads: used('Number of request threads, or "auto" to add them under load.', {
    defaultValue: '"auto"',
  }),
  pid_file: used("File for the process ID."),
  enable_response_header_hostname: used("Add X-Vault-Hostname to responses.", {
    defaultValue: "false",
  }),
  enable_response_header_raft_node_id: used("Add X-Vault-Raft-Node-ID to responses.", {
    defaultValue: "false",
  }),
  enable_unauthenticated_access: used('Operations to allow without a token: "rekey", "generate-root".', {
    defaultValue: "[]",
    reloads: true,
  }),
  unsafe_allow_api_audit_creation: used("Allow creating file and socket audit devices through the API.", {
    reloads: true,
  }),
  allow_audit_log_prefixing: used("Allow the prefix option of audit devices.", {
    defaultValue: "false",
    reloads: true,
  }),
  disable_mlock: ignored(
    "Node.js cannot lock memory; disable or encrypt swap",
    overriddenBy("DISABLE_MLOCK"),
  ),
  cache_size: ignored("cache sizes are limited automatically"),
  disable_cache: ignored("caches never return stale data"),
  disable_standby_reads: used("Forward all reads from standbys to the leader.", {
    defaultValue: "false",
  }),
  disable_performance_standby: used("Alias of disable_standby_reads.", { defaultValue: "false" }),
  stale_reads: used(
    "How long a node serves reads after losing the quorum, or a DR secondary after losing the primary. Revoked tokens can read for that long.",
    { defaultValue: '"0"' },
  ),
  stale_reads_without_quorum: used("Whether stale_reads also applies outside a DR secondary.", {
    defaultValue: "true, unless a member has a site",
  }),
  pause_background_work: used(
    "Run no revocations, rotations, jobs or scheduled snapshots while this node leads. Use it only during an incident.",
    { defaultValue: "false" },
  ),
  kmip_namespace_ports: used(
    'Ports that KMIP mounts outside the root namespace may listen on, such as ["5700-5799"]. [] allows none.',
    { defaultValue: '["5696-5799"]' },
  ),
  introspection_endpoint: used("Enable sys/internal/inspect, which lists mounts and their storage paths.", {
    defaultValue: "false",
  }),
  raw_storage_endpoint: ignored("sys/raw is not supported"),
  detect_deadlocks: ignored("there are no locks to detect"),
  imprecise_lease_role_tracking: ignored("leases are always counted"),
  cluster_cipher_suites: ignored("cluster traffic uses TLS 1.3 with fixed cipher suites"),
  disable_printable_check: ignored("names are always checked"),
  plugin_tmpdir: ignored(PLUGINS),
  plugin_auto_download: ignored(PLUGINS),
  plugin_auto_register: ignored(PLUGINS),
  plugin_download_behavior: ignored(PLUGINS),
  plugin_download_max_size: ignored(PLUGINS),
  unsafe_cross_namespace_identity: ignored("groups can contain members only from their own namespace"),
  unsafe_relative_paths: ignored("relative paths are always rejected"),
  allow_unauthenticated_workflows: ignored("workflows are not supported"),
  administrative_namespace_path: ignored(ENTERPRISE),
  operator_namespace_path: rejected(ENTERPRISE),
  deny_slash_in_templated_paths: rejected(
    "remove it; a policy denies slashes in template values unless it has allow_slashes_in_identity_templates",
    { acceptsFalse: true, ...overriddenBy("DENY_SLASH_IN_TEMPLATED_PATHS") },
  ),
  license_path: ignored("no license is required"),
  experiments: ignored("not supported"),
  feature_flags: rejected("flags such as common_criteria_mode would restrict nothing"),
  enable_multiseal: ignored("multiple seals are always supported"),
  enable_post_unseal_trace: ignored("there is no Go runtime"),
  post_unseal_trace_directory: ignored("there is no Go runtime"),
  disable_sealwrap: ignored(ENTERPRISE),
  disable_indexing: ignored(ENTERPRISE),
  disable_sentinel_trace: ignored(ENTERPRISE),
  remove_irrevocable_lease_after: ignored("irrevocable leases are kept until removed manually"),
} satisfies KeyTable;

export const TOP_LEVEL = {
  title: "",
  description: "Top level of the configuration.",
  keys: { ...BLOCKS, ...NODE_KEYS, ...PLUGIN_KEYS, ...ADDRESS_KEYS, ...LEASE_KEYS, ...LOG_KEYS },
} satisfies StanzaShape;

export type TopLevelKey = keyof (typeof TOP_LEVEL)["keys"];
