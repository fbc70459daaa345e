// Leases of secrets. They keep their IDs, which clients use to renew and revoke them.
import { type LeaseEntry, leaseKey } from "#core/leases/lease-entry.ts";
import { addLease, changeLease, findLease, removeLease } from "#core/leases/lease-records.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { RemainingLease } from "#sdk/logical/vault-import.ts";
import { secondsOf, timeMsOf } from "#sdk/vault-format/values.ts";
import { jsonOf, type StoredJson } from "#vault-import/reader/stored-vault.ts";
import { type ImportPart, withLastRenewal } from "./import-part.ts";
import { LeaseOwners } from "./lease-owners.ts";
import { changeStorage } from "./mount-access.ts";

export interface LeaseImportOptions extends ImportPart {
  /** The ancestor namespaces, whose tokens can have leases in this one. */
  readonly above: readonly ImportPart[];
  /** The imported mount at a path of the old server, under its new path. */
  readonly mountAt: (path: string) => { readonly entry: MountEntry; readonly oldPath: string } | undefined;
  readonly engineOf: (entry: MountEntry) => AnyEngine | undefined;
  readonly nameOf: (id: Uint8Array) => string;
}

export async function importLeases(options: LeaseImportOptions): Promise<void> {
  const { core, vault, report, mountAt } = options;
  const owners = new LeaseOwners(options);
  for await (const { name } of vault.changes("sys/expire/id/")) {
    const stored = vault.json(`sys/expire/id/${name}`);
    const former = vault.before?.json(`sys/expire/id/${name}`);
    if (!stored && former?.secret) await forget(options, former);
    if (!stored?.secret) continue;
    const mount = mountAt(stored.path);
    const converted = mount && convert(options, mount, stored);
    if (!converted) {
      report.skipped(
        `the lease ${stored.lease_id}`,
        "Coffer cannot revoke its credentials, which remain in the external system",
      );
      continue;
    }
    const id = newId(mount, stored.lease_id);
    const entry: LeaseEntry = {
      state: "live",
      isImported: true,
      ...converted,
      mountAccessor: mount.entry.accessor,
      issuedAtMs: timeMsOf(stored.issue_time),
      expiresAtMs: timeMsOf(stored.expire_time),
      lastRenewalAtMs: timeMsOf(stored.last_renewal_time),
      ...termsOf(stored),
      ...owners.of(stored),
    };
    const { result: isImported } = await core.run((transaction) => {
      const present = findLease(transaction, core.namespace, id);
      // Revoked in this cluster since the last import.
      if (present ? present.state !== "live" : former && vault.isIncremental) return false;
      const merged = present ? withLastRenewal(present, entry, transaction.nowMs) : entry;
      if (present) changeLease(transaction, { namespace: core.namespace, id, entry: present }, merged);
      addLease(transaction, core.namespace, id, merged);
      return true;
    });
    if (!isImported) continue;
    report.imported("leases");
    await owners.note(id, entry);
  }
  await owners.expireOrphans();
}

function termsOf({ secret }: StoredJson) {
  return {
    renewable: secret.renewable === true,
    ttlSeconds: secondsOf(secret.lease),
    maxTtlSeconds: secondsOf(secret.max_ttl),
  };
}

function convert({ engineOf }: LeaseImportOptions, { entry, oldPath }: OldMount, stored: StoredJson) {
  const { secret_type: type, ...internal } = stored.secret.internal_data ?? {};
  return engineOf(entry)?.vaultImport?.lease?.(type, internal, {
    ...termsOf(stored),
    id: stored.lease_id,
    path: String(stored.path).slice(oldPath.length),
    data: stored.data,
    internalData: stored.secret.internal_data,
    issuedAtMs: timeMsOf(stored.issue_time),
  });
}

/** Lets an engine release the imported data of leases that stay revoked. Call after `importLeases`. */
export async function repeatRevocations(options: LeaseImportOptions, mount: OldMount): Promise<void> {
  const { core, vault, engineOf } = options;
  const importer = engineOf(mount.entry)?.vaultImport;
  if (!vault.isIncremental || !importer?.repeatRevocations) return;
  const leases: (RemainingLease & { issuedAtMs: number })[] = [];
  for await (const [, value] of vault.entries(`sys/expire/id/${mount.oldPath}`)) {
    const stored = jsonOf(value);
    const converted = stored.secret && convert(options, mount, stored);
    if (!converted) continue;
    const id = newId(mount, stored.lease_id);
    const { result: present } = await core.run((transaction) => findLease(transaction, core.namespace, id));
    leases.push({
      ...converted,
      isRevoked: present?.state !== "live",
      issuedAtMs: timeMsOf(stored.issue_time),
    });
  }
  leases.sort((a, b) => a.issuedAtMs - b.issuedAtMs);
  await importer.repeatRevocations(leases, (work) => changeStorage(core, mount.entry, work));
  // These writes keep this cluster's changes, so the next item must not list them.
  core.takeOverwritten();
}

/** The old server revoked the mount's leases when it disabled or moved the mount. */
export async function forgetLeasesOf(
  { core, report }: Omit<ImportPart, "vault">,
  { path }: MountEntry,
): Promise<void> {
  const { namespace } = core;
  const prefix = leaseKey(namespace, path);
  const { result: pages } = await core.run((transaction) => Array.fromAsync(transaction.allKeys(prefix)));
  for (const key of pages.flat()) {
    const id = path + key.slice(prefix.length);
    await core.run((transaction) => {
      const entry = findLease(transaction, namespace, id);
      if (entry) removeLease(transaction, { namespace, id, entry });
    });
    report.removed("leases");
  }
}

type OldMount = NonNullable<ReturnType<LeaseImportOptions["mountAt"]>>;

function newId({ entry, oldPath }: OldMount, id: unknown): string {
  return entry.path + String(id).slice(oldPath.length);
}

/** The old server has revoked the lease and its secret since the last import. */
async function forget({ core, report, mountAt }: LeaseImportOptions, former: StoredJson): Promise<void> {
  const mount = mountAt(former.path);
  if (!mount) return;
  const id = newId(mount, former.lease_id);
  if (core.isChangedHere(leaseKey(core.namespace, id))) report.overwritten(`the lease ${id}`);
  const { result: isRemoved } = await core.run((transaction) => {
    const entry = findLease(transaction, core.namespace, id);
    if (entry) removeLease(transaction, { namespace: core.namespace, id, entry });
    return entry !== undefined;
  });
  if (isRemoved) report.removed("leases");
}
