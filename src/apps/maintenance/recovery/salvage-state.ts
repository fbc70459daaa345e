// Builds a consistent state from what is left of a damaged one, when no member has a better copy.

import { cp, rm } from "node:fs/promises";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { newStateDirectory, stateDirectory } from "#storage/disk/state-directory.ts";
import { clusterKey, EXPIRY_PREFIX } from "#storage/key-areas.ts";
import { rebuildManifest } from "#storage/level/level-database.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { findManifestDamage } from "#storage/level/manifest-damage.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import type { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { STATE_MARK_KEY } from "#storage/raft/recovery/recovery-marks.ts";
import { APPLIED_STATE_KEY, encodeAppliedState, LAST_OWN_KEY } from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { isIntact, storedElement } from "#storage/state/stored-value.ts";
import { applyLog } from "./apply-entries.ts";

export interface Salvage {
  /** The new state, which is not in use yet. */
  readonly directory: string;
  /** The result matches the hash that the log produced, so nothing is lost. */
  readonly isComplete: boolean;
  /** Keys of the unreadable records that the log could not restore. */
  readonly dropped: readonly string[];
}

/** Works on a copy, and changes neither the state in use nor the log. @throws if too little is left */
export async function salvageState(dataDirectory: string, log: ReaderLogPort): Promise<Salvage> {
  const directory = newStateDirectory(dataDirectory);
  const salvage = async (): Promise<Salvage> => {
    await using damaged = await LevelStore.open({
      directory,
      cacheBytes: 1 << 20,
      mustExist: true,
      isSalvage: true,
    });
    return await writeSecondState(newStateDirectory(dataDirectory), (target) =>
      rebuild(damaged, log, target),
    );
  };
  try {
    await cp(stateDirectory(dataDirectory), directory, { recursive: true });
    // Opening the copy would delete the tables that a truncated manifest omits.
    if (findManifestDamage(new NodeDisk(), directory)) return await rebuildManifest(directory).then(salvage);
    return await salvage().catch(() => rebuildManifest(directory).then(salvage));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Copies the intact records into the empty `target`, and replays all of the log over them. */
async function rebuild(damaged: LevelStore, log: ReaderLogPort, target: LevelStore): Promise<Salvage> {
  const unreadable: string[] = [];
  await using records = damaged.freeze();
  for await (const page of records.salvagedPages()) {
    const { kept = [], lost = [] } = Object.groupBy(page, ([key, bytes]) =>
      key.startsWith("!") || isIntact(key, bytes) ? "kept" : "lost",
    );
    unreadable.push(...lost.map(([key]) => key));
    await target.write(kept.map(([key, value]) => ({ key, value })));
  }
  // It has no hash to verify, and only a log that lacks the state's position needs it.
  await target.write([{ key: STATE_MARK_KEY, value: undefined }]);
  const machine = await StateMachine.open(target);
  if (log.term(machine.applied.index) !== machine.applied.term)
    throw new Error("its position in the log is lost");
  machine.replayFrom(log.firstIndex - 1);
  await applyLog(machine, log, Math.max(machine.applied.index, log.mark?.index ?? 0));
  if (!target.getRaw(clusterKey("core", "keyring"))) throw new Error("its keyring is lost");
  const hash = new SetHash();
  let expiring = 0;
  for await (const page of target.rawPages("", LAST_OWN_KEY))
    for (const [key, bytes] of page) {
      hash.add(storedElement(bytes));
      if (key.startsWith(EXPIRY_PREFIX)) expiring++;
    }
  const value = encodeAppliedState({ ...machine.applied, setHash: hash.encode(), expiring });
  await target.write([{ key: APPLIED_STATE_KEY, value }]);
  return {
    directory: target.directory,
    isComplete: hash.equals(SetHash.decode(machine.applied.setHash)),
    dropped: unreadable.filter((key) => target.getRaw(key) === undefined),
  };
}
