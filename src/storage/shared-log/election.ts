// Before a node starts to lead, the live members report whether they have more entries than it found in the
// store. If so, the store has lost entries, and the member that still has them leads instead.
import type { Logger } from "#lib/base/logger.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import type { Message, MessageOf } from "#raft/core/message.ts";
import type { CommittedEntries } from "./committed-entries.ts";
import type { PeerNotes } from "./peer-notes.ts";
import type { StoreAccess } from "./store-access.ts";

export interface ElectionOptions {
  readonly id: number;
  readonly entries: CommittedEntries;
  readonly notes: PeerNotes;
  /** Another node has the lease, in this term. */
  readonly replaced: (term: number) => void;
  /** Whether this node could write its state to the store. */
  readonly isWhole: () => boolean;
  readonly access: StoreAccess;
  readonly pause: (ms: number) => Promise<void>;
  readonly logger: Logger;
}

const RESPONSE_MS = 300;
/** A member that is ahead but fails to lead this many times is assumed unable to reach the store. */
const MAX_REJECTIONS = 20;

export class Election {
  readonly #options: ElectionOptions;
  #wonTerm = 0;
  #asked:
    | { readonly term: number; readonly from: Set<number>; readonly end: (ahead: number) => void }
    | undefined;
  /** Counted since this node's last entry changed. */
  #rejected = { index: 0, times: 0 };

  constructor(options: ElectionOptions) {
    this.#options = options;
  }

  /** Whether no member has entries that the store lacks, so that they may be abandoned in this `term`. */
  isWon(term: number | undefined): boolean {
    return this.#wonTerm === term;
  }

  /** Asks the others, when this node has read the log. @returns the member that must lead instead; 0: none */
  async hold(term: number): Promise<number> {
    const { id, access, entries, notes, pause, logger } = this.#options;
    const sinceMs = access.nowMs();
    const { committed: lastIndex, term: lastTerm } = entries;
    const others = allMembers(entries.members).filter((member) => member !== id);
    const from = new Set(others.filter((member) => !notes.isSilent(member, sinceMs)));
    const { promise, resolve: end } = Promise.withResolvers<number>();
    this.#asked = { term, from, end };
    for (const to of others)
      notes.sendMessage({ kind: "vote", from: id, to, term, lastIndex, lastTerm, transfer: false });
    if (from.size === 0) end(0);
    else void pause(RESPONSE_MS).then(() => end(0));
    const ahead = await promise;
    // This process was paused, and has not read the responses yet.
    if (ahead === 0 && access.nowMs() - sinceMs > 2 * RESPONSE_MS) return this.hold(term);
    const times = this.#rejected.index === lastIndex ? this.#rejected.times : 0;
    if (ahead !== 0 && times < MAX_REJECTIONS) {
      this.#rejected = { index: lastIndex, times: times + 1 };
      logger.warn("the shared store has lost entries that another node has: it will lead", { node: ahead });
      return ahead;
    }
    this.#wonTerm = term;
    return 0;
  }

  receive(message: Message): void {
    if (message.kind === "vote") this.#respond(message);
    if (message.kind !== "vote-response" || message.term !== this.#asked?.term) return;
    const { from, end } = this.#asked;
    from.delete(message.from);
    if (message.rejected) end(message.from);
    else if (from.size === 0) end(0);
  }

  #respond({ from: to, term, lastIndex, lastTerm }: MessageOf<"vote">): void {
    const { id: from, entries, notes, replaced, isWhole } = this.#options;
    replaced(term);
    const hasMore = entries.term > lastTerm || (entries.term === lastTerm && entries.committed > lastIndex);
    notes.sendMessage({ kind: "vote-response", from, to, term, rejected: hasMore && isWhole() });
  }
}
