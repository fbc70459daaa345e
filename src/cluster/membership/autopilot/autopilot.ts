// Runs autopilot on the leader's first request thread: promotes members, removes dead and departing ones,
// moves the votes to another site, records the primary site, and updates the records of members that report a
// new name, site, address or certificate.
import { LeaderTask } from "#core/state/leader-task.ts";
import { SET_ASIDE, type WorkGuard } from "#core/state/work-guard.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { MemberView } from "../cluster-view.ts";
import type { ClusterDependencies, MembershipDependencies } from "../dependencies.ts";
import { FAILOVER_KEYS_KEY, withFailoverKey } from "../lineage/failover-signature.ts";
import {
  MAIN_SITE_KEY,
  type MainSite,
  mainSiteOf,
  mainSiteRecord,
  SITE_MOVE_KEY,
  type SiteMove,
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
    const { cluster, logger, intervalMs } = this.#options;
    let isMoving = false;
    let isUrgent = false;
    try {
      await this.#scaleDown?.refresh();
      const step = await this.#nextStep();
      isUrgent = step?.kind === "release";
      isMoving = step?.kind === "hand-over" || step?.kind === "wait";
      if (step !== undefined) await this.#take(step);
      else if (!(await this.#recordMainSite())) await this.#updateOneRecord();
      if (!isMoving) await this.#maintainSiteRecords();
    } catch (error) {
      logger.warn("an autopilot step failed", { reason: (error as Error).message });
    }
    const isVoteDue = this.#candidates(cluster.members.members).some(
      ({ isVoter, wantsVote }) => !isVoter && wantsVote,
    );
    return isVoteDue || isMoving || isUrgent ? SHORT_INTERVAL_MS : intervalMs;
  }

  async #nextStep(): Promise<Step | undefined> {
    const { cluster, thread } = this.#options;
    const [status, { members }] = await Promise.all([
      cluster.consensus.call("clusterStatus"),
      cluster.consensus.call("clusterView"),
    ]);
    if (!status.isOpenLeader || thread.barrier.isSealed) return undefined;
    thread.cache.refresh();
    const config = thread.cache.read(autopilotRecord, AUTOPILOT_KEY).value ?? DEFAULT_AUTOPILOT;
    const move = this.#move;
    const observed = observedMembers(status, move ? members : this.#candidates(members));
    const health = observed.map((member) => healthOf(member, config, status.lastIndex));
    if (move) return siteMoveStep(health, move.to, status.committed);
    return (
      this.#scaleDown?.nextStep(health, status.committed) ?? autopilotStep(health, config, status.committed)
    );
  }

  get #move(): SiteMove | undefined {
    return unlessRestoredOver(() => this.#options.thread.cache.read(siteMoveRecord, SITE_MOVE_KEY).value);
  }

  get #recordedMainSite(): MainSite | undefined {
    return unlessRestoredOver(() => this.#options.thread.cache.read(mainSiteRecord, MAIN_SITE_KEY).value);
  }

  /** Departing members and those of other sites get no vote, regardless of `wantsVote`. */
  #candidates(members: readonly MemberView[]): readonly MemberView[] {
    const { thread, cluster } = this.#options;
    if (thread.barrier.isSealed) return [];
    const leader = cluster.members.member(thread.status.get("leader"));
    const mainSite = mainSiteOf(this.#recordedMainSite, leader);
    const departing = this.#scaleDown?.departing;
    return members.map((member) => ({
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
    const keys = barrier.withFirstKey((key) => withFailoverKey(store.get(FAILOVER_KEYS_KEY)?.value, key));
    const unreadable = [MAIN_SITE_KEY, SITE_MOVE_KEY].filter((key) => {
      const stored = store.get(key);
      return stored && !unlessRestoredOver(() => barrier.decrypt(key, stored.value));
    });
    if (!keys && unreadable.length === 0) return;
    await changes.run(async (transaction) => {
      if (keys) transaction.putPlain(FAILOVER_KEYS_KEY, keys);
      for (const key of unreadable) transaction.delete(key);
      return [{ action: "update", nodeId: status.get("leader") }];
    });
  }

  /** @returns whether it was due: this node leads, has a site, and none is recorded */
  async #recordMainSite(): Promise<boolean> {
    const { thread, cluster, changes, logger } = this.#options;
    if (!thread.status.isOpenLeader || thread.barrier.isSealed || this.#recordedMainSite) return false;
    const leader = cluster.members.member(thread.status.get("leader"));
    if (leader?.site === undefined) return false;
    const { site, incarnation } = leader;
    await changes.run(async (transaction) => {
      transaction.write(mainSiteRecord, MAIN_SITE_KEY, { site, sinceMs: transaction.nowMs });
      return [{ action: "update", nodeId: incarnation }];
    });
    logger.info("recorded the primary site: only its nodes become voters", { site });
    return true;
  }

  async #take(step: Step): Promise<void> {
    const { changes, logger, cluster, handOver } = this.#options;
    if (step.kind === "wait") return;
    if (step.kind === "transfer" || step.kind === "demote" || step.kind === "release")
      return await this.#scaleDown?.take(step);
    if (step.kind === "settle") return this.#settle(step.steps);
    if (step.kind === "hand-over") {
      logger.info("transferring leadership to another site", {
        member: cluster.members.member(step.incarnation)?.nodeId,
      });
      return await handOver(step.incarnation);
    }
    if (step.kind === "promote") {
      await changes.run(async () =>
        step.incarnations.map((nodeId) => ({ action: "add-voter" as const, nodeId })),
      );
      for (const id of step.incarnations) {
        const member = cluster.members.member(id)?.nodeId ?? String(id);
        logger.info("promoted a member to voter", { member });
      }
      return;
    }
    const dead = cluster.members.member(step.incarnation);
    if (!dead) return;
    logger.warn("removing a dead member", { member: dead.nodeId });
    await changes.run(async (transaction) => {
      markRemoved(transaction, dead);
      return [{ action: "remove", nodeId: dead.incarnation }];
    });
  }

  /** Completes the move with one entry. This node leads and belongs to the new primary site. */
  async #settle(steps: MembershipSteps): Promise<void> {
    const { changes, logger, thread } = this.#options;
    const { to: site } = this.#move ?? {};
    if (site === undefined) return;
    await changes.run(async (transaction) => {
      transaction.write(mainSiteRecord, MAIN_SITE_KEY, { site, sinceMs: transaction.nowMs });
      transaction.delete(SITE_MOVE_KEY);
      return steps.length > 0 ? steps : [{ action: "update", nodeId: thread.status.get("leader") }];
    });
    logger.info("moved the primary to another site", { site });
  }

  /** One record per round; the next round finds the next. */
  async #updateOneRecord(): Promise<void> {
    const { thread, cluster, changes, verifier, logger } = this.#options;
    if (!thread.status.isOpenLeader || thread.barrier.isSealed) return;
    for (const view of cluster.members.members) {
      const stored = thread.store.get(memberKey(view.incarnation));
      const next =
        stored && updatedRecord(memberRecord.decode(stored.value), view, (name) => this.#isTaken(name, view));
      if (next === undefined || !verifier.isGenuine(view.incarnation)) continue;
      await changes.run(async (transaction) => {
        writeMember(transaction, next);
        return [{ action: "update", nodeId: next.incarnation }];
      });
      logger.info("updated the record of a member", { member: next.nodeId, address: next.clusterAddr });
      return;
    }
  }

  /** Whether another member has the name. Logs a conflict once. */
  #isTaken(name: string, { incarnation, nodeId }: MemberView): boolean {
    const other = this.#options.cluster.members.named(name);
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
