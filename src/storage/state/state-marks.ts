// Remembers the set hash after some entries, so that nodes which have applied different numbers of entries
// can compare their states at one that both have passed.
import type { SetHash } from "./set-hash.ts";

export interface StateMark {
  readonly index: number;
  readonly setHash: Uint8Array;
}

/** Marks are at multiples of this. */
const STEP = 16;

/**
 * Keeps the last two multiples of each power of two from `STEP` on. Two nodes that are less than such a power
 * apart therefore share a mark.
 */
export class StateMarks {
  readonly #byPower: (readonly StateMark[])[] = [];

  /** Called after each entry. */
  passed(index: number, hash: SetHash): void {
    if (index % STEP !== 0) return;
    const mark = { index, setHash: hash.encode() };
    for (let power = 0, count = index / STEP; ; power++, count /= 2) {
      this.#byPower[power] = [mark, ...(this.#byPower[power] ?? []).slice(0, 1)];
      if (count % 2 !== 0) return;
    }
  }

  /** Latest first. */
  get all(): readonly StateMark[] {
    const marks = new Map(this.#byPower.flat().map((mark) => [mark.index, mark]));
    return [...marks.values()].sort((a, b) => b.index - a.index);
  }
}
