// Finds and repairs keys whose versions LevelDB has put in the wrong tables (docs/decisions/leveldb.md).
// Versions up to 0.2.0 left such keys behind, and any later compaction could resurrect their old values.

import { join } from "node:path";
import { utf8 } from "#lib/base/bytes.ts";
import type { Disk } from "#storage/disk/disk.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { contentOf, fileReader, type LiveTable, manifestName, tablesOf } from "#storage/level/live-tables.ts";
import type { OpenPlan } from "#storage/level/plan-open.ts";
import { damagedBlock, type KeyVersion, versionsIn } from "#storage/level/table-format.ts";
import { sortedLevels } from "#storage/level/table-order.ts";

/**
 * Names the manifest with which a version that splits no keys last opened the directory. LevelDB starts a
 * new manifest at each opening, so the mark does not survive a rollback.
 */
const MARK = "UNSPLIT";

/** Call before opening the directory. */
export function mayHaveSplitKeys(disk: Disk, directory: string): boolean {
  const manifest = manifestName(disk, directory);
  const path = join(directory, MARK);
  if (manifest === undefined) return false;
  return !disk.exists(path) || new TextDecoder().decode(contentOf(disk, path, fileReader())) !== manifest;
}

/** Call after opening the directory. A lost mark only repeats the search. */
export function markUnsplit(disk: Disk, directory: string): void {
  const path = join(directory, MARK);
  if (disk.exists(path)) disk.unlink(path);
  const file = disk.open(path, "create");
  try {
    file.write([utf8(manifestName(disk, directory) ?? "")], 0);
  } finally {
    file.close();
  }
}

interface PlacedVersion extends KeyVersion {
  readonly table: LiveTable;
}

/**
 * Reads all keys of a closed directory. A key is misplaced if two tables of one level hold it, or if
 * compaction has already moved the newer of those tables down. Level 0 is always in order.
 */
export function findSplitKeys(disk: Disk, directory: string): string[] {
  const split = new Set<string>();
  let previous: PlacedVersion | undefined;
  const levels = sortedLevels(tablesOf(disk, directory).tables);
  for (const version of merged(levels.map((tables) => versionsOfLevel(disk, tables)))) {
    if (previous?.key === version.key && previous.table !== version.table) {
      const isSplit = previous.table.level === version.table.level;
      if (isSplit || previous.sequence < version.sequence) split.add(version.key);
    }
    previous = version;
  }
  return [...split].map((key) => Buffer.from(key, "latin1").toString());
}

/** A `StateMigration`. */
export function repairSplitKeys(
  disk: Disk,
  directory: string,
  plan: OpenPlan,
): (store: LevelStore) => Promise<void> {
  const keys = plan.rewritesSplitKeys ? findSplitKeys(disk, directory) : [];
  return async (store) => {
    await rewriteKeys(store, keys);
    markUnsplit(disk, directory);
  };
}

/** A new version hides all others. Its value comes from an iterator, which orders them even if misplaced. */
async function rewriteKeys(store: LevelStore, keys: readonly string[]): Promise<void> {
  if (keys.length === 0) return;
  await using records = store.freeze();
  for (const key of keys) await store.write([{ key, value: (await records.find([key])).get(key) }]);
  await store.flush();
}

/** Skips missing and corrupt tables, which other checks report. */
function* versionsOfLevel(disk: Disk, tables: readonly LiveTable[]): Generator<PlacedVersion, undefined> {
  const read = fileReader();
  for (const table of tables) {
    const bytes = disk.exists(table.path) ? contentOf(disk, table.path, read) : undefined;
    if (bytes === undefined || damagedBlock(bytes) !== undefined) continue;
    for (const { key, sequence } of versionsIn(bytes)) yield { key, sequence, table };
  }
}

/** By key, and each key's versions in the order in which a lookup meets them. */
function* merged(levels: readonly Iterator<PlacedVersion, undefined>[]): Generator<PlacedVersion> {
  const cursors = levels.map((rest) => ({ head: rest.next().value, rest }));
  for (;;) {
    let [least] = cursors;
    for (const cursor of cursors)
      if (cursor.head && (!least?.head || cursor.head.key < least.head.key)) least = cursor;
    if (!least?.head) return;
    yield least.head;
    least.head = least.rest.next().value;
  }
}
