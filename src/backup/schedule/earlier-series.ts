// Finds a schedule's snapshots from before a restore or failover, and decides which may be pruned. Pure.
import { isOwn, timeInName } from "./plan.ts";
import type { StartedSeries } from "./schedule-record.ts";

const MAX_HISTORY = 100;

interface EarlierFiles {
  readonly tag: string;
  readonly names: readonly string[];
  /** This cluster epoch wrote them. A cluster of any other epoch may still run, and need its snapshots. */
  readonly isPrunable: boolean;
}

export function withSeries(
  history: readonly StartedSeries[],
  current: StartedSeries,
): readonly StartedSeries[] {
  if (history.at(-1)?.tag === current.tag) return history;
  return [...history.filter(({ tag }) => tag !== current.tag), current].slice(-MAX_HISTORY);
}

/** @param history ends with the current series */
export function earlierFiles(
  history: readonly StartedSeries[],
  filePrefix: string,
  all: readonly string[],
): EarlierFiles[] {
  const current = history.at(-1);
  if (!current) return [];
  return history.slice(0, -1).flatMap(({ tag, lineageId }) => {
    const names = all.filter((name) => isOwn({ filePrefix, tag }, name));
    // A cluster on cloned disks has the same epoch, and shows itself only by continuing the series.
    const isContinued = names.some((name) => (timeInName(filePrefix, name) ?? 0) > current.startedMs);
    const isPrunable = lineageId !== "" && lineageId === current.lineageId;
    return names.length === 0 || isContinued ? [] : { tag, names, isPrunable };
  });
}
