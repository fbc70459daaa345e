// Autopilot's part in scaling down: follows the replica count of a StatefulSet.

import type { Clock } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { ClusterState } from "../cluster-view.ts";
import type { MemberHealth } from "./autopilot-plan.ts";
import {
  departingMembers,
  type ScaleDownStep,
  type StatefulSetSize,
  scaleDownStep,
} from "./scale-down-plan.ts";

export interface ScaleDownOptions {
  readonly thread: { readonly clock: Clock };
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
  departing({ status, members }: ClusterState): ReadonlySet<number> {
    const leader = members.find(({ incarnation }) => incarnation === status.leader);
    return this.#size && leader ? departingMembers(members, leader, this.#size) : new Set();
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
  nextStep(cluster: ClusterState, members: readonly MemberHealth[]): ScaleDownStep | undefined {
    if (this.#hasFailed) return undefined;
    const isDrained = this.#options.thread.clock.monotonicMs() - this.#changedAtMs >= DRAIN_MS;
    return scaleDownStep(
      members,
      { departing: this.departing(cluster), isDrained },
      cluster.status.committed,
    );
  }
}
