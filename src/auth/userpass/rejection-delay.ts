// Delays rejected logins. Imported bcrypt hashes take from milliseconds to seconds to check. On mounts that
// have any, a rejection therefore waits for the end of a fixed time step since the start of the login, so
// that its timing reveals neither the hash type nor whether the user exists (CVE-2025-6011).
import { setTimeout as delay } from "node:timers/promises";
import { bcryptCostOf } from "#lib/crypto/bcrypt-form.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";

/** A typical time of bcrypt. Slower machines are measured. */
const STANDARD_MS_BY_ROUND = 0.1;
/** The time of a check varies. */
const MARGIN = 1.5;
/** Longer than verifying a native hash takes. */
const LEAST_STEP_MS = 250;
/** If hashes take longer on a busy machine, the rejection waits one more step instead of longer steps. */
const MAX_STEP_MS = 5000;

/** The highest bcrypt cost that was ever imported into a mount. */
const importedRecord = jsonRecord<{ highestCost: number }>("userpass-imported", 1);
const IMPORTED_KEY = "imported-hashes";

/** Records the cost of an imported hash. */
export function noteImported(cachedStorage: StorageView, passwordHash: string): void {
  const cost = bcryptCostOf(passwordHash) ?? 0;
  if (cost > highestImported(cachedStorage))
    cachedStorage.write(importedRecord, IMPORTED_KEY, { highestCost: cost });
}

function highestImported(cachedStorage: ReadStorageView): number {
  return cachedStorage.read(importedRecord, IMPORTED_KEY)?.highestCost ?? 0;
}

export class RejectionDelay {
  #msByRound = STANDARD_MS_BY_ROUND;
  /** For hashes that were imported before their cost was recorded. */
  #highestMet = 0;

  /** @param elapsedMs duration of the check, without the wait for a turn */
  measured(passwordHash: string, elapsedMs: number): void {
    const cost = bcryptCostOf(passwordHash) ?? 0;
    if (cost === 0) return;
    this.#highestMet = Math.max(this.#highestMet, cost);
    // Cheap hashes are ignored: they finish before other work on the thread slows them down.
    if (cost >= this.#highestMet) this.#msByRound = Math.max(STANDARD_MS_BY_ROUND, elapsedMs / 2 ** cost);
  }

  /** 0: all hashes take the same time, so rejections need no delay. */
  stepMs(cachedStorage: ReadStorageView): number {
    const cost = Math.max(this.#highestMet, highestImported(cachedStorage));
    if (cost === 0) return 0;
    const neededMs = MARGIN * this.#msByRound * 2 ** cost;
    return Math.min(MAX_STEP_MS, Math.max(LEAST_STEP_MS, neededMs));
  }

  /** Resolves at the end of the current step of a login. @param startedMs by `performance.now()` */
  async next(cachedStorage: ReadStorageView, startedMs: number): Promise<void> {
    const stepMs = this.stepMs(cachedStorage);
    if (stepMs === 0) return;
    const elapsedMs = performance.now() - startedMs;
    // Timers truncate fractions, and may fire a millisecond early.
    await delay(Math.ceil(stepMs - (elapsedMs % stepMs)) + 1, undefined, { ref: false });
  }
}
