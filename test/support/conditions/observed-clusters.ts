// Clusters as their nodes observe them, for the pure rules.

import { isConditionName } from "#core/verification/conditions/catalog.ts";
import { type Finding, finding } from "#core/verification/conditions/condition.ts";
import { memberFindings } from "#core/verification/conditions/member-rules.ts";
import type { Situation } from "#core/verification/conditions/remedies.ts";
import { type ObservedCluster, type ObservedNode, verdictOf } from "#core/verification/conditions/verdict.ts";

export type Troubles = Readonly<Record<string, Partial<ObservedNode>>>;

/** The first node leads. */
export function aCluster(
  troubles: Troubles = {},
  names = "abc",
  rest: Partial<ObservedCluster> = {},
): ObservedCluster {
  const healthy = { isVoter: true, isConnected: true, isSealed: false, version: "1" };
  const nothing = { conditions: [], withoutRaft: [], withoutForwarding: [] };
  return {
    storage: "raft",
    unsealsAutomatically: true,
    hasDrSecondary: false,
    hasUnseenMembers: false,
    leader: names[0],
    nodes: [...names].map((name) => ({ name, ...healthy, ...nothing, ...troubles[name] })),
    ...rest,
  };
}

export function situationOf(cluster: ObservedCluster): Situation {
  const own = cluster.nodes.flatMap(({ name: node, conditions, isConnected }): Finding[] =>
    isConnected ? conditions.filter(isConditionName).map((name) => finding(name, { node })) : [],
  );
  return {
    cluster,
    verdict: verdictOf(cluster),
    conditions: [...own, ...memberFindings(cluster)],
  };
}
