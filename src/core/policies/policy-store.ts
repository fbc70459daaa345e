import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Transaction } from "../state/transaction.ts";
import { DEFAULT_POLICY_TEXT } from "./built-in-policies.ts";
import {
  POLICIES_GENERATION_KEY,
  type PolicyRecord,
  policiesGenerationRecord,
  policyKey,
  policyPrefix,
  policyRecord,
} from "./policy-record.ts";

/** The stored policy, unless it has expired. The following write depends on it. */
export function readForChange(
  transaction: Transaction,
  namespace: string,
  name: string,
): PolicyRecord | undefined {
  const record = transaction.read(policyRecord, policyKey(namespace, name));
  return record && !isExpired(record, transaction.nowMs) ? record : undefined;
}

export function writePolicy(transaction: Transaction, namespace: string, record: PolicyRecord): void {
  transaction.write(policyRecord, policyKey(namespace, record.name), record);
  bumpGeneration(transaction);
}

export function deletePolicy(transaction: Transaction, namespace: string, name: string): void {
  const key = policyKey(namespace, name);
  if (!transaction.get(key)) return;
  transaction.delete(key);
  bumpGeneration(transaction);
}

/** Called when a cluster is initialized. */
export function writeDefaultPolicy(transaction: Transaction, namespace: string): void {
  writePolicy(transaction, namespace, {
    name: DEFAULT_POLICY,
    text: DEFAULT_POLICY_TEXT,
    version: 1,
    casRequired: false,
    modifiedAtMs: transaction.nowMs,
  });
}

/** Sorted names of stored policies below `prefix`, which is empty or ends in `/`; includes expired ones. */
export async function storedNames(
  transaction: Transaction,
  namespace: string,
  prefix: string,
): Promise<string[]> {
  const names: string[] = [];
  const folders = [prefix];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    for await (const children of transaction.allChildren(policyPrefix(namespace) + folder)) {
      for (const child of children) (child.endsWith("/") ? folders : names).push(folder + child);
    }
  }
  return names.sort();
}

/**
 * Deletes up to `limit` expired policies, which no longer have any effect.
 * @param isValid reads this thread's cache, so that the write does not depend on every policy
 * @returns how many
 */
export async function removeExpiredPolicies(
  transaction: Transaction,
  namespace: string,
  { isValid, limit }: { isValid(name: string): boolean; limit: number },
): Promise<number> {
  let removed = 0;
  for (const name of await storedNames(transaction, namespace, "")) {
    if (isValid(name) || readForChange(transaction, namespace, name)) continue;
    deletePolicy(transaction, namespace, name);
    if (++removed === limit) break;
  }
  return removed;
}

function isExpired(record: PolicyRecord, nowMs: number): boolean {
  return record.expiresAtMs !== undefined && nowMs >= record.expiresAtMs;
}

/** A leader of an earlier release accepts a write only while this key is unchanged. */
function bumpGeneration(transaction: Transaction): void {
  transaction.write(policiesGenerationRecord, POLICIES_GENERATION_KEY, {});
}
