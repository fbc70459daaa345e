// The ports of a Raft node. Log writes are asynchronous; reads are synchronous.
import type { Membership } from "#raft/core/confchange/membership.ts";
import type { Entry } from "#raft/core/entry.ts";
import type { AppliedVoters } from "#raft/core/inputs/applied-voters.ts";
import type { HardState, Snapshot } from "#raft/core/log-storage.ts";
import type { Message } from "#raft/core/message.ts";
import type { ReadState, Role } from "#raft/core/ready.ts";
import type { Acknowledgement } from "./acknowledged-logs.ts";

/** The log prefix that a snapshot or checkpoint replaces, with data that the node stores alongside it. */
export interface LogMark {
  readonly index: number;
  readonly term: number;
  /** Opaque to the log. */
  readonly data: Uint8Array;
}

/** One unit to make durable; its parts take effect in this order. */
export interface LogWork {
  /** A snapshot that the state store holds durably: it replaces the whole log. */
  readonly install?: LogMark;
  readonly hardState?: HardState;
  /** The first may replace an entry of the log, which removes all after it. */
  readonly entries?: readonly Entry[];
  /** The state store is durable up to here. */
  readonly snapshot?: LogMark;
  readonly checkpoint?: number;
  /** Entries up to here are not needed anymore. */
  readonly compactTo?: { readonly index: number; readonly term: number };
}

/** Shows the log as far as it is durable. */
export interface LogPort {
  readonly hardState: HardState;
  readonly firstIndex: number;
  readonly lastIndex: number;
  /** The newest mark that was written. */
  readonly mark: LogMark | undefined;
  /** Bytes asked for and not yet durable. */
  readonly pendingBytes: number;
  /** The log is damaged on disk until it is compacted through this entry. */
  readonly damagedThrough?: number | undefined;

  /** `undefined` when the entry is compacted (but for the last compacted one) or beyond the end. */
  term(index: number): number | undefined;

  /** See `LogStorage.entries`. */
  entries(low: number, high: number, maxBytes: number): readonly Entry[] | undefined;

  /** Approximate disk space of the entries after `index`. */
  bytesAfter(index: number): number;
  /** The lowest index up to which a compaction frees as much disk space as one up to `index`. */
  freesAsMuchAs(index: number): number;

  /** Requests that `work` be made durable after all before it. `done` is never called synchronously. */
  write(work: LogWork, done: () => void): void;

  /** Sends the requests of this turn. */
  flush(): void;
}

/** Content that was pulled whole into a separate directory, verified and durable, but is not in use yet. */
export interface StagedSnapshot {
  readonly snapshot: Snapshot;
  /** Removes it, unless it was installed. */
  discard(): void;
}

/** Fetches the content of snapshots, apart from Raft's messages and on another thread. */
export interface SnapshotPort {
  /**
   * Pulls content from `from` that covers at least entry `atLeast`. `undefined`: it failed, and nothing is
   * left of it. One at a time. `done` is never called synchronously.
   */
  pull(from: number, atLeast: number, done: (staged: StagedSnapshot | undefined) => void): void;

  /** Cancels the pull in progress; its `done` is still called. */
  cancel(): void;
}

/** Applies committed entries. One piece of work after the other; `done` is never called synchronously. */
export interface StateMachinePort {
  /**
   * Applies consecutive entries. Those that an installed snapshot covers by then are skipped. `done` once
   * readers of the state see their effects.
   */
  apply(entries: readonly Entry[], done: () => void): void;

  /** Replaces the state with a staged snapshot, durably and atomically, after earlier work has finished. */
  install(staged: StagedSnapshot, done: () => void): void;

  /** The state may be sent to others: it is whole, and no replay is in progress. */
  readonly isWhole: boolean;

  /** Data that the log stores with a snapshot that replaces it. */
  markData(snapshot: Snapshot): Uint8Array;
}

/** The messages to one peer at the end of a turn. */
export interface PeerBatch {
  readonly messages: readonly Message[];
  readonly note: PeerNote;
}

/** Sends batches to peers: in order as far as it can, without waiting; messages may be lost. */
export interface Transport {
  send(peer: number, batch: PeerBatch): void;
}

export interface NodeRole {
  readonly role: Role;
  readonly term: number;
  /** 0: none known. */
  readonly leader: number;
  /** Why the previous leader's term ended. */
  readonly reason?: string;
  /** That leader did not hand over. */
  readonly isLoss?: boolean;
}

/** For an operator's attention: no correct member sends such messages. */
export interface NodeAlarm {
  readonly kind: "malformed" | "term-jump" | "forged-sender";
  readonly peer: number;
  readonly detail: string;
}

/** Events of the node for its owner. Called in the middle of a turn: must not call back into the node. */
export interface NodeObserver {
  /** Role, term or leader changed: the outcome of earlier reads, transfers and proposals is in doubt. */
  roleChanged(role: NodeRole): void;
  committed(index: number): void;
  /** Entries up to `index` are applied, and this is the membership from there on. */
  applied(index: number, membership: Membership): void;
  /** A read that this node requested may continue once its index is applied. */
  readReady(read: ReadState): void;
  noteHeard(from: number, note: PeerNote): void;
  alarm(alarm: NodeAlarm): void;
  /** It steps down: for `stillMs` no entry was acknowledged, while writes wait and members respond. */
  stuck(stillMs: number): void;
  /** It has been without a leader for long. Called once per outage and state. */
  waiting(wait: ElectionWait): void;
}

export interface ElectionWait {
  /** `log-unconfirmed`: too few peers have reported on its log since it started, so it does not vote. */
  readonly state: "log-unconfirmed" | "no-majority";
  readonly voters: readonly number[];
}

/** How log time relates to the majority's wall clock (docs/decisions/time.md). */
export interface ClockOffset {
  /** How far log time is ahead. */
  readonly ms: number;
  /** The part of `ms` that a correction of the clocks removes, until a log time. */
  readonly undoableMs: number;
  readonly undoableUntilMs: number;
  /** The log time at which a leader last compared the clocks. */
  readonly confirmedAtMs: number;
  /** The total by which wall clocks have advanced log time. Older stored offsets lack this and the rest. */
  readonly skippedMs?: number;
  /** What `skippedMs` was when the clocks last stepped back. */
  readonly doubtfulMs?: number;
  /** The total by which restores have set log time back. Times with different totals are not comparable. */
  readonly rewoundMs?: number;
}

// Status that nodes send with every batch of Raft messages; only the newest counts.
export interface PeerNote {
  /** The election timeout that this node's own disk and event loop require. */
  readonly electionWishMs: number;
  /** The election timeout in use. Followers use their leader's. */
  readonly electionMs: number;
  /** Whether it would be a good leader: unsealed, whole, its disk and request threads not stalled. */
  readonly isEligible: boolean;
  /** Log time: a leader's own current time, otherwise the latest that was heard. */
  readonly logTimeMs: number;
  /** False while it only knows the log time of its own state at the start of the process. */
  readonly isLogTimeWarm: boolean;
  readonly wallMs: number;
  readonly offset?: ClockOffset | undefined;
  /** The level of its disk (storage/disk/disk-space.ts); 0: it has space. */
  readonly diskRoom: number;
  /** It leads, and has not committed an entry of its term yet. */
  readonly opensTerm?: boolean;
  /** Non-voters still need the log after this index. Followers keep what their leader says. */
  readonly neededAfter?: number;
  /** How far each member has acknowledged the log. Absent from batches that only replicate entries. */
  readonly acknowledged?: readonly Acknowledgement[];
  /** Only beside vote requests and their responses. */
  readonly appliedVoters?: AppliedVoters | undefined;
}
