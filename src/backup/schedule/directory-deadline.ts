// Bounds what API requests spend on a schedule's local directory, whose file system may hang.
import { VaultError } from "#lib/base/vault-error.ts";
import { MAX_DIRECTORIES, shareDirectorySlots } from "#storage/disk/directory-slots.ts";
import { inTurn } from "#storage/disk/in-turn.ts";
import type { Schedule } from "./schedule-record.ts";

const LIMIT_MS = 10_000;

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
