// Finds the scheduled snapshots wherever they are: in a bucket, or on the disk of any member.
import type { SnapshotFiles } from "#cluster/membership/network/snapshot-files.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { messageOf } from "./retention.ts";
import type { NamedSchedule } from "./schedule-record.ts";

export interface SnapshotPlaces {
  /** This node's ID. */
  readonly self: string;
  /** The IDs of all members. */
  nodes(): readonly string[];
  filesOf(node: string): SnapshotFiles;
}

export interface FoundSnapshot {
  readonly schedule: string;
  readonly url: string;
  /** The member that has the file; "" for a bucket. */
  readonly node: string;
  readonly takenMs: number;
  /** Of the current series. Others predate a restore or failover, or belong to another cluster. */
  readonly isCurrent: boolean;
  /** False for a schedule's newest snapshot if no listing has it. */
  readonly isAvailable: boolean;
}

/** A name ends in its series' tag and the extension. */
const SERIES_LENGTH = "123456789.snap".length;

/** @returns newest first @param warn called for each place that cannot be listed */
export async function findSnapshots(
  places: SnapshotPlaces,
  schedules: readonly NamedSchedule[],
  warn: (text: string) => void,
): Promise<FoundSnapshot[]> {
  const all = await Promise.all(schedules.map((one) => ofSchedule(places, one, warn)));
  return all.flat().sort((a, b) => b.takenMs - a.takenMs);
}

async function ofSchedule(
  places: SnapshotPlaces,
  { name: schedule, schedule: { storage_type: type }, status: { kept } }: NamedSchedule,
  warn: (text: string) => void,
): Promise<FoundSnapshot[]> {
  const isLocal = type === "local";
  const list = async (node: string): Promise<FoundSnapshot[]> => {
    try {
      return (await places.filesOf(node || places.self).list(schedule)).map(({ url, takenMs }) => {
        const isCurrent = url.slice(-SERIES_LENGTH) === kept.url.slice(-SERIES_LENGTH);
        return { schedule, url, node, takenMs, isCurrent, isAvailable: true };
      });
    } catch (error) {
      warn(`the list lacks the snapshots of ${schedule}${node && ` on ${node}`}: ${messageOf(error)}`);
      return [];
    }
  };
  const found = (await Promise.all((isLocal ? places.nodes() : [""]).map(list))).flat();
  // Members that share a directory list the same files.
  const distinct = new Map(found.map((one) => [one.url, one]));
  if (kept.url !== "" && !distinct.has(kept.url)) {
    const place = { schedule, url: kept.url, node: isLocal ? (kept.node ?? "") : "" };
    distinct.set(kept.url, { ...place, takenMs: kept.startedMs, isCurrent: true, isAvailable: false });
  }
  return [...distinct.values()];
}

/** Never falls back to an older snapshot, which the caller would take for the newest. @throws VaultError */
export function chooseSnapshot(
  all: readonly FoundSnapshot[],
  url = "",
  problems: readonly string[],
): FoundSnapshot {
  const found = all.find((one) => (url === "" ? one.isCurrent : one.url === url));
  if (found && url === "") requireUnambiguous(found, all);
  if (found?.isAvailable) return found;
  const none = url === "" ? "no schedule has a snapshot yet" : "url: no schedule has this snapshot";
  const lost = found && `${found.url}${found.node && ` on ${found.node}`} is missing or unreachable`;
  return throwInvalid([`${lost ?? none}: take a snapshot, or name another url`, ...problems].join("; "));
}

/** A cluster that replaces a lost one first saves its own empty data, beside the snapshots that it needs. */
function requireUnambiguous(newest: FoundSnapshot, all: readonly FoundSnapshot[]): void {
  const other = all.find(({ isCurrent }) => !isCurrent);
  if (!other || all.some((one) => one !== newest && one.isCurrent && one.schedule === newest.schedule))
    return;
  throwInvalid(
    `url is required: ${newest.url} is the only snapshot since this cluster was created or restored, and ${other.url} is the newest of another series`,
  );
}

/** Only if that is certain: a node that is down, or a bucket that cannot be listed, may still have it. */
export async function isNewestMissing(places: SnapshotPlaces, one: NamedSchedule): Promise<boolean> {
  const { url, node = places.self } = one.status.kept;
  const lacks = (holder: string): Promise<boolean> =>
    places
      .filesOf(holder)
      .list(one.name)
      .then(
        (files) => files.every((file) => file.url !== url),
        () => false,
      );
  // The members may share the directory.
  if (!(await lacks(places.self))) return false;
  return !isOnOtherNode(places, one) || hasLeft(places, one) || (await lacks(node));
}

function isOnOtherNode({ self }: SnapshotPlaces, { schedule, status }: NamedSchedule): boolean {
  return schedule.storage_type === "local" && (status.kept.node ?? self) !== self;
}

/** Whether the node that wrote the newest snapshot to its disk is no longer a member. */
export function hasLeft(places: SnapshotPlaces, one: NamedSchedule): boolean {
  return isOnOtherNode(places, one) && !places.nodes().includes(one.status.kept.node ?? "");
}
