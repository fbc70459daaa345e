// Passes committed entries to this node's state, and tracks which ones are applied.
import { assert } from "#lib/base/assert.ts";
import type { Membership } from "#raft/core/confchange/membership.ts";
import { type Entry, entriesBytes } from "#raft/core/entry.ts";
import type { LogPosition, LogUser, StagedState } from "../ordered-log.ts";
import { membersAfter } from "./members.ts";

/** No more entries are read while this many wait to be applied. */
const MAX_UNAPPLIED = 8192;
const MAX_ENDS = 4 * MAX_UNAPPLIED;
/** Added to the size of each group, as the cost of reading it. */
const GROUP_OVERHEAD_BYTES = 512;

export class CommittedEntries {
  readonly #user: LogUser;
  readonly #onApplied: (index: number) => void;
  /** Last indexes of the newest groups. */
  #ends: number[];
  /** The state that this node loaded last, and `bytes` at that time. */
  #loaded: { readonly index: number; readonly bytes: number };
  committed: number;
  term: number;
  /** Index of the first entry of that term, as far as this node has seen it. */
  termBegan: number;
  /** The last group of entries; `undefined`: the log has none after this node's initial state. */
  last: readonly Entry[] | undefined;
  applied: number;
  /** The members after the last applied entry. */
  membership: Membership;
  /** The members after the last entry. */
  members: Membership;
  /** Size of all entries since the start. */
  bytes = 0;

  constructor(start: LogPosition, user: LogUser, onApplied: (index: number) => void) {
    const { index, term, membership } = start;
    this.#user = user;
    this.#onApplied = onApplied;
    this.#ends = [index];
    this.#loaded = { index, bytes: 0 };
    this.committed = index;
    this.term = term;
    this.termBegan = index;
    this.applied = index;
    this.membership = membership;
    this.members = membership;
  }

  get hasRoom(): boolean {
    return this.committed - this.applied <= MAX_UNAPPLIED;
  }

  /** Whether a group of entries ends at `index`, so that the log can be read from there. */
  isGroupEnd(index: number): boolean {
    return this.#ends.includes(index);
  }

  /** An upper bound for `bytes` up to entry `index`. It is exact for the state that this node loaded. */
  bytesThrough(index: number): number {
    return index <= this.#loaded.index ? this.#loaded.bytes : this.bytes;
  }

  /** Whether entries are missing before these. */
  isHoleBefore(entries: readonly Entry[]): boolean {
    return (entries[0]?.index ?? 0) > this.committed + 1;
  }

  add(entries: readonly Entry[]): void {
    const { index: last, term } = entries.at(-1) ?? { index: 0, term: 0 };
    assert(entries[0]?.index === this.committed + 1, "entries are added without a gap");
    this.committed = last;
    if (term > this.term) this.termBegan = entries[0]?.index ?? last;
    this.term = Math.max(this.term, term);
    this.last = entries;
    this.#ends.push(last);
    this.bytes += GROUP_OVERHEAD_BYTES + entriesBytes(entries);
    this.members = membersAfter(this.members, entries);
    const { members } = this;
    this.#user.committed(last);
    this.#user.apply(entries, () => this.#applied(last, members));
  }

  /** Replaces the state and continues from there. @returns false if that one is not newer */
  install(staged: StagedState): boolean {
    const { index, term, membership } = staged.snapshot;
    if (index <= this.committed) {
      staged.discard();
      return false;
    }
    this.committed = index;
    this.term = term;
    this.termBegan = index;
    this.last = undefined;
    this.members = membership;
    this.#ends = [index];
    this.#loaded = { index, bytes: this.bytes };
    this.#user.install(staged, () => this.#applied(index, membership));
    return true;
  }

  #applied(index: number, members: Membership): void {
    this.applied = index;
    if (this.#ends.length > MAX_ENDS) this.#ends = this.#ends.slice(-MAX_ENDS / 2);
    this.membership = members;
    this.#user.applied(index, members);
    this.#onApplied(index);
  }
}
