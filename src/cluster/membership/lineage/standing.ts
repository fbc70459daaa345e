// Decides the membership status of a node that asks why its connections are rejected. A lineage that a DR
// failover has replaced has no authority over its successor. Pure.
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { relationOf } from "./lineage.ts";

export type MemberStatus = "stranger" | "member" | "removed" | "undecided";

export interface Requester {
  readonly lineage: Lineage;
  /** Identified by its certificate. `recorded`: not a member, but its record shows no removal. */
  readonly known: "member" | "removed" | "recorded" | undefined;
}

export function standingOf(own: Lineage, { lineage, known }: Requester): MemberStatus {
  if (own.clusterId !== lineage.clusterId || known === undefined) return "stranger";
  if (known === "member") return "member";
  const relation = relationOf(own, lineage);
  if (relation === "same") return known === "removed" ? "removed" : "stranger";
  if (relation === "ahead" || own.recoveredFrom?.includes(lineage.lineageId)) return "removed";
  // `operator raft recover` drops members without marking their records. Any other lineage may be newer.
  return relation === "unrelated" && known === "recorded" && !lineage.replaced?.length
    ? "removed"
    : "undecided";
}

/** Whether the requester may learn of the failover that began `own`: it is known, or related to it. */
export function mayLearnOf(own: Lineage, { lineage, known }: Requester): boolean {
  if (!own.replaced?.length || own.clusterId !== lineage.clusterId) return false;
  return known !== undefined || relationOf(own, lineage) !== "unrelated";
}

/** The latest failover from before a recovery of `own` that the requester has missed, and must stop for. */
export function missedFailover(
  own: Lineage,
  earlierFailovers: readonly Lineage[],
  { lineage }: Requester,
): Lineage | undefined {
  if (relationOf(own, lineage) !== "unrelated") return undefined;
  return earlierFailovers.findLast((failover) => ["ahead", "rival"].includes(relationOf(failover, lineage)));
}

export function acceptsRemoval(own: Lineage, responder: Lineage): boolean {
  // A replaced node first saves its lost writes, which a removed node could not.
  const relation = relationOf(own, responder);
  return relation === "same" || relation === "unrelated";
}
