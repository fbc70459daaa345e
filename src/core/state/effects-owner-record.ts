// Names the cluster that may change external systems. Tokens and leases read it to wait for a migration.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { Transaction } from "./transaction.ts";

export interface OwnerRecord {
  readonly clusterId: string;
  /** Only for earlier releases, which expect it. */
  readonly versionOffset: 0;
  /** Until this log time, statements from before the restore may still reach external systems. */
  readonly lateUntilMs?: number;
  /** Log time of the last import, until the release. */
  readonly importedAtMs?: number;
  /** A restored copy was released, and its passwords have not been applied again yet. */
  readonly hasStalePasswords?: true;
  /** The last DR failover after which passwords were applied again. */
  readonly failoverId?: string | undefined;
}

export const OWNER_KEY = clusterKey("core", "effects-home");
export const ownerRecord = jsonRecord<OwnerRecord>("effects-home", 1);

/** Limits the work for a cluster that is never released. */
const MIGRATION_MS = 32 * 86_400_000;
const MIN_POSTPONEMENT_MS = 10_000;
const MAX_POSTPONEMENT_MS = 900_000;

/**
 * Until the hold is released, the source server may renew imported tokens and leases. An expired one is
 * rejected but kept, so that the next import can tell it from a revoked one.
 * @returns when to check it again; `undefined`: revoke it now
 */
export function postponedRevocationMs(
  transaction: Transaction,
  { isImported, expiresAtMs }: { readonly isImported?: true; readonly expiresAtMs: number },
): number | undefined {
  const { nowMs } = transaction;
  const importedAtMs = isImported && transaction.read(ownerRecord, OWNER_KEY)?.importedAtMs;
  if (importedAtMs === undefined || nowMs >= importedAtMs + MIGRATION_MS) return undefined;
  return nowMs + Math.min(Math.max(nowMs - expiresAtMs, MIN_POSTPONEMENT_MS), MAX_POSTPONEMENT_MS);
}
