// Unchanged records from earlier imports of the same Vault. All records of an import have one version: that
// of the log entry that committed it. A later import does not see the records that it replaces, so it works
// like a first import, and records that the old server no longer has are deleted.
import { CLUSTER_KEY, clusterRecord } from "#core/state/cluster-record.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

interface ImportedVault {
  readonly clusterId: string;
  /** ID of the import. The node that did it has kept the old server's entries under this name. */
  readonly id?: string;
  /** The `node_id` of that node. */
  readonly node?: string;
  /** The old server's Raft index, if the data had one. */
  readonly index?: number | undefined;
  /** Versions of the imports that this one has added changes to. */
  readonly before?: readonly number[];
  /** Cluster IDs of the servers that were imported before this one. */
  readonly others?: readonly string[];
}

/** Its own version is that of the import. */
export const importedRecord = jsonRecord<ImportedVault>("imported-vault", 1);
export const IMPORTED_KEY = clusterKey("core", "imported-vault");

export interface EarlierImport extends ImportedVault {
  /** Records with these versions were imported and not changed since. */
  readonly versions: ReadonlySet<number>;
}

/** @param clusterId of the old server @returns the last full import from that server */
export function earlierImport(cache: StateCache, clusterId: string): EarlierImport | undefined {
  const { value, version } = cache.read(importedRecord, IMPORTED_KEY);
  if (value?.clusterId !== clusterId) return undefined;
  if (wasRestoredSince(cache)) return undefined;
  return { ...value, versions: new Set([...(value.before ?? []), version]) };
}

/** Older data would undo revocations and deletions. @throws VaultError if the index is known to be older */
export function requireNotOlder({ index: last }: ImportedVault, index: number | undefined): void {
  if (last !== undefined && index !== undefined && index < last)
    throwInvalid(
      `since: this data (Raft index ${index}) is older than the last import (index ${last}): use a newer snapshot or the data of the old active node, or import it without -since`,
    );
}

/** A restored snapshot has one version for all records, so nothing is known to be imported then. */
export function wasRestoredSince(cache: StateCache): boolean {
  const { version } = cache.read(importedRecord, IMPORTED_KEY);
  return cache.read(clusterRecord, CLUSTER_KEY).version === version;
}

/** Cluster IDs of all servers that this cluster has imported in full. */
export function importedServers(cache: StateCache): string[] {
  const { value } = cache.read(importedRecord, IMPORTED_KEY);
  return value ? [value.clusterId, ...(value.others ?? [])] : [];
}
