// Unloading and sealing do not wait for the requests that read a snapshot's copy. This view reports the
// resulting storage errors as what they are.
import type { LevelStore } from "#storage/level/level-store.ts";
import type { StagedRecords } from "../staging/staged-store.ts";

export type GuardedCopy = StagedRecords & Pick<LevelStore, "rawPages">;

/** @param explain returns the error to throw in place of the store's */
export function guardedCopy(store: GuardedCopy, explain: (error: unknown) => unknown): GuardedCopy {
  const fail = (error: unknown): never => {
    throw explain(error);
  };
  const now = <T>(read: () => T): T => {
    try {
      return read();
    } catch (error) {
      return fail(error);
    }
  };
  const later = async <T>(read: () => Promise<T>): Promise<T> => await now(read).catch(fail);
  return {
    get: (key) => now(() => store.get(key)),
    getRaw: (key) => now(() => store.getRaw(key)),
    keys: (range) => later(() => store.keys(range)),
    entries: (range) => later(() => store.entries(range)),
    children: (range) => later(() => store.children(range)),
    write: (batch) => later(() => store.write(batch)),
    async *rawPages(prefix, after) {
      try {
        yield* store.rawPages(prefix, after);
      } catch (error) {
        fail(error);
      }
    },
  };
}
