// Removes what is over: questions and decisions, credentials that were lent, and uses of former weeks.
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { APPROVAL_FOLDER, findApproval } from "./approvals/approval.ts";
import { findLent, LENT_FOLDER } from "./use/lent-credential.ts";
import { firstKeptUse } from "./use/used.ts";

const KEYS_A_STEP = 500;

/** @returns where the next step begins; `undefined`: nothing is left */
export async function forgetSome(
  storage: StorageView,
  nowMs: number,
  after = "",
): Promise<string | undefined> {
  const keys = await storage.scan("", { after, limit: KEYS_A_STEP });
  // Uses are the last in order, and each day stands before the next.
  const firstKept = firstKeptUse(nowMs);
  const looked = keys.filter((key) => key < firstKept);
  for (const key of looked) if (isOver(storage, key, nowMs)) storage.delete(key);
  return looked.length === KEYS_A_STEP ? looked.at(-1) : undefined;
}

function isOver(storage: StorageView, key: string, nowMs: number): boolean {
  if (key.startsWith(APPROVAL_FOLDER))
    return !findApproval(storage, key.slice(APPROVAL_FOLDER.length), nowMs);
  return !key.startsWith(LENT_FOLDER) || !findLent(storage, key.slice(LENT_FOLDER.length), nowMs);
}
