// Imports OpenBao namespaces. They keep their IDs, which are suffixes of their token and lease IDs.
import { writeNewNamespace } from "#core/mounts/namespaces/new-namespace.ts";
import { writeDefaultPolicy } from "#core/policies/policy-store.ts";
import { pathFromRoot } from "#core/state/mount-entry.ts";
import {
  hashOfUnlockKey,
  type NamespaceRecord,
  namespaceKey,
  namespaceRecord,
} from "#core/state/namespace-record.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { KEYRING } from "#sdk/vault-format/vault-barrier.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import { attempt, type ImportPart } from "./import-part.ts";
import { vaultMounts } from "./imported-mounts.ts";

const RECORDS = "core/namespaces/";
const FOLDERS = "namespaces/";

/** A namespace's prefix in the old storage, regardless of its depth. */
export function folderOf({ uuid }: NamespaceRecord): string {
  return `${FOLDERS}${uuid}/`;
}

/** @returns the imported namespaces, parents first */
export async function copyNamespaces(root: ImportPart): Promise<NamespaceRecord[]> {
  const { vault, report } = root;
  const former = vault.before ? await storedNamespaces(vault.before) : [];
  const stored = await storedNamespaces(vault);
  if (stored.length === 0 && (await hasAny(vault, FOLDERS)))
    report.skipped("the namespaces", "only OpenBao namespaces can be imported");
  const copied: NamespaceRecord[] = [];
  const skipped: string[] = [];
  for (const old of stored) {
    // The lock, quotas and MFA enforcements of a namespace also restrict those below it.
    const above = skipped.find((path) => old.path.startsWith(path));
    skipped.push(old.path);
    if (above !== undefined) {
      report.skipped(`the namespace ${old.path}`, `its parent ${above} was not imported`);
      continue;
    }
    if (vault.has(folderOf(old) + KEYRING)) {
      report.skipped(
        `the namespace ${old.path}`,
        "it has its own seal, and an import does not have those keys",
      );
      continue;
    }
    await attempt(report, `the namespace ${old.path}`, async () => {
      const before = former.find(({ id }) => id === old.id);
      const isChanged = await copyNamespace(root, old, before);
      if (isChanged) report.imported("namespaces");
      copied.push(old);
      skipped.pop();
    });
  }
  const ids = new Set(stored.map(({ id }) => id));
  for (const gone of former.filter(({ id }) => !ids.has(id)))
    if (await removeNamespace(root, gone)) await checkPathUnused(root, gone, stored);
  return copied;
}

async function storedNamespaces(vault: StoredVault): Promise<NamespaceRecord[]> {
  const found: NamespaceRecord[] = [];
  const folders = [""];
  for (const folder of folders) {
    const part = vault.below(folder);
    if (folder !== "" && part.has(KEYRING)) continue;
    for await (const name of part.names(RECORDS)) {
      const { id, uuid, path, tainted, custom_metadata, unlock_key } = part.json(RECORDS + name) ?? {};
      if (tainted || !path) continue;
      const unlockKeyHash = unlock_key && hashOfUnlockKey(unlock_key);
      const record = { id, uuid, path, customMetadata: custom_metadata ?? {} };
      found.push({ ...record, ...(unlockKeyHash && { unlockKeyHash }) });
      folders.push(folderOf(record));
    }
  }
  return found;
}

/** @param former the same at the last import @returns false if nothing has changed since */
async function copyNamespace(
  { core, vault, report }: ImportPart,
  old: NamespaceRecord,
  former: NamespaceRecord | undefined,
): Promise<boolean> {
  const { mounts } = core.parts;
  const isChanged = !vault.isIncremental || JSON.stringify(former) !== JSON.stringify(old);
  await core.run(async (transaction) => {
    const present = transaction.read(namespaceRecord, namespaceKey(old.path));
    if (present?.id !== old.id || present.isClosing) {
      if (former && vault.isIncremental) throwInvalid("it was removed in this cluster");
      await writeNewNamespace(transaction, { mounts, seedPolicies: writeDefaultPolicy }, old);
    } else if (isChanged) {
      if (former && settingsOf(present) !== settingsOf(former) && settingsOf(present) !== settingsOf(old))
        report.overwritten(`the lock or metadata of the namespace ${old.path}`);
      transaction.write(namespaceRecord, namespaceKey(old.path), old);
    }
  });
  return isChanged;
}

function settingsOf({ customMetadata, unlockKeyHash }: NamespaceRecord): string {
  return JSON.stringify([customMetadata, unlockKeyHash]);
}

/** The old server has deleted it since the last import. @returns whether this cluster still had it */
async function removeNamespace({ core, report }: ImportPart, old: NamespaceRecord): Promise<boolean> {
  const { result: isRemoved } = await core.run((transaction) => {
    const present = transaction.read(namespaceRecord, namespaceKey(old.path));
    const isSame = present?.id === old.id && !present.isClosing;
    if (isSame) core.parts.namespaceRemoval.begin(transaction, present);
    return isSame;
  });
  if (isRemoved) report.removed("namespaces");
  return isRemoved;
}

/** A namespace occupies its path until a job has emptied it, so nothing can replace it in the same import. */
async function checkPathUnused(
  { vault, report }: ImportPart,
  { path }: NamespaceRecord,
  stored: readonly NamespaceRecord[],
): Promise<void> {
  const mounts = await vaultMounts(vault);
  for (const above of stored.filter((one) => path.startsWith(one.path) && one.path !== path))
    mounts.push(...(await vaultMounts(vault.below(folderOf(above)), above)));
  const paths = [...stored.map((one) => one.path), ...mounts.map(({ entry }) => pathFromRoot(entry))];
  if (paths.some((one) => one.startsWith(path)))
    report.obstacle(
      `the old server has deleted the namespace ${path} and reused its path: delete the namespace in this cluster, then import again`,
    );
}

async function hasAny(vault: StoredVault, prefix: string): Promise<boolean> {
  for await (const _ of vault.names(prefix)) return true;
  return false;
}
