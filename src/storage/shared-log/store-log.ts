// Reads and writes log entries in the shared store. They are written in groups, each only under a new key.
import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { Entry } from "#raft/core/entry.ts";
import { type ConfirmedWrites, LostRecordError } from "./confirmed-writes.ts";
import { decodeGroup, encodeCutGroup, encodeGroup, type StoredGroup } from "./entry-group.ts";
import { LOST_TERM } from "./lost-entries.ts";
import {
  groupKey,
  groupsAfter,
  LEASE_KEY,
  pieceKey,
  type SharedStore,
  type StoreRecord,
} from "./shared-store.ts";

const MAX_GROUPS = 64;
/** Number of groups that are read one by one before a list request. */
const MAX_SINGLE = 3;

export interface GroupsRead {
  /** In order. Groups that were removed in the meantime are missing; the lease shows that. */
  readonly groups: readonly (readonly Entry[])[];
  readonly mayHaveMore: boolean;
  /** The next group lacks pieces. */
  readonly isCut?: boolean;
}

export type LogUpdate = GroupsRead & {
  readonly lease: Uint8Array | undefined;
  readonly readAs: LogReaderKind["kind"];
  /** An entry is missing that the leader has. */
  readonly isShort: boolean;
};

/** The reading node: one without state, a follower that reads up to an entry, or the holder of the lease. */
export type LogReaderKind =
  | { readonly kind: "newcomer" }
  | { readonly kind: "follower"; readonly through: number }
  /** `mayPassOver`: no member has the entries that the store has lost. */
  | { readonly kind: "holder"; readonly mayPassOver: boolean };

export class StoreLog {
  readonly #store: SharedStore;
  readonly #writes: ConfirmedWrites;
  /** The store has lost entries, so no other may follow until it has the whole state. */
  isIncomplete = false;

  constructor(store: SharedStore, writes: ConfirmedWrites) {
    this.#store = store;
    this.#writes = writes;
  }

  /** Reads the entries after `index`, the last one of its group, and the lease. @throws UnknownFormatError */
  async readUpdate(index: number, reading: LogReaderKind): Promise<LogUpdate> {
    const { kind: readAs } = reading;
    // The lease holder needs the true end of the log, even past lost entries. It knows the lease, and so
    // whether the next ones were removed.
    if (readAs === "holder") {
      const read = await this.read(index, reading.mayPassOver);
      return { ...read, lease: undefined, readAs, isShort: read.isCut === true };
    }
    const through = reading.kind === "follower" ? reading.through : Number.POSITIVE_INFINITY;
    const read = await (readAs === "follower" ? this.#follow(index, through) : this.read(index));
    const last = read.groups.at(-1)?.at(-1)?.index ?? index;
    const isShort = !read.mayHaveMore && Number.isFinite(through) && last < through;
    // Read after the entries: if it shows no removal of them, they are complete.
    return { ...read, lease: await this.#store.get(LEASE_KEY), readAs, isShort };
  }

  /**
   * Reads entries after `index`, which must be the last one of its group, up to `through`. The key of the
   * next group is known, so that single reads replace lists, which are expensive in some stores. @throws
   * UnknownFormatError
   */
  async #follow(index: number, through: number): Promise<GroupsRead> {
    const groups: (readonly Entry[])[] = [];
    let last = index;
    while (groups.length < MAX_SINGLE) {
      if (last >= through) return { groups, mayHaveMore: false };
      const value = await this.#store.get(groupKey(last + 1));
      const entries = value && (await this.#whole(value));
      if (entries === undefined) return { groups, mayHaveMore: false };
      groups.push(entries);
      last += entries.length;
    }
    const { groups: rest, mayHaveMore } = await this.read(last);
    return { groups: [...groups, ...rest], mayHaveMore };
  }

  /**
   * Reads entries after `index`, even after a gap. @param mayPassOver a group that lacks pieces has lost
   * them, and is passed over. @throws UnknownFormatError
   */
  async read(index: number, mayPassOver = false): Promise<GroupsRead> {
    const records = await this.#store.list(groupsAfter(index), MAX_GROUPS);
    const groups: (readonly Entry[])[] = [];
    for (const { value } of records) {
      const entries = await this.#whole(value);
      if (entries !== undefined) groups.push(entries);
      else if (mayPassOver) groups.push([this.#lost(value)]);
      else return { groups, mayHaveMore: false, isCut: true };
    }
    return { groups, mayHaveMore: records.length === MAX_GROUPS };
  }

  /**
   * @param after the group before, if the log still has one. @returns false if another node has already
   * written an entry there, or the store has lost the group before. @throws UncertainWriteError
   */
  async write(entries: readonly Entry[], after: readonly Entry[] | undefined): Promise<boolean> {
    const { record, parts } = this.#encode(entries);
    let before = after && this.#encode(after).record;
    try {
      for (const next of [...parts, record]) {
        if (!(await this.#writes.create(next.key, next.value, before))) return false;
        before = next;
      }
      return true;
    } catch (error) {
      if (!(error instanceof LostRecordError)) throw error;
      this.isIncomplete = true;
      return false;
    }
  }

  /** The record of a group, and its pieces if it is larger than a record may be. */
  #encode(entries: readonly Entry[]): {
    readonly record: StoreRecord;
    readonly parts: readonly StoreRecord[];
  } {
    const [{ index: first, term }] = entries as readonly [Entry];
    const key = groupKey(first);
    const value = encodeGroup(entries);
    const { maxValueBytes } = this.#store;
    if (value.length <= maxValueBytes) return { record: { key, value }, parts: [] };
    const pieces = Math.ceil(value.length / maxValueBytes);
    const parts = Array.from({ length: pieces }, (_, piece) => ({
      key: pieceKey(first, term, piece),
      value: value.subarray(piece * maxValueBytes, (piece + 1) * maxValueBytes),
    }));
    return { record: { key, value: encodeCutGroup({ first, term, pieces }) }, parts };
  }

  #lost(bytes: Uint8Array): Entry {
    this.isIncomplete = true;
    const { first: index } = decodeGroup(bytes) as StoredGroup & { kind: "cut" };
    return { index, term: LOST_TERM, kind: "data", data: EMPTY_BYTES };
  }

  /** `undefined`: the pieces were removed. */
  async #whole(bytes: Uint8Array): Promise<readonly Entry[] | undefined> {
    const group = decodeGroup(bytes);
    if (group.kind === "whole") return group.entries;
    const { first, term, pieces } = group;
    const parts: Uint8Array[] = [];
    for (let piece = 0; piece < pieces; piece++) {
      const part = await this.#store.get(pieceKey(first, term, piece));
      if (part === undefined) return undefined;
      parts.push(part);
    }
    const whole = decodeGroup(concatBytes(...parts));
    return whole.kind === "whole" ? whole.entries : undefined;
  }
}
