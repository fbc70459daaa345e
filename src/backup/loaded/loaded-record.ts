import { join } from "node:path";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

interface SnapshotSource {
  readonly schedule: string;
  readonly url: string;
  /** An operator chose this snapshot, so autoload must not replace it. */
  readonly isManual?: true;
}

export interface LoadedSnapshot {
  readonly id: string;
  /** Name of the node that has the copy. */
  readonly node: string;
  /** Wall-clock time, so that a starting node can tell without the log whether the copy has expired. */
  readonly createdMs: number;
  readonly expiresMs: number;
  /** When the snapshot was taken. Absent in older records. */
  readonly takenMs?: number | undefined;
  /** The schedule and storage location that it came from. */
  readonly source?: SnapshotSource | undefined;
}

export const loadedRecord = jsonRecord<LoadedSnapshot>("loaded-snapshot", 1);
export const LOADED_KEY = clusterKey("core", "loaded-snapshot");

export const LIFE_MS = 72 * 3_600_000;

/** disk/state-directory.ts depends on these directory names. */
export function copyDirectory(
  dataDirectory: string,
  { id, expiresMs }: Pick<LoadedSnapshot, "id" | "expiresMs">,
): string {
  return join(dataDirectory, `loaded-${expiresMs}-${id}`);
}
