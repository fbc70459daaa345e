// The bounded table of recent proposal ids: part of the state (one ring slot per entry, written in the
// entry's batch) and of snapshots, so that a proposal that is sent again is executed once.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { type ProposalId, proposalName } from "../consensus.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import type { StateStore, StateWrite } from "./applied-state.ts";
import { decodeRecord } from "./stored-value.ts";

const RECENT_IDS = 65_536;
const PREFIX = "!id/";
const LAYOUT = 1;

interface Slot {
  index: number;
  logTimeMs: number;
  id: ProposalId;
}

export type Recall = { kind: "new" } | { kind: "executed"; index: number } | { kind: "forgotten" };

export class RecentIds {
  readonly #size: number;
  /** A slot's numbers in separate arrays: objects would be most of the garbage collector's work here. */
  readonly #indexes: Float64Array;
  readonly #logTimesMs: Float64Array;
  readonly #origins: Float64Array;
  readonly #sequences: Float64Array;
  readonly #indexOf = new Map<string, number>();
  /** Log time of the last entry pushed out: it was sent no later than that. */
  #floorMs: number;

  /** @param size number of entries that the table covers: the same on every node of a cluster */
  constructor(floorMs: number, size = RECENT_IDS) {
    this.#floorMs = floorMs;
    this.#size = size;
    this.#indexes = new Float64Array(size);
    this.#logTimesMs = new Float64Array(size);
    this.#origins = new Float64Array(size);
    this.#sequences = new Float64Array(size);
  }

  static async load(
    store: Pick<StateStore, "rawPages">,
    floorMs: number,
    size = RECENT_IDS,
  ): Promise<RecentIds> {
    const table = new RecentIds(floorMs, size);
    for await (const page of store.rawPages(PREFIX)) {
      for (const [key, bytes] of page) table.remember(decodeRecord(key, bytes, decodeSlot));
    }
    return table;
  }

  /** Whether the proposal was executed. "forgotten": it is older than the table, so that is unknown. */
  recall(id: ProposalId): Recall {
    const index = this.#indexOf.get(proposalName(id));
    if (index !== undefined) return { kind: "executed", index };
    return id.sentAtMs <= this.#floorMs ? { kind: "forgotten" } : { kind: "new" };
  }

  /** Whether a recent entry was a proposal, and so had a log time. */
  hasEntry(index: number): boolean {
    return this.#indexes[index % this.#size] === index;
  }

  get floorMs(): number {
    return this.#floorMs;
  }

  /** Adds an applied entry and drops the oldest. `false`: in a replay, a later entry has its slot already. */
  remember({ index, logTimeMs, id }: Slot): boolean {
    const at = index % this.#size;
    const evicted = this.#indexes[at] ?? 0;
    if (evicted > index) return false;
    if (evicted !== 0 && evicted !== index) this.#evict(at);
    this.#indexes[at] = index;
    this.#logTimesMs[at] = logTimeMs;
    this.#origins[at] = id.origin;
    this.#sequences[at] = id.sequence;
    this.#indexOf.set(proposalName(id), index);
    return true;
  }

  #evict(at: number): void {
    const [origin = 0, sequence = 0] = [this.#origins[at], this.#sequences[at]];
    this.#indexOf.delete(proposalName({ origin, sequence }));
    this.#floorMs = Math.max(this.#floorMs, this.#logTimesMs[at] ?? 0);
  }

  /** The record that makes `remember` durable. */
  write(slot: Slot): StateWrite {
    return { key: slotKey(slot.index, this.#size), value: encodeSlot(slot) };
  }
}

export function slotKey(index: number, size = RECENT_IDS): string {
  return PREFIX + (index % size).toString(16).padStart(4, "0");
}

/**
 * Limits the time of a slot to `latestMs`; other records stay as they are. After log time was set back, a
 * later slot would raise the floor above all new proposals. @throws StateDamageError, UnknownFormatError
 */
export function withSlotBefore(key: string, bytes: Uint8Array, latestMs: number): Uint8Array {
  if (!key.startsWith(PREFIX)) return bytes;
  const slot = decodeRecord(key, bytes, decodeSlot);
  return slot.logTimeMs > latestMs ? encodeSlot({ ...slot, logTimeMs: latestMs }) : bytes;
}

function encodeSlot({ index, logTimeMs, id }: Slot): Uint8Array {
  const out = new ByteWriter(48).u8(LAYOUT).u64(index).u64(logTimeMs);
  return out.u64(id.origin).u64(id.sequence).u64(id.sentAtMs).finish();
}

function decodeSlot(bytes: Uint8Array): Slot {
  const input = new ByteReader(bytes);
  const layout = input.u8();
  if (layout !== LAYOUT) throw new UnknownFormatError("the table of recent ids", layout);
  const index = input.u64();
  const logTimeMs = input.u64();
  return { index, logTimeMs, id: { origin: input.u64(), sequence: input.u64(), sentAtMs: input.u64() } };
}
