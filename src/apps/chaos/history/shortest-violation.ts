// Shortens a history that is not linearizable to its shortest prefix that is not.
import { isLinearizable } from "./is-linearizable.ts";
import type { Operation } from "./operation.ts";

const MAX_SHOWN = 14;

/** @returns the last operations of that prefix. The last completed one has no explanation */
export function shortestViolation(operations: readonly Operation[], limit = MAX_SHOWN): readonly Operation[] {
  const all = [...operations].sort((a, b) => a.endedAt - b.endedAt);
  let length = all.length;
  while (length > 1 && isLinearizable(upTo(all, length - 1)) === "not linearizable") length--;
  return upTo(all, length).slice(-limit);
}

/** The history as known when `length` operations had completed: pending writes have an unknown outcome. */
function upTo(sorted: readonly Operation[], length: number): Operation[] {
  const last = sorted[length - 1]?.endedAt ?? 0;
  return sorted.flatMap((operation) => {
    if (operation.endedAt <= last) return [operation];
    return operation.begunAt < last && operation.kind !== "read"
      ? [{ ...operation, endedAt: Number.POSITIVE_INFINITY }]
      : [];
  });
}
