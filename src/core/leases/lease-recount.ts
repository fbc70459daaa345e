// Assigns existing tokens and leases to their lease count quotas, after the set of quotas has changed.
import { sourceOfToken } from "../model/lease-source.ts";
import type { JobEntry, JobKind } from "../state/job-record.ts";
import { MARKS_PREFIX, prepareCounters, recountLease } from "../state/lease-counts.ts";
import {
  LEASE_QUOTAS_KEY,
  type LeaseSource,
  quotaOf,
  RECOUNT_JOB,
  readLeaseQuotas,
} from "../state/lease-quotas.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { leaseRecord } from "./lease-entry.ts";

type RecountState = {
  /** Of the quotas. A later one restarts the walk. */
  revision?: number;
  /** Index into `AREAS`. */
  area?: number;
  /** The last key that was checked. */
  after?: string;
};

const TOKENS = tokenKey("");
const LEASES = "lease/";
/** Marks come last: those that are left over belong to records that an import has deleted. */
const AREAS = [TOKENS, LEASES, MARKS_PREFIX];
const PAGE = 500;
/** A smaller step commits even while its leases are being revoked. */
const PAGE_OF_RETRY = 50;
/** Keys can have 32 KiB, and a step must fit into one log entry. */
const MAX_KEY_CHARACTERS = 100_000;

export type MountOfAccessor = (
  transaction: Transaction,
  namespace: string,
  accessor: string,
) => MountEntry | undefined;

export class LeaseRecount implements JobKind<RecountState> {
  readonly name = RECOUNT_JOB;
  readonly #mountOf: MountOfAccessor;

  constructor(mountOf: MountOfAccessor) {
    this.#mountOf = mountOf;
  }

  async step({ state }: JobEntry<RecountState>, transaction: Transaction): Promise<RecountState | undefined> {
    const { revision = 0, quotas = [] } = readLeaseQuotas(transaction) ?? {};
    const first = quotas.length === 0 ? AREAS.indexOf(MARKS_PREFIX) : 0;
    const { area = first, after = undefined } = state.revision === revision ? state : {};
    const prefix = AREAS[area];
    if (prefix === undefined) {
      if (quotas.length === 0) transaction.delete(LEASE_QUOTAS_KEY);
      return quotas.some((quota) => prepareCounters(transaction, quota)) ? state : undefined;
    }
    const limit = transaction.isRetry ? PAGE_OF_RETRY : PAGE;
    const keys = await transaction.keys(prefix, limit, after);
    let characters = 0;
    for (const key of keys) {
      if (prefix === MARKS_PREFIX) this.#checkMark(transaction, key.slice(prefix.length), quotas.length > 0);
      else this.#assign(transaction, key);
      characters += key.length;
      if (characters > MAX_KEY_CHARACTERS || key === keys[limit - 1]) return { revision, area, after: key };
    }
    return { revision, area: area + 1 };
  }

  /**
   * The step depends only on the mark, unless it adds one: a record that is deleted without one leaves it.
   */
  #assign(transaction: Transaction, key: string): void {
    const source = this.#sourceOf(transaction, key);
    const isCovered = source && quotaOf(readLeaseQuotas(transaction)?.quotas ?? [], source);
    if (isCovered && !transaction.has(key)) return;
    recountLease(transaction, key, source);
  }

  #checkMark(transaction: Transaction, key: string, hasQuotas: boolean): void {
    if (!hasQuotas || !transaction.has(key)) recountLease(transaction, key);
  }

  /** `undefined`: no quota counts it. */
  #sourceOf(transaction: Transaction, key: string): LeaseSource | undefined {
    if (key.startsWith(TOKENS)) {
      const token = transaction.peek(tokenRecord, key);
      return token && sourceOfToken(token);
    }
    const lease = transaction.peek(leaseRecord, key);
    const [, namespace = "", ...id] = key.split("/");
    const mount = lease && this.#mountOf(transaction, namespace, lease.mountAccessor);
    return mount && { namespacePath: mount.namespacePath ?? "", path: id.slice(0, -1).join("/") };
  }
}
