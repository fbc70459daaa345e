// Finds damage to the files that say which tables are live. LevelDB reads them only when it opens, accepts a
// truncated manifest, and then deletes every table that the manifest does not list.
import { basename, join, relative } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { NodeDisk } from "../disk/node-disk.ts";
import { stateDirectory } from "../disk/state-directory.ts";
import { StateDamageError } from "../storage-errors.ts";
import { requireUnlocked } from "./level-database.ts";
import { manifestName, tablesOf } from "./live-tables.ts";

/** For a closed directory. @returns why opening it could delete data */
export function findManifestDamage(disk: Disk, directory: string): string | undefined {
  const names = disk.exists(directory) ? disk.list(directory) : [];
  if (!names.some((name) => /^\d+\.(ldb|log)$/.test(name))) return undefined;
  const { tables, log, damagedFile } = tablesOf(disk, directory);
  if (log === undefined) return `${damagedFile} is missing or corrupt`;
  const listed = new Set(tables.map(({ path }) => basename(path)));
  const hasUnlisted = names.some((name) => name.endsWith(".ldb") && !listed.has(name));
  // A crash leaves an unlisted table too, or a torn last edit, but then the files before that edit remain.
  const needed = [...tables.map(({ path }) => path), ...(hasUnlisted ? [log] : [])];
  const missing = needed.find((path) => !disk.exists(path));
  if (missing === undefined) return undefined;
  if (damagedFile !== undefined) return `${damagedFile} is corrupt`;
  return `${missing} is missing, or ${join(directory, manifestName(disk, directory) ?? "")} is truncated`;
}

/** Call before opening a node's state. @throws StateDamageError; Error when another process uses it */
export async function requireIntactManifest(disk: Disk, directory: string): Promise<void> {
  const damage = findManifestDamage(disk, directory);
  if (damage === undefined) return;
  // The files of a running node change during the check.
  await requireUnlocked(directory);
  throw new StateDamageError(damage);
}

/**
 * Returns the name of a missing or corrupt file that prevents a running node from restarting. LevelDB does
 * not notice: it reads the manifest only once, and keeps tables open.
 */
export function findRestartObstacle(dataDirectory: string, disk: Disk = new NodeDisk()): string | undefined {
  const directory = stateDirectory(dataDirectory);
  const find = (): string | undefined => {
    const { tables, log = [], damagedFile } = tablesOf(disk, directory);
    return (
      damagedFile ??
      tables
        .map(({ path }) => path)
        .concat(log)
        .find((path) => !disk.exists(path))
    );
  };
  const path = find();
  // A compaction deletes a file only after the manifest drops it. A restore deletes the whole directory.
  const isConfirmed = path !== undefined && path === find() && directory === stateDirectory(dataDirectory);
  return isConfirmed ? relative(dataDirectory, path) : undefined;
}
