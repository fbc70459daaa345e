// Verifies the checksums of all tables in a LevelDB directory. LevelDB's binding does not offer this, and a
// damaged block makes LevelDB return wrong records or crash the process.

import { relative } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Disk, DiskError, type DiskFile } from "../disk/disk.ts";
import { NodeDisk } from "../disk/node-disk.ts";
import { stateDirectory } from "../disk/state-directory.ts";
import type { LevelStore } from "./level-store.ts";
import { contentOf, fileReader, tablesOf } from "./live-tables.ts";
import { damagedBlock } from "./table-format.ts";

/** @returns where damage begins. Blocks the thread for a second per gigabyte, plus disk time. */
export function findTableDamage(disk: Disk, directory: string): string | undefined {
  const read = fileReader();
  for (const { path } of tablesOf(disk, directory).tables) {
    const offset = disk.exists(path) ? damagedBlock(contentOf(disk, path, read)) : undefined;
    if (offset !== undefined) return blockDamage(path, offset);
  }
  return undefined;
}

function blockDamage(path: string, offset: number): string {
  return `${path} at offset ${offset}: the block does not match its checksum`;
}

/** About 4 GB of state. Each table stays open until it is checked. */
const MAX_TABLES = 2048;

/**
 * The same check in steps, while LevelDB is in use. The tables are opened before LevelDB is, since a
 * compaction may soon replace them and copy their damage under new checksums.
 */
export class TableCheck {
  readonly #files: DiskFile[];
  #read = fileReader();
  #isClosed = false;

  private constructor(files: DiskFile[]) {
    this.#files = files;
  }

  /** `undefined`: the tables alone cannot show that the state is whole. */
  static begin(disk: Disk, directory: string): TableCheck | undefined {
    const { tables, isComplete } = tablesOf(disk, directory);
    if (!isComplete || tables.length > MAX_TABLES) return undefined;
    const check = new TableCheck([]);
    try {
      for (const { path } of tables) check.#files.push(disk.open(path, "read"));
      return check;
    } catch (error) {
      // The table is missing, which LevelDB reports, or the process is out of file descriptors.
      check.close();
      if (error instanceof DiskError) return undefined;
      throw error;
    }
  }

  /** Checks one table. @returns `undefined` while tables remain, then whether all checksums matched */
  step(): boolean | undefined {
    const file = this.#files.pop();
    if (file === undefined) return !this.#isClosed;
    try {
      if (damagedBlock(this.#read(file)) === undefined) return this.#files.length === 0 ? true : undefined;
    } finally {
      file.close();
    }
    this.close();
    return false;
  }

  close(): void {
    this.#isClosed = true;
    for (const file of this.#files.splice(0)) file.close();
    this.#read = fileReader();
  }
}

/**
 * Call before reading the whole state of a running node, which a corrupt block would crash. Opens one table
 * at a time, so that it works for a state of any size.
 * @param pause awaited between two tables
 */
export async function hasCorruptTable(
  store: Pick<LevelStore, "directory" | "onDamage">,
  pause: () => Promise<unknown> = nextTurn,
): Promise<boolean> {
  const disk = new NodeDisk();
  const read = fileReader();
  for (const { path } of tablesOf(disk, store.directory).tables) {
    try {
      const offset = damagedBlock(contentOf(disk, path, read));
      if (offset !== undefined) {
        store.onDamage?.(blockDamage(path, offset));
        return true;
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // A compaction may have deleted the table. EIO starts no repair: all nodes may have it at once.
      if (error.errno === "EIO") return true;
    }
    await pause();
  }
  return false;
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
