// The members of a cluster as a plain value: snapshots carry it, configuration changes transform it, and
// quorums are counted over it. Every list is in ascending order of ID, so the result does not depend on
// insertion order.
import type { ConfChangeStep } from "./conf-change.ts";

export interface Membership {
  /** Voters; during a joint change, those of the incoming half. */
  readonly voters: readonly number[];
  /** Voters of the half that a joint change will leave behind; empty outside one. */
  readonly votersOutgoing: readonly number[];
  /** They receive the log and do not count in quorums. */
  readonly learners: readonly number[];
  /** Voters of the outgoing half that become learners when the joint change is left. */
  readonly learnersNext: readonly number[];
  /** Whether the leader leaves the joint change automatically once it is committed. */
  readonly autoLeave: boolean;
}

export type Voters = Pick<Membership, "voters" | "votersOutgoing">;

export const EMPTY_MEMBERSHIP: Membership = Object.freeze({
  voters: Object.freeze([]),
  votersOutgoing: Object.freeze([]),
  learners: Object.freeze([]),
  learnersNext: Object.freeze([]),
  autoLeave: false,
});

export function isJoint(membership: Membership): boolean {
  return membership.votersOutgoing.length > 0;
}

/** Both halves' voters, without repetition, ascending. */
export function allVoters(membership: Voters): number[] {
  return ascending([...membership.voters, ...membership.votersOutgoing]);
}

/** All members, without repetition, ascending. */
export function allMembers(membership: Membership): number[] {
  const { voters, votersOutgoing, learners, learnersNext } = membership;
  return ascending([...voters, ...votersOutgoing, ...learners, ...learnersNext]);
}

export function ascending(ids: Iterable<number>): number[] {
  return [...new Set(ids)].sort((a, b) => a - b);
}

// A membership while a change is being applied to it, step by step. It also remembers which members keep
// their history: a member removed and added back within one change starts afresh, because its log may be a
// different one.
export class MembershipDraft {
  readonly kept: Set<number>;
  autoLeave: boolean;
  readonly #voters: Set<number>;
  readonly #votersOutgoing: Set<number>;
  readonly #learners: Set<number>;
  readonly #learnersNext: Set<number>;

  constructor(current: Membership) {
    this.kept = new Set(allMembers(current));
    this.#voters = new Set(current.voters);
    this.#votersOutgoing = new Set(current.votersOutgoing);
    this.#learners = new Set(current.learners);
    this.#learnersNext = new Set(current.learnersNext);
    this.autoLeave = current.autoLeave;
  }

  /** False when no voter would be left. ID 0 names no node: an embedding uses it to void a step. */
  apply(steps: readonly ConfChangeStep[]): boolean {
    for (const { action, nodeId } of steps) {
      if (nodeId === 0) continue;
      if (action === "add-voter") this.#addVoter(nodeId);
      else if (action === "add-learner") this.#addLearner(nodeId);
      else if (action === "remove") this.#remove(nodeId);
    }
    return this.#voters.size > 0;
  }

  leave(): void {
    for (const id of this.#learnersNext) this.#learners.add(id);
    this.#learnersNext.clear();
    this.#votersOutgoing.clear();
    this.autoLeave = false;
  }

  membership(): Membership {
    return {
      voters: ascending(this.#voters),
      votersOutgoing: ascending(this.#votersOutgoing),
      learners: ascending(this.#learners),
      learnersNext: ascending(this.#learnersNext),
      autoLeave: this.autoLeave,
    };
  }

  #addVoter(id: number): void {
    this.#learners.delete(id);
    this.#learnersNext.delete(id);
    this.#voters.add(id);
  }

  // A voter of the outgoing half still votes there, so it may become a learner only when that half is left.
  #addLearner(id: number): void {
    if (this.#learners.has(id)) return;
    this.#voters.delete(id);
    if (this.#votersOutgoing.has(id)) this.#learnersNext.add(id);
    else this.#learners.add(id);
  }

  #remove(id: number): void {
    this.#voters.delete(id);
    this.#learners.delete(id);
    this.#learnersNext.delete(id);
    if (this.#votersOutgoing.has(id)) return;
    this.kept.delete(id);
  }
}
