// Plans a move of all votes to another site. Each step follows from what the leader sees, so any leader can
// continue. One node of the target site gets a vote and becomes leader; the others get theirs in the change
// that demotes the old site. Until then the old site keeps a majority even if the link fails. Pure.
import type { MembershipSteps } from "../membership-changes.ts";
import { hasCaughtUp, type MemberHealth } from "./autopilot-plan.ts";

export type SiteMoveStep =
  /** These nodes are sealed, silent or behind: more than half of the site must be ready. */
  | { readonly kind: "wait"; readonly unready: readonly number[] }
  | { readonly kind: "promote"; readonly incarnations: readonly number[] }
  | { readonly kind: "hand-over"; readonly incarnation: number }
  | { readonly kind: "settle"; readonly steps: MembershipSteps };

/** @param committed the leader's commit index */
export function siteMoveStep(members: readonly MemberHealth[], to: string, committed: number): SiteMoveStep {
  const wanting = members.filter(({ site, wantsVote }) => site === to && wantsVote);
  const ready = wanting.filter((member) => isReady(member, committed));
  if (ready.length * 2 <= wanting.length) {
    return { kind: "wait", unready: wanting.filter((one) => !ready.includes(one)).map(idOf) };
  }
  if (ready.some(({ isLeader }) => isLeader)) {
    const gains = ready.filter(({ isVoter }) => !isVoter).map(idOf);
    const loses = members.filter(({ isVoter, site }) => isVoter && site !== to).map(idOf);
    return {
      kind: "settle",
      steps: [
        ...gains.map((nodeId) => ({ action: "add-voter" as const, nodeId })),
        ...loses.map((nodeId) => ({ action: "add-learner" as const, nodeId })),
      ],
    };
  }
  const [successor] = ready.filter(({ isVoter }) => isVoter).map(idOf);
  if (successor !== undefined) return { kind: "hand-over", incarnation: successor };
  const [nearest] = ready.toSorted((a, b) => b.match - a.match).map(idOf);
  return { kind: "promote", incarnations: nearest === undefined ? [] : [nearest] };
}

function isReady(member: MemberHealth, committed: number): boolean {
  return member.isHealthy && member.isSealed !== true && hasCaughtUp(member, committed);
}

function idOf({ incarnation }: MemberHealth): number {
  return incarnation;
}
