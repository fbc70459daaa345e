// Gauges of the node as a whole, sealed or not, from memory that all threads share.

import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { accepts, type DiskSpaceLevel, diskSpaceOf } from "#storage/disk/disk-space.ts";
import type { NodeStatus, Role } from "#storage/shared/node-status.ts";

export interface NodeGaugesOptions {
  status: NodeStatus;
  /** The name of this node that operators see. */
  nodeId: string;
  lockedUsers(): number;
  isSelfInitPending(): boolean;
}

const STORAGE_FULL: Readonly<Record<DiskSpaceLevel, number>> = { ample: 0, short: 1, reserved: 1, none: 2 };
const ROLES: readonly Role[] = ["follower", "candidate", "leader"];

export function nodeGauges({
  status,
  nodeId,
  lockedUsers,
  isSelfInitPending,
}: NodeGaugesOptions): GaugeReading[] {
  // As in sys/seal-status, so that a failed self-initialization raises an alert.
  const isUnsealed = status.get("unsealed") === 1 && !isSelfInitPending();
  const isActive = isUnsealed && status.isOpenLeader;
  return [
    gauge("core.unsealed", Number(isUnsealed)),
    gauge("core.active", Number(isActive)),
    gauge("core.locked_users", lockedUsers()),
    gauge("core.replication.performance.primary", 0),
    gauge("core.replication.performance.secondary", 0),
    ...siteGauges(status),
    ...(isActive ? [ending(status)] : []),
    gauge("expire.num_irrevocable_leases", status.get("irrevocable")),
    ...raftGauges(status, nodeId),
  ];
}

/** DR sites, under the names of Vault's replication metrics. */
function siteGauges(status: NodeStatus): GaugeReading[] {
  const { siteRole } = status;
  const isMain = siteRole === "main";
  const isFollowing = siteRole === "following";
  return [
    gauge("core.replication.dr.primary", Number(isMain)),
    gauge("core.replication.dr.secondary", Number(isFollowing)),
    gauge("replication.wal.last_wal", isMain ? status.get("commitIndex") : 0),
    gauge("replication.wal.last_dr_wal", isMain ? status.get("commitIndex") : 0),
    gauge("replication.wal.last_performance_wal", 0),
    gauge("replication.fsm.last_upstream_remote_wal", isFollowing ? status.get("commitIndex") : 0),
    gauge("replication.fsm.last_remote_wal", isFollowing ? status.get("appliedIndex") : 0),
  ];
}

function raftGauges(status: NodeStatus, nodeId: string): GaugeReading[] {
  const commitIndex = status.get("commitIndex");
  const appliedIndex = status.get("appliedIndex");
  const voters = status.get("votersBeside") + 1;
  const labels = { peer_id: nodeId };
  const level = diskSpaceOf(status.get("diskRoom"));
  return [
    gauge("raft.peers", voters),
    gauge("raft_storage.stats.commit_index", commitIndex, labels),
    gauge("raft_storage.stats.applied_index", appliedIndex, labels),
    gauge("raft_storage.stats.fsm_pending", Math.max(0, commitIndex - appliedIndex), labels),
    gauge("raft_storage.stats.term", status.get("term"), labels),
    gauge("coffer.raft_voters", voters),
    gauge("coffer.storage_full", status.get("restoreWaits") > 0 ? 2 : STORAGE_FULL[level]),
    gauge("coffer.storage_reserved", Number(!accepts(level, "login"))),
    gauge("coffer.state_damaged", status.get("stateDamaged")),
    gauge("coffer.raft_leader_known", Number(status.get("leader") !== 0)),
    ...ROLES.map((role) => gauge("coffer.raft_role", Number(status.role === role), { role })),
  ];
}

/** Only the active node expires leases. */
function ending(status: NodeStatus): GaugeReading {
  return gauge("expire.num_leases", status.get("expiring"));
}
