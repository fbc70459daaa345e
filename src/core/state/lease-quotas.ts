// Lease count quotas as they are stored, and the quota that a lease counts toward.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { recordJob } from "./job-record.ts";
import { covers, type QuotaScope, weightOfNamespace } from "./quota-scope.ts";
import type { Transaction } from "./transaction.ts";

export interface LeaseQuota extends QuotaScope {
  /** Names its counters. A quota that is created again gets another ID. */
  readonly id: string;
  readonly maxLeases: number;
}

/** The record outlives the last quota until the recount has removed its marks. */
export interface LeaseQuotas {
  readonly quotas: readonly LeaseQuota[];
  /** Grows whenever existing leases may belong to another quota. */
  readonly revision: number;
}

const leaseQuotasRecord = jsonRecord<LeaseQuotas>("lease-quotas", 1);
export const LEASE_QUOTAS_KEY = clusterKey("core", "lease-quotas");
/** The ID and kind of the job that assigns existing leases to their quotas. */
export const RECOUNT_JOB = "lease-recount";

/** One transaction may remove hundreds of leases. */
const known = new WeakMap<Transaction, LeaseQuotas>();

/** The transaction depends on the result, so no lease is issued or removed under outdated quotas. */
export function readLeaseQuotas(transaction: Transaction): LeaseQuotas | undefined {
  const stored = known.get(transaction) ?? transaction.read(leaseQuotasRecord, LEASE_QUOTAS_KEY);
  if (stored) known.set(transaction, stored);
  return stored;
}

/** @param needsRecount false if only limits have changed */
export function writeLeaseQuotas(
  transaction: Transaction,
  quotas: readonly LeaseQuota[],
  needsRecount = true,
): void {
  const revision = (readLeaseQuotas(transaction)?.revision ?? 0) + Number(needsRecount);
  const stored = { quotas: quotas.toSorted((one, other) => (one.name < other.name ? -1 : 1)), revision };
  known.set(transaction, stored);
  transaction.write(leaseQuotasRecord, LEASE_QUOTAS_KEY, stored);
  if (needsRecount) recordJob(transaction, { id: RECOUNT_JOB, kind: RECOUNT_JOB, state: {} });
}

export interface LeaseSource {
  readonly namespacePath: string;
  /** Of the request that created the lease, relative to its namespace. */
  readonly path: string;
  /** For a login. */
  readonly role?: string | undefined;
}

/** The most specific one: role, exact path, longer prefix, shorter prefix, mount, namespace, global. */
export function quotaOf(quotas: readonly LeaseQuota[], source: LeaseSource): LeaseQuota | undefined {
  let best: LeaseQuota | undefined;
  let bestWeight = -1;
  for (const quota of quotas) {
    const weight = weightOf(quota, source);
    if (weight > bestWeight) [best, bestWeight] = [quota, weight];
  }
  return best;
}

/** -1: the quota does not cover the lease. Case is ignored, since some engines ignore it in names. */
function weightOf(quota: LeaseQuota, { namespacePath, path, role }: LeaseSource): number {
  const { mount, below } = quota;
  if (mount === "") return 0;
  if (quota.isOfNamespace) return weightOfNamespace(quota, namespacePath);
  const full = `${namespacePath}${path}/`;
  if (!full.startsWith(mount)) return -1;
  if (quota.role !== undefined)
    return quota.role.toLowerCase() === role?.toLowerCase() ? Number.POSITIVE_INFINITY : -1;
  if (below === "") return 1;
  if (!covers(below.toLowerCase(), full.slice(mount.length, -1).toLowerCase())) return -1;
  return below.endsWith("*") ? 1 + below.length : Number.MAX_VALUE;
}
