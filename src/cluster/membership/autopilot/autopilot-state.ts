// sys/storage/raft/autopilot/state: the members' health, in Vault's fields and a few of Coffer's.
import { quorumRisks } from "#core/state/quorum-risks.ts";
import { formatDuration } from "#lib/base/duration.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import type { ClusterStatus, MemberView } from "../cluster-view.ts";
import type { AutopilotConfig } from "./autopilot-config.ts";
import { failureTolerance, healthOf, type MemberHealth, observedMembers } from "./autopilot-plan.ts";

export interface AutopilotStateOptions {
  readonly status: ClusterStatus;
  readonly members: readonly MemberView[];
  readonly config: AutopilotConfig;
  readonly wallMs: number;
}

export function autopilotState({ status, members, config, wallMs }: AutopilotStateOptions): JsonObject {
  const seen = observedMembers(status, members).map((member) => {
    const health = healthOf(member, config, status.lastIndex);
    // A sealed member replicates and votes, but can neither serve nor lead.
    return { ...health, isHealthy: health.isHealthy && !member.isSealed };
  });
  const nameOf = new Map(members.map(({ incarnation, nodeId }) => [incarnation, nodeId]));
  const names = (isVoter: boolean): string[] =>
    seen
      .filter((member) => member.isVoter === isVoter)
      .map(({ incarnation }) => nameOf.get(incarnation) ?? "");
  const servers = seen.flatMap((health) => {
    const member = members.find(({ incarnation }) => incarnation === health.incarnation);
    return member ? [[member.nodeId, serverBody(health, member, { status, wallMs })] as const] : [];
  });
  const nonVoters = names(false);
  const risks = quorumRisks(new Map(members.map((member) => [member.nodeId, member])));
  return {
    failure_tolerance: failureTolerance(seen),
    healthy: seen.every(({ isHealthy }) => isHealthy),
    leader: nameOf.get(status.leader) ?? "",
    optimistic_failure_tolerance: failureTolerance(seen),
    servers: Object.fromEntries(servers),
    voters: names(true),
    ...(nonVoters.length > 0 && { non_voters: nonVoters }),
    ...(risks.length > 0 && { quorum_risks: risks.map((risk) => ({ ...risk, voters: [...risk.voters] })) }),
  };
}

function serverBody(
  health: MemberHealth,
  { nodeId, site, host, zone, apiAddr, clusterAddr, version, featureLevel }: MemberView,
  { status, wallMs }: Pick<AutopilotStateOptions, "status" | "wallMs">,
): JsonObject {
  const { isLeader, isVoter, isHealthy, isDead, heardMsAgo, connectedForMs, match } = health;
  const connection = status.progress.find(({ incarnation }) => incarnation === health.incarnation);
  return {
    id: nodeId,
    name: nodeId,
    address: clusterAddr,
    api_address: apiAddr,
    // A killed process drops its connections immediately, long before its silence is significant.
    connected: isLeader || connection?.isConnected === true,
    node_status: isDead ? "failed" : "alive",
    last_contact: formatDuration(Math.round(heardMsAgo)),
    last_term: status.lastTerm,
    last_index: match,
    healthy: isHealthy,
    stable_since: formatRfc3339(wallMs - connectedForMs),
    status: isLeader ? "leader" : isVoter ? "voter" : "non-voter",
    version,
    // The highest format that it reads.
    ...(featureLevel !== undefined && { feature_level: featureLevel }),
    node_type: isVoter ? "voter" : "non-voter",
    ...(host !== undefined && { host }),
    ...(zone !== undefined && { zone, redundancy_zone: zone }),
    // Clients of earlier releases find the DR site in Vault's field, so it takes precedence there.
    ...(site !== undefined && {
      redundancy_zone: site,
      round_trip_ms: Math.round(connection?.roundTripMs ?? 0),
    }),
  };
}
