// Collects a turn's messages by peer, so that each peer gets one batch a turn. A new commit index alone
// causes no batch: it is sent with the next entries, or at the next tick.

import type { AppliedVoters } from "#raft/core/inputs/applied-voters.ts";
import type { Message } from "#raft/core/message.ts";
import type { Acknowledgement } from "./acknowledged-logs.ts";
import type { PeerNote, Transport } from "./ports.ts";

/** Sent with every write, so their batches omit the list of acknowledgements. */
export function isReplication({ kind }: Message): boolean {
  return kind === "append" || kind === "append-response";
}

function isElection({ kind }: Message): boolean {
  return kind === "pre-vote" || kind === "vote" || kind === "pre-vote-response" || kind === "vote-response";
}

export class Outgoing {
  readonly #transport: Transport;
  readonly #note: () => PeerNote;
  readonly #acknowledged: () => readonly Acknowledgement[];
  readonly #voters: () => AppliedVoters | undefined;
  #batches = new Map<number, Message[]>();
  readonly #news = new Map<number, Message>();

  constructor(
    transport: Transport,
    note: () => PeerNote,
    acknowledged: () => readonly Acknowledgement[],
    voters: () => AppliedVoters | undefined,
  ) {
    this.#voters = voters;
    this.#transport = transport;
    this.#note = note;
    this.#acknowledged = acknowledged;
  }

  /** A message waits for the next tick. */
  get hasNews(): boolean {
    return this.#news.size > 0;
  }

  add(message: Message): void {
    if (message.kind === "append") {
      // An append that follows carries everything that an earlier message without entries said.
      this.#news.delete(message.to);
      if (message.entries.length === 0) {
        this.#news.set(message.to, message);
        return;
      }
    }
    this.#put(message);
  }

  tick(): void {
    for (const message of this.#news.values()) this.#put(message);
    this.#news.clear();
  }

  flush(): void {
    if (this.#batches.size === 0) return;
    const batches = this.#batches;
    this.#batches = new Map();
    const note = this.#note();
    let whole: PeerNote | undefined;
    for (const [peer, messages] of batches) {
      if (messages.every(isReplication)) {
        this.#transport.send(peer, { messages, note });
        continue;
      }
      whole ??= { ...note, acknowledged: this.#acknowledged() };
      const told = messages.some(isElection) ? { ...whole, appliedVoters: this.#voters() } : whole;
      this.#transport.send(peer, { messages, note: told });
    }
  }

  #put(message: Message): void {
    const batch = this.#batches.get(message.to);
    if (batch === undefined) this.#batches.set(message.to, [message]);
    else batch.push(message);
  }
}
