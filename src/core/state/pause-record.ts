// Whether an operator has paused the leader's background work.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { CoreThread } from "./core-thread.ts";

/** Earlier releases ignore it. */
export const PAUSE_KEY = clusterKey("core", "paused");
export const pauseRecord = jsonRecord<{ readonly sinceWallMs: number }>("paused", 1);

/** @throws VaultError sealed */
export function isPaused({ status, cache }: Pick<CoreThread, "status" | "cache">): boolean {
  if (status.get("pausedAtStart") === 1) return true;
  cache.refresh();
  return cache.read(pauseRecord, PAUSE_KEY).value !== undefined;
}
