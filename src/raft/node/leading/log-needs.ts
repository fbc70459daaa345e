// How much of the log other members still need. Non-voters count even while unreachable, so a DR secondary
// that is cut off for an hour catches up from the log instead of pulling a snapshot over a slow link.
import type { Status } from "#raft/core/status.ts";

/** The part of the log that members still need, as the index after which it begins. */
export interface LogNeeds {
  /** A member needs the entries after this once it has its snapshot, so compaction must stop here. */
  readonly transfer: number;
  /** The slowest active member has the log up to here. */
  readonly slowest: number;
  /** The slowest non-voter, reachable or not. */
  readonly far: number;
}

export const NO_NEEDS: LogNeeds = {
  transfer: Number.MAX_SAFE_INTEGER,
  slowest: Number.MAX_SAFE_INTEGER,
  far: Number.MAX_SAFE_INTEGER,
};

/** A member that is unreachable for longer pulls a snapshot. */
const MAX_ABSENCE_MS = 4 * 3_600_000;

export class FarMembers {
  readonly #heardAtMs = new Map<number, number>();
  #neededAfter = Number.MAX_SAFE_INTEGER;

  /** The entries after this index are needed. */
  get neededAfter(): number {
    return this.#neededAfter;
  }

  /** A new leader has heard from no member yet, so all absences start now. */
  check({ members }: Pick<Status, "members">, nowMs: number): void {
    this.#neededAfter = Number.MAX_SAFE_INTEGER;
    for (const { id, match, learner, recentlyActive } of members) {
      if (recentlyActive || !this.#heardAtMs.has(id)) this.#heardAtMs.set(id, nowMs);
      const silentMs = nowMs - (this.#heardAtMs.get(id) ?? nowMs);
      if (learner && match > 0 && silentMs <= MAX_ABSENCE_MS)
        this.#neededAfter = Math.min(this.#neededAfter, match);
    }
    for (const id of this.#heardAtMs.keys())
      if (!members.some((one) => one.id === id)) this.#heardAtMs.delete(id);
  }

  reset(): void {
    this.#heardAtMs.clear();
    this.#neededAfter = Number.MAX_SAFE_INTEGER;
  }
}
