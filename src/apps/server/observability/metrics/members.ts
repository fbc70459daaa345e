// Gauges of the members as this node sees them. Every node reports them, because alerts need them without a
// leader too.
import { type MemberView, withDistinctIds } from "#cluster/membership/cluster-view.ts";
import { quorumRisks } from "#core/state/quorum-risks.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";

export function memberGauges(members: readonly MemberView[]): GaugeReading[] {
  const byId = new Map(withDistinctIds(members).map((member) => [member.nodeId, member]));
  return [
    ...Array.from(byId, ([nodeId, { isConnected }]) =>
      gauge("coffer.member_connected", Number(isConnected === true), { node_id: nodeId }),
    ),
    ...quorumRisks(byId).map(({ kind, name, voters }) =>
      gauge("coffer.quorum_risk_voters", voters.length, { kind, name }),
    ),
  ];
}
