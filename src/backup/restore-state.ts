// Builds the restored state in a separate directory, to which the consensus thread then switches.
import { newStateDirectory } from "#storage/disk/state-directory.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import type { RestoreEntry } from "#storage/replicated/state/state-port.ts";
import { buildRestoredState } from "#storage/snapshot/restored-state.ts";

export interface RestoreStateOptions {
  readonly dataDirectory: string;
  /** The state before the entry. It does not change meanwhile. */
  readonly before: LevelStore;
  readonly entry: RestoreEntry;
}

/** @returns the directory, which is deleted when this throws */
export async function restoreState({ dataDirectory, before, entry }: RestoreStateOptions): Promise<string> {
  const directory = newStateDirectory(dataDirectory);
  await writeSecondState(directory, async (target) => {
    await using records = before.freeze();
    await buildRestoredState({ before: records, target, entry });
  });
  return directory;
}
