// Reads that a leader must not serve yet, and the heartbeat rounds that will confirm them (thesis §6.4). A
// read waits for a round that begins after it; a quorum's responses to that round, or any later one, prove
// that no other node was leader when the read came.
import { allVoters, type Membership } from "../confchange/membership.ts";
import { jointCommitted } from "../quorum.ts";

export interface ReadRequest {
  /** The node that asked, perhaps this one. */
  readonly from: number;
  readonly context: number;
  readonly askedInTerm?: number;
}

export interface WaitingRead {
  readonly request: ReadRequest;
  /** The index that must be applied before the read. */
  readonly index: number;
  readonly round: number;
  /** When to ask all members, if the round went only to some. */
  readonly lateAtTick?: number;
}

export class ReadQueue {
  readonly #self: number;
  readonly #limit: number;
  // Never restarts: a round that was used once must not confirm another read.
  #round = 0;
  #acknowledged = new Map<number, number>();
  /** Reads up to this round are covered by a later one that went to all members. */
  #askedAllAfter = 0;
  #fastest: readonly number[] = [];
  #fastestRound = 0;
  #waiting: WaitingRead[] = [];
  #postponed: ReadRequest[] = [];

  constructor(self: number, limit: number) {
    this.#self = self;
    this.#limit = limit;
  }

  get full(): boolean {
    return this.#waiting.length + this.#postponed.length >= this.#limit;
  }

  /** The other voters that completed the last quorum; empty before the term's first. */
  get fastest(): readonly number[] {
    return this.#fastest;
  }

  /** When a waiting read needs a round to all members. */
  get lateAtTick(): number {
    for (const { round, lateAtTick } of this.#waiting)
      if (lateAtTick !== undefined && round > this.#askedAllAfter) return lateAtTick;
    return Number.POSITIVE_INFINITY;
  }

  /** The next round goes to all members. */
  askedAll(): void {
    this.#askedAllAfter = this.#round;
  }

  /** @param round the result of `quorumRound` after a response */
  noteFastest(round: number, membership: Membership): void {
    if (round <= this.#fastestRound) return;
    this.#fastestRound = round;
    this.#fastest = allVoters(membership).filter((id) => (this.#acknowledged.get(id) ?? 0) >= round);
  }

  beginRound(): number {
    return ++this.#round;
  }

  acknowledge(from: number, round: number): void {
    if (round > this.#round) return;
    this.#acknowledged.set(from, Math.max(round, this.#acknowledged.get(from) ?? 0));
  }

  /** The last round that a quorum has acknowledged; the leader's own response is implied. */
  quorumRound(membership: Membership): number {
    const round = jointCommitted(membership, (id) =>
      id === this.#self ? this.#round : this.#acknowledged.get(id),
    );
    return Math.min(round, this.#round);
  }

  wait(read: WaitingRead): void {
    this.#waiting.push(read);
  }

  /** Takes out, in order, the reads that `round` confirms. */
  confirm(round: number): WaitingRead[] {
    let count = 0;
    while (count < this.#waiting.length && (this.#waiting[count]?.round ?? 0) <= round) count++;
    return this.#waiting.splice(0, count);
  }

  /** A read that must wait until the leader knows what is committed. */
  postpone(request: ReadRequest): void {
    this.#postponed.push(request);
  }

  takePostponed(): ReadRequest[] {
    return this.#postponed.splice(0);
  }

  /** Call when the term or role changes. Waiting reads must be requested again. */
  clear(): void {
    this.#acknowledged = new Map();
    this.#fastest = [];
    this.#waiting = [];
    this.#postponed = [];
  }
}
