// Copies a mount with all of its records from a loaded snapshot into the live cluster.
import { credentialPrefix } from "#core/effects/credential-entry.ts";
import { recoverCredentials } from "#core/effects/restored-passwords.ts";
import type { Identity } from "#core/identity/identity.ts";
import { recoverAliases } from "#core/identity/mount-aliases.ts";
import { leaseKey } from "#core/leases/lease-entry.ts";
import type { MountRecovery, OpenMount } from "#core/model/route.ts";
import { pathAndAbove } from "#core/mounts/mount-names.ts";
import type { MountRemoval } from "#core/mounts/mount-removal.ts";
import { recoverUpgrade } from "#core/mounts/mount-upgrade.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { recoverQuotas } from "#core/quotas/mount-quotas.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { namespaceKey, namespaceLocked, namespaceRecord } from "#core/state/namespace-record.ts";
import { STEP_BYTES, type Transaction } from "#core/state/transaction.ts";
import { loginKey } from "#core/tokens/token-records.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Check, MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { Write } from "#storage/kv-store.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { type ProposalNeeds, proposeConfirmed } from "../propose-confirmed.ts";

export interface RestoreMountOptions {
  readonly thread: ProposalNeeds & Pick<CoreResources, "transactor">;
  readonly identity: Identity;
  readonly removal: MountRemoval;
  readonly by: MountRecovery;
  /** @throws VaultError if the disks are too full for a client's write */
  readonly requireRoom: () => void;
  /** @throws VaultError if the snapshot is no longer loaded */
  readonly requireLoaded: (transaction: Transaction) => void;
  readonly snapshot: Pick<LevelStore, "rawPages">;
  /** Reads the snapshot's decrypted records. */
  readonly reader: Transaction;
}

/**
 * The records are written before the mount entry, so clients never see a partial mount. After an interruption
 * the removal job deletes them. @returns warnings that say what differs from the snapshot @throws VaultError
 */
export async function restoreMount(
  options: RestoreMountOptions,
  namespace: string,
  { entry, engine }: Pick<OpenMount, "entry" | "engine">,
): Promise<string[]> {
  const { thread, removal, identity, reader, by, requireRoom } = options;
  const { transactor } = thread;
  const warnings = await warningsOf(reader, namespace, entry);
  const requireTarget = (transaction: Transaction): void => {
    requireRoom();
    requireOpenNamespace(transaction, namespace, entry);
  };
  const { result: key, version = 0 } = await transactor.run((transaction) => {
    // A restore unloads it and may discard the keys of its records. Later writes detect one by `version`.
    options.requireLoaded(transaction);
    requireTarget(transaction);
    return removal.beginReturn(transaction, namespace, entry);
  });
  try {
    await copyRecords(options, namespace, entry, [{ key, version }]);
    const mount = { namespace, uuid: entry.uuid, accessor: entry.accessor, engine };
    const separated = new Set<string>();
    const aliases = entry.kind === "auth" ? recoverAliases(identity, reader, mount, separated) : [];
    for (const steps of [recoverCredentials(reader, mount), aliases])
      for await (const step of steps)
        await transactor.run((transaction) => {
          requireTarget(transaction);
          removal.requireReturning(transaction, entry);
          transaction.extraBytes = MAX_EXTRA_BYTES;
          step(transaction);
        });
    if (separated.size > 0)
      warnings.push(
        `${separated.size} alias(es) were recovered to new, disabled entities, because their entities were merged: ` +
          "give each new entity its policies and groups, then enable it",
      );
    const path = `sys/${entry.kind === "auth" ? "" : "mounts/"}${entry.path.slice(0, -1)}`;
    const request = { path, namespacePath: entry.namespacePath ?? "", operation: "recover" } as const;
    const { result: renamed } = await transactor.run(
      async (transaction) => {
        by.authorizeAgain();
        requireOpenNamespace(transaction, namespace, entry);
        await removal.finishRecovery(transaction, namespace, entry);
        recoverUpgrade(reader, transaction, entry);
        // Any secret may have changed, and its readers may not receive the mount's event.
        if (entry.kind === "secret") transaction.emitEventGap();
        else transaction.emitEvent(by.event);
        return recoverQuotas(reader, transaction, entry);
      },
      { request, accessor: by.accessor },
    );
    return renamed
      ? [...warnings, `quotas whose names are in use were recovered with the suffix -${entry.accessor}`]
      : warnings;
  } catch (error) {
    // If this fails, the job cleans up after the next unseal or leader change.
    await transactor
      .run((transaction) => {
        if (transaction.peekVersion(key) === version) removal.giveUpReturn(transaction, entry);
      })
      .catch(() => undefined);
    throw error;
  }
}

/** Deleting or locking a namespace does not stop a recovery that is in progress. @throws VaultError */
function requireOpenNamespace(transaction: Transaction, namespace: string, entry: MountEntry): void {
  if (namespace === ROOT_NAMESPACE) return;
  const { namespacePath = "" } = entry;
  const live = transaction.read(namespaceRecord, namespaceKey(namespacePath));
  if (live?.id !== namespace || live.isClosing)
    throwInvalid(`not recovered: the namespace ${namespacePath} was deleted`);
  for (const path of pathAndAbove(namespacePath))
    if (transaction.read(namespaceRecord, namespaceKey(path))?.unlockKeyHash !== undefined)
      throw namespaceLocked(path);
}

async function warningsOf(
  reader: Transaction,
  namespace: string,
  { path, uuid, accessor }: MountEntry,
): Promise<string[]> {
  const has = async (prefix: string): Promise<boolean> => (await reader.keys(prefix, 1)).length > 0;
  const warnings: string[] = [];
  if (await has(loginKey(namespace, uuid, "")))
    warnings.push(
      "tokens were not recovered, because disabling the auth method revoked them: clients must log in again",
    );
  if (await has(leaseKey(namespace, path)))
    warnings.push(
      "leases were not recovered, because disabling the mount revoked them: clients must request new credentials",
    );
  if (await has(`${credentialPrefix(namespace)}${accessor}/`))
    warnings.push(
      "static and root credentials are those of the snapshot: rotate static roles whose passwords may have leaked, and reset a root credential that was rotated since in the external system",
    );
  return warnings;
}

async function copyRecords(
  { thread, snapshot, requireRoom }: RestoreMountOptions,
  namespace: string,
  { uuid }: MountEntry,
  checks: readonly Check[],
): Promise<void> {
  for (const area of ["logical", "settings"] as const)
    for await (const page of snapshot.rawPages(storageKey(area, namespace, `${uuid}/`))) {
      requireRoom();
      const writes = page.map(([key, stored]) => ({ key, value: decodeStored(stored).value }));
      await write(thread, writes, checks);
    }
}

async function write(
  thread: ProposalNeeds,
  writes: readonly Write[],
  checks: readonly Check[],
): Promise<void> {
  let batch: Write[] = [];
  let bytes = 0;
  // An import can store records that exceed max_entry_size.
  const options = { epoch: thread.barrier.epoch, checks, extraBytes: MAX_EXTRA_BYTES };
  for (const one of writes) {
    const size = one.key.length + (one.value?.length ?? 0);
    if (batch.length > 0 && bytes + size > STEP_BYTES) {
      await proposeConfirmed(thread, { ...options, writes: batch });
      [batch, bytes] = [[], 0];
    }
    batch.push(one);
    bytes += size;
  }
  if (batch.length > 0) await proposeConfirmed(thread, { ...options, writes: batch });
}
