// Opens a node's own state, with the checks that plan-open.ts selects.

import { join } from "node:path";
import { isCorruption } from "#lib/base/is-corruption.ts";
import type { Disk } from "../disk/disk.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import { LogBehindStateError, StateDamageError } from "../storage-errors.ts";
import { LevelStore, type LevelStoreOptions } from "./level-store.ts";
import { tablesOf } from "./live-tables.ts";
import { requireIntactManifest } from "./manifest-damage.ts";
import type { OpenFacts, OpenPlan } from "./plan-open.ts";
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

/** Call before opening the directory. */
export function readMarks(disk: Disk, directory: string): Pick<OpenFacts, "wasDamaged" | "wasUnchecked"> {
  return {
    wasDamaged: new StateMark(disk, directory, "DAMAGED").isSet,
    wasUnchecked: new StateMark(disk, directory, "UNCHECKED").isSet,
  };
}

/** Inspects a closed directory. @returns what to do once it is open */
type StateMigration = (disk: Disk, directory: string, plan: OpenPlan) => (store: LevelStore) => Promise<void>;

/**
 * The caller clears the mark UNCHECKED after verifying the state.
 * @throws StateDamageError; Error when it is in use by another process
 */
export async function openChecked(
  disk: Disk,
  options: LevelStoreOptions,
  plan: OpenPlan,
  migration: StateMigration,
): Promise<LevelStore> {
  const { directory } = options;
  await requireIntactManifest(disk, directory);
  const damage = plan.beforeOpening === "all-tables" ? findTableDamage(disk, directory) : undefined;
  if (damage !== undefined) throw new StateDamageError(damage);
  if (disk.exists(directory)) new StateMark(disk, directory, "UNCHECKED").set();
  const migrate = migration(disk, directory, plan);
  const store = await LevelStore.open({ ...options, isNodeState: true }).catch((error: unknown) => {
    const file = error instanceof StateDamageError && tablesOf(disk, directory).damagedFile;
    throw file ? new StateDamageError(`${file} is missing or corrupt`) : error;
  });
  try {
    await migrate(store);
    if (plan.beforeServing === "hash-at-once") {
      await using records = store.freeze();
      for await (const _page of records.intactPages());
    }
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
