// Builds the state after a restore: the archive's records, each with the version of the restoring entry, and
// the records that belong to this cluster itself. An import, which only adds records, keeps all others too.
// The result is the same on every node.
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
import { withSlotBefore } from "../state/recent-ids.ts";
import { RESTORED_KEY, restoredWrite } from "../state/restored-mark.ts";
import { REWIND_KEY, rewindOf } from "../state/rewind-mark.ts";
import { SetHash } from "../state/set-hash.ts";
import { type CommittedEntry, StateMachine } from "../state/state-machine.ts";
import {
  decodeStored,
  elementOf,
  encodeStored,
  STORED_HEADER_BYTES,
  wholeElement,
} from "../state/stored-value.ts";
import { ContentReader, type ContentRecord } from "./content-reader.ts";
import { isStaging, type OtherData, piecesPrefix, REWOUND_TIME_KEY, switchOf } from "./restore-progress.ts";

export interface RestoredStateOptions {
  /** The state before the entry. */
  readonly before: Pick<RecordSnapshot, "getRaw" | "pages" | "pagesWithout">;
  /** Must be empty. */
  readonly target: Omit<StateStore, "get">;
  readonly entry: CommittedEntry & { readonly data: Uint8Array };
}

/** A few milliseconds of work: the thread also serves requests, and a stalled leader loses leadership. */
const PAGES: PageSize = { bytes: 256 * 1024, records: 500 };
/** An older archive may repeat the restore ticket, in this small area. The last one counts. */
const MAY_REPEAT = "core/" satisfies `${KeyArea}/`;

/** Durable when it resolves. @throws StateDamageError when a piece or record has changed */
export async function buildRestoredState(options: RestoredStateOptions): Promise<void> {
  const { before, target, entry } = options;
  const bytes = await before.getRaw(APPLIED_STATE_KEY);
  const payload = decodePayload(entry.data);
  const change = switchOf(payload);
  assert(bytes !== undefined && change !== undefined, "a restore follows upon a state");
  const applied = decodeAppliedState(bytes);
  assert(applied.index === entry.index - 1, "a restore follows upon the entry before it");
  const rewind = payload.writes.find(({ key }) => key === REWOUND_TIME_KEY)?.value;
  // Proposals can be sent at the rewound time itself, and must be later than everything in the state.
  const latestMs = (rewindOf(rewind)?.logTimeMs ?? Number.POSITIVE_INFINITY) - 1;
  const building = new RestoredState(applied, target, change.others, latestMs);
  // The pieces come first, so that their keys are not copied from the old state.
  const pieces = piecesPrefix(change.claim);
  for await (const page of before.pages(PAGES, pieces)) await building.addPieces(page);
  const dropped = [piecesPrefix(), ...(change.others === "replaced" ? ARCHIVED_PREFIXES : [])];
  for await (const page of before.pagesWithout(PAGES, dropped)) await building.keep(page);
  await building.end();
  const machine = await StateMachine.open(target);
  await machine.apply([
    { ...entry, payload: { ...payload, logTimeMs: Math.min(payload.logTimeMs, latestMs) } },
  ]);
  await target.write([restoredWrite(entry.index), ...(rewind ? [{ key: REWIND_KEY, value: rewind }] : [])]);
  await target.flush();
}

class RestoredState {
  readonly #applied: AppliedState;
  readonly #target: RestoredStateOptions["target"];
  readonly #others: OtherData;
  readonly #version: number;
  /** The limit of the log times that are taken over from the old state. */
  readonly #latestMs: number;
  readonly #content = new ContentReader();
  readonly #hash = new SetHash();
  /** Keys that the pieces delete. */
  readonly #deleted = new Set<string>();
  /** Hash elements of the restored records that may repeat. */
  readonly #elements = new Map<string, Uint8Array>();
  #expiring = 0;

  constructor(
    applied: AppliedState,
    target: RestoredStateOptions["target"],
    others: OtherData,
    latestMs: number,
  ) {
    this.#latestMs = latestMs;
    this.#applied = applied;
    this.#target = target;
    this.#others = others;
    this.#version = applied.index + 1 + applied.versionOffset;
  }

  async addPieces(page: readonly RawRecord[]): Promise<void> {
    for (const [key, stored] of page) {
      wholeElement(key, stored);
      const records = this.#content.take(decodeStored(stored).value);
      await this.#write(this.#restored(records));
    }
  }

  async keep(page: readonly RawRecord[]): Promise<void> {
    await this.#write(page.flatMap((record) => this.#kept(record)));
  }

  async end(): Promise<void> {
    this.#content.end();
    const counted = {
      ...this.#applied,
      logTimeMs: Math.max(Math.min(this.#applied.logTimeMs, this.#latestMs), this.#content.logTimeMs),
      idsFloorMs: Math.min(this.#applied.idsFloorMs, this.#latestMs),
      setHash: this.#hash.encode(),
      expiring: this.#expiring,
    };
    await this.#write([{ key: APPLIED_STATE_KEY, value: encodeAppliedState(counted) }]);
  }

  async #write(writes: readonly StateWrite[]): Promise<void> {
    if (writes.length > 0) await this.#target.write(writes);
  }

  #kept([key, stored]: RawRecord): StateWrite[] {
    if (key === APPLIED_STATE_KEY || key === RESTORED_KEY || isStaging(key)) return [];
    if (key.startsWith("!")) return [{ key, value: withSlotBefore(key, stored, this.#latestMs) }];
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
      if (this.#others === "kept" && value.length === 0) {
        this.#deleted.add(key);
        continue;
      }
      const element = elementOf(key, this.#version, value);
      if (key.startsWith(MAY_REPEAT)) this.#replaceElement(key, element);
      this.#count(key, element);
      writes.push({ key, value: encodeStored(this.#version, element, value, all.subarray(start, end)) });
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
