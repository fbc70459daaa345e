// sys/health and sys/leader: queried on every node by load balancers, probes and the CLI.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339, ZERO_TIME } from "#lib/base/rfc3339.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { boolean, integer } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { redacted } from "../model/redacted.ts";
import { type SystemReadCall, systemPath, systemReads } from "../model/system-path.ts";
import { isClusterInitialized, type LeaderView, type NodePort } from "./node-port.ts";
import { sealBackendPath } from "./seal-paths.ts";

/** A status that allows a body. An empty value counts as absent, unlike for other numbers. */
function status(description: string): Field<number> {
  const number = integer(description);
  return {
    ...number,
    expected: "a status of 200 to 599",
    parse(parameter) {
      const given = number.parse(parameter) ?? 0;
      return given >= 200 && given <= 599 ? given : undefined;
    },
  };
}

const HEALTH = {
  standbyok: boolean("A standby returns the status of an active node."),
  perfstandbyok: boolean("A performance standby returns the status of an active node."),
  activecode: status("Status code for an active node. Default: 200."),
  standbycode: status("Status code for a standby. Default: 429."),
  drsecondarycode: status("Status code for a DR secondary node. Default: 472."),
  performancestandbycode: status("Accepted for compatibility: there are no performance standbys."),
  sealedcode: status("Status code for a sealed node. Default: 503."),
  uninitcode: status("Status code for a node that is not initialized. Default: 501."),
  haunhealthycode: status("Status code for a standby that cannot reach the active node. Default: 474."),
  removedcode: status("Status code for a node that was removed from its cluster. Default: 530."),
  conditions: boolean("Also return the conditions that keep this node from serving."),
};
type HealthCall = SystemReadCall<typeof HEALTH>;

const NODE = { access: "none", runsOn: "asked", whenSealed: "serve" } as const;

export function healthPaths(node: NodePort, conditions: () => Promise<JsonObject[]>): AnyPath<unknown>[] {
  return [
    systemPath(HEALTH, {
      ...NODE,
      supportsHead: true,
      pattern: "health",
      summary: "Health of the node, as an HTTP status.",
      operations: { read: systemReads((call) => health(node, call, conditions)) },
    }),
    systemPath({
      ...NODE,
      pattern: "leader",
      summary: "Address of the active node.",
      operations: {
        read: systemReads(({ request }) => ({ data: redacted(leader(node), request), bare: true })),
      },
    }),
    sealBackendPath(node),
  ];
}

/** As Vault names them. */
const DR_MODES = { alone: "disabled", main: "primary", following: "secondary" } as const;

interface Known {
  readonly isInitialized: boolean;
  readonly isRemoved: boolean;
}

async function health(
  node: NodePort,
  call: HealthCall,
  conditions: () => Promise<JsonObject[]>,
): Promise<Response> {
  await node.tryFirstAudit();
  const known = {
    isInitialized: await isClusterInitialized(node),
    isRemoved: await node.removedFromCluster(),
  };
  const body = redacted(healthBody(node, known), call.request);
  const data = call.fields.conditions ? { ...body, conditions: await conditions() } : body;
  return { data, bare: true, status: healthStatus(node, call.fields, known) };
}

/**
 * The first that applies: not initialized, removed, sealed, replaced, not ready, standby. Removed nodes are
 * always sealed, so removal is checked first. A standby that cannot reach the active node serves nothing,
 * regardless of `standbyok`. A pod that is not ready shares its code, which liveness probes already override.
 */
function healthStatus(node: NodePort, fields: HealthCall["fields"], known: Known): number {
  const active = fields.activecode ?? 200;
  if (!known.isInitialized) return fields.uninitcode ?? 501;
  if (known.isRemoved) return fields.removedcode ?? 530;
  if (node.isSealed()) return fields.sealedcode ?? 503;
  if (node.isReplaced()) return fields.drsecondarycode ?? 472;
  if (node.whyNotReady() !== undefined) return fields.haunhealthycode ?? 474;
  const view = node.leader();
  if (view.isSelf) return active;
  if (!isReachable(view) && !node.respondsWithoutLeader()) return fields.haunhealthycode ?? 474;
  if (node.siteRole() === "following") return followingStatus(fields);
  return fields.standbyok ? active : (fields.standbycode ?? 429);
}

/**
 * A DR secondary serves everything that a standby does, so a probe that accepts standbys accepts it too, and
 * the site's probes need no change. Only a probe without standby parameters gets 472.
 */
function followingStatus(fields: HealthCall["fields"]): number {
  const { drsecondarycode, standbyok, perfstandbyok, standbycode, activecode = 200 } = fields;
  return drsecondarycode ?? (standbyok || perfstandbyok ? activecode : (standbycode ?? 472));
}

function isReachable({ apiAddress, isReachable: takesRequests }: LeaderView): boolean {
  return apiAddress !== "" && takesRequests;
}

function healthBody(node: NodePort, { isInitialized, isRemoved }: Known): JsonObject {
  const isSealed = node.isSealed() || !isInitialized;
  const cluster = node.cluster();
  const view = node.leader();
  const role = node.isReplaced() ? "following" : node.siteRole();
  const notReady = node.whyNotReady();
  return {
    initialized: isInitialized,
    sealed: isSealed,
    standby: isSealed || !view.isSelf,
    performance_standby: false,
    replication_performance_mode: isSealed ? "unknown" : "disabled",
    replication_dr_mode: isSealed ? "unknown" : DR_MODES[role],
    server_time_utc: Math.floor(node.wallMs() / 1000),
    version: node.facts.vaultVersion,
    enterprise: false,
    ...(cluster && { cluster_name: cluster.name, cluster_id: cluster.id }),
    echo_duration_ms: 0,
    clock_skew_ms: 0,
    replication_primary_canary_age_ms: role === "following" ? (view.heardMsAgo ?? 0) : 0,
    ...(!isSealed && role !== "alone" && { last_wal: view.appliedIndex }),
    ...(notReady !== undefined && { not_ready: notReady }),
    ...(isRemoved && { removed_from_cluster: true }),
    ...(!isSealed && !view.isSelf && leaderContact(view)),
  };
}

/** A standby's view of the active node. */
function leaderContact(view: LeaderView): JsonObject {
  const { heardMsAgo } = view;
  return {
    ha_connection_healthy: isReachable(view),
    ...(heardMsAgo !== undefined && { last_request_forwarding_heartbeat_ms: heardMsAgo }),
  };
}

const ALONE = {
  ha_enabled: false,
  is_self: false,
  active_time: ZERO_TIME,
  leader_address: "",
  leader_cluster_address: "",
  performance_standby: false,
  performance_standby_last_remote_wal: 0,
} as const;

/** While sealed, the leader is unknown. The CLI expects this error. */
function leader(node: NodePort): JsonObject {
  if (node.isSealed()) throw new VaultError("sealed", "Vault is sealed");
  // As in Vault, an in-memory server, such as `-dev`, reports that HA is disabled.
  if (node.facts.storageType === "inmem") return ALONE;
  const view = node.leader();
  const { isSelf } = view;
  return {
    ha_enabled: true,
    is_self: isSelf,
    active_time: isSelf ? formatRfc3339(view.activeSinceMs) : ZERO_TIME,
    leader_address: view.apiAddress,
    leader_cluster_address: view.clusterAddress,
    performance_standby: false,
    performance_standby_last_remote_wal: 0,
    raft_committed_index: view.committedIndex,
    raft_applied_index: view.appliedIndex,
  };
}
