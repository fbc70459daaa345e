// Bounds what API requests spend on a schedule's local directory, whose file system may hang.
import { VaultError } from "#lib/base/vault-error.ts";
import { inTurn } from "#storage/disk/in-turn.ts";
import type { Schedule } from "./schedule-record.ts";

const LIMIT_MS = 10_000;

/**
 * Requests for one directory take turns, because each file operation that hangs blocks a thread.
 * @throws VaultError at the deadline, and whatever `work` throws
 */
export async function withDirectoryDeadline<T>(
  { storage_type: type, path_prefix: folder }: Pick<Schedule, "storage_type" | "path_prefix">,
  work: () => Promise<T>,
): Promise<T> {
  if (type !== "local") return await work();
  const late = Promise.withResolvers<never>();
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    late.reject(new VaultError("invalid_request", `path_prefix: timed out waiting for ${folder}`));
  }, LIMIT_MS);
  try {
    const turn = inTurn(`snapshot directory ${folder}`, () => (isLate ? late.promise : work()));
    return await Promise.race([turn, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
