// Fast failover: a killed process resets its connections and refuses new ones, and a leader that was removed
// leads no more, so the others need not wait for the timeout. Safe, because timers decide only over liveness.
import { allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { RawNode } from "#raft/core/raw-node.ts";

export interface LeaderLossOptions {
  readonly raw: RawNode;
  /** A generous estimate of the duration of an election. */
  readonly turnMs: () => number;
  readonly isFit: () => boolean;
}

/**
 * With one of three nodes gone, two that campaign at the same time each vote for themselves, and neither can
 * win. So the remaining voters take turns, in an order that all know. Each round is longer than the one
 * before, since an election may take long on a busy machine. After some rounds the random timeouts take over,
 * because a fixed order can fail forever.
 */
const ROUNDS = 5;

interface Turns {
  /** Position among the remaining voters. */
  readonly place: number;
  readonly places: number;
  round: number;
  dueMs: number;
  /** The state at this node's last turn. */
  term: number;
}

export class LeaderLoss {
  readonly #options: LeaderLossOptions;
  #turns: Turns | undefined;
  #membership: Membership;
  /** The leader that the last change of the membership has removed, until there is another; 0: none. */
  #removed = 0;

  /** @param membership the one in force */
  constructor(options: LeaderLossOptions, membership: Membership) {
    this.#options = options;
    this.#membership = membership;
  }

  /** The leader is gone, and no other is known yet. */
  get isPending(): boolean {
    return this.#turns !== undefined || this.#removed !== 0;
  }

  /** Entries were applied: `membership` is in force. */
  applied(membership: Membership): void {
    const before = this.#membership;
    if (membership === before) return;
    this.#membership = membership;
    const { leader } = this.#options.raw.status();
    if (allVoters(before).includes(leader) && !allVoters(membership).includes(leader)) this.#removed = leader;
  }

  connectionLost(peer: number, nowMs: number): void {
    const { raw, turnMs } = this.#options;
    const { id, role, leader, term, membership } = raw.status();
    if (role !== "follower" || peer !== leader || !raw.forgetLeader()) return;
    const left = allVoters(membership).filter((voter) => voter !== peer);
    const place = left.indexOf(id);
    const dueMs = nowMs + place * turnMs();
    this.#turns = place < 0 ? undefined : { place, places: left.length, round: 1, dueMs, term };
  }

  tick(nowMs: number): void {
    if (this.#removed !== 0) this.#forgetRemoved(nowMs);
    const turns = this.#turns;
    if (turns === undefined || nowMs < turns.dueMs) return;
    const { raw, turnMs, isFit } = this.#options;
    const { leader, term } = raw.status();
    if (leader !== 0 || turns.round > ROUNDS) {
      this.#turns = undefined;
      return;
    }
    // Any election that has started since gets a round undisturbed. A reluctant node skips its turn.
    if (term === turns.term && isFit()) raw.campaign();
    turns.term = term;
    turns.dueMs = nowMs + (turns.places * turns.round + turns.place) * turnMs();
    turns.round++;
  }

  /** The removed leader's last messages may arrive after the change. */
  #forgetRemoved(nowMs: number): void {
    const { role, leader } = this.#options.raw.status();
    if (leader === this.#removed && role === "follower") this.connectionLost(leader, nowMs);
    else if (leader !== 0) this.#removed = 0;
  }
}
