// Writes a second state while the first is in use. It never takes the last space of the disk, which the log
// and the state in use need.
import { mkdirSync } from "node:fs";
import { removeState } from "../disk/state-directory.ts";
import { LevelStore } from "./level-store.ts";

const CACHE_BYTES = 1 << 20;
export const SECOND_STATE_LEAVES_BYTES = 12 * 1024 * 1024;

/**
 * On success the state is durable in `directory`, which must not exist yet; on failure it is removed.
 * @throws errors of `write`; an error that `isNoSpace` recognizes when the disk is full
 */
export async function writeSecondState<T>(
  directory: string,
  write: (target: LevelStore) => Promise<T>,
): Promise<T> {
  try {
    // Synchronous, so that `newStateDirectory` gives a concurrent caller another name.
    mkdirSync(directory, { recursive: true });
    await using target = await LevelStore.open({
      directory,
      cacheBytes: CACHE_BYTES,
      mustExist: false,
      leavesBytes: SECOND_STATE_LEAVES_BYTES,
    });
    const result = await write(target);
    await target.flush();
    return result;
  } catch (error) {
    await removeState(directory);
    throw error;
  }
}
