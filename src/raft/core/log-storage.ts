// The core's interface to durable storage: read-only and synchronous. It writes through `Ready` alone.
import type { Membership } from "./confchange/membership.ts";
import type { Entry } from "./entry.ts";

/**
 * Shows the log as far as it is durable. Entries before `firstIndex` are compacted, except that the term of
 * `firstIndex - 1` stays known. `lastIndex` is `firstIndex - 1` while the log is empty.
 */
export interface LogStorage {
  /** Read once, at the start. `membership` is that after the last applied entry (`RaftOptions.applied`). */
  initialState(): { readonly hardState: HardState; readonly membership: Membership };
  firstIndex(): number;
  lastIndex(): number;
  /** `undefined` when the entry is compacted or beyond the end. */
  term(index: number): number | undefined;
  /**
   * Entries from `low` up to but without `high`, as many as fit into `maxBytes` (of `entryBytes`) but at
   * least one. `undefined` when `low` is compacted. Never asked beyond `lastIndex() + 1`. The core keeps it.
   */
  entries(low: number, high: number, maxBytes: number): readonly Entry[] | undefined;
  /** The newest snapshot; `undefined` if none is available yet (the core retries). */
  snapshot(): Snapshot | undefined;
}

// The state that a node must never forget (Raft paper figure 2): without its vote it could vote twice.
export interface HardState {
  readonly term: number;
  /** The node that received this node's vote in `term`; 0 for none. */
  readonly vote: number;
  /** The highest index known to be committed. Can be older on disk than in memory: a quorum tells it. */
  readonly commit: number;
}

export const EMPTY_HARD_STATE: HardState = Object.freeze({ term: 0, vote: 0, commit: 0 });

export function isEmptyHardState(state: HardState): boolean {
  return state.term === 0 && state.vote === 0 && state.commit === 0;
}

export function sameHardState(a: HardState, b: HardState): boolean {
  return a.term === b.term && a.vote === b.vote && a.commit === b.commit;
}

// A snapshot as Raft sees it: the log prefix that it replaces. Its content is transferred separately.
export interface Snapshot {
  /** The last entry that the snapshot covers. */
  readonly index: number;
  /** That entry's term. */
  readonly term: number;
  /** The membership once that entry was applied. */
  readonly membership: Membership;
}
