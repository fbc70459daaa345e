// When the next snapshot is due, how it is named, and which old ones retention deletes. Pure.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { Schedule, ScheduleStatus } from "./schedule-record.ts";

const RETRY: Backoff = { firstMs: 60_000, maxMs: 3_600_000 };
const CHECK_MS = 15_000;
const CHECK_BYTES_PER_MS = 1000;

/** The timeout for checking a snapshot. The duration of its run allows for an unexpectedly slow link. */
export function checkLimitMs({ bytes, startedMs, endedMs }: ScheduleStatus["kept"]): number {
  return CHECK_MS + Math.ceil(bytes / CHECK_BYTES_PER_MS) + (endedMs - startedMs);
}

/** Failed attempts are retried with exponential backoff. */
export function dueAfter(
  { interval }: Pick<Schedule, "interval">,
  { startedMs, failures }: Pick<ScheduleStatus, "startedMs" | "failures">,
  endedMs: number,
): number {
  if (failures === 0) return startedMs + interval * 1000;
  return endedMs + Math.min(interval * 1000, backoffMs(failures, RETRY));
}

/**
 * The files of one schedule of one cluster between two restores or failovers. A name has Vault's 19 digits:
 * Unix time in seconds, then the owner's tag in place of the nanoseconds. Unlike a stored list, a tag works
 * for local directories that only one node can see.
 */
export interface Series {
  readonly filePrefix: string;
  readonly tag: string;
}

export interface SeriesOwner {
  /** The cluster epoch. After a failover, the old primary may still write to the same location. */
  readonly lineageId: string;
  /** Changes with each restore, because earlier snapshots are the only copy of the data that it replaced. */
  readonly generation: number;
}

export function seriesOf(
  { lineageId, generation }: SeriesOwner,
  name: string,
  { file_prefix }: Pick<Schedule, "file_prefix">,
): Series {
  const hash = sha256(JSON.stringify([lineageId, generation, name]));
  const number = new DataView(hash.buffer, hash.byteOffset).getUint32(0) % 1e9;
  // Older names end in six zeros, and must match no tag.
  return { filePrefix: file_prefix, tag: String(number % 1e6 === 0 ? number + 1 : number).padStart(9, "0") };
}

export function snapshotName({ filePrefix, tag }: Series, nowMs: number): string {
  return `${filePrefix}-${String(Math.floor(nowMs / 1000)).padStart(10, "0")}${tag}.snap`;
}

/** `undefined`: `name` is not a snapshot with this prefix. It may belong to any schedule or cluster. */
export function timeInName(filePrefix: string, name: string): number | undefined {
  const digits = name.startsWith(`${filePrefix}-`) ? name.slice(filePrefix.length + 1) : "";
  return /^\d{19}\.snap$/.test(digits) ? Number(digits.slice(0, 10)) * 1000 : undefined;
}

export function isOwn({ filePrefix, tag }: Series, name: string): boolean {
  return timeInName(filePrefix, name) !== undefined && name.endsWith(`${tag}.snap`);
}

/**
 * The snapshots that retention no longer covers once `newest` exists, oldest first. Never includes `newest`,
 * a file with a later time in its name, or a file of another owner. Failed uploads do not count toward
 * `retain`. They may be intact, so they stay as long as an older snapshot does.
 */
export function outdated(
  {
    series,
    newest,
    failedUploadsMs = [],
  }: { readonly series: Series; readonly newest: string } & Pick<ScheduleStatus, "failedUploadsMs">,
  { retain, max_age }: Pick<Schedule, "retain" | "max_age">,
  names: readonly string[],
): string[] {
  const timeOf = (name: string): number => timeInName(series.filePrefix, name) ?? 0;
  const older = names.filter((name) => isOwn(series, name) && name < newest).sort();
  const oldestMs = max_age > 0 ? timeOf(newest) - max_age * 1000 : 0;
  const failed = new Set(failedUploadsMs.map((startedMs) => snapshotName(series, startedMs)));
  const oldestKept = [...older.filter((name) => !failed.has(name)), newest].at(-retain) ?? "";
  return older.filter((name) => name < oldestKept || timeOf(name) < oldestMs);
}

/** Warnings about snapshots that retention leaves alone. */
export function unmanaged(series: Series, newest: string, names: readonly string[]): string[] {
  const snapshots = names.filter((name) => timeInName(series.filePrefix, name) !== undefined);
  const foreign = snapshots.filter((name) => !isOwn(series, name)).length;
  const future = snapshots.find((name) => name.slice(0, -14) > newest.slice(0, -14));
  return [
    ...(foreign > 0
      ? [
          `retention ignores ${foreign} snapshot(s) written before a restore or failover, or by another schedule, cluster or Coffer 0.1.0`,
        ]
      : []),
    ...(future ? [`${future} is dated in the future: check the clock of the server that wrote it`] : []),
  ];
}
