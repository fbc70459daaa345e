// Entries that the store has lost: a database was restored from a backup, or failed over to a replica without
// the last commits. Their writes are gone, unless a node still has them. Since entries are unconditional
// writes, later ones can still be applied.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import type { Entry } from "#raft/core/entry.ts";

/** No entry has this term, so no node mistakes a placeholder for its own write. */
export const LOST_TERM = 0;

/** @returns entries without data after `position`, up to `through` */
export function placeholders(position: number, through: number): readonly Entry[] {
  return Array.from({ length: through - position }, (_, at) => ({
    kind: "data",
    term: LOST_TERM,
    index: position + 1 + at,
    data: EMPTY_BYTES,
  }));
}

export function divergedError(): Error {
  return new Error("the shared store has lost entries that only this node has: restart this node");
}

/** For log messages. */
export function describeLost(lost: readonly Entry[]): string {
  return `the shared store has lost the log's entries ${lost[0]?.index} to ${lost.at(-1)?.index}, and no running node has them: what they wrote is gone`;
}
