// Bounds what API requests spend on a schedule's local directory, whose file system may hang.
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import { VaultError } from "#lib/base/vault-error.ts";
import { SharedSlots } from "#sdk/framework/work-queue.ts";
import { inTurn } from "#storage/disk/in-turn.ts";
import type { Schedule } from "./schedule-record.ts";

const LIMIT_MS = 10_000;
/** A file operation that hangs blocks a thread of libuv's pool, which writes need too. */
const MAX_DIRECTORIES = 3;
const SLOTS = "coffer snapshot directories";

/** Call before starting a thread that serves requests, so that it inherits the slots. */
export function shareDirectorySlots(): SharedSlots {
  if (!getEnvironmentData(SLOTS)) setEnvironmentData(SLOTS, SharedSlots.forSlots(MAX_DIRECTORIES));
  return new SharedSlots(getEnvironmentData(SLOTS) as SharedArrayBuffer);
}

/**
 * Runs one operation at a time per directory, in at most MAX_DIRECTORIES directories at a time.
 * @throws VaultError at the deadline, and whatever `work` throws
 */
export async function withDirectoryDeadline<T>(
  { storage_type: type, path_prefix: folder }: Pick<Schedule, "storage_type" | "path_prefix">,
  work: () => Promise<T>,
): Promise<T> {
  if (type !== "local") return await work();
  const slots = shareDirectorySlots();
  const late = Promise.withResolvers<never>();
  let isLate = false;
  let lacksSlot = false;
  const timer = setTimeout(() => {
    isLate = true;
    const cause = lacksSlot ? `: ${MAX_DIRECTORIES} other snapshot directories are not responding` : "";
    late.reject(new VaultError("invalid_request", `path_prefix: timed out waiting for ${folder}${cause}`));
  }, LIMIT_MS);
  const inSlot = async (): Promise<T> => {
    lacksSlot = true;
    await slots.take();
    lacksSlot = false;
    try {
      return await (isLate ? late.promise : work());
    } finally {
      slots.give();
    }
  };
  try {
    return await Promise.race([inTurn(`snapshot directory ${folder}`, inSlot), late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
