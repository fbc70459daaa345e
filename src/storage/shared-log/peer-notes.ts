// Short messages between members. They show which nodes are alive and could lead, and how far the leader's
// state is, so that standbys poll the store less often. Decisions depend on the store alone.
import { allMembers, type Membership } from "#raft/core/confchange/membership.ts";
import type { Message, MessageOf } from "#raft/core/message.ts";
import type { PeerBatch, Transport } from "#raft/node/ports.ts";
import type { TimeNote } from "../ordered-log.ts";

export interface OwnNote extends TimeNote {
  readonly isEligible: boolean;
  /** This node is stopping, so no other should wait for it. */
  readonly isLeaving: boolean;
  readonly term: number;
  /** On a serving leader, its last visible entry and the number of its lease renewal; otherwise 0. */
  readonly applied: number;
  readonly beat: number;
}

export interface LeaderStatus {
  readonly id: number;
  readonly term: number;
  readonly applied: number;
  readonly beat: number;
  /** When the first note with this renewal arrived. */
  readonly beatAtMs: number;
  readonly atMs: number;
}

interface Heard {
  readonly isEligible: boolean;
  readonly hasLeft: boolean;
  readonly atMs: number;
}

const EVERY_MS = 250;
/** A node that has sent no note for this long is not chosen as successor. */
const ALIVE_MS = 1000;

export class PeerNotes {
  readonly #id: number;
  readonly #transport: Transport;
  readonly #own: () => OwnNote;
  readonly #heard = new Map<number, Heard>();
  #leader: LeaderStatus | undefined;
  #sentAtMs = Number.NEGATIVE_INFINITY;
  /** This node has run without a pause since then. */
  #awakeSinceMs = 0;
  #sent: Pick<OwnNote, "applied" | "beat"> = { applied: 0, beat: 0 };

  constructor(id: number, transport: Transport, own: () => OwnNote) {
    this.#own = own;
    this.#id = id;
    this.#transport = transport;
  }

  isDue(nowMs: number): boolean {
    const { applied, beat } = this.#own();
    return nowMs - this.#sentAtMs >= EVERY_MS || applied > this.#sent.applied || beat > this.#sent.beat;
  }

  send(members: Membership, nowMs: number): void {
    const own = this.#own();
    if (nowMs - this.#sentAtMs >= ALIVE_MS) this.#awakeSinceMs = nowMs;
    this.#sentAtMs = nowMs;
    this.#sent = own;
    const { term, applied, beat } = own;
    const heartbeat = { kind: "heartbeat", from: this.#id, term, commit: applied, round: beat } as const;
    for (const to of allMembers(members)) {
      if (to === this.#id) continue;
      this.sendMessage({ ...heartbeat, to });
      if (own.isLeaving) this.sendMessage({ kind: "timeout-now", from: this.#id, to, term });
    }
  }

  sendMessage(message: Message): void {
    const { logTimeMs, isLogTimeWarm, wallMs, offset, isEligible } = this.#own();
    const note = {
      logTimeMs,
      isLogTimeWarm,
      wallMs,
      offset,
      isEligible,
      electionWishMs: 0,
      electionMs: 0,
      diskRoom: 0,
    };
    this.#transport.send(message.to, { messages: [message], note });
  }

  receive(from: number, { messages, note }: PeerBatch, nowMs: number): void {
    const hasLeft = messages.some(({ kind }) => kind === "timeout-now");
    this.#heard.set(from, { isEligible: note.isEligible, hasLeft, atMs: nowMs });
    for (const message of messages) {
      if (message.kind === "heartbeat") this.#received(message, nowMs);
      else if (message.kind === "read-index-response") {
        const { term, index: commit } = message;
        if (this.#leader?.term === term)
          this.#received({ from, term, commit, round: this.#leader.beat }, nowMs);
      }
    }
  }

  #received(told: Pick<MessageOf<"heartbeat">, "from" | "term" | "commit" | "round">, nowMs: number): void {
    const { from: id, term, commit: applied, round: beat } = told;
    const before = this.#leader;
    if (before !== undefined && term < before.term) return;
    const isSame = before?.id === id && before.term === term;
    if (applied === 0) {
      // The sender does not hold the lease.
      if (isSame) this.#leader = undefined;
      return;
    }
    const isRenewed = !isSame || beat > before.beat;
    this.#leader = {
      id,
      term,
      applied: isSame ? Math.max(applied, before.applied) : applied,
      beat: isRenewed ? beat : before.beat,
      beatAtMs: isRenewed ? nowMs : before.beatAtMs,
      atMs: nowMs,
    };
  }

  /** Whether the member has been silent for long enough to count as down. */
  isSilent(member: number, nowMs: number): boolean {
    const heard = this.#heard.get(member);
    return heard?.hasLeft || nowMs - Math.max(heard?.atMs ?? 0, this.#awakeSinceMs) >= ALIVE_MS;
  }

  /** `undefined`: no recent note from a leader. */
  leader(nowMs: number): LeaderStatus | undefined {
    return this.#leader !== undefined && nowMs - this.#leader.atMs < ALIVE_MS ? this.#leader : undefined;
  }

  /** @param wanted only this member is considered. @returns a member that could lead now; 0: none */
  successor(members: Membership, nowMs: number, wanted?: number): number {
    const able = allMembers(members).filter((member) => {
      if (wanted !== undefined && member !== wanted) return false;
      const heard = this.#heard.get(member);
      return heard?.isEligible === true && nowMs - heard.atMs < ALIVE_MS;
    });
    return able[0] ?? 0;
  }
}
