// Assesses the members' health and plans autopilot's next step: promote a healthy new member, or remove a
// dead one. Pure.
import type { ClusterStatus, MemberView } from "../cluster-view.ts";
import type { AutopilotConfig } from "./autopilot-config.ts";

/** A member as the leader sees it. */
export interface ObservedMember {
  readonly incarnation: number;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
  readonly wantsVote: boolean;
  readonly site?: string | undefined;
  readonly isSealed?: boolean;
  readonly isFailoverPending?: boolean;
  /** Last entry of the leader's log that the member acknowledged. */
  readonly match: number;
  /** 0 for the leader itself. */
  readonly heardMsAgo: number;
  /** Time connected since the last interruption. */
  readonly connectedForMs: number;
}

export interface MemberHealth extends ObservedMember {
  readonly isHealthy: boolean;
  readonly isDead: boolean;
}

export type AutopilotStep =
  | { readonly kind: "promote"; readonly incarnations: readonly number[] }
  | { readonly kind: "remove"; readonly incarnation: number };

/** With fewer voters the cluster survives no failure, so new members do not have to be stable first. */
const MIN_SAFE_VOTERS = 3;
/** Entries that may still be on their way to a member that counts as caught up. */
const MAX_PENDING_ENTRIES = 100;

/** A new leader has heard nothing yet, so no member counts as silent for longer than it has led. */
export function observedMembers(status: ClusterStatus, members: readonly MemberView[]): ObservedMember[] {
  const voters = new Set(status.membership.voters);
  return members.map(({ incarnation, wantsVote, site, isSealed, isFailoverPending }) => {
    const isLeader = incarnation === status.leader;
    const progress = status.progress.find((one) => one.incarnation === incarnation);
    return {
      incarnation,
      isLeader,
      isVoter: voters.has(incarnation),
      wantsVote,
      site,
      isSealed,
      ...(isFailoverPending && { isFailoverPending }),
      match: isLeader ? status.lastIndex : Math.max(0, progress?.match ?? 0),
      heardMsAgo: isLeader ? 0 : Math.min(progress?.heardMsAgo ?? status.leadingMs, status.leadingMs),
      connectedForMs: isLeader ? status.leadingMs : Math.min(progress?.connectedMs ?? 0, status.leadingMs),
    };
  });
}

export function healthOf(member: ObservedMember, config: AutopilotConfig, lastIndex: number): MemberHealth {
  const { isLeader, heardMsAgo, match } = member;
  const isCurrent = lastIndex - match <= config.maxTrailingLogs;
  const isHealthy = isLeader || (heardMsAgo < config.lastContactMs && isCurrent && !member.isFailoverPending);
  return { ...member, isHealthy, isDead: !isLeader && heardMsAgo >= config.deadMs };
}

/** How many voters may fail before nothing can be committed. */
export function failureTolerance(members: readonly MemberHealth[]): number {
  const voters = members.filter(({ isVoter }) => isVoter);
  const healthy = voters.filter(({ isHealthy }) => isHealthy).length;
  const quorum = Math.floor(voters.length / 2) + 1;
  return Math.max(0, healthy - quorum);
}

/** @returns `undefined` when nothing is due */
export function autopilotStep(
  members: readonly MemberHealth[],
  config: AutopilotConfig,
  lastIndex: number,
): AutopilotStep | undefined {
  const voters = members.filter(({ isVoter }) => isVoter);
  const ready = members.filter((member) => isReady(member, voters.length, { config, lastIndex }));
  if (ready.length > 0) return { kind: "promote", incarnations: ready.map(({ incarnation }) => incarnation) };
  if (!config.cleansUpDeadServers) return undefined;
  const dead = members.find(
    (member) =>
      member.isDead && isSiteReachable(member, members, config) && mayBeRemoved(member, voters, config),
  );
  return dead && { kind: "remove", incarnation: dead.incarnation };
}

/** Allows for entries that are still in flight. */
export function hasCaughtUp({ match }: ObservedMember, lastIndex: number): boolean {
  return match > 0 && lastIndex - match <= MAX_PENDING_ENTRIES;
}

function isReady(
  member: MemberHealth,
  voters: number,
  { config, lastIndex }: { readonly config: AutopilotConfig; readonly lastIndex: number },
): boolean {
  const { isVoter, wantsVote, isHealthy, match, connectedForMs } = member;
  if (isVoter || !wantsVote || !isHealthy || match === 0) return false;
  if (voters < MIN_SAFE_VOTERS) return hasCaughtUp(member, lastIndex);
  return connectedForMs >= config.stabilizationMs;
}

/**
 * A whole site that is silent is more likely partitioned than dead, and is needed for a failover. So another
 * of its nodes must have been connected for as long as the member was silent.
 */
function isSiteReachable(
  { site }: MemberHealth,
  members: readonly MemberHealth[],
  { deadMs }: AutopilotConfig,
): boolean {
  if (site === undefined) return true;
  return members.some(
    (one) => one.site === site && !one.isDead && (one.isLeader || one.connectedForMs >= deadMs),
  );
}

/** Enough voters must remain, and the healthy ones must be a majority before the removal. */
function mayBeRemoved(
  { isVoter }: MemberHealth,
  voters: readonly MemberHealth[],
  { minQuorum }: AutopilotConfig,
): boolean {
  if (!isVoter) return true;
  const healthy = voters.filter(({ isHealthy }) => isHealthy).length;
  return voters.length - 1 >= minQuorum && healthy > voters.length / 2;
}
