// The whole state in a shared store. The leader writes it so that older log entries can be removed; a new or
// lagging node reads it. Its parts are those that members send to each other.
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { concatBytes, uint32At, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { type SharedStore, SNAPSHOT_KEY, statePartKey } from "#storage/shared-log/shared-store.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { decodePart, encodeEnd, encodeHeader, encodeRecords, StatePartError } from "./state-codec.ts";
import type { StateSink } from "./state-pull.ts";
import type { FrozenState } from "./state-service.ts";
import { StateVerifier } from "./state-verifier.ts";

/** Names the newest complete state. */
export interface StoredState {
  readonly index: number;
  readonly term: number;
  readonly parts: number;
  readonly bytes: number;
}

export interface FoundState {
  readonly state: StoredState;
  /** The record as stored. */
  readonly mark: Uint8Array;
}

const FORMAT = 1;
/** Size of a stored part, unless the store's limit is lower. One state part may span several. */
const PART_BYTES = 512 * 1024;
const LENGTH_BYTES = 4;

export async function findState(store: SharedStore): Promise<FoundState | undefined> {
  const mark = await store.get(SNAPSHOT_KEY);
  if (mark === undefined) return undefined;
  const { format, ...state } = JSON.parse(utf8Text(mark)) as StoredState & { readonly format: unknown };
  if (format !== FORMAT) throw new UnknownFormatError("the state in the shared store", Number(format));
  return { state, mark };
}

/** @returns whether it is the newest state now: another node may have written one meanwhile */
export async function storeState(
  store: Pick<SharedStore, "maxValueBytes" | "put" | "create" | "replace">,
  { snapshot, pages }: Pick<FrozenState, "snapshot" | "pages">,
  before: Uint8Array | undefined,
): Promise<boolean> {
  const { index, term } = snapshot;
  const partBytes = Math.min(store.maxValueBytes, PART_BYTES);
  let parts = 0;
  let bytes = 0;
  let waiting = new ByteWriter(partBytes);
  const write = async (part: Uint8Array): Promise<void> => {
    await store.put(statePartKey(snapshot, parts++), part);
    bytes += part.length;
  };
  for await (const message of messagesOf(snapshot, pages())) {
    waiting.u32(message.length).raw(message);
    if (waiting.length < partBytes) continue;
    const all = waiting.finish();
    let at = 0;
    for (; at + partBytes <= all.length; at += partBytes) await write(all.subarray(at, at + partBytes));
    waiting = new ByteWriter(partBytes).raw(all.subarray(at));
  }
  if (waiting.length > 0) await write(waiting.finish());
  const mark = utf8(JSON.stringify({ format: FORMAT, index, term, parts, bytes }));
  return before ? store.replace(SNAPSHOT_KEY, before, mark) : store.create(SNAPSHOT_KEY, mark);
}

async function* messagesOf(
  snapshot: Snapshot,
  pages: AsyncIterable<readonly RawRecord[]>,
): AsyncIterable<Uint8Array> {
  let count = 0;
  yield encodeHeader(snapshot);
  for await (const records of pages) {
    count += records.length;
    yield encodeRecords(records);
  }
  yield encodeEnd(count);
}

/** Writes the state into an empty `sink`. @throws StatePartError when a part is gone or wrong */
export async function fetchState(
  store: Pick<SharedStore, "get">,
  state: StoredState,
  sink: StateSink,
): Promise<Snapshot> {
  const verifier = new StateVerifier();
  let held: Uint8Array = new Uint8Array(0);
  for (let part = 0; part < state.parts; part++) {
    const bytes = await store.get(statePartKey(state, part));
    if (bytes === undefined) throw new StatePartError("a newer state has replaced it");
    held = held.length === 0 ? bytes : concatBytes(held, bytes);
    let at = 0;
    for (;;) {
      const end = at + LENGTH_BYTES + (at + LENGTH_BYTES <= held.length ? uint32At(held, at) : held.length);
      if (end > held.length) break;
      const writes = verifier.take(decodePart(held.subarray(at + LENGTH_BYTES, end)));
      if (writes.length > 0) await sink.write(writes);
      at = end;
    }
    held = held.subarray(at);
  }
  return verifier.verified();
}
