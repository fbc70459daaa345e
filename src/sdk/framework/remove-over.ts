// Deletes expired records from a storage folder, in steps that each fit a transaction.

import type { RecordKind } from "#sdk/logical/record.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { timeSlices } from "./time-slices.ts";

const NAMES_A_STEP = 256;

interface Step<T> {
  readonly folder: string;
  readonly record: RecordKind<T>;
  readonly after: string | undefined;
}

/** @returns where the next step continues; `undefined`: done */
export async function removeExpired<T>(
  storage: StorageView,
  { folder, record, after }: Step<T>,
  isOver: (stored: T) => boolean,
): Promise<string | undefined> {
  const names = await storage.list(folder, { after, limit: NAMES_A_STEP });
  const pause = timeSlices();
  for (const name of names) {
    await pause();
    const stored = storage.read(record, folder + name);
    if (stored && isOver(stored)) storage.delete(folder + name);
  }
  return names.length === NAMES_A_STEP ? names.at(-1) : undefined;
}
