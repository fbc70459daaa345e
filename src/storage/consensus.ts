// The port between the core and consensus. Log entries are unconditional: the leader checks conditions
// (`checks`) when it accepts a proposal, against applied state plus its own pending writes.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Write } from "./kv-store.ts";

/** The caller read `key` at `version` (0: it was absent); its proposal is valid only while that is so. */
export interface Check {
  key: string;
  version: number;
}

/** As `extraBytes`: the most that the log allows. */
export const MAX_EXTRA_BYTES = Number.POSITIVE_INFINITY;

export interface Proposal {
  /** Seal epoch under which the values were encrypted. An older epoch is rejected. */
  epoch: number;
  checks: readonly Check[];
  writes: readonly Write[];
  /** Events for subscribers, sent once it is applied. */
  events?: Uint8Array | undefined;
  /** The encrypted request note (entry-payload.ts). */
  request?: Uint8Array | undefined;
  /** For the standby that forwarded the request (shared/receipts.ts). */
  receipt?: Uint8Array | undefined;
  /** The only term in which it may be appended. Absent: any. */
  term?: number | undefined;
  /** The same for all attempts of a request: after a conflict, or at a new leader. */
  id: ProposalId;
  /** Allowed beyond `max_entry_size`, for existing records that a small request has to rewrite. */
  extraBytes?: number | undefined;
}

export type Outcome =
  /** Applied on this node; every write carries `version`. */
  | { kind: "committed"; version: number }
  /** Not executed: `key` is no longer at the version that was read. Read again and retry. */
  | { kind: "conflict"; key: string }
  /** Not executed. */
  | { kind: "not-leader" }
  /** Not executed: queues are full, or the barrier was sealed meanwhile. */
  | { kind: "busy"; reason: string }
  /** May or may not be executed, now or later. */
  | { kind: "unknown"; reason: string };

export interface Consensus {
  /** Resolves when the outcome is known. Never rejects because of the state of the cluster. */
  propose(proposal: Proposal): Promise<Outcome>;

  /**
   * Reads made after this resolves see every write acknowledged before it was called (ReadIndex, Raft thesis
   * §6.4). `false`: this node cannot promise that now.
   */
  readGate(): MaybePromise<boolean>;

  /**
   * The same on a follower, which waits until it has caught up with the leader. `false`: forward the read.
   */
  followerGate(): MaybePromise<boolean>;
}

/** Identifies a proposal for as long as its outcome may matter. */
export interface ProposalId {
  /** 53 random bits that identify the proposing request thread and its process. */
  origin: number;
  /** Counter of that thread's requests. */
  sequence: number;
  /** No attempt was executed before this log time. If it predates the recent IDs, the outcome is unknown. */
  sentAtMs: number;
}

export function proposalName({ origin, sequence }: Omit<ProposalId, "sentAtMs">): string {
  return `${origin}/${sequence}`;
}
