// A leader's periodic work other than replication: election timeout, snapshot offers and health checks.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { allVoters } from "#raft/core/confchange/membership.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import type { Status } from "#raft/core/status.ts";
import type { NodeTiming } from "../raft-node-options.ts";
import type { Readiness } from "../timing/readiness.ts";
import { CommitWatch, successor } from "./leader-health.ts";
import { FarMembers, type LogNeeds } from "./log-needs.ts";
import { StallWatch } from "./stall-watch.ts";

// Repeats the offer to a member that awaits a snapshot but is inactive: it may have been lost.
class SnapshotWatch {
  readonly #raw: RawNode;
  readonly #timeoutMs: number;
  readonly #activeAtMs = new Map<number, number>();

  constructor(raw: RawNode, timeoutMs: number) {
    this.#raw = raw;
    this.#timeoutMs = timeoutMs;
  }

  /** `peer` is pulling content. */
  active(peer: number, nowMs: number): void {
    if (this.#activeAtMs.has(peer)) this.#activeAtMs.set(peer, nowMs);
  }

  check({ members }: Status, nowMs: number): void {
    const waiting = new Set(members.filter(({ state }) => state === "snapshot").map(({ id }) => id));
    for (const peer of this.#activeAtMs.keys()) if (!waiting.has(peer)) this.#activeAtMs.delete(peer);
    for (const peer of waiting) {
      const activeAtMs = this.#activeAtMs.get(peer) ?? nowMs;
      this.#activeAtMs.set(peer, activeAtMs);
      if (nowMs - activeAtMs < this.#timeoutMs) continue;
      this.#activeAtMs.delete(peer);
      this.#raw.reportSnapshot(peer, false);
    }
  }
}

export interface LeaderMaintenanceOptions {
  readonly raw: RawNode;
  readonly timing: NodeTiming;
  readonly readiness: Readiness;
  /** Bytes that must reach a member before it can acknowledge anything. */
  readonly nextBytes: (status: Status) => number;
  /** The leader steps down: no write has committed for this long, though writes wait and members respond. */
  readonly onStuck: (stillMs: number) => void;
  /** The leader is about to give up its role. */
  readonly onHandover: (reason: string) => void;
}

/** How long a leader that was asked to transfer leadership keeps trying. */
const LEAVE_MS = 3000;
/** Interval between checks of all members. */
const ROUND_MS = 250;

export class LeaderMaintenance {
  readonly snapshots: SnapshotWatch;
  readonly #far = new FarMembers();
  readonly #options: LeaderMaintenanceOptions;
  readonly #stalls: StallWatch;
  readonly #commits: CommitWatch;
  #roundAtMs = 0;
  #leavesUntilMs = Number.POSITIVE_INFINITY;

  constructor(options: LeaderMaintenanceOptions) {
    const { raw, timing, readiness, nextBytes, onHandover } = options;
    const isEligible = (peer: number): boolean => readiness.isEligible(peer);
    this.#options = options;
    this.snapshots = new SnapshotWatch(raw, timing.snapshotTimeoutMs);
    this.#stalls = new StallWatch({ raw, isEligible, onHandover });
    this.#commits = new CommitWatch({ isEligible, nextBytes });
  }

  tick(nowMs: number): void {
    const { raw, readiness } = this.#options;
    this.#stalls.check(readiness.stalls, readiness.timing.agreedMs, nowMs);
    if (nowMs >= this.#leavesUntilMs) this.#stay();
    if (nowMs - this.#roundAtMs < ROUND_MS) return;
    this.#roundAtMs = nowMs;
    const status = raw.status();
    this.snapshots.check(status, nowMs);
    this.#leaveJoint(status);
    this.#far.check(status, nowMs);
    readiness.forgetPeersBut(new Set(status.members.map(({ id }) => id)));
    const peers = allVoters(status.membership).filter((id) => id !== status.id);
    readiness.setVoters(peers);
    if (readiness.timing.decide(peers, nowMs)) readiness.adoptTimeout();
    this.#resignIfStuck(status, nowMs);
  }

  #resignIfStuck(status: Status, nowMs: number): void {
    const { raw, readiness, onStuck, onHandover } = this.#options;
    const stillMs = this.#commits.check(status, readiness.timing.agreedMs, nowMs);
    if (stillMs === undefined) return;
    // Its log is the longest, so it would win the next election too: it waits so that others can campaign.
    readiness.commitsAreStuck(true);
    onHandover("the leader's writes do not reach a quorum");
    raw.stepDown();
    onStuck(stillMs);
  }

  transferLeadership(to: number): boolean {
    const outcome = this.#options.raw.transferLeader(to);
    return outcome === "started" || outcome === "forwarded";
  }

  /**
   * Leader: transfers leadership. The first voter that is asked may not take over, or none was heard just
   * now: the core continues with others (`handOverIfReluctant`). @returns false when there are no others
   */
  leave(nowMs: number): boolean {
    const { raw, readiness } = this.#options;
    const status = raw.status();
    if (status.role !== "leader" || allVoters(status.membership).length === 1) return false;
    const to = successor(status, (peer) => readiness.isEligible(peer));
    if (to !== undefined) raw.transferLeader(to);
    readiness.setLeaving(true);
    this.#leavesUntilMs = nowMs + LEAVE_MS + readiness.slackMs(nowMs);
    return true;
  }

  /** The part of the log that non-voters need. */
  get neededAfter(): number {
    return this.#far.neededAfter;
  }

  logNeeds(): LogNeeds {
    let transfer = Number.MAX_SAFE_INTEGER;
    let slowest = Number.MAX_SAFE_INTEGER;
    for (const { state, pendingSnapshot, match, recentlyActive } of this.#options.raw.status().members) {
      if (state === "snapshot") transfer = Math.min(transfer, pendingSnapshot);
      else if (recentlyActive) slowest = Math.min(slowest, match);
    }
    return { transfer, slowest, far: this.#far.neededAfter };
  }

  /**
   * The core leaves a joint membership when the change is applied, unless a transfer is in progress at that
   * moment; it tries again at its next entry, which may never come.
   */
  #leaveJoint({ membership, transferee, applied, lastIndex }: Status): void {
    if (!membership.autoLeave || transferee !== 0 || applied < lastIndex) return;
    this.#options.raw.proposeConfChange({ transition: "auto", steps: [], context: EMPTY_BYTES });
  }

  /** Call when the role or term changes. */
  reset(): void {
    this.#stalls.reset();
    this.#far.reset();
    this.#commits.reset();
    this.#options.readiness.timing.leaderChanged();
    this.#stay();
  }

  #stay(): void {
    this.#leavesUntilMs = Number.POSITIVE_INFINITY;
    this.#options.readiness.setLeaving(false);
  }
}
