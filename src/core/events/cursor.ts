// A position in the event stream, valid on all nodes: the next log entry, and how many of its events were
// delivered. Recovery from a lost quorum starts a new log, so a cursor includes the cluster epoch.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";

export interface Cursor {
  /** Index of the next log entry. */
  readonly index: number;
  /** How many of its events were already delivered. */
  readonly skip: number;
}

const FORM = /^([0-9a-f]{8})-(\d{1,15})-(\d{1,5})$/;

export function writeCursor({ index, skip }: Cursor, lineage: string): string {
  return `${lineage.slice(0, 8)}-${index}-${skip}`;
}

export function readCursor(text: string, lineage: string): Cursor {
  const [, owner, index, skip] = FORM.exec(text) ?? [];
  if (owner === undefined) throwInvalid("cursor: expected the cursor of an event from this cluster");
  if (owner !== lineage.slice(0, 8)) throw tooOld();
  return { index: Number(index), skip: Number(skip) };
}

export function tooOld(): VaultError {
  return new VaultError(
    "gone",
    "the cursor is too old: later events are no longer available, so read the data again and subscribe without a cursor",
  );
}
