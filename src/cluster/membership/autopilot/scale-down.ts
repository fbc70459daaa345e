// Autopilot's part in scaling down: follows the replica count of a StatefulSet, and takes the planned steps.

import type { Logger } from "#lib/base/logger.ts";
import type { ClusterDependencies, MembershipDependencies } from "../dependencies.ts";
import { markRemoved } from "../member.ts";
import type { MembershipChanges } from "../membership-changes.ts";
import type { HandOver } from "../transfer-leadership.ts";
import type { MemberHealth } from "./autopilot-plan.ts";
import {
  departingMembers,
  type ScaleDownStep,
  type StatefulSetSize,
  scaleDownStep,
} from "./scale-down-plan.ts";

export interface ScaleDownOptions {
  readonly thread: MembershipDependencies;
  readonly cluster: ClusterDependencies;
  readonly changes: MembershipChanges;
  readonly handOver: HandOver;
  /** @throws Error with the cause */
  readonly readSize: () => Promise<StatefulSetSize>;
  readonly logger: Logger;
}

/** Autopilot's rounds can be much more frequent than this. */
const READ_INTERVAL_MS = 1000;
/** A terminating pod serves for the 5 s of its preStop hook, and then finishes its requests. */
const DRAIN_MS = 8000;

export class ScaleDown {
  readonly #options: ScaleDownOptions;
  #size: StatefulSetSize | undefined;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #changedAtMs = 0;
  #hasFailed = false;

  constructor(options: ScaleDownOptions) {
    this.#options = options;
  }

  /** Raft IDs of the members that must not vote, by the last known replica count. */
  get departing(): ReadonlySet<number> {
    const { thread, cluster } = this.#options;
    const leader = cluster.members.member(thread.status.get("leader"));
    return this.#size && leader ? departingMembers(cluster.members.members, leader, this.#size) : new Set();
  }

  /** Reads the replica count. Never rejects. */
  async refresh(): Promise<void> {
    const { thread, readSize, logger } = this.#options;
    if (thread.clock.monotonicMs() - this.#readAtMs < READ_INTERVAL_MS) return;
    try {
      const size = await readSize();
      if (size.replicas !== this.#size?.replicas) this.#changedAtMs = thread.clock.monotonicMs();
      this.#size = size;
      this.#hasFailed = false;
    } catch (error) {
      if (!this.#hasFailed)
        logger.warn(
          "cannot read the StatefulSet's replica count: scaling down removes no members; will retry",
          {
            error: String(error),
          },
        );
      this.#hasFailed = true;
    }
    this.#readAtMs = thread.clock.monotonicMs();
  }

  /** An outdated replica count removes no member: the StatefulSet may have grown since. */
  nextStep(members: readonly MemberHealth[], committed: number): ScaleDownStep | undefined {
    if (this.#hasFailed) return undefined;
    const isDrained = this.#options.thread.clock.monotonicMs() - this.#changedAtMs >= DRAIN_MS;
    return scaleDownStep(members, { departing: this.departing, isDrained }, committed);
  }

  async take(step: ScaleDownStep): Promise<void> {
    const { cluster, changes, logger, handOver } = this.#options;
    if (step.kind === "demote") {
      await changes.run(async () =>
        step.incarnations.map((nodeId) => ({ action: "add-learner" as const, nodeId })),
      );
      const members = step.incarnations.map((id) => cluster.members.member(id)?.nodeId).join(", ");
      return logger.info("scaling down: demoted the departing members to non-voters", { members });
    }
    const member = cluster.members.member(step.incarnation);
    if (!member) return;
    if (step.kind === "transfer") {
      logger.info("scaling down: transferring leadership to a remaining member", { member: member.nodeId });
      return await handOver(member.incarnation);
    }
    await changes.run(async (transaction) => {
      markRemoved(transaction, member);
      return [{ action: "remove", nodeId: member.incarnation }];
    });
    logger.info("scaling down: removed a departing member", { member: member.nodeId });
  }
}
