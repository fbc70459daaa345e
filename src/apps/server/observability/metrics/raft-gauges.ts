// Gauges of Raft, read at each scrape. Only a leader knows about other members.
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import type { ProposalService } from "#storage/replicated/proposal-service.ts";
import type { LogStatus } from "../../consensus/log-source.ts";

export interface RaftFigures {
  readonly status: LogStatus;
  readonly proposals: ProposalService["figures"];
  readonly electionTimeoutMs: number;
  readonly logWaitingBytes: number;
  readonly otherSitesHeardAtMs: number | undefined;
  readonly hasUnverifiedFailover?: boolean;
  readonly isSealed: (raftId: number) => boolean;
  readonly peerName: (raftId: number) => string;
  readonly sinceHeardMs: (raftId: number) => number | undefined;
}

/** Autopilot's default values of `last_contact_threshold` and `max_trailing_logs`. */
const HEALTHY_CONTACT_MS = 10_000;
const HEALTHY_BEHIND = 1000;

export function raftGauges(figures: RaftFigures): GaugeReading[] {
  const { status, proposals, otherSitesHeardAtMs: heardAtMs } = figures;
  return [
    gauge("coffer.raft_pending_proposals", proposals.pending),
    gauge("coffer.raft_parked_proposals", proposals.parked),
    gauge("coffer.raft_doubtful_proposals", proposals.uncertain),
    gauge("coffer.raft_election_timeout_seconds", figures.electionTimeoutMs / 1000),
    gauge("coffer.raft_log_waiting_bytes", figures.logWaitingBytes),
    gauge("coffer.dr_unverified_failover", Number(figures.hasUnverifiedFailover === true)),
    ...(heardAtMs === undefined ? [] : [gauge("replication.rpc.server.last_heartbeat", heardAtMs / 1000)]),
    ...(status.role === "leader" ? leaderGauges(figures) : []),
  ];
}

function leaderGauges(figures: RaftFigures): GaugeReading[] {
  const { status, peerName } = figures;
  const healthy = new Set(status.members.filter((member) => isHealthy(member, figures)).map(({ id }) => id));
  const { voters } = status.membership;
  const healthyVoters = voters.filter((id) => healthy.has(id)).length;
  const quorum = Math.floor(voters.length / 2) + 1;
  return [
    gauge("autopilot.healthy", Number(healthy.size === status.members.length)),
    gauge("autopilot.failure_tolerance", Math.max(0, healthyVoters - quorum)),
    ...status.members.map(({ id }) =>
      gauge("autopilot.node.healthy", Number(healthy.has(id)), { node_id: peerName(id) }),
    ),
    ...status.members.filter(({ id }) => id !== status.id).flatMap((member) => peerGauges(member, figures)),
  ];
}

function isHealthy(
  { id, match }: LogStatus["members"][number],
  { status, sinceHeardMs, isSealed }: RaftFigures,
): boolean {
  if (isSealed(id)) return false;
  if (id === status.id) return true;
  const sinceMs = sinceHeardMs(id) ?? Number.POSITIVE_INFINITY;
  return sinceMs <= HEALTHY_CONTACT_MS && status.lastIndex - match <= HEALTHY_BEHIND;
}

function peerGauges({ id, match }: LogStatus["members"][number], figures: RaftFigures): GaugeReading[] {
  const { status, peerName, sinceHeardMs } = figures;
  const labels = { peer_id: peerName(id) };
  const sinceMs = sinceHeardMs(id);
  return [
    gauge("raft_storage.follower.applied_index_delta", Math.max(0, status.lastIndex - match), labels),
    ...(sinceMs === undefined ? [] : [gauge("raft_storage.follower.last_heartbeat_ms", sinceMs, labels)]),
  ];
}
