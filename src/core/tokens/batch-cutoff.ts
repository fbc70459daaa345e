// Revokes the batch tokens that this cluster issued before an import. They are not stored, so the import
// cannot check whether they name one of its policies.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { RecordReader } from "../state/revoked-paths.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

const CUTOFF_KEY = clusterKey("core", "batch-cutoff");
const cutoffRecord = jsonRecord<{ readonly atMs: number }>("batch-cutoff", 1);

export function revokeBatchTokens(transaction: Transaction): void {
  // A token stores whole seconds, and one from later in this second must stay valid.
  transaction.write(cutoffRecord, CUTOFF_KEY, { atMs: Math.floor(transaction.nowMs / 1000) * 1000 });
}

export function isBeforeCutoff(
  reader: RecordReader,
  { createdAtMs }: Pick<TokenEntry, "createdAtMs">,
): boolean {
  return createdAtMs < (reader.read(cutoffRecord, CUTOFF_KEY)?.atMs ?? 0);
}
