// The log's state in memory: built from its records one by one, by the writer as it writes, by recovery as it
// reads, and by a reader on another thread as it is told of new records. All three use the same rules.
import { assert } from "#lib/base/assert.ts";
import { EMPTY_HARD_STATE, type HardState } from "#raft/core/log-storage.ts";
import {
  EntryIndex,
  type EntryIndexDump,
  type EntryLocation,
  TermRuns,
  type TermRunsDump,
} from "./entry-index.ts";
import type { EntryHead, ItemVisitor, LogStart } from "./format/items.ts";
import { offsetAt, segmentAt, segmentName } from "./format/layout.ts";
import { visitItems } from "./format/visit-items.ts";
import type { SnapshotMark } from "./log-write.ts";

/** A state as plain values that can be sent to another thread. */
export interface LogStateDump {
  readonly start: LogStart;
  readonly commitLimit: number;
  readonly snapshot: SnapshotMark | undefined;
  readonly index: EntryIndexDump;
  readonly terms: TermRunsDump;
}

const NOTHING = { index: 0, term: 0 };

export class LogState implements ItemVisitor {
  #hardState: HardState = EMPTY_HARD_STATE;
  /** The previous commit index, while the written one lies beyond the log and no entry has followed it. */
  #commitLimit = Number.POSITIVE_INFINITY;
  #compacted = NOTHING;
  #checkpoint = 0;
  #snapshot: SnapshotMark | undefined;
  #index = new EntryIndex(1);
  #terms = new TermRuns(0, 0);
  #hasStarted = false;
  /** The record that `apply` is going through. */
  #record = { recordPosition: 0, recordBytes: 0 };

  static load(dump: LogStateDump): LogState {
    const state = new LogState();
    state.#adopt(dump.start);
    state.#commitLimit = dump.commitLimit;
    state.#snapshot = dump.snapshot;
    state.#index = EntryIndex.load(dump.index);
    state.#terms = TermRuns.load(dump.terms);
    return state;
  }

  dump(): LogStateDump {
    return {
      start: this.asStart(),
      commitLimit: this.#commitLimit,
      snapshot: this.#snapshot,
      index: this.#index.dump(),
      terms: this.#terms.dump(),
    };
  }

  /** Adds the sealed record at `position`. @throws InvariantError when it breaks a rule of the log */
  apply(record: Uint8Array, position: number): void {
    this.#record = { recordPosition: position, recordBytes: record.length };
    visitItems(record, { file: segmentName(segmentAt(position)), offset: offsetAt(position) }, this);
  }

  get firstIndex(): number {
    return this.#compacted.index + 1;
  }

  get lastIndex(): number {
    return this.#index.last;
  }

  get lastTerm(): number {
    return this.lastIndex === this.#compacted.index
      ? this.#compacted.term
      : this.#terms.termAt(this.lastIndex);
  }

  /** `undefined` when the entry is compacted (but for the last compacted one) or beyond the end. */
  term(index: number): number | undefined {
    if (index === this.#compacted.index) return this.#compacted.term;
    return index >= this.firstIndex && index <= this.lastIndex ? this.#terms.termAt(index) : undefined;
  }

  locate(index: number): EntryLocation | undefined {
    return this.#index.locate(index);
  }

  /**
   * `commit` is reconciled with the log: everything a checkpoint covers is committed. An older log may
   * have a commit index before its entries, so it is cut back to those that have survived.
   */
  get hardState(): HardState {
    const { term, vote, commit } = this.#hardState;
    const known = Math.max(Math.min(commit, this.#commitLimit), this.#checkpoint);
    return { term, vote, commit: Math.min(known, this.lastIndex) };
  }

  /** As it was written; see `hardState`. */
  get writtenCommit(): number {
    return this.#hardState.commit;
  }

  /** The state store is durable up to here. */
  get checkpoint(): number {
    return this.#checkpoint;
  }

  /** The newest deleted entry, and its term. */
  get compacted(): { readonly index: number; readonly term: number } {
    return this.#compacted;
  }

  get snapshot(): SnapshotMark | undefined {
    return this.#snapshot;
  }

  /** False while entries after the compacted ones have not been seen: their segments are missing. */
  get isComplete(): boolean {
    return this.#index.first <= this.firstIndex;
  }

  /** The oldest segment with an entry that is still needed; `current` when there is none. */
  oldestSegment(current: number): number {
    const location = this.#index.locate(this.#index.first);
    return location === undefined ? current : segmentAt(location.recordPosition);
  }

  /**
   * The first record of a new segment, so that older segments can be deleted. The snapshot's mark follows as
   * a separate item.
   */
  asStart(): LogStart {
    const last = { index: this.lastIndex, term: this.lastTerm };
    return { last, compacted: this.#compacted, checkpoint: this.#checkpoint, hardState: this.#hardState };
  }

  // The fields below are set by `apply`.

  onStart(start: LogStart): void {
    if (!this.#hasStarted) this.#adopt(start);
    const { last, ...rest } = this.asStart();
    const { last: startLast, ...startRest } = start;
    const same = last.index === startLast.index && JSON.stringify(rest) === JSON.stringify(startRest);
    assert(same, "a segment does not start from what the segment before it ended with");
    if (this.#index.last < this.#index.first) this.#terms = new TermRuns(startLast.index, startLast.term);
  }

  onInstall(mark: SnapshotMark): void {
    assert(mark.index >= this.#compacted.index, "a snapshot older than the log is installed");
    this.#index = new EntryIndex(mark.index + 1);
    this.#terms = new TermRuns(mark.index, mark.term);
    this.#compacted = { index: mark.index, term: mark.term };
    this.#checkpoint = mark.index;
    this.#snapshot = copyOf(mark);
  }

  onHardState(state: HardState): void {
    const { term, vote } = this.#hardState;
    assert(state.term >= term, "the term falls");
    const votesTwice = state.term === term && vote !== 0 && state.vote !== vote;
    assert(!votesTwice, "the vote of a term changes");
    this.#commitLimit = state.commit > this.lastIndex ? this.hardState.commit : Number.POSITIVE_INFINITY;
    this.#hardState = state;
  }

  onTruncate(fromIndex: number): void {
    assert(fromIndex > this.#checkpoint, "the log is truncated at or below its checkpoint");
    assert(fromIndex > (this.#snapshot?.index ?? 0), "the log is truncated at or below its snapshot");
    if (fromIndex >= this.#index.first) {
      this.#index.truncateFrom(fromIndex);
      this.#terms.truncateFrom(fromIndex);
      return;
    }
    // Only while reading a log whose oldest segments are deleted: a later record says that the entries in
    // between are compacted.
    this.#index = new EntryIndex(fromIndex);
    this.#terms = new TermRuns(fromIndex - 1, 0);
  }

  onEntry({ index, term, dataBytes }: EntryHead): void {
    if (index <= this.lastIndex) this.onTruncate(index);
    assert(index === this.lastIndex + 1, "an entry leaves a gap in the log");
    assert(term >= this.lastTerm, "an entry has an older term than the one before it");
    const { recordPosition, recordBytes } = this.#record;
    this.#index.append({ recordPosition, recordBytes, dataBytes });
    this.#terms.append(index, term);
    this.#commitLimit = Number.POSITIVE_INFINITY;
  }

  onSnapshot(mark: SnapshotMark): void {
    assert(mark.index <= this.lastIndex, "a snapshot covers entries that the log never had");
    this.#snapshot = copyOf(mark);
  }

  onCheckpoint(index: number): void {
    assert(index >= this.#compacted.index && index <= this.lastIndex, "a checkpoint lies outside the log");
    this.#checkpoint = index;
  }

  onCompact(index: number, term: number): void {
    assert(index <= this.#checkpoint, "the log is compacted above its checkpoint");
    if (index <= this.#compacted.index) return;
    this.#index.dropThrough(index);
    this.#terms.dropBefore(index);
    this.#compacted = { index, term };
  }

  #adopt(start: LogStart): void {
    this.#hasStarted = true;
    this.#hardState = start.hardState;
    this.#compacted = start.compacted;
    this.#checkpoint = start.checkpoint;
    this.#index = new EntryIndex(start.last.index + 1);
    this.#terms = new TermRuns(start.last.index, start.last.term);
  }
}

function copyOf(mark: SnapshotMark): SnapshotMark {
  return { index: mark.index, term: mark.term, data: mark.data.slice() };
}
