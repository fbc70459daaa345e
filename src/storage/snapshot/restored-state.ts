// Builds the state after a restore: the archive's records, all with the version of the switch, and the
// records that belong to this cluster itself. An import, which only adds records, keeps all others too.
// The result is the same on every node, however much it has built before the switch.
import { assert } from "#lib/base/assert.ts";
import { decodePayload } from "../entry-payload.ts";
import { ARCHIVED_PREFIXES, EXPIRY_PREFIX, isArchived, type KeyArea } from "../key-areas.ts";
import type { PageSize } from "../level/level-ranges.ts";
import type { RecordSnapshot } from "../level/record-snapshot.ts";
import {
  APPLIED_STATE_KEY,
  type AppliedState,
  decodeAppliedState,
  encodeAppliedState,
  type RawRecord,
  type StateStore,
  type StateWrite,
} from "../state/applied-state.ts";
import { slotKey, withSlotBefore } from "../state/recent-ids.ts";
import { RESTORED_KEY, restoredWrite } from "../state/restored-mark.ts";
import { REWIND_KEY, rewindOf } from "../state/rewind-mark.ts";
import { SetHash } from "../state/set-hash.ts";
import { type CommittedEntry, StateMachine } from "../state/state-machine.ts";
import { elementOf, encodeStored, STORED_HEADER_BYTES, wholeElement } from "../state/stored-value.ts";
import { ContentReader, type ContentRecord } from "./content-reader.ts";
import {
  currentPlan,
  intactRecord,
  isStaging,
  PIECES_PREFIX,
  pieceKey,
  REWOUND_TIME_KEY,
  type RestorePlan,
  switchOf,
} from "./restore-progress.ts";

type Source = Pick<StateStore, "getRaw">;
type Target = Omit<StateStore, "get">;
export type SwitchEntry = CommittedEntry & { readonly data: Uint8Array };

/** A few milliseconds of work: the thread also serves requests, and a stalled leader loses leadership. */
const PAGES: PageSize = { bytes: 256 * 1024, records: 500 };
/** An older archive may repeat the restore ticket, in this small area. The last one counts. */
const MAY_REPEAT = "core/" satisfies `${KeyArea}/`;

/** What the switch does to `before`, the state that precedes it. @throws StateDamageError */
export function planOfSwitch(before: Source, entry: SwitchEntry): RestorePlan {
  const change = switchOf(decodePayload(entry.data));
  assert(change !== undefined, "only a switch restores");
  const current = currentPlan(before);
  const plan = current?.claim === change.claim ? current : undefined;
  // Versions never go back, so that whatever was read before the switch conflicts.
  const least = entry.index + appliedOf(before.getRaw(APPLIED_STATE_KEY)).versionOffset;
  return { ...change, version: Math.max(least, plan?.version ?? 0), file: plan?.file };
}

function appliedOf(bytes: Uint8Array | undefined): AppliedState {
  assert(bytes !== undefined, "a restore follows upon a state");
  return decodeAppliedState(bytes);
}

export class RestoredState {
  readonly #plan: RestorePlan;
  readonly #target: Target;
  readonly #content = new ContentReader();
  readonly #hash = new SetHash();
  /** Keys that the content deletes. */
  readonly #deleted = new Set<string>();
  /** Hash elements of the restored records that may repeat. */
  readonly #elements = new Map<string, Uint8Array>();
  #pieces = 0;
  #expiring = 0;

  /** @param target must be empty */
  constructor(plan: RestorePlan, target: Target) {
    this.#plan = plan;
    this.#target = target;
  }

  get hasAllContent(): boolean {
    return this.#content.isEnded;
  }

  /** Adds the next part of the content. */
  add(part: Uint8Array): Promise<void> {
    return this.#write(this.#restored(this.#content.take(part)));
  }

  /** @returns false if `source` does not have the next piece. @throws StateDamageError */
  async addPiece(source: Source): Promise<boolean> {
    const piece = intactRecord(source, pieceKey(this.#plan.claim, this.#pieces));
    if (piece === undefined) return false;
    this.#pieces++;
    await this.add(piece.value);
    return true;
  }

  /**
   * Call after the last part. The state is durable when it resolves.
   * @param before the state that precedes the entry @throws StateDamageError when a record has changed
   */
  async finish(before: Pick<RecordSnapshot, "getRaw" | "pagesWithout">, entry: SwitchEntry): Promise<void> {
    this.#content.end();
    const applied = appliedOf(await before.getRaw(APPLIED_STATE_KEY));
    assert(applied.index === entry.index - 1, "a restore follows upon the entry before it");
    const payload = decodePayload(entry.data);
    const rewind = payload.writes.find(({ key }) => key === REWOUND_TIME_KEY)?.value;
    // Proposals can be sent at the rewound time itself, and must be later than everything in the state.
    const latestMs = (rewindOf(rewind)?.logTimeMs ?? Number.POSITIVE_INFINITY) - 1;
    const dropped = [PIECES_PREFIX, ...(this.#plan.others === "replaced" ? ARCHIVED_PREFIXES : [])];
    for await (const page of before.pagesWithout(PAGES, dropped))
      await this.#write(page.flatMap((record) => this.#kept(record, latestMs)));
    const value = encodeAppliedState({
      ...applied,
      logTimeMs: Math.max(Math.min(applied.logTimeMs, latestMs), this.#content.logTimeMs),
      versionOffset: this.#plan.version - entry.index,
      idsFloorMs: Math.min(applied.idsFloorMs, latestMs),
      setHash: this.#hash.encode(),
      expiring: this.#expiring,
    });
    await this.#write([{ key: APPLIED_STATE_KEY, value }]);
    const machine = await this.#machineFor(entry.index);
    const logTimeMs = Math.min(payload.logTimeMs, latestMs);
    await machine.apply([{ ...entry, payload: { ...payload, logTimeMs } }]);
    await this.#write([restoredWrite(entry.index), ...(rewind ? [{ key: REWIND_KEY, value: rewind }] : [])]);
    await this.#target.flush();
  }

  /** Of the recent IDs, it has only the one that the entry pushes out: loading all lengthens the pause. */
  #machineFor(index: number): Promise<StateMachine> {
    const target = this.#target;
    const slot = target.getRaw(slotKey(index));
    return StateMachine.open({
      getRaw: (key) => target.getRaw(key),
      write: (batch) => target.write(batch),
      async *rawPages() {
        if (slot) yield [[slotKey(index), slot]];
      },
    });
  }

  async #write(writes: readonly StateWrite[]): Promise<void> {
    if (writes.length > 0) await this.#target.write(writes);
  }

  #kept([key, stored]: RawRecord, latestMs: number): StateWrite[] {
    if (key === APPLIED_STATE_KEY || key === RESTORED_KEY || isStaging(key)) return [];
    if (key.startsWith("!")) return [{ key, value: withSlotBefore(key, stored, latestMs) }];
    if (isArchived(key) && this.#isReplaced(key)) return [];
    this.#count(key, wholeElement(key, stored));
    return [{ key, value: stored }];
  }

  #isReplaced(key: string): boolean {
    return this.#deleted.has(key) || this.#target.getRaw(key) !== undefined;
  }

  /** An empty record deletes one of the old state. The barrier's records are never empty. */
  #restored(records: readonly ContentRecord[]): StateWrite[] {
    const writes: StateWrite[] = [];
    // A buffer for each record would cost as much as its hash.
    const all = new Uint8Array(
      records.reduce((sum, { value }) => sum + STORED_HEADER_BYTES + value.length, 0),
    );
    let end = 0;
    for (const { key, value } of records) {
      assert(isArchived(key), "an archive brings nothing but data");
      const start = end;
      end += STORED_HEADER_BYTES + value.length;
      if (this.#plan.others === "kept" && value.length === 0) {
        this.#deleted.add(key);
        continue;
      }
      const element = elementOf(key, this.#plan.version, value);
      if (key.startsWith(MAY_REPEAT)) this.#replaceElement(key, element);
      this.#count(key, element);
      writes.push({ key, value: encodeStored(this.#plan.version, element, value, all.subarray(start, end)) });
    }
    return writes;
  }

  #replaceElement(key: string, element: Uint8Array): void {
    const overwritten = this.#elements.get(key);
    if (overwritten) this.#hash.remove(overwritten);
    this.#elements.set(key, element);
  }

  #count(key: string, element: Uint8Array): void {
    this.#hash.add(element);
    if (key.startsWith(EXPIRY_PREFIX)) this.#expiring++;
  }
}
