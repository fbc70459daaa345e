// Turns writes into records that are not yet linked into the hash chain. Runs on the requesting thread, so
// that the log thread hashes and writes the buffers that it receives without copying them.
import { assert } from "#lib/base/assert.ts";
import type { Entry } from "#raft/core/entry.ts";
import { ENTRY_OVERHEAD_BYTES, ITEM_HEADER_BYTES } from "./format/items.ts";
import { RECORD_ALIGNMENT, roundUp } from "./format/layout.ts";
import { RECORD_HEADER_BYTES } from "./format/record.ts";
import { RecordDraft } from "./format/record-draft.ts";
import type { LogLimits } from "./log-limits.ts";
import type { LogWrite } from "./log-write.ts";

/** Returns a buffer of at least `bytes`, its size a multiple of 8, with arbitrary content. */
export type AllocateBuffer = (bytes: number) => Uint8Array;

const HARD_STATE_BYTES = ITEM_HEADER_BYTES + 24;
const SMALL_ITEM_BYTES = ITEM_HEADER_BYTES + 16;

/** Unsealed records that hold `writes` in order. @throws InvariantError when a limit is exceeded */
export function draftWrites(
  writes: readonly LogWrite[],
  limits: LogLimits,
  allocate: AllocateBuffer = (bytes) => new Uint8Array(bytes),
): Uint8Array[] {
  const drafts = new Drafts(writes, limits, allocate);
  for (const write of writes) addWrite(drafts, write, limits);
  return drafts.finish();
}

function addWrite(drafts: Drafts, write: LogWrite, limits: LogLimits): void {
  addHead(drafts, write, limits);
  if (write.truncateFrom !== undefined) drafts.roomFor(SMALL_ITEM_BYTES).truncate(write.truncateFrom);
  for (const entry of write.entries ?? []) {
    assert(entry.data.length <= limits.entryBytes, "an entry is larger than the log's limit");
    const { hardState } = write;
    const commits = hardState !== undefined && isCommitPoint(entry, hardState.commit);
    const draft = drafts.roomFor(ENTRY_OVERHEAD_BYTES + entry.data.length + (commits ? HARD_STATE_BYTES : 0));
    draft.entry(entry);
    if (commits) draft.hardState({ ...hardState, commit: entry.index });
  }
  if (write.snapshot !== undefined) {
    assert(
      write.snapshot.data.length <= limits.snapshotBytes,
      "a snapshot's mark is larger than the log's limit",
    );
    drafts.roomFor(SMALL_ITEM_BYTES + write.snapshot.data.length).snapshot(write.snapshot);
  }
  if (write.checkpoint !== undefined) drafts.roomFor(SMALL_ITEM_BYTES).checkpoint(write.checkpoint);
  const { compactTo } = write;
  if (compactTo !== undefined) drafts.roomFor(SMALL_ITEM_BYTES).compact(compactTo.index, compactTo.term);
}

/**
 * A write can stop between any two records, so the commit index follows its entries. Otherwise it would cover
 * missing entries, or those that the write replaces. It also follows each change of the members, because Raft
 * allows only one of those to be uncommitted.
 */
function isCommitPoint({ index, kind }: Entry, commit: number): boolean {
  return index === commit || (index < commit && kind === "conf-change");
}

/** The parts that must be in one record: the log must not be replaced without its hard state. */
function addHead(drafts: Drafts, { install, hardState, entries = [] }: LogWrite, limits: LogLimits): void {
  if (install === undefined && hardState === undefined) return;
  const markBytes = install?.data.length ?? 0;
  assert(markBytes <= limits.snapshotBytes, "a snapshot's mark is larger than the log's limit");
  const draft = drafts.roomFor(SMALL_ITEM_BYTES + markBytes + HARD_STATE_BYTES);
  if (install !== undefined) draft.install(install);
  if (hardState === undefined) return;
  const [first, last] = [entries[0], entries.at(-1)];
  const isLater = first && last && hardState.commit >= first.index && hardState.commit <= last.index;
  draft.hardState(isLater ? { ...hardState, commit: first.index - 1 } : hardState);
}

class Drafts {
  readonly #limits: LogLimits;
  readonly #allocate: AllocateBuffer;
  readonly #records: Uint8Array[] = [];
  #draft: RecordDraft | undefined;
  /** Upper bound of the remaining bytes: a small write does not take a whole record's buffer. */
  #expectedBytes: number;

  constructor(writes: readonly LogWrite[], limits: LogLimits, allocate: AllocateBuffer) {
    this.#limits = limits;
    this.#allocate = allocate;
    this.#expectedBytes = 0;
    for (const write of writes) this.#expectedBytes += mostBytes(write);
  }

  roomFor(itemBytes: number): RecordDraft {
    let draft = this.#draft;
    if (draft === undefined || !draft.hasRoomFor(itemBytes)) {
      this.#close();
      const body = Math.max(
        itemBytes,
        Math.min(this.#expectedBytes, this.#limits.recordBytes - RECORD_HEADER_BYTES),
      );
      draft = new RecordDraft(this.#allocate(roundUp(RECORD_HEADER_BYTES + body, RECORD_ALIGNMENT)));
      this.#draft = draft;
    }
    this.#expectedBytes -= itemBytes;
    return draft;
  }

  finish(): Uint8Array[] {
    this.#close();
    return this.#records;
  }

  #close(): void {
    if (this.#draft !== undefined && !this.#draft.isEmpty) this.#records.push(this.#draft.finish());
    this.#draft = undefined;
  }
}

function mostBytes(write: LogWrite): number {
  let bytes = 2 * HARD_STATE_BYTES + 5 * SMALL_ITEM_BYTES;
  bytes += (write.install?.data.length ?? 0) + (write.snapshot?.data.length ?? 0);
  for (const entry of write.entries ?? []) bytes += ENTRY_OVERHEAD_BYTES + entry.data.length;
  return bytes;
}

const MAX_BUFFERS = 32;

/** Reuses record buffers that the log thread has returned, to avoid allocations. */
export class BufferPool {
  readonly #bufferBytes: number;
  readonly #free: ArrayBuffer[] = [];

  /** @param bufferBytes of pooled buffers; much smaller and larger ones are allocated */
  constructor(bufferBytes: number) {
    this.#bufferBytes = bufferBytes;
  }

  take(bytes: number): Uint8Array {
    if (bytes > this.#bufferBytes || bytes < this.#bufferBytes / 4) return new Uint8Array(bytes);
    return new Uint8Array(this.#free.pop() ?? new ArrayBuffer(this.#bufferBytes), 0, bytes);
  }

  release(part: Uint8Array): void {
    const { buffer } = part;
    const fits = buffer instanceof ArrayBuffer && buffer.byteLength === this.#bufferBytes;
    if (fits && this.#free.length < MAX_BUFFERS) this.#free.push(buffer);
  }
}
