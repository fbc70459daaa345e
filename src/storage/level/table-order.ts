// The order of LevelDB's tables, in which all versions of a key must share one table per level.
import type { Disk } from "../disk/disk.ts";
import { type LiveTable, manifestName, tablesOf } from "./live-tables.ts";

/** Whether this process has split a key, which level-database.ts rules out. Reads only the manifest. */
export function hasNewSplitKey(disk: Disk, directory: string): boolean {
  const openedAt = Number(manifestName(disk, directory)?.split("-")[1]);
  const written = tablesOf(disk, directory).tables.filter(({ number }) => number > openedAt);
  return sortedLevels(written).some((tables) =>
    tables.some((table, at) => tables[at + 1]?.first.key === table.last.key),
  );
}

/** Levels from 1 on, each with its tables in LevelDB's order. */
export function sortedLevels(tables: readonly LiveTable[]): LiveTable[][] {
  const inOrder = ({ first: one }: LiveTable, { first: other }: LiveTable): number =>
    one.key === other.key ? other.sequence - one.sequence : one.key < other.key ? -1 : 1;
  const sorted = tables.filter(({ level }) => level > 0).sort((a, b) => a.level - b.level || inOrder(a, b));
  return [...Map.groupBy(sorted, ({ level }) => level).values()];
}
