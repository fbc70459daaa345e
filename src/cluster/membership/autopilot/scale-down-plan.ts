// Plans the departure of the members that a StatefulSet no longer has: they lose their votes, and then their
// membership. Each step follows from what the leader sees, so any leader can continue. Pure.
import type { MemberView } from "../cluster-view.ts";
import { hasCaughtUp, type MemberHealth } from "./autopilot-plan.ts";

export interface StatefulSetSize {
  readonly name: string;
  readonly replicas: number;
}

export type ScaleDownStep =
  | { readonly kind: "transfer"; readonly incarnation: number }
  | { readonly kind: "demote"; readonly incarnations: readonly number[] }
  | { readonly kind: "release"; readonly incarnation: number };

export interface Departure {
  /** Raft IDs of the departing members. */
  readonly departing: ReadonlySet<number>;
  /** They have had the time to finish their clients' requests: removal seals a node. */
  readonly isDrained: boolean;
}

type Identity = Pick<MemberView, "incarnation" | "nodeId" | "clusterAddr" | "site">;

/** Zero replicas stop the cluster, and do not change its members. */
export function isBeyondReplicas(podName: string, { name, replicas }: StatefulSetSize): boolean {
  const ordinal = ordinalOf(podName, name);
  return replicas > 0 && ordinal !== undefined && ordinal >= replicas;
}

/** A member is a pod of the leader's StatefulSet only if it differs from the leader in its ordinal alone. */
export function departingMembers(
  members: readonly Identity[],
  leader: Identity,
  size: StatefulSetSize,
): Set<number> {
  if (ordinalOf(leader.nodeId, size.name) === undefined) return new Set();
  const isSibling = ({ nodeId, clusterAddr, site }: Identity): boolean =>
    site === leader.site && clusterAddr === leader.clusterAddr.replace(leader.nodeId, nodeId);
  const departing = members.filter((member) => isBeyondReplicas(member.nodeId, size) && isSibling(member));
  return new Set(departing.map(({ incarnation }) => incarnation));
}

/** @returns `undefined` when nothing is due, or the remaining voters would not have a quorum */
export function scaleDownStep(
  members: readonly MemberHealth[],
  { departing, isDrained }: Departure,
  committed: number,
): ScaleDownStep | undefined {
  const leaving = members.filter(({ incarnation }) => departing.has(incarnation));
  const voters = leaving.filter(({ isVoter }) => isVoter);
  if (voters.length === 0) {
    const due = leaving.find((member) => isDrained || !isConnected(member));
    return due && { kind: "release", incarnation: due.incarnation };
  }
  const remaining = members.filter((member) => member.isVoter && !departing.has(member.incarnation));
  const ready = remaining.filter((one) => one.isHealthy && isConnected(one) && hasCaughtUp(one, committed));
  if (ready.length * 2 <= remaining.length) return undefined;
  if (!voters.some(({ isLeader }) => isLeader))
    return { kind: "demote", incarnations: voters.map(({ incarnation }) => incarnation) };
  const successor = ready.find(({ isSealed }) => !isSealed);
  return successor && { kind: "transfer", incarnation: successor.incarnation };
}

function isConnected({ isLeader, connectedForMs }: MemberHealth): boolean {
  return isLeader || connectedForMs > 0;
}

function ordinalOf(podName: string, statefulSet: string): number | undefined {
  const suffix = podName.startsWith(`${statefulSet}-`) ? podName.slice(statefulSet.length + 1) : "";
  return /^(0|[1-9]\d*)$/.test(suffix) ? Number(suffix) : undefined;
}
