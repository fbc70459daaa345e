// Limits how many directories outside the data directory the threads of a process use at a time.
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { SharedSlots } from "#lib/base/shared-slots.ts";

/** A file operation that hangs blocks a thread of libuv's pool, which writes need too. */
export const MAX_DIRECTORIES = 3;
const SLOTS = "coffer directory slots";

/** Call before starting a thread that takes slots, so that it inherits them. */
export function shareDirectorySlots(): SharedSlots {
  if (!getEnvironmentData(SLOTS)) setEnvironmentData(SLOTS, SharedSlots.forSlots(MAX_DIRECTORIES));
  return new SharedSlots(getEnvironmentData(SLOTS) as SharedArrayBuffer);
}
