// Keeps the quotas of a mount with it when it is moved, disabled or recovered.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { deleteCounters } from "../state/lease-counts.ts";
import { readLeaseQuotas, writeLeaseQuotas } from "../state/lease-quotas.ts";
import { type MountEntry, pathFromRoot } from "../state/mount-entry.ts";
import { MAX_QUOTAS, type QuotaScope } from "../state/quota-scope.ts";
import type { Transaction } from "../state/transaction.ts";
import { RATE_LIMITS_KEY, rateLimitsRecord } from "./rate-limits.ts";

/** Returns `undefined` to leave the quotas unchanged. */
type Change = <Q extends QuotaScope>(quotas: readonly Q[], ofSnapshot: readonly Q[]) => Q[] | undefined;

export const quotasOfMounts = {
  moved(transaction: Transaction, from: string, to: string): void {
    changeQuotas(transaction, (quotas) =>
      quotas.some(({ mount }) => mount === from)
        ? quotas.map((quota) => (quota.mount === from ? { ...quota, mount: to } : quota))
        : undefined,
    );
  },
  removed(transaction: Transaction, path: string): void {
    changeQuotas(transaction, (quotas) =>
      quotas.some(({ mount }) => mount === path) ? quotas.filter(({ mount }) => mount !== path) : undefined,
    );
  },
};

/**
 * Copies the quotas of a recovered mount from a snapshot, so that the mount never serves without them.
 * @returns whether any was renamed because its name is in use @throws VaultError if there are too many
 */
export function recoverQuotas(snapshot: Transaction, live: Transaction, entry: MountEntry): boolean {
  const path = pathFromRoot(entry);
  let isRenamed = false;
  const recover: Change = (quotas, ofSnapshot) => {
    const old = ofSnapshot.filter(({ mount }) => mount === path);
    if (old.length === 0) return undefined;
    const others = quotas.filter(({ mount }) => mount !== path);
    if (others.length + old.length > MAX_QUOTAS)
      throwInvalid(`the mount's quotas would exceed the limit of ${MAX_QUOTAS}: delete some first`);
    const taken = new Set(others.map(({ name }) => name));
    const recovered = old.map((quota) => {
      let { name } = quota;
      while (taken.has(name)) name += `-${entry.accessor}`;
      taken.add(name);
      isRenamed ||= name !== quota.name;
      // The quota may live on under its ID at another path.
      return { ...quota, name, ...("maxLeases" in quota && { id: randomUuid() }) };
    });
    return [...others, ...recovered].sort((one, other) => (one.name < other.name ? -1 : 1));
  };
  changeQuotas(live, recover, snapshot);
  return isRenamed;
}

/** After an import, which writes and deletes tokens and leases without counting them. */
export function recountAllLeases(transaction: Transaction): void {
  const quotas = readLeaseQuotas(transaction)?.quotas ?? [];
  if (quotas.length === 0) return;
  for (const quota of quotas) deleteCounters(transaction, quota);
  writeLeaseQuotas(
    transaction,
    quotas.map((quota) => ({ ...quota, id: randomUuid() })),
  );
}

function changeQuotas(transaction: Transaction, change: Change, snapshot?: Transaction): void {
  const limitsIn = (source?: Transaction) => source?.read(rateLimitsRecord, RATE_LIMITS_KEY) ?? [];
  const limits = change(limitsIn(transaction), limitsIn(snapshot));
  if (limits) transaction.write(rateLimitsRecord, RATE_LIMITS_KEY, limits);
  const before = readLeaseQuotas(transaction)?.quotas ?? [];
  const after = change(before, (snapshot && readLeaseQuotas(snapshot)?.quotas) ?? []);
  if (!after) return;
  for (const quota of before)
    if (!after.some(({ id }) => id === quota.id)) deleteCounters(transaction, quota);
  writeLeaseQuotas(transaction, after);
}
