// Flips bytes in the live LevelDB tables of a node, in place, so that a running node sees them too.
import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { DiskError } from "#storage/disk/disk.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { tablesOf } from "#storage/level/live-tables.ts";
import { findTableDamage } from "#storage/level/table-damage.ts";
import { damagedBlock, recordsIn } from "#storage/level/table-format.ts";
import { STORED_HEADER_BYTES } from "#storage/state/stored-value.ts";

/** The stock binding verifies no checksum, so it survives only damage to the values of records. */
export type Region = "anywhere" | "values";

const FLIPS_PER_TABLE = 8;

/** @returns the paths of the damaged tables */
export function corruptTables(dataDirectory: string, region: Region, random: SeededRandom): string[] {
  const { tables } = tablesOf(new NodeDisk(), stateDirectory(dataDirectory));
  return tables.map(({ path }) => path).filter((path) => corruptTable(path, region, random));
}

export function hasCorruptTables(dataDirectory: string): boolean {
  try {
    return findTableDamage(new NodeDisk(), stateDirectory(dataDirectory)) !== undefined;
  } catch (error) {
    // The node is replacing the directory.
    if (error instanceof DiskError && error.errno === "ENOENT") return true;
    throw error;
  }
}

function corruptTable(path: string, region: Region, random: SeededRandom): boolean {
  try {
    using stack = new DisposableStack();
    const file = stack.adopt(openSync(path, "r+"), closeSync);
    const table = readFileSync(file);
    if (damagedBlock(table) !== undefined) return true;
    const parts = region === "anywhere" ? [table] : valuesIn(table);
    for (let flips = 0; flips < FLIPS_PER_TABLE && parts.length > 0; flips++) {
      const part = parts[random.below(parts.length)] as Uint8Array;
      const at = part.byteOffset - table.byteOffset + random.below(part.length);
      writeSync(file, Uint8Array.of(table.readUInt8(at) ^ 0xff), 0, 1, at);
    }
    return parts.length > 0;
  } catch (error) {
    // A compaction has just replaced the table.
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}

/** Omits the state machine's own records, which have another layout. */
function valuesIn(table: Uint8Array): Uint8Array[] {
  return [...recordsIn(table)]
    .filter(([key, stored]) => !key.startsWith("!") && stored.length > STORED_HEADER_BYTES)
    .map(([, stored]) => stored.subarray(STORED_HEADER_BYTES));
}
