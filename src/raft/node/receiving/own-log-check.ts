// A data directory restored from an older copy silently lacks entries and votes that others rely on. So a
// starting node participates only after enough peers to form a majority with it have reported how far it had
// acknowledged the log.
import { allVoters, type Membership } from "#raft/core/confchange/membership.ts";
import type { Message } from "#raft/core/message.ts";
import { LostEntriesError } from "#raft/core/raft-log.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import { type Acknowledgement, isBehind } from "../acknowledged-logs.ts";
import { isReplication } from "../outgoing.ts";
import type { PeerBatch } from "../ports.ts";

export class OwnLogCheck {
  readonly #raw: Pick<RawNode, "status">;
  readonly #voters: readonly number[];
  /** How many others must be heard. */
  readonly #needed: number;
  readonly #heard = new Set<number>();
  #hasHeardLeader = false;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /** @param membership with which the node starts */
  constructor(raw: Pick<RawNode, "status">, membership: Membership) {
    this.#raw = raw;
    this.#voters = allVoters(membership);
    this.#needed = Math.floor(Math.max(membership.voters.length, membership.votersOutgoing.length) / 2);
  }

  /** Enough others have been heard: the node may vote, and acknowledge entries. */
  get isPassed(): boolean {
    return this.#heard.size >= this.#needed;
  }

  /** @returns whether to handle the messages @throws LostEntriesError if acknowledged entries are lost */
  hear(from: number, { messages, note }: PeerBatch): boolean {
    // Pure replication batches omit the acknowledgements. Older versions send none at all.
    if (!messages.every(isReplication)) {
      this.#compare(note.acknowledged ?? []);
      if (this.isPassed) return true;
      this.#heard.add(from);
      this.#hasHeardLeader ||= messages.some(({ kind }) => kind === "heartbeat");
    }
    return this.isPassed;
  }

  /** Messages that prompt peers to report, if due: term 1 pre-vote requests, which every version rejects. */
  questions(nowMs: number, everyMs: number): readonly Message[] {
    const { id, role } = this.#raw.status();
    // A candidate sends requests anyway, and the rejections would count against its campaign. But peers that
    // have a leader ignore those requests.
    const getsReports = role !== "follower" && !this.#hasHeardLeader;
    if (this.isPassed || getsReports || nowMs - this.#askedAtMs < everyMs) return [];
    this.#askedAtMs = nowMs;
    const request = {
      kind: "pre-vote",
      from: id,
      term: 1,
      lastIndex: 0,
      lastTerm: 0,
      transfer: false,
    } as const;
    return this.#voters.filter((voter) => voter !== id).map((to) => ({ ...request, to }));
  }

  #compare(acknowledged: readonly Acknowledgement[]): void {
    if (acknowledged.length === 0) return;
    const { id, term, lastIndex } = this.#raw.status();
    const own = acknowledged.find(({ member }) => member === id);
    if (own !== undefined && isBehind({ term, index: lastIndex }, own))
      throw new LostEntriesError(own.index, lastIndex, own.term > term);
  }
}
