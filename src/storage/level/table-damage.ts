// Verifies the checksums of all tables in a LevelDB directory, without LevelDB. This finds damage in records
// that nobody reads, and protects the stock binding, which a damaged block can crash.

import { setImmediate as nextTurn } from "node:timers/promises";
import { type Disk, DiskError } from "../disk/disk.ts";
import { NodeDisk } from "../disk/node-disk.ts";
import { StateDamageError } from "../storage-errors.ts";
import type { LevelStore } from "./level-store.ts";
import { contentOf, fileReader, tablesOf } from "./live-tables.ts";
import type { OpenPlan } from "./plan-open.ts";
import { damagedBlock } from "./table-format.ts";

type TableCondition =
  | { readonly kind: "intact" }
  | { readonly kind: "corrupt"; readonly reason: string }
  /** With ENOENT, a compaction may have deleted the table. */
  | { readonly kind: "unreadable"; readonly error: DiskError };

/** Reads one table per step, so that it works for a state of any size. */
function* conditionsOf(
  disk: Disk,
  tables: readonly { readonly path: string }[],
): Generator<TableCondition, undefined> {
  const read = fileReader();
  for (const { path } of tables) {
    try {
      const offset = damagedBlock(contentOf(disk, path, read));
      const reason = `${path} at offset ${offset}: the block does not match its checksum`;
      yield offset === undefined ? { kind: "intact" } : { kind: "corrupt", reason };
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      yield { kind: "unreadable", error };
    }
  }
}

/**
 * Blocks the thread for a second per gigabyte, plus disk time.
 * @returns where damage begins @throws DiskError
 */
export function findTableDamage(disk: Disk, directory: string): string | undefined {
  for (const condition of conditionsOf(disk, tablesOf(disk, directory).tables)) {
    if (condition.kind === "corrupt") return condition.reason;
    if (condition.kind === "unreadable" && condition.error.errno !== "ENOENT") throw condition.error;
  }
  return undefined;
}

export interface TableCheckOptions extends Pick<OpenPlan, "onDamage"> {
  /** LevelDB verifies a table that it replaces. Otherwise it may copy damage under a new checksum. */
  readonly isCompactionVerified: boolean;
}

/** The same check in steps, of the tables that exist before LevelDB opens. */
export class TableCheck {
  readonly #conditions: Generator<TableCondition, undefined>;
  readonly #options: TableCheckOptions;
  #left: number;
  #isClosed = false;

  private constructor(disk: Disk, tables: readonly { readonly path: string }[], options: TableCheckOptions) {
    this.#conditions = conditionsOf(disk, tables);
    this.#left = tables.length;
    this.#options = options;
  }

  /** `undefined`: the tables alone cannot show that the state is whole. */
  static begin(disk: Disk, directory: string, options: TableCheckOptions): TableCheck | undefined {
    const { tables, isComplete } = tablesOf(disk, directory);
    return isComplete ? new TableCheck(disk, tables, options) : undefined;
  }

  /**
   * Checks one table.
   * @returns `undefined` while tables remain, then whether all checksums matched
   * @throws StateDamageError for a corrupt table that a peer can repair
   */
  step(): boolean | undefined {
    const condition = this.#conditions.next().value;
    if (condition === undefined) return !this.#isClosed;
    const isReplaced = condition.kind === "unreadable" && condition.error.errno === "ENOENT";
    if (condition.kind === "intact" || (isReplaced && this.#options.isCompactionVerified))
      return --this.#left === 0 ? true : undefined;
    this.close();
    if (condition.kind === "corrupt" && this.#options.onDamage === "repair")
      throw new StateDamageError(condition.reason);
    return false;
  }

  close(): void {
    this.#isClosed = true;
    this.#conditions.return(undefined);
  }
}

/**
 * Checks the state of a running node, and reports damage to the store.
 * @param pause awaited between two tables
 */
export async function hasCorruptTable(
  store: Pick<LevelStore, "directory" | "onDamage">,
  pause: () => Promise<unknown> = nextTurn,
): Promise<boolean> {
  const disk = new NodeDisk();
  for (const condition of conditionsOf(disk, tablesOf(disk, store.directory).tables)) {
    if (condition.kind === "corrupt") {
      store.onDamage?.(condition.reason);
      return true;
    }
    // EIO starts no repair: all nodes may have it at once.
    if (condition.kind === "unreadable" && condition.error.errno === "EIO") return true;
    await pause();
  }
  return false;
}
