import type { Entry } from "#raft/core/entry.ts";
import type { HardState } from "#raft/core/log-storage.ts";

/**
 * One unit to make durable; parts take effect in the order below. After a crash a write that was not
 * acknowledged may be present up to any point of that order (a hard state is whole or absent, so are an
 * `install` and its entry), except that the commit index never precedes its entries. Breaking a rule that is
 * marked as an assertion stops the process.
 */
export interface LogWrite {
  /**
   * A snapshot that the state store holds, durably, in place of the log: all entries are deleted, the log
   * continues after `index`, and the checkpoint moves there.
   */
  readonly install?: SnapshotMark;
  /** Term and vote in one record. The term never falls. `commit` is at most the last index then. */
  readonly hardState?: HardState;
  /** Removes this entry and all after it (Raft §5.3, conflict). Above checkpoint and snapshot. */
  readonly truncateFrom?: number;
  /** Ascending without a gap; the first may replace an entry of the log, which removes all after it. */
  readonly entries?: readonly Entry[];
  /** Describes a snapshot of the state up to `index`, which the log holds or held. */
  readonly snapshot?: SnapshotMark;
  /**
   * The state store is durable with everything up to this entry applied: a replay begins after it. It may
   * move back (a rebuilt state store), but not below what is compacted.
   */
  readonly checkpoint?: number;
  /** Entries up to `index`, whose term is `term`, are not needed any more. Not above the checkpoint. */
  readonly compactTo?: { readonly index: number; readonly term: number };
}

/** The prefix of the log that a snapshot replaces. The snapshot's content is stored elsewhere. */
export interface SnapshotMark {
  /** The last entry that the snapshot covers, and its term. */
  readonly index: number;
  readonly term: number;
  /** Opaque to the log, such as the membership; at most `snapshotBytes` of the log's limits. */
  readonly data: Uint8Array;
}
