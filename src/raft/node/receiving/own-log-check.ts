// A data directory restored from an older copy silently lacks entries and votes that others rely on. So a
// starting node participates only after enough peers to form a majority with it have reported how far it had
// acknowledged the log.
import { allVoters, type Voters } from "#raft/core/confchange/membership.ts";
import type { AppliedVoters } from "#raft/core/inputs/applied-voters.ts";
import type { Message } from "#raft/core/message.ts";
import { LostEntriesError } from "#raft/core/raft-log.ts";
import type { RawNode } from "#raft/core/raw-node.ts";
import { type Acknowledgement, isBehind } from "../acknowledged-logs.ts";
import { isReplication } from "../outgoing.ts";
import type { PeerBatch } from "../ports.ts";

export class OwnLogCheck {
  readonly #raw: Pick<RawNode, "status">;
  readonly #atStart: Voters;
  /** The latest voters that this node or a peer has applied: some of those at the start may have left. */
  #newest: Voters & { readonly index: number };
  #isPassed: boolean;
  /**
   * The latest term in which this log may have been acknowledged. The node's current term would hide a loss
   * once any peer has named a later one.
   */
  #logTerm: number;
  readonly #heard = new Set<number>();
  #hasHeardLeader = false;
  #askedAtMs = Number.NEGATIVE_INFINITY;

  /** @param membership with which the node starts */
  constructor(raw: Pick<RawNode, "status">, membership: Voters) {
    this.#raw = raw;
    this.#logTerm = raw.status().term;
    this.#atStart = membership;
    this.#newest = { ...membership, index: 0 };
    this.#isPassed = peersNeeded(membership) === 0;
  }

  /** Enough others have been heard: the node may vote, and acknowledge entries. */
  get isPassed(): boolean {
    return this.#isPassed;
  }

  /** The voters whose reports it waits for, and this node if it is one. */
  get voters(): readonly number[] {
    return allVoters(this.#newest);
  }

  /** @returns whether to handle the messages @throws LostEntriesError if acknowledged entries are lost */
  hear(from: number, batch: PeerBatch): boolean {
    const { id, role, term, vote } = this.#raw.status();
    // It was elected alone, so it has become the only voter. Members with a higher term send it no report.
    this.#isPassed ||= role === "leader";
    // It may have led, and a leader acknowledges its own log.
    if (vote === id) this.#logTerm = term;
    // Pure replication batches omit the acknowledgements. Older versions send none at all.
    if (!batch.messages.every(isReplication)) this.#hearReport(from, batch);
    if (!this.#isPassed) return false;
    for (const message of batch.messages)
      if (message.kind === "append" || message.kind === "snapshot")
        this.#logTerm = Math.max(this.#logTerm, message.term);
    return true;
  }

  #hearReport(from: number, { messages, note }: PeerBatch): void {
    this.#compare(note.acknowledged ?? []);
    if (this.isPassed) return;
    this.#heard.add(from);
    this.#hasHeardLeader ||= messages.some(({ kind }) => kind === "heartbeat");
    this.#noteVoters(note.appliedVoters);
    // A grown cluster does not raise the number: this node may be unable to reach the new voters yet.
    this.#isPassed = this.#heard.size >= Math.min(peersNeeded(this.#atStart), peersNeeded(this.#newest));
  }

  /** Messages that prompt peers to report, if due: term 1 pre-vote requests, which every version rejects. */
  questions(nowMs: number, everyMs: number): readonly Message[] {
    if (this.isPassed || nowMs - this.#askedAtMs < everyMs) return [];
    this.#noteVoters(undefined);
    const { id, role, membership } = this.#raw.status();
    // A candidate sends requests anyway, and the rejections would count against its campaign. But peers that
    // have a leader ignore those requests.
    const reporting = role !== "follower" && !this.#hasHeardLeader ? allVoters(membership) : [];
    // A leader that this node does not know as a voter names the new voters only when it is asked.
    const peers = new Set([...this.voters, ...this.#heard]);
    const asked = [...peers].filter((peer) => peer !== id && !reporting.includes(peer));
    if (asked.length > 0) this.#askedAtMs = nowMs;
    const request = {
      kind: "pre-vote",
      from: id,
      term: 1,
      lastIndex: 0,
      lastTerm: 0,
      transfer: false,
    } as const;
    return asked.map((to) => ({ ...request, to }));
  }

  #noteVoters(ofPeer: AppliedVoters | undefined): void {
    const { applied, membership } = this.#raw.status();
    if (applied > this.#newest.index) this.#newest = { ...membership, index: applied };
    if (ofPeer && ofPeer.index > this.#newest.index) this.#newest = ofPeer;
  }

  #compare(acknowledged: readonly Acknowledgement[]): void {
    if (acknowledged.length === 0) return;
    const { id, lastIndex } = this.#raw.status();
    const term = this.#logTerm;
    const own = acknowledged.find(({ member }) => member === id);
    if (own !== undefined && isBehind({ term, index: lastIndex }, own))
      throw new LostEntriesError(own.index, lastIndex, own.term > term);
  }
}

function peersNeeded({ voters, votersOutgoing }: Voters): number {
  // Its data may be a copy from before its first snapshot, which only its leader can tell it.
  if (voters.length === 0) return 1;
  return Math.floor(Math.max(voters.length, votersOutgoing.length) / 2);
}
