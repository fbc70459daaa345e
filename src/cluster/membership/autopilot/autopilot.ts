// Runs autopilot on the leader's first request thread: promotes members, removes dead and departing ones,
// moves the votes to another site, records the primary site, and updates the records of members that report a
// new name, site, address or certificate.
import { LeaderTask } from "#core/state/leader-task.ts";
import type { Transaction } from "#core/state/transaction.ts";
import { SET_ASIDE, type WorkGuard } from "#core/state/work-guard.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ClusterState, MemberView } from "../cluster-view.ts";
import type { ClusterDependencies, MembershipDependencies } from "../dependencies.ts";
import { FAILOVER_KEYS_KEY, withFailoverKey } from "../lineage/failover-signature.ts";
import {
  MAIN_SITE_KEY,
  mainSiteOf,
  mainSiteRecord,
  SITE_MOVE_KEY,
  siteMoveRecord,
  unlessRestoredOver,
  votesHere,
} from "../main-site.ts";
import { markRemoved, memberKey, memberRecord, updatedRecord, writeMember } from "../member.ts";
import type { MemberVerifier } from "../member-verifier.ts";
import type { MembershipChanges, MembershipSteps } from "../membership-changes.ts";
import type { HandOver } from "../transfer-leadership.ts";
import { AUTOPILOT_KEY, autopilotRecord, DEFAULT_AUTOPILOT } from "./autopilot-config.ts";
import { type AutopilotStep, autopilotStep, healthOf, observedMembers } from "./autopilot-plan.ts";
import { ScaleDown, type ScaleDownOptions } from "./scale-down.ts";
import type { ScaleDownStep } from "./scale-down-plan.ts";
import { type SiteMoveStep, siteMoveStep } from "./site-move-plan.ts";

export interface AutopilotOptions {
  readonly thread: MembershipDependencies;
  readonly cluster: ClusterDependencies;
  readonly changes: MembershipChanges;
  readonly handOver: HandOver;
  readonly verifier: MemberVerifier;
  /** Interval of the rounds, unless a member waits for its vote. */
  readonly intervalMs: number;
  /** `undefined`: the members do not follow a StatefulSet. */
  readonly readSize?: ScaleDownOptions["readSize"] | undefined;
  readonly logger: Logger;
}

type Step = AutopilotStep | SiteMoveStep | ScaleDownStep;

/** What one round does. */
interface Action {
  readonly steps?: MembershipSteps;
  /** The member that is to lead next. */
  readonly successor?: number;
  /** Logged when the steps have committed, and before a transfer of leadership. */
  readonly log?: readonly [
    level: "info" | "warn",
    message: string,
    fields: Record<string, string | undefined>,
  ];
  /** The next round follows shortly. */
  readonly isUrgent?: boolean;
  /** The votes are moving to another site, and this leader must not delay that. */
  readonly isMoving?: boolean;
}

/** Interval of the rounds while a member waits for its vote. */
const SHORT_INTERVAL_MS = 100;

export class Autopilot extends LeaderTask {
  readonly #options: AutopilotOptions;
  readonly #scaleDown: ScaleDown | undefined;
  /** The member and the name of the last logged conflict of names. */
  #loggedConflict = "";

  constructor(options: AutopilotOptions) {
    super((signal, guard) => this.#repeat(signal, guard));
    this.#options = options;
    const { readSize } = options;
    this.#scaleDown = readSize && new ScaleDown({ ...options, readSize });
  }

  async #repeat(signal: AbortSignal, guard: WorkGuard): Promise<void> {
    const { pause } = this.#options.thread;
    let restMs: number | typeof SET_ASIDE = SHORT_INTERVAL_MS;
    while (restMs !== SET_ASIDE) {
      await pause(restMs, signal);
      restMs = signal.aborted ? SET_ASIDE : await guard.round(() => this.#run(), signal);
    }
  }

  /** @returns the time until the next round */
  async #run(): Promise<number> {
    const { changes, handOver, logger, intervalMs } = this.#options;
    let action: Action = {};
    try {
      await this.#scaleDown?.refresh();
      await changes.run((transaction, cluster) => {
        action = this.#decide(transaction, cluster);
        return action.steps;
      });
      if (action.log) logger[action.log[0]](action.log[1], action.log[2]);
      if (action.successor !== undefined) await handOver(action.successor);
      if (!action.isMoving) await this.#maintainSiteRecords();
    } catch (error) {
      logger.warn("an autopilot step failed", { reason: (error as Error).message });
    }
    return action.isUrgent || action.isMoving ? SHORT_INTERVAL_MS : intervalMs;
  }

  #decide(transaction: Transaction, cluster: ClusterState): Action {
    const { status, members } = cluster;
    const leader = members.find(({ incarnation }) => incarnation === status.leader);
    if (!leader || !status.isOpenLeader || this.#options.thread.barrier.isSealed) return {};
    const config = transaction.read(autopilotRecord, AUTOPILOT_KEY) ?? DEFAULT_AUTOPILOT;
    const move = unlessRestoredOver(() => transaction.read(siteMoveRecord, SITE_MOVE_KEY));
    const recorded = unlessRestoredOver(() => transaction.read(mainSiteRecord, MAIN_SITE_KEY));
    const candidates = this.#candidates(cluster, mainSiteOf(recorded, leader));
    const observed = observedMembers(status, move ? members : candidates);
    const health = observed.map((member) => healthOf(member, config, status.lastIndex));
    const step = move
      ? siteMoveStep(health, move.to, status.committed)
      : (this.#scaleDown?.nextStep(cluster, health) ?? autopilotStep(health, config, status.committed));
    let action: Action;
    if (step?.kind === "settle") action = settleMove(transaction, leader, step.steps);
    else if (step) action = actionOf(step, transaction, members);
    else if (!recorded && leader.site !== undefined) action = recordMainSite(transaction, leader);
    else action = this.#updateOneRecord(transaction, members);
    const isVoteDue = candidates.some(({ isVoter, wantsVote }) => !isVoter && wantsVote);
    return isVoteDue ? { ...action, isUrgent: true } : action;
  }

  /** Departing members and those of other sites get no vote, regardless of `wantsVote`. */
  #candidates(cluster: ClusterState, mainSite: string | undefined): readonly MemberView[] {
    const departing = this.#scaleDown?.departing(cluster);
    return cluster.members.map((member) => ({
      ...member,
      wantsVote: member.wantsVote && votesHere(member, mainSite) && !departing?.has(member.incarnation),
    }));
  }

  /** Stores the key that verifies a failover, and deletes site records whose key a restore has replaced. */
  async #maintainSiteRecords(): Promise<void> {
    const { thread, cluster, changes } = this.#options;
    const { status, barrier, store } = thread;
    const hasSites = cluster.members.members.some(({ site }) => site !== undefined);
    if (!hasSites || !status.isOpenLeader || barrier.isSealed) return;
    await changes.run((transaction) => {
      const keys = barrier.withFirstKey((key) => withFailoverKey(store.get(FAILOVER_KEYS_KEY)?.value, key));
      const unreadable = [MAIN_SITE_KEY, SITE_MOVE_KEY].filter((key) => {
        const stored = store.get(key);
        return stored && !unlessRestoredOver(() => barrier.decrypt(key, stored.value));
      });
      if (keys) transaction.putPlain(FAILOVER_KEYS_KEY, keys);
      for (const key of unreadable) transaction.delete(key);
      return transaction.hasWrites ? [{ action: "update", nodeId: status.get("leader") }] : undefined;
    });
  }

  /** One record per round; the next round finds the next. */
  #updateOneRecord(transaction: Transaction, members: readonly MemberView[]): Action {
    const { thread, verifier } = this.#options;
    for (const view of members) {
      const stored = thread.store.get(memberKey(view.incarnation));
      const isTaken = (name: string): boolean => this.#isTaken(name, view, members);
      const next = stored && updatedRecord(memberRecord.decode(stored.value), view, isTaken);
      if (next === undefined || !verifier.isGenuine(view.incarnation)) continue;
      writeMember(transaction, next);
      return {
        steps: [{ action: "update", nodeId: next.incarnation }],
        log: ["info", "updated the record of a member", { member: next.nodeId, address: next.clusterAddr }],
      };
    }
    return {};
  }

  /** Whether another member has the name. Logs a conflict once. */
  #isTaken(name: string, { incarnation, nodeId }: MemberView, members: readonly MemberView[]): boolean {
    const other = members.find((member) => member.nodeId === name);
    if (other === undefined || other.incarnation === incarnation) return false;
    const conflict = `${incarnation}/${name}`;
    if (this.#loggedConflict !== conflict) {
      const message = "a member is configured with the node_id of another member: it keeps its old one";
      this.#options.logger.warn(message, { member: nodeId, node_id: name });
    }
    this.#loggedConflict = conflict;
    return true;
  }
}

function actionOf(
  step: Exclude<Step, { kind: "settle" }>,
  transaction: Transaction,
  members: readonly MemberView[],
): Action {
  if (step.kind === "wait") return { isMoving: true };
  const ids = "incarnations" in step ? step.incarnations : [step.incarnation];
  const named = members.filter(({ incarnation }) => ids.includes(incarnation));
  const fields = { member: named.map(({ nodeId }) => nodeId).join(", ") };
  const stepsOf = (action: MembershipSteps[number]["action"]): MembershipSteps => {
    if (action === "remove") for (const member of named) markRemoved(transaction, member);
    return ids.map((nodeId) => ({ action, nodeId }));
  };
  switch (step.kind) {
    case "promote":
      return { steps: stepsOf("add-voter"), log: ["info", "promoted a member to voter", fields] };
    case "remove":
      return { steps: stepsOf("remove"), log: ["warn", "removed a dead member", fields] };
    case "hand-over":
      return {
        successor: step.incarnation,
        isMoving: true,
        log: ["info", "transferring leadership to another site", fields],
      };
    case "transfer":
      return {
        successor: step.incarnation,
        log: ["info", "scaling down: transferring leadership to a remaining member", fields],
      };
    case "demote":
      return {
        steps: stepsOf("add-learner"),
        log: ["info", "scaling down: demoted the departing members to non-voters", fields],
      };
    case "release":
      return {
        steps: stepsOf("remove"),
        isUrgent: true,
        log: ["info", "scaling down: removed a departing member", fields],
      };
  }
}

function recordMainSite(transaction: Transaction, { site = "", incarnation }: MemberView): Action {
  transaction.write(mainSiteRecord, MAIN_SITE_KEY, { site, sinceMs: transaction.nowMs });
  return {
    steps: [{ action: "update", nodeId: incarnation }],
    log: ["info", "recorded the primary site: only its nodes become voters", { site }],
  };
}

/** Completes the move with one entry. The leader belongs to the new primary site. */
function settleMove(transaction: Transaction, leader: MemberView, steps: MembershipSteps): Action {
  const recorded = recordMainSite(transaction, leader);
  transaction.delete(SITE_MOVE_KEY);
  return {
    ...recorded,
    ...(steps.length > 0 && { steps }),
    log: ["info", "moved the primary to another site", { site: leader.site }],
  };
}
