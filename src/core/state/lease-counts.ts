// Counts leases toward their quotas in the transactions that create and delete them, so the counts are exact
// on every node (docs/decisions/transactions.md). A mark names the quota that counts a lease.
import { oneError, VaultError } from "#lib/base/vault-error.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { type LeaseQuota, type LeaseSource, quotaOf, readLeaseQuotas } from "./lease-quotas.ts";
import type { Transaction } from "./transaction.ts";

/**
 * A count is the sum of several counters, so that requests rarely conflict. One more is for the leader's
 * jobs.
 */
const LANES = 32;
const COUNTERS = Array.from({ length: LANES + 1 }, (_, at) => at);

/** Holds the limit of which no counter exceeds its share. Absent: that is not known. */
const SPREAD_FOR = "spread-for";

const counterRecord = jsonRecord<number>("lease-counter", 1);
const markRecord = jsonRecord<{ readonly quota: string }>("lease-quota-mark", 1);
/** The storage key of the token or lease follows. */
export const MARKS_PREFIX = clusterKey("lease-index", "quota-mark/");

function counterKey({ id }: Pick<LeaseQuota, "id">, at: number | typeof SPREAD_FOR): string {
  return clusterKey("lease-index", `quota-counter/${id}/${at}`);
}

/** All attempts of a request use the same counter, since the leader reserves it for a retry. */
function laneOf({ requestId }: Transaction): number {
  return requestId === undefined ? LANES : (Number.parseInt(requestId.slice(-2), 16) || 0) % LANES;
}

/** A counter's part when `total` is spread evenly. */
function shareOf(total: number, at: number): number {
  return at === LANES ? 0 : Math.floor((total + at) / LANES);
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}

/** Adds no checks, since its caller changes no count. */
function isFull(transaction: Transaction, quota: LeaseQuota): boolean {
  const counts = COUNTERS.map((at) => transaction.peek(counterRecord, counterKey(quota, at)) ?? 0);
  return sum(counts) >= quota.maxLeases;
}

export function leaseCount(transaction: Transaction, quota: LeaseQuota): number {
  return sum(readCounters(transaction, quota));
}

function readCounters(transaction: Transaction, quota: LeaseQuota): number[] {
  return COUNTERS.map((at) => transaction.read(counterRecord, counterKey(quota, at)) ?? 0);
}

function add(transaction: Transaction, quota: Pick<LeaseQuota, "id">, change: number): void {
  const key = counterKey(quota, laneOf(transaction));
  transaction.write(counterRecord, key, (transaction.read(counterRecord, key) ?? 0) + change);
}

/**
 * While no counter exceeds its share of the limit, neither does their sum, so a request depends only on its
 * own counter. Otherwise it depends on all of them, and spreads the count evenly. @returns false: there is no
 * room
 */
function take(transaction: Transaction, quota: LeaseQuota): boolean {
  const lane = laneOf(transaction);
  const own = transaction.read(counterRecord, counterKey(quota, lane)) ?? 0;
  if (!isSpread(transaction, quota) || own >= shareOf(quota.maxLeases, lane))
    return spread(transaction, quota, 1);
  add(transaction, quota, 1);
  return true;
}

function isSpread(transaction: Transaction, quota: LeaseQuota): boolean {
  return transaction.read(counterRecord, counterKey(quota, SPREAD_FOR)) === quota.maxLeases;
}

/** @returns false, without a write, if the count and `added` exceed the limit */
function spread(transaction: Transaction, quota: LeaseQuota, added: number): boolean {
  const counts = readCounters(transaction, quota);
  const total = sum(counts) + added;
  if (total > quota.maxLeases) return false;
  for (const at of COUNTERS.filter((one) => counts[one] !== shareOf(total, one)))
    transaction.write(counterRecord, counterKey(quota, at), shareOf(total, at));
  if (!isSpread(transaction, quota))
    transaction.write(counterRecord, counterKey(quota, SPREAD_FOR), quota.maxLeases);
  return true;
}

/** Spares the next requests from all spreading the count at once. @returns whether it wrote anything */
export function prepareCounters(transaction: Transaction, quota: LeaseQuota): boolean {
  return !isSpread(transaction, quota) && spread(transaction, quota, 0);
}

export function quotaExceeded({ path }: LeaseSource): VaultError {
  const message = `request path ${JSON.stringify(path)}: lease count quota exceeded`;
  return new VaultError("too_many_requests", oneError(message));
}

function quotaFor(transaction: Transaction, source: LeaseSource): LeaseQuota | undefined {
  const stored = readLeaseQuotas(transaction);
  return stored && quotaOf(stored.quotas, source);
}

/** Counts the new token or lease at `key`. @returns false: its quota is full, and nothing is counted */
export function countLease(transaction: Transaction, key: string, source: LeaseSource): boolean {
  const quota = quotaFor(transaction, source);
  if (!quota) return true;
  if (!take(transaction, quota)) return false;
  transaction.write(markRecord, MARKS_PREFIX + key, { quota: quota.id });
  return true;
}

export function hasRoom(transaction: Transaction, source: LeaseSource): boolean {
  const quota = quotaFor(transaction, source);
  return !quota || !isFull(transaction, quota);
}

/** Counts the token or lease at `key` toward its quota, even a full one. @param source absent: toward none */
export function recountLease(transaction: Transaction, key: string, source?: LeaseSource): void {
  const quotas = readLeaseQuotas(transaction)?.quotas;
  if (!quotas) return;
  const before = transaction.read(markRecord, MARKS_PREFIX + key)?.quota;
  const after = source && quotaOf(quotas, source);
  if (before === after?.id) return;
  const former = quotas.find(({ id }) => id === before);
  if (former) add(transaction, former, -1);
  if (!after) return void transaction.delete(MARKS_PREFIX + key);
  add(transaction, after, 1);
  transaction.delete(counterKey(after, SPREAD_FOR));
  transaction.write(markRecord, MARKS_PREFIX + key, { quota: after.id });
}

export function deleteCounters(transaction: Transaction, quota: LeaseQuota): void {
  for (const at of [...COUNTERS, SPREAD_FOR] as const) transaction.delete(counterKey(quota, at));
}
