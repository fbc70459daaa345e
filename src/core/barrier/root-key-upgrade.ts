// When the root key changes, the new key is stored encrypted with the old one, for nodes and threads that
// still hold the old key and can no longer decrypt the keyring. A node that missed several changes follows
// them in order. Layout of each, oldest first: createdAt(8, ms) ‖ barrier record of term 0.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { openRecord, RECORD_OVERHEAD_BYTES, sealRecord } from "./sealed-record.ts";

export const ROOT_KEY_UPGRADE_KEY = clusterKey("core", "root-key-upgrade");
export const MAX_UPGRADES = 32;

const TIME_BYTES = 8;
const UPGRADE_BYTES = TIME_BYTES + RECORD_OVERHEAD_BYTES + 32;

export function encodeUpgrade(before: Uint8Array, after: Uint8Array, nowMs: number): Uint8Array {
  const record = sealRecord({ term: 0, key: before }, ROOT_KEY_UPGRADE_KEY, after);
  return new ByteWriter(UPGRADE_BYTES).u64(nowMs).raw(record).finish();
}

/** The changes in a stored record, the oldest first. */
export function upgradesOf(stored: Uint8Array | undefined): Uint8Array[] {
  const count = Math.floor((stored?.length ?? 0) / UPGRADE_BYTES);
  return Array.from({ length: count }, (_, at) => slice(stored as Uint8Array, at));
}

/** The root key that follows `before`; `undefined` for a record of another change. The caller wipes it. */
export function openUpgrade(before: Uint8Array, upgrade: Uint8Array): Uint8Array | undefined {
  return openRecord(before, ROOT_KEY_UPGRADE_KEY, upgrade.subarray(TIME_BYTES));
}

/** Milliseconds of log time. */
export function upgradeMadeAtMs(upgrade: Uint8Array): number {
  return new ByteReader(upgrade).u64();
}

function slice(stored: Uint8Array, at: number): Uint8Array {
  return stored.subarray(at * UPGRADE_BYTES, (at + 1) * UPGRADE_BYTES);
}
