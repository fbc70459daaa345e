// Opens a node's own state. LevelDB reads a damaged table without an error, or crashes the process. Verifying
// all checksums first would delay the vote of a node that was killed, so that is done only if the previous
// process exited before it had verified its state.

import { join } from "node:path";
import type { Disk } from "../disk/disk.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import { LogBehindStateError, StateDamageError } from "../storage-errors.ts";
import { isCorruption, requireCurrent } from "./level-database.ts";
import { LevelStore, type LevelStoreOptions } from "./level-store.ts";
import { findSplitKeys, markUnsplit, mayHaveSplitKeys, rewriteKeys } from "./split-keys.ts";
import { findTableDamage } from "./table-damage.ts";

// Marker files in a state directory. UNCHECKED exists from opening until the state is verified or known to be
// whole. If it remains at the next start, the last process exited early, perhaps inside LevelDB because of a
// damaged table. DAMAGED means that the last process found damage, so no request may be served until the
// whole state is verified.
export class StateMark {
  readonly #disk: Disk;
  readonly #path: string;

  constructor(disk: Disk, directory: string, name: "UNCHECKED" | "DAMAGED") {
    this.#disk = disk;
    this.#path = join(directory, name);
  }

  get isSet(): boolean {
    return this.#disk.exists(this.#path);
  }

  set(): void {
    if (!this.isSet) this.#disk.open(this.#path, "create").close();
  }

  clear(): void {
    if (this.isSet) this.#disk.unlink(this.#path);
  }
}

/**
 * The caller clears the mark UNCHECKED after verifying the state. @throws StateDamageError; Error when it is
 * in use by another process
 */
export async function openChecked(disk: Disk, options: LevelStoreOptions): Promise<LevelStore> {
  const { directory } = options;
  await requireCurrent(directory);
  const mark = new StateMark(disk, directory, "UNCHECKED");
  const damage = mark.isSet ? findTableDamage(disk, directory) : undefined;
  if (damage !== undefined) throw new StateDamageError(damage);
  if (disk.exists(directory)) mark.set();
  const splitKeys = mayHaveSplitKeys(disk, directory) ? findSplitKeys(disk, directory) : [];
  const store = await LevelStore.open({ ...options, isNodeState: true });
  try {
    await rewriteKeys(store, splitKeys);
    markUnsplit(disk, directory);
    return store;
  } catch (error) {
    await store.close();
    throw explainFailure(disk, directory, error);
  }
}

/**
 * Adds the damaged file, or at least the directory, to an error from reading the state. Errors unrelated to
 * damage are returned unchanged.
 */
export function explainFailure(disk: Disk, directory: string, error: unknown): unknown {
  if (error instanceof StateDamageError && error.reason.startsWith(directory)) return error;
  const reason = damageIn(error);
  // A changed byte may look like a newer format.
  if (reason === undefined && !(error instanceof UnknownFormatError)) return error;
  const damage = findTableDamage(disk, directory);
  if (damage !== undefined) return new StateDamageError(damage);
  const Damage = error instanceof LogBehindStateError ? LogBehindStateError : StateDamageError;
  return reason === undefined ? error : new Damage(`${directory}: ${reason}`);
}

function damageIn(error: unknown): string | undefined {
  if (error instanceof StateDamageError) return error.reason;
  return isCorruption(error) ? error.message : undefined;
}
