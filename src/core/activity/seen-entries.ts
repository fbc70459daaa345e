// Recognizes an entry that another device, or a copy of a log, has already supplied.
import type { FoundEvent } from "./activity-event.ts";

const MIN_PRUNED_SIZE = 50_000;

export class SeenEntries {
  readonly #seen = new Map<string, { readonly file: string; readonly timeMs: number }>();
  #pruneAtSize = MIN_PRUNED_SIZE;

  /** @param neededFromMs older entries no longer count, and can be forgotten */
  isDuplicate({ requestId, timeMs, event }: FoundEvent, file: string, neededFromMs: number): boolean {
    // Each device gives a large entry its own time.
    const key = `${requestId || timeMs} ${event.deed} ${event.errorCode} ${event.path.length}`;
    const known = this.#seen.get(key);
    // In one file, the key can also be that of a sub-request.
    if (known) return known.file !== file;
    this.#seen.set(key, { file, timeMs });
    if (this.#seen.size >= this.#pruneAtSize) {
      for (const [old, entry] of this.#seen) if (entry.timeMs < neededFromMs) this.#seen.delete(old);
      this.#pruneAtSize = Math.max(MIN_PRUNED_SIZE, 2 * this.#seen.size);
    }
    return false;
  }
}
