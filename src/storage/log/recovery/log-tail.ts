// What consecutive records say about the log, when the records before them are lost.
import type { Entry } from "#raft/core/entry.ts";
import type { HardState } from "#raft/core/log-storage.ts";
import type { EntryHead, ItemVisitor, LogStart } from "../format/items.ts";
import { type RecordLocation, visitItems } from "../format/visit-items.ts";
import type { LogWrite, SnapshotMark } from "../log-write.ts";

export type WholeLog = Required<Pick<LogWrite, "install" | "hardState" | "entries">>;

export class LogTail implements ItemVisitor {
  #hardState: HardState | undefined;
  #mark: SnapshotMark | undefined;
  #checkpoint: number | undefined;
  #lastIndex: number | undefined;
  /** Consecutive, and ending at `#lastIndex`. */
  #entries: Entry[] = [];
  #record: Uint8Array = new Uint8Array();

  add(record: Uint8Array, place: RecordLocation): void {
    this.#record = record;
    visitItems(record, place, this);
  }

  /**
   * The log, compacted through its checkpoint.
   * @returns `undefined` if a lost record may contain the last vote, or an entry after the checkpoint
   */
  get whole(): WholeLog | undefined {
    const [install, hardState, entries] = [this.#mark, this.#hardState, this.#entries];
    if (install === undefined || install.index !== this.#checkpoint || hardState === undefined)
      return undefined;
    return this.#lastIndex === install.index + entries.length ? { install, hardState, entries } : undefined;
  }

  onStart({ hardState, checkpoint, last }: LogStart): void {
    this.#hardState = hardState;
    this.#checkpoint = checkpoint;
    this.#lastIndex = last.index;
  }

  onInstall(mark: SnapshotMark): void {
    this.onSnapshot(mark);
    this.#entries = [];
    this.#checkpoint = mark.index;
    this.#lastIndex = mark.index;
  }

  onHardState(state: HardState): void {
    this.#hardState = state;
  }

  onTruncate(fromIndex: number): void {
    while ((this.#entries.at(-1)?.index ?? -1) >= fromIndex) this.#entries.pop();
    if (this.#lastIndex !== undefined) this.#lastIndex = Math.min(this.#lastIndex, fromIndex - 1);
  }

  onEntry({ index, term, kind, dataOffset, dataBytes }: EntryHead): void {
    this.onTruncate(index);
    this.#entries.push({ index, term, kind, data: this.#record.slice(dataOffset, dataOffset + dataBytes) });
    this.#lastIndex = index;
  }

  onSnapshot(mark: SnapshotMark): void {
    this.#mark = { ...mark, data: mark.data.slice() };
  }

  onCheckpoint(index: number): void {
    this.#checkpoint = index;
    this.#entries = this.#entries.filter((entry) => entry.index > index);
  }

  onCompact(): void {
    // The checkpoint covers every compacted entry.
  }
}
