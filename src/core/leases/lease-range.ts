// Revokes all leases below a path, for an operator or because their mount is disabled or moved. There may be
// millions, so a durable job handles them in bounded steps.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { randomBase62 } from "#lib/crypto/random-text.ts";
import type { RevokedRange } from "../model/lease.ts";
import type { JobService } from "../model/services.ts";
import { type JobEntry, type JobKind, jobKey, jobRecord } from "../state/job-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { leaseKey } from "./lease-entry.ts";
import { findLease } from "./lease-records.ts";
import { type LeaseRevoker, MAX_REVOKED } from "./lease-revoker.ts";

const ID_LENGTH = 24;

export interface LeaseRange extends JsonObject {
  namespace: string;
  /** With a trailing slash. */
  prefix: string;
  isForced: boolean;
  /** Leases that were issued later are kept. */
  askedAtMs: number;
  /** The last id that was checked; "": none yet. */
  after: string;
}

export class LeaseRangeRevocation implements JobKind<LeaseRange> {
  readonly name = "lease-path-revocation";
  readonly #revoker: LeaseRevoker;
  readonly #jobs: JobService;

  constructor(revoker: LeaseRevoker, jobs: JobService) {
    this.#revoker = revoker;
    this.#jobs = jobs;
  }

  /** @returns the id of the job */
  begin(transaction: Transaction, namespace: string, { prefix, isForced }: RevokedRange): string {
    const id = `${this.name}-${randomBase62(ID_LENGTH)}`;
    const state = { namespace, prefix, isForced, askedAtMs: transaction.nowMs, after: "" };
    this.#jobs.begin<LeaseRange>(transaction, { id, kind: this.name, state });
    return id;
  }

  /** The latest issue time for which an unfinished job will revoke this lease; 0: no job covers it. */
  async pendingUpToMs(transaction: Transaction, namespace: string, id: string): Promise<number> {
    let upToMs = 0;
    for await (const page of transaction.allKeys(jobKey(`${this.name}-`))) {
      for (const key of page) {
        const range = transaction.peek(jobRecord, key)?.state as LeaseRange | undefined;
        if (range?.namespace === namespace && id.startsWith(range.prefix))
          upToMs = Math.max(upToMs, range.askedAtMs);
      }
    }
    return upToMs;
  }

  async step({ state }: JobEntry<LeaseRange>, transaction: Transaction): Promise<LeaseRange | undefined> {
    const { after, isLast } = await this.revokeSome(transaction, state);
    return isLast ? undefined : { ...state, after };
  }

  /** @returns the last ID that was checked. `isLast`: all are revoked, or waiting for external systems */
  async revokeSome(transaction: Transaction, range: LeaseRange): Promise<{ after: string; isLast: boolean }> {
    const { namespace, prefix, isForced, askedAtMs } = range;
    const area = leaseKey(namespace, "");
    const after = range.after === "" ? undefined : area + range.after;
    const limit = transaction.isRetry ? Math.ceil(MAX_REVOKED / 10) : MAX_REVOKED;
    const keys = await transaction.keys(area + prefix, limit, after);
    for (const key of keys) {
      const id = key.slice(area.length);
      const entry = findLease(transaction, namespace, id);
      if (!entry || entry.issuedAtMs > askedAtMs) continue;
      await this.#revoker.revoke(transaction, { namespace, id, entry }, { isForced });
      if (transaction.isStepFull) return { after: id, isLast: false };
    }
    return { after: keys.at(-1)?.slice(area.length) ?? range.after, isLast: keys.length < limit };
  }
}
