import { markRecord } from "../model/external-work.ts";
import { recountLease } from "../state/lease-counts.ts";
import type { Transaction } from "../state/transaction.ts";
import { indexKeys, type LeaseEntry, leaseKey, leaseRecord, tokenGenerationKey } from "./lease-entry.ts";

export function findLease(transaction: Transaction, namespace: string, id: string): LeaseEntry | undefined {
  return transaction.read(leaseRecord, leaseKey(namespace, id));
}

export function addLease(transaction: Transaction, namespace: string, id: string, entry: LeaseEntry): void {
  for (const key of indexKeys(namespace, id, entry)) transaction.write(markRecord, key, {});
  if (entry.token !== undefined) transaction.write(markRecord, tokenGenerationKey(entry.token), {});
  transaction.write(leaseRecord, leaseKey(namespace, id), entry);
}

export interface StoredLease {
  namespace: string;
  id: string;
  entry: LeaseEntry;
}

export function changeLease(
  transaction: Transaction,
  { namespace, id, entry }: StoredLease,
  after: LeaseEntry,
): void {
  const before = new Set(indexKeys(namespace, id, entry));
  const next = new Set(indexKeys(namespace, id, after));
  for (const key of before.difference(next)) transaction.delete(key);
  // Earlier releases indexed a lease only from its sixth rejection on.
  const added = after.refusals ? next : next.difference(before);
  for (const key of added) transaction.write(markRecord, key, {});
  transaction.write(leaseRecord, leaseKey(namespace, id), after);
}

export function removeLease(transaction: Transaction, { namespace, id, entry }: StoredLease): void {
  for (const key of indexKeys(namespace, id, entry)) transaction.delete(key);
  transaction.delete(leaseKey(namespace, id));
  recountLease(transaction, leaseKey(namespace, id));
}
