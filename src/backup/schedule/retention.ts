// Deletes a schedule's old snapshots: after a new one is stored, or before that if it would not fit.
import { earlierFiles } from "./earlier-series.ts";
import { isOwn, outdated, type Series, unmanaged } from "./plan.ts";
import type { EarlierSeries, Schedule, ScheduleStatus } from "./schedule-record.ts";
import { requireIntact, SnapshotFolder, type SnapshotStorage } from "./snapshot-storage.ts";

export interface Run extends Pick<ScheduleStatus, "failedUploadsMs" | "history"> {
  readonly storage: SnapshotStorage;
  readonly schedule: Schedule;
  readonly series: Series;
  /** Name of the snapshot that this run takes. */
  readonly newest: string;
  /** Aborts at the deadline, and when this node loses leadership. */
  readonly signal: AbortSignal;
  /** False after a restore, or once the schedule is changed or deleted: its limits no longer apply. */
  isCurrent(): boolean;
}

/** One locked object must not block the rest, but an account that may not delete is denied every time. */
const MAX_FAILED_DELETIONS = 5;

export interface Retained {
  readonly warnings: readonly string[];
  readonly earlierSeries: readonly EarlierSeries[];
}

/** Call after the new snapshot is stored. A failed cleanup does not fail the run. */
export async function applyRetention(run: Run): Promise<Retained> {
  const { storage, schedule, series, newest, signal, history = [] } = run;
  let names: readonly string[];
  try {
    names = await storage.names();
  } catch (error) {
    return { warnings: [`cannot list old snapshots: ${messageOf(error)}`], earlierSeries: [] };
  }
  const failures: string[] = [];
  const remaining = new Set(names);
  const pruned = earlierFiles(history, series.filePrefix, names).flatMap((one) =>
    one.isPrunable && schedule.pruned?.includes(one.tag) ? one.names : [],
  );
  for (const name of [...outdated(run, schedule, names), ...pruned]) {
    if (signal.aborted || !run.isCurrent() || failures.length === MAX_FAILED_DELETIONS) break;
    await storage.remove(name).then(
      () => remaining.delete(name),
      (error: unknown) => failures.push(`cannot delete the old snapshot ${name}: ${messageOf(error)}`),
    );
  }
  return {
    warnings: [...failures.slice(0, 1), ...unmanaged(series, newest, [...remaining])],
    earlierSeries: earlierFiles(history, series.filePrefix, [...remaining]).map((one) => ({
      series: one.tag,
      files: one.names.length,
      prunable: one.isPrunable,
    })),
  };
}

/** Bytes of the schedule's own snapshots. 0 in a bucket, which has no size limit. */
export async function usedBytes({ storage, series }: Pick<Run, "storage" | "series">): Promise<number> {
  if (!(storage instanceof SnapshotFolder)) return 0;
  return storage.sizeOf((await storage.names()).filter((name) => isOwn(series, name)));
}

/**
 * Deletes, oldest first and one per step, the local snapshots that retention would delete after this run.
 * The newest intact one stays, because this run may still fail. @returns the bytes that each step freed
 */
export async function* freeSpace(run: Run): AsyncGenerator<number, void> {
  const { storage, schedule, series, newest, signal } = run;
  if (!(storage instanceof SnapshotFolder)) return;
  const own = (await storage.names()).filter((name) => isOwn(series, name) && name < newest).sort();
  const good = await newestIntact(storage, own);
  if (good === undefined) return;
  const replaced = outdated(run, schedule, own).filter((name) => name !== good);
  const remaining = await storage.sizeOf(own.filter((name) => !replaced.includes(name)));
  const most = Number(schedule.storage.local_max_space ?? Infinity);
  // Deleting would only lose snapshots if one more of the last size does not fit afterward either.
  if (remaining + (await storage.sizeOf([good])) > most) {
    const expired = outdated(run, { ...schedule, retain: schedule.retain + 1 }, own);
    replaced.splice(0, replaced.length, ...replaced.filter((name) => expired.includes(name)));
  }
  for (const name of replaced) {
    signal.throwIfAborted();
    const bytes = await storage.sizeOf([name]);
    if (!run.isCurrent()) return;
    await storage.remove(name);
    yield bytes;
  }
}

async function newestIntact(
  storage: SnapshotStorage,
  sorted: readonly string[],
): Promise<string | undefined> {
  for (const name of sorted.toReversed()) {
    const isIntact = await requireIntact(storage.open(name)).then(
      () => true,
      () => false,
    );
    if (isIntact) return name;
  }
  return undefined;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
