import { mayHaveSplitKeys, repairSplitKeys } from "#migrations/disk/split-keys.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { openChecked, readMarks } from "#storage/level/open-level.ts";
import { planOpen } from "#storage/level/plan-open.ts";

/** Opens a state directory as a node without peers does at startup. */
export function openAsSoleNode(directory: string): Promise<LevelStore> {
  const disk = new NodeDisk();
  const plan = planOpen({
    hasPeers: false,
    mayHaveSplitKeys: mayHaveSplitKeys(disk, directory),
    ...readMarks(disk, directory),
  });
  return openChecked(disk, { directory, cacheBytes: 1 << 20, mustExist: false }, plan, repairSplitKeys);
}
