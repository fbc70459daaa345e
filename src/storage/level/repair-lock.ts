// The lock of the state store keeps other processes out of a data directory. While the state is too damaged
// to be open, the lock of an empty store takes its place.

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { stateDirectory } from "../disk/state-directory.ts";
import { requireUnlocked } from "./level-database.ts";
import { LevelStore } from "./level-store.ts";

const NAME = "repair.lock";

/** @throws Error when another process holds it, or has the state open */
export async function takeRepairLock(dataDirectory: string): Promise<AsyncDisposable> {
  await requireUnlocked(stateDirectory(dataDirectory));
  const directory = join(dataDirectory, NAME);
  const store = await LevelStore.open({ directory, cacheBytes: 0, mustExist: false });
  return {
    async [Symbol.asyncDispose]() {
      await store.close();
      await rm(directory, { recursive: true, force: true });
    },
  };
}

/** Also removes the lock of a process that was killed. @throws Error when another process holds it */
export async function requireNoRepair(dataDirectory: string): Promise<void> {
  if (existsSync(join(dataDirectory, NAME)))
    await (await takeRepairLock(dataDirectory))[Symbol.asyncDispose]();
}
