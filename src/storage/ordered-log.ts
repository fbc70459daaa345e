// The port between a node and the component that orders its log.
//
// A cluster is a log of entries and the state that follows from them. Raft decides the order among the nodes
// (`raft/raft-log.ts`); with a shared store, conditional writes decide it (`shared-log/shared-log.ts`).
// Proposal checks, log time, reads, the state and its checkpoints (`replicated/replicated-node.ts`) depend
// only on this port.
//
// A log guarantees:
//
// - Order. Entries have consecutive indexes. The entry at an index is the same on every node, permanently.
// - Terms. Each leader has a term above all earlier ones, and its entries carry it. Its first entry has no
//   data; once that is applied, so is everything that any earlier leader committed.
// - Outcomes. An appended entry is applied at its index with its term, or never: when another one is applied
//   there, it was not executed and never will be.
// - Reads. A read is confirmed with an index at which the state holds all that was committed anywhere when it
//   was requested. So a leader that was replaced without knowing it confirms none.
// - Time. Before a node leads, it has received the latest log time of all earlier leaders from the notes of
//   other nodes.
//
// Both sides run on one thread, in turns of its event loop: inputs are method calls, and `work` completes the
// turn. A callback (`done`) is never called synchronously. A `LogUser` method may read the log's fields, but
// must not call its methods.
import type { ConfChange } from "#raft/core/confchange/conf-change.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { ClockOffset } from "#raft/node/ports.ts";

export interface OrderedLog {
  /** The role that was last reported to the user. */
  readonly role: LogRole;
  readonly committed: number;
  readonly applied: number;
  /** The members after the last applied entry. */
  readonly membership: Membership;
  /** Appended bytes that are not stored yet. If there are too many, the node accepts no more proposals. */
  readonly pendingBytes: number;
  /** The time from the last call of `tick` to the next. Each `work` may change it. */
  readonly nextTickMs: number;

  /** Starts the log after the last entry of the state. */
  start(): void;

  /** To be called after `nextTickMs`, once waiting messages were received. */
  tick(): void;

  /** Carries out what follows from the inputs of this turn. */
  work(): void;

  /** On a leader: appends one entry per element, together or not at all. */
  propose(batch: readonly Uint8Array[]): AppendOutcome;

  /** As `propose`, one entry that changes the members. `change.context` is its data for the state. */
  proposeMembership(change: ConfChange): AppendOutcome;

  /** The result arrives through `LogUser.readReady`, or never if the role changes first. */
  readIndex(): ReadRequest;

  /**
   * On a leader: transfers leadership to `to`, or to the best candidate. @returns whether a transfer began
   */
  transferLeadership(to?: number): boolean;

  /** This node should lead only if no other one will, for example while it is sealed or unverified. */
  setReluctant(isReluctant: boolean): void;

  /** The request threads cannot serve requests, so another node should lead. */
  setRequestsStalled(isStalled: boolean, reason?: string): void;

  readonly checkpoints: LogCheckpoints;
}

/** Checkpoints: the entry after which a restart replays the log. */
export interface LogCheckpoints {
  /** The last checkpoint that was recorded; 0: none. */
  readonly last: number;
  /** The disk is nearly full, and a checkpoint would now return space to it. */
  readonly canFreeSpace: boolean;
  /** A checkpoint would now remove a damaged part of the log. */
  readonly canDiscardDamage?: boolean;

  /** The applied end of the log as it is now; `undefined` while there is nothing to record. */
  position(): LogPosition | undefined;

  /** Roughly the size of the entries after `index`. */
  bytesAfter(index: number): number;

  /**
   * The state is durable up to `position`: records that for the next start, and removes entries that no node
   * needs any more.
   * @param isClean nothing was applied since, and nothing will be: the next start need not check the state
   */
  record(position: LogPosition, isClean: boolean, done: () => void): void;

  /** Calls back when all earlier records are durable. */
  settle(done: () => void): void;
}

export interface LogPosition {
  readonly index: number;
  readonly term: number;
  /** The members after the entry at `index`. */
  readonly membership: Membership;
}

export interface LogRole {
  readonly role: "follower" | "pre-candidate" | "candidate" | "leader";
  readonly term: number;
  /** 0: none known. */
  readonly leader: number;
  /** Why the previous leader's term ended. */
  readonly reason?: string;
  /** That leader did not hand over. */
  readonly isLoss?: boolean;
}

export type AppendOutcome =
  | {
      readonly kind: "appended";
      readonly term: number;
      readonly firstIndex: number;
      readonly lastIndex: number;
    }
  /**
   * `uncommitted-limit`: too many entries are waiting. `change-refused`: `detail` says why the membership
   * cannot change now. Any other reason: this node does not lead.
   */
  | { readonly kind: "dropped"; readonly reason: string; readonly detail?: string }
  | { readonly kind: "forwarded" };

export type ReadRequest =
  { readonly kind: "pending"; readonly context: number } | { readonly kind: "dropped" };

/** The rest of the node, as the log calls it. */
export interface LogUser {
  /** The state can be served and sent to others: it is whole, and no replay is under way. */
  readonly isWhole: boolean;

  /** Role, term or leader changed: outcomes of earlier proposals and reads are in doubt. */
  roleChanged(role: LogRole): void;

  committed(index: number): void;

  /** Applies consecutive entries. Those that the state has are skipped. `done` once readers see them. */
  apply(entries: readonly Entry[], done: () => void): void;

  /** Entries up to `index` are applied, and these are the members from there on. */
  applied(index: number, membership: Membership): void;

  /**
   * Replaces the state, durably and atomically, with one that was fetched because the log no longer has the
   * next entries. Work requested earlier finishes first.
   */
  install(staged: StagedState, done: () => void): void;

  /** A read may continue once `index` is applied. */
  readReady(read: { readonly context: number; readonly index: number }): void;

  /** For the other nodes; only the newest note counts. */
  timeNote(): TimeNote;
  timeNoteReceived(from: number, note: TimeNote): void;
}

/** A verified, durable state in a separate directory that is not in use yet. */
export interface StagedState {
  readonly snapshot: LogPosition;
  /** Removes it, unless it was installed. */
  discard(): void;
}

export interface TimeNote {
  /** Log time: a leader's own current time, otherwise the latest that was heard. */
  readonly logTimeMs: number;
  /** False while the node only knows the log time of its own state at the start of the process. */
  readonly isLogTimeWarm: boolean;
  /** 0: the note comes from a record, and not from a member. */
  readonly wallMs: number;
  readonly offset?: ClockOffset | undefined;
}
