// Applies committed entries: unconditional writes, each tagged with its version, in one batch with the
// applied index, the set hash and the table of recent ids. Applying is idempotent, so a restart may replay
// from any earlier checkpoint: up to the stored applied index a replay does not change the hash.
import { assert } from "#lib/base/assert.ts";
import type { ProposalId } from "../consensus.ts";
import { decodePayload, type EntryPayload } from "../entry-payload.ts";
import { EXPIRY_PREFIX } from "../key-areas.ts";
import type { Write } from "../kv-store.ts";
import type { ClusterTime } from "../replicated/clock-offset.ts";
import {
  APPLIED_STATE_KEY,
  type CountedState,
  decodeAppliedState,
  encodeAppliedState,
  INITIAL_STATE,
  type StateStore,
  type StateWrite,
} from "./applied-state.ts";
import { type Recall, RecentIds } from "./recent-ids.ts";
import { RecordCache } from "./record-cache.ts";
import { RESTORED_KEY, restoredIndex } from "./restored-mark.ts";
import { REWIND_KEY, rewindOf } from "./rewind-mark.ts";
import { SetHash } from "./set-hash.ts";
import { StateMarks } from "./state-marks.ts";
import { decodeRecord, elementOf, encodeStored } from "./stored-value.ts";

/** A committed log entry. Without data it is a no-op or a membership change: it only moves the index. */
export interface CommittedEntry {
  index: number;
  term: number;
  data: Uint8Array | undefined;
  /** The decoded `data`, where it was decoded already. */
  payload?: EntryPayload | undefined;
}

/** The writes that result from some entries: one batch. */
export interface StagedEntries {
  writes: readonly StateWrite[];
  /** Keys that change, in order. */
  changed: readonly string[];
}

export class StateMachine {
  /** For the comparison with other nodes. */
  readonly marks = new StateMarks();
  readonly #store: Pick<StateStore, "getRaw" | "write">;
  readonly #known: RecordCache;
  readonly #ids: RecentIds;
  readonly #hash: SetHash;
  #expiring: number;
  /** The writes of entries up to here no longer exist: an archive replaced the state. */
  readonly restoredAt: number;
  /** The time to which a restore last set the cluster back. */
  readonly rewind: ClusterTime | undefined;
  #state: CountedState;
  /** The value of `#state` once the staged batch is written. */
  #staged: CountedState | undefined;
  /** The last index that was applied or staged, which in a replay is behind `#state.index`. */
  #position: number;

  private constructor(store: Pick<StateStore, "getRaw" | "write">, state: CountedState, ids: RecentIds) {
    this.#store = store;
    this.#known = new RecordCache(store);
    this.#ids = ids;
    this.#hash = SetHash.decode(state.setHash);
    this.#expiring = state.expiring;
    this.restoredAt = restoredIndex(store.getRaw(RESTORED_KEY));
    this.rewind = rewindOf(store.getRaw(REWIND_KEY));
    this.#state = state;
    this.#position = state.index;
  }

  /** @param recentIds size of the table of recent ids. @throws StateDamageError, UnknownFormatError */
  static async open(
    store: Pick<StateStore, "getRaw" | "write" | "rawPages">,
    recentIds?: number,
  ): Promise<StateMachine> {
    const bytes = store.getRaw(APPLIED_STATE_KEY);
    const state = bytes ? decodeRecord(APPLIED_STATE_KEY, bytes, decodeAppliedState) : INITIAL_STATE;
    const expiring = state.expiring ?? (await countExpiring(store));
    return new StateMachine(
      store,
      { ...state, expiring },
      await RecentIds.load(store, state.idsFloorMs, recentIds),
    );
  }

  /** As of the last entry whose batch is written. */
  get applied(): CountedState {
    return this.#state;
  }

  /** The next entry to apply is the one after this. */
  get position(): number {
    return this.#position;
  }

  /** Whether a replay has not yet reached the state that the store already held. */
  get isReplaying(): boolean {
    return this.#position < this.#state.index;
  }

  /** Makes `apply` start again after `index`, a checkpoint at or before the applied index. */
  replayFrom(index: number): void {
    assert(index <= this.#state.index, "a checkpoint is not ahead of the applied state");
    this.#position = index;
  }

  /** The batch that makes an empty store start after entry `index`: a cluster's first log begins there. */
  begin(index: number, term: number): StateWrite[] {
    assert(this.#state.index <= index && this.#position <= index, "only an empty state begins");
    this.#state = { ...this.#state, index, term };
    this.#position = index;
    return [{ key: APPLIED_STATE_KEY, value: encodeAppliedState(this.#state) }];
  }

  /** Version of `key` in applied state; 0 when absent. */
  versionOf(key: string): number {
    return this.#known.of(key).version;
  }

  recall(id: ProposalId): Recall {
    return this.#ids.recall(id);
  }

  versionAt(index: number): number {
    return index + this.#state.versionOffset;
  }

  /** Applies consecutive entries in one batch. @returns the keys that changed, in order */
  async apply(entries: readonly CommittedEntry[]): Promise<readonly string[]> {
    const { writes, changed } = this.stage(entries);
    await this.#store.write(writes);
    this.written();
    return changed;
  }

  /** Computes the writes of consecutive entries. One batch at a time: `written` must follow. */
  stage(entries: readonly CommittedEntry[]): StagedEntries {
    assert(this.#staged === undefined, "the batch before is not written yet");
    const batch: StateWrite[] = [];
    const changed: string[] = [];
    let state = this.#state;
    for (const entry of entries) {
      assert(entry.index === this.#position + 1, "entries are applied in order without a gap");
      const isReplay = entry.index <= state.index;
      const payload = entry.payload ?? (entry.data && decodePayload(entry.data));
      if (payload && entry.index > this.restoredAt)
        this.#applyPayload(entry.index, payload, { batch, changed, isReplay });
      if (!isReplay) {
        state = this.#advance(state, entry, payload);
        this.marks.passed(entry.index, this.#hash);
      }
      this.#position = entry.index;
    }
    state = {
      ...state,
      idsFloorMs: this.#ids.floorMs,
      setHash: this.#hash.encode(),
      expiring: this.#expiring,
    };
    batch.push({ key: APPLIED_STATE_KEY, value: encodeAppliedState(state) });
    this.#staged = state;
    return { writes: batch, changed };
  }

  /** Called once the staged batch is in the store. */
  written(): void {
    assert(this.#staged !== undefined, "nothing was staged");
    this.#state = this.#staged;
    this.#staged = undefined;
    this.#known.written();
  }

  #advance(state: CountedState, entry: CommittedEntry, payload: EntryPayload | undefined): CountedState {
    const logTimeMs = Math.max(state.logTimeMs, payload?.logTimeMs ?? 0);
    return { ...state, index: entry.index, term: entry.term, logTimeMs };
  }

  #applyPayload(
    index: number,
    payload: EntryPayload,
    into: { batch: StateWrite[]; changed: string[]; isReplay: boolean },
  ): void {
    const version = this.versionAt(index);
    for (const write of payload.writes) {
      assert(!write.key.startsWith("!"), "no entry writes the state machine's own records");
      into.batch.push(this.#applyWrite(write, version, into.isReplay));
      into.changed.push(write.key);
    }
    const slot = { index, logTimeMs: payload.logTimeMs, id: payload.id };
    if (this.#ids.remember(slot)) into.batch.push(this.#ids.write(slot));
  }

  #applyWrite(write: Write, version: number, isReplay: boolean): StateWrite {
    const before = isReplay ? undefined : this.#known.of(write.key);
    if (before && before.version > 0) this.#hash.remove(before.element);
    if (before && write.key.startsWith(EXPIRY_PREFIX))
      this.#expiring += Number(write.value !== undefined) - Number(before.version > 0);
    if (write.value === undefined) {
      this.#known.drop(write.key);
      return { key: write.key, value: undefined };
    }
    const element = elementOf(write.key, version, write.value);
    if (!isReplay) this.#hash.add(element);
    this.#known.put(write.key, version, element);
    return { key: write.key, value: encodeStored(version, element, write.value) };
  }
}

/** Runs once, for a state from a version that did not count them. */
async function countExpiring(store: Pick<StateStore, "rawPages">): Promise<number> {
  let count = 0;
  for await (const page of store.rawPages(EXPIRY_PREFIX)) count += page.length;
  return count;
}
