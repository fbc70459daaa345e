// Verifies the checksums of all tables in a LevelDB directory. LevelDB's binding does not offer this, and a
// damaged block makes LevelDB return wrong records or crash the process.
import { join, relative } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Disk, DiskError, type DiskFile } from "../disk/disk.ts";
import { NodeDisk } from "../disk/node-disk.ts";
import { stateDirectory } from "../disk/state-directory.ts";
import { contentOf, fileReader, liveTables } from "./live-tables.ts";
import { hasChecksum, VarintReader } from "./table-bytes.ts";

const FOOTER_BYTES = 48;
const TRAILER_BYTES = 5;
const MAGIC = 0xdb4775248b80fb57n;

interface Block {
  readonly offset: number;
  readonly end: number;
}

/**
 * Returns the offset of the first damaged block. Each block is followed by a compression byte and a checksum,
 * and the footer locates the two index blocks (LevelDB's doc/table_format.md). Tables are never compressed.
 */
function damagedBlock(table: Uint8Array): number | undefined {
  if (!hasFooter(table)) return Math.max(0, table.length - FOOTER_BYTES);
  for (const { offset, end } of blocksOf(table)) {
    const isInside = end + TRAILER_BYTES <= table.length - FOOTER_BYTES;
    if (!isInside || !hasChecksum(table, end + 1, [offset, end + 1])) return offset;
  }
  return undefined;
}

function hasFooter({ buffer, byteOffset, length }: Uint8Array): boolean {
  return length >= FOOTER_BYTES && new DataView(buffer, byteOffset).getBigUint64(length - 8, true) === MAGIC;
}

/** An index comes before the blocks that it lists: after a damaged one the check must stop. */
function* blocksOf(table: Uint8Array): Generator<Block> {
  const footer = new VarintReader(table, table.length - FOOTER_BYTES);
  for (const list of [blockAt(footer), blockAt(footer)]) {
    yield list;
    yield* listedIn(table.subarray(list.offset, list.end));
  }
}

function* listedIn(list: Uint8Array): Generator<Block> {
  const restarts = new DataView(list.buffer, list.byteOffset).getUint32(list.length - 4, true);
  const entries = new VarintReader(list.subarray(0, list.length - 4 - 4 * restarts));
  while (!entries.isAtEnd) {
    entries.integer(); // bytes that the key shares with the one before
    const keyBytes = entries.integer();
    entries.integer(); // length of the value, which is a block's location
    entries.skip(keyBytes);
    yield blockAt(entries);
  }
}

function blockAt(place: VarintReader): Block {
  const offset = place.integer();
  return { offset, end: offset + place.integer() };
}

/** @returns where damage begins. Blocks the thread for a second per gigabyte, plus disk time. */
export function findTableDamage(disk: Disk, directory: string): string | undefined {
  const read = fileReader();
  for (const path of tablesOf(disk, directory).paths) {
    const offset = disk.exists(path) ? damagedBlock(contentOf(disk, path, read)) : undefined;
    if (offset !== undefined) return `${path} at offset ${offset}: the block does not match its checksum`;
  }
  return undefined;
}

interface Tables {
  readonly paths: readonly string[];
  /** A manifest that lost its last edits names a log or a table that LevelDB has deleted. */
  readonly log?: string;
  readonly isComplete: boolean;
  /** The manifest or the file that names it, if it is missing or corrupt. */
  readonly damagedFile: string | undefined;
}

/** Skips missing files, which LevelDB reports by name. */
function tablesOf(disk: Disk, directory: string): Tables {
  const read = fileReader();
  const current = join(directory, "CURRENT");
  if (!disk.exists(current)) return { paths: [], isComplete: true, damagedFile: current };
  // A corrupt file may not be valid UTF-8.
  const name = new TextDecoder().decode(contentOf(disk, current, read)).trim();
  if (!/^MANIFEST-\d+$/.test(name)) return { paths: [], isComplete: false, damagedFile: current };
  const manifest = join(directory, name);
  if (!disk.exists(manifest)) return { paths: [], isComplete: false, damagedFile: manifest };
  const { numbers, log = 0, manifest: condition } = liveTables(contentOf(disk, manifest, read));
  const stemOf = (number: number): string => join(directory, String(number).padStart(6, "0"));
  return {
    paths: [...numbers].map((number) => `${stemOf(number)}.ldb`),
    log: `${stemOf(log)}.log`,
    isComplete: condition === "complete",
    damagedFile: condition === "corrupt" ? manifest : undefined,
  };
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
    const { paths, isComplete } = tablesOf(disk, directory);
    if (!isComplete || paths.length > MAX_TABLES) return undefined;
    const check = new TableCheck([]);
    try {
      for (const path of paths) check.#files.push(disk.open(path, "read"));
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
  dataDirectory: string,
  pause: () => Promise<unknown> = nextTurn,
): Promise<boolean> {
  const disk = new NodeDisk();
  const read = fileReader();
  for (const path of tablesOf(disk, stateDirectory(dataDirectory)).paths) {
    try {
      if (damagedBlock(contentOf(disk, path, read)) !== undefined) return true;
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      // Other errors are not corruption: a compaction may have deleted the table, for example.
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
    const { paths, log = [], damagedFile } = tablesOf(disk, directory);
    return damagedFile ?? paths.concat(log).find((path) => !disk.exists(path));
  };
  const path = find();
  // A compaction deletes a file only after the manifest drops it. A restore deletes the whole directory.
  const isConfirmed = path !== undefined && path === find() && directory === stateDirectory(dataDirectory);
  return isConfirmed ? relative(dataDirectory, path) : undefined;
}
