// sys/replication/*: reports the sites in the format of Vault's DR replication, for existing monitoring. The
// voters' site is the primary, and each other site a secondary. Pure.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { ClusterStatus, MemberProgress, MemberView } from "./cluster-view.ts";
import { siteRoleOf } from "./main-site.ts";

export interface ReplicationView {
  /** This node's Raft ID. */
  readonly self: number;
  readonly clusterId: string;
  readonly status: ClusterStatus;
  readonly members: readonly MemberView[];
  readonly applied: number;
  /** The node fetches the whole state, since the log does not have all that it lacks. */
  readonly pullsState: boolean;
  readonly wallMs: number;
}

export const DISABLED = { mode: "disabled" } as const;

/** Vault's Merkle tree fields. Coffer needs no tree, since all sites have the same log. */
const NO_TREE = {
  merkle_root: "",
  corrupted_merkle_tree: false,
  last_corruption_check_epoch: "0",
  last_reindex_epoch: "0",
};

export function replicationBody(view: ReplicationView): JsonObject {
  const { self, members, clusterId } = view;
  const role = siteRoleOf(members, self);
  if (role === "alone") return DISABLED;
  const common = { cluster_id: clusterId, ...NO_TREE, ssct_generation_counter: 0 };
  return role === "main" ? { ...common, ...primaryBody(view) } : { ...common, ...secondaryBody(view) };
}

function primaryBody(view: ReplicationView): JsonObject {
  const { status, members, self } = view;
  const own = members.find(({ incarnation }) => incarnation === self)?.site;
  const sites = [...new Set(members.flatMap(({ site }) => (site === own ? [] : (site ?? []))))].sort();
  return {
    mode: "primary",
    state: "running",
    last_wal: status.committed,
    last_dr_wal: status.committed,
    known_secondaries: sites,
    primary_cluster_addr: "",
    secondaries: sites.map((site) => {
      const best = nearest(view, (member) => member.site === site);
      return { node_id: site, ...contactBody(best, view) };
    }),
  };
}

function secondaryBody(view: ReplicationView): JsonObject {
  const { status, members, self, applied, pullsState } = view;
  const voters = members.filter(({ isVoter }) => isVoter);
  const leader = nearest(view, ({ incarnation }) => incarnation === status.leader);
  const isLed = leader !== undefined && progressOf(leader, view)?.isConnected === true;
  return {
    mode: "secondary",
    state: pullsState ? "merkle-sync" : isLed ? "stream-wals" : "idle",
    secondary_id: members.find(({ incarnation }) => incarnation === self)?.site ?? "",
    known_primary_cluster_addrs: voters.map(({ clusterAddr }) => `https://${clusterAddr}`),
    primary_cluster_addr: leader ? `https://${leader.clusterAddr}` : "",
    last_remote_wal: applied,
    connection_state: isLed ? "ready" : "transient_failure",
    primaries: voters.map((member) => contactBody(member, view)),
  };
}

/** The nearest connected member, else any. */
function nearest(view: ReplicationView, isMeant: (member: MemberView) => boolean): MemberView | undefined {
  const distance = (member: MemberView): number => {
    const { isConnected, roundTripMs = 0 } = progressOf(member, view) ?? {};
    return isConnected ? roundTripMs : Number.POSITIVE_INFINITY;
  };
  return view.members.filter(isMeant).sort((a, b) => (distance(a) < distance(b) ? -1 : 1))[0];
}

function progressOf({ incarnation }: MemberView, { status }: ReplicationView): MemberProgress | undefined {
  return status.progress.find((one) => one.incarnation === incarnation);
}

/** Durations are strings in Vault, too. */
function contactBody(member: MemberView | undefined, view: ReplicationView): JsonObject {
  const progress = member && progressOf(member, view);
  const { isConnected = false, roundTripMs = 0 } = progress ?? {};
  const heardMsAgo = progress?.reachedMsAgo ?? progress?.heardMsAgo;
  return {
    api_address: member?.apiAddr ?? "",
    cluster_address: member ? `https://${member.clusterAddr}` : "",
    connection_status: isConnected ? "connected" : "disconnected",
    last_heartbeat: heardMsAgo === undefined ? "" : formatRfc3339(view.wallMs - heardMsAgo),
    last_heartbeat_duration_ms: String(Math.round(roundTripMs)),
    clock_skew_ms: "0",
    replication_primary_canary_age_ms: String(Math.round(heardMsAgo ?? 0)),
  };
}
