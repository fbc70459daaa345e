import type { EntryKind } from "#raft/core/entry.ts";
import type { HardState } from "#raft/core/log-storage.ts";
import type { SnapshotMark } from "../log-write.ts";

/** Kinds of items in a record. Numbers are on disk: never reuse one. */
export const ITEM = {
  /** First in every segment: the state that older segments would give, so that those can be deleted. */
  start: 1,
  install: 2,
  hardState: 3,
  truncate: 4,
  entry: 5,
  snapshot: 6,
  checkpoint: 7,
  compact: 8,
} as const;

// kind(1) entryKind(1) reserved(2) length(4), then `length` bytes
export const ITEM_HEADER_BYTES = 8;

/** index(8) term(8), then the entry's data */
export const ENTRY_OVERHEAD_BYTES = ITEM_HEADER_BYTES + 16;

export const ENTRY_KINDS = ["data", "conf-change"] as const;

/** An entry within a record: refers to its data without copying. */
export interface EntryHead {
  readonly index: number;
  readonly term: number;
  readonly kind: EntryKind;
  /** Offset of the data from the record's first byte. */
  readonly dataOffset: number;
  readonly dataBytes: number;
}

export interface LogStart {
  readonly last: { readonly index: number; readonly term: number };
  readonly compacted: { readonly index: number; readonly term: number };
  readonly checkpoint: number;
  readonly hardState: HardState;
}

/** Receives a record's items in order. Bytes share memory with the record. */
export interface ItemVisitor {
  onStart(start: LogStart): void;
  onInstall(mark: SnapshotMark): void;
  onHardState(state: HardState): void;
  onTruncate(fromIndex: number): void;
  onEntry(entry: EntryHead): void;
  onSnapshot(mark: SnapshotMark): void;
  onCheckpoint(index: number): void;
  onCompact(index: number, term: number): void;
}
