// The lease service, through which other modules issue, renew and revoke the leased secrets of engines.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import type { NewAccount } from "#sdk/logical/effects/intent.ts";
import type { SecretGrant } from "#sdk/logical/grants.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import type { GrantedLease } from "../model/core-response.ts";
import {
  ABANDONED_AFTER_MS,
  type ExternalWorker,
  markRecord,
  retryRejected,
  waitingServers,
} from "../model/external-work.ts";
import type {
  Lease,
  LeaseSource,
  LeftLease,
  MountLeases,
  RevocationOptions,
  RevokedRange,
  TokenLeaseRevoker,
  Wait,
} from "../model/lease.ts";
import type { AccountLeases, JobService, LeaseOrigin, TokenService } from "../model/services.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import { postponedRevocationMs } from "../state/effects-owner-record.ts";
import { type Expiring, type ExpiryHandler, expiryKey } from "../state/expiry.ts";
import { type JobKind, JobPostponed } from "../state/job-record.ts";
import { TransactionView } from "../state/mount-view.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { expiryOf, irrevocableKey, leaseKey, leasesElsewhereKey, tokenGenerationKey } from "./lease-entry.ts";
import { LeaseIssuer } from "./lease-issuer.ts";
import { LeaseRangeRevocation } from "./lease-range.ts";
import { changeLease, findLease, removeLease } from "./lease-records.ts";
import { LeaseRecount, type MountOfAccessor } from "./lease-recount.ts";
import { LeaseRenewal, type LeaseRenewalOptions } from "./lease-renewal.ts";
import { LeaseRevoker, type LeaseRevokerOptions, MAX_REVOKED } from "./lease-revoker.ts";
import { LeaseWaits, type LeaseWaitsOptions } from "./lease-waits.ts";
import { LeaseWork, RejectedWork, type RejectedWorkOptions } from "./lease-work.ts";

export interface LeasesOptions
  extends LeaseRevokerOptions,
    LeaseRenewalOptions,
    LeaseWaitsOptions,
    RejectedWorkOptions {
  /** The path in a new lease's ID. Default: the request's. */
  readonly leasedPath?: (origin: LeaseOrigin) => string;
  jobs: JobService;
  mountOfAccessor: MountOfAccessor;
}

export class Leases implements AccountLeases, LeaseSource, TokenLeaseRevoker, MountLeases, ExpiryHandler {
  readonly kind = "lease";
  readonly rangeRevocation: LeaseRangeRevocation;
  readonly work: readonly ExternalWorker[];
  readonly #options: LeasesOptions;
  readonly #revoker: LeaseRevoker;
  readonly #issuer: LeaseIssuer;
  readonly #renewal: LeaseRenewal;
  readonly #waits: LeaseWaits;

  constructor(options: LeasesOptions) {
    this.#options = options;
    this.#revoker = new LeaseRevoker(options);
    this.#issuer = new LeaseIssuer((entry) => options.limitsOf(entry), options.leasedPath);
    this.#renewal = new LeaseRenewal(options);
    this.#waits = new LeaseWaits(options);
    this.rangeRevocation = new LeaseRangeRevocation(this.#revoker, options.jobs);
    const work = new LeaseWork({
      ...options,
      resendExpiry: (lease, mount, nowMs) => this.#renewal.repeat(lease, mount, nowMs),
    });
    this.work = [work, new RejectedWork(options)];
  }

  get jobKinds(): readonly JobKind[] {
    return [this.rangeRevocation, new LeaseRecount(this.#options.mountOfAccessor)] as JobKind[];
  }

  grant(transaction: Transaction, secret: SecretGrant, origin: LeaseOrigin): GrantedLease {
    return this.#issuer.grant(transaction, secret, origin);
  }

  requireRoom(transaction: Transaction, origin: LeaseOrigin): void {
    this.#issuer.requireRoom(transaction, origin);
  }

  prepare(
    transaction: Transaction,
    wanted: { secret: string; account: NewAccount; dueAtMs: number },
    origin: LeaseOrigin,
  ): GrantedLease {
    return this.#issuer.prepare(transaction, wanted, origin);
  }

  commitOutcome(transaction: Transaction, namespace: string, id: string, internal?: JsonObject): void {
    this.#issuer.commitOutcome(transaction, namespace, id, internal);
  }

  async abandon(namespace: string, id: string, { isGone = false } = {}): Promise<void> {
    await this.#options.transactor.run(async (transaction) => {
      const entry = findLease(transaction, namespace, id);
      if (!entry) return;
      if (isGone && entry.state !== "live") removeLease(transaction, { namespace, id, entry });
      else await this.#revoker.revoke(transaction, { namespace, id, entry });
    });
  }

  async postpone(namespace: string, id: string): Promise<boolean> {
    const { result } = await this.#options.transactor.run((transaction) => {
      const entry = findLease(transaction, namespace, id);
      if (entry?.state !== "making") return false;
      const dueAtMs = transaction.nowMs + ABANDONED_AFTER_MS;
      changeLease(transaction, { namespace, id, entry }, { ...entry, dueAtMs });
      return true;
    });
    return result;
  }

  async isLive(namespace: string, id: string, tokens: Pick<TokenService, "isValidOwner">): Promise<boolean> {
    const isLive = async (transaction: Transaction): Promise<boolean> => {
      // Jobs are read first: one that finishes in between has already revoked the lease.
      const revokedUpToMs = await this.rangeRevocation.pendingUpToMs(transaction, namespace, id);
      const entry = findLease(transaction, namespace, id);
      if (entry?.state !== "live" || entry.issuedAtMs <= revokedUpToMs) return false;
      return tokens.isValidOwner(transaction, entry);
    };
    return (await this.#options.transactor.run(isLive)).result;
  }

  find(transaction: Transaction, namespace: string, id: string): Lease | undefined {
    const stored = findLease(transaction, namespace, id);
    if (!stored) return undefined;
    const entry = this.#renewal.current(transaction, { namespace, id, entry: stored });
    const { issuedAtMs, expiresAtMs, lastRenewalAtMs, state, reason, token } = entry;
    const renewable = entry.renewable && state === "live";
    const times = { issuedAtMs, expiresAtMs, lastRenewalAtMs };
    const lease = { id, ...times, renewable, ...(token !== undefined && { token }) };
    return reason === undefined ? lease : { ...lease, revokeError: reason };
  }

  list(
    transaction: Transaction,
    namespace: string,
    prefix: string,
    page?: ListOptions,
  ): Promise<Iterable<string>> {
    return new TransactionView(transaction, leaseKey(namespace, prefix)).list("", page);
  }

  scan(
    transaction: Transaction,
    namespace: string,
    { prefix, ...range }: { prefix: string; after: string; limit: number },
  ): Promise<readonly string[]> {
    return new TransactionView(transaction, leaseKey(namespace, prefix)).scan("", range);
  }

  renew(call: SystemWriteCall, { id }: Lease, incrementSeconds: number): Promise<Effect | Response> {
    return this.#renewal.begin(call, id, incrementSeconds);
  }

  async revoke(
    transaction: Transaction,
    namespace: string,
    id: string,
    options?: RevocationOptions,
  ): Promise<Wait | undefined> {
    const entry = findLease(transaction, namespace, id);
    if (!entry) return undefined;
    await this.#revoker.revoke(transaction, { namespace, id, entry }, options);
    return entry.server && this.#waits.forOne(namespace, id, entry);
  }

  revokeBelow(transaction: Transaction, namespace: string, range: RevokedRange): Wait {
    const job = this.rangeRevocation.begin(transaction, namespace, range);
    const marked: Wait = (timeoutMs) => this.#options.jobs.finished(job, timeoutMs);
    return this.#waits.below(namespace, range.prefix, marked);
  }

  /** Revokes some leases of a mount that no longer serves requests. */
  async revokeOfMount(
    transaction: Transaction,
    namespace: string,
    { path, after }: { path: string; after: string },
  ): Promise<string | undefined> {
    const range = { namespace, prefix: path, isForced: false, askedAtMs: transaction.nowMs, after };
    const checked = await this.rangeRevocation.revokeSome(transaction, range);
    // Commit these revocations before waiting for them. Each lease is revoked only once: the server's queue
    // handles retries.
    if (checked.after !== after) return checked.after;
    const [left] = await transaction.keys(leaseKey(namespace, path), 1);
    if (left !== undefined) throw new JobPostponed("leases are waiting for external systems");
    return undefined;
  }

  async findLeft(transaction: Transaction, namespace: string, path: string): Promise<LeftLease | undefined> {
    for (const keyOf of [irrevocableKey, leaseKey]) {
      const [key] = await transaction.keys(keyOf(namespace, path), 1);
      const id = key?.slice(keyOf(namespace, "").length);
      const reason = id === undefined ? undefined : findLease(transaction, namespace, id)?.reason;
      if (id !== undefined) return { id, ...(reason !== undefined && { rejection: reason }) };
    }
    return undefined;
  }

  /** Revokes some leases of a token that is being removed. The generation key ensures that none is missed. */
  async revokeSome(transaction: Transaction, { name }: TokenEntry): Promise<boolean> {
    const generationKey = tokenGenerationKey(name);
    if (!transaction.has(generationKey)) return true;
    const limit = transaction.isRetry ? Math.ceil(MAX_REVOKED / 10) : MAX_REVOKED;
    const inRoot = await transaction.keys(`${generationKey}/`, limit);
    for (const key of inRoot) {
      if (transaction.isStepFull) return false;
      await this.#revokeIndexed(transaction, key, ROOT_NAMESPACE, key.slice(generationKey.length + 1));
    }
    if (inRoot.length === limit) return false;
    const folder = leasesElsewhereKey(name);
    const elsewhere = await transaction.keys(folder, limit);
    for (const key of elsewhere) {
      if (transaction.isStepFull) return false;
      const [namespace = "", ...id] = key.slice(folder.length).split("/");
      await this.#revokeIndexed(transaction, key, namespace, id.join("/"));
    }
    if (elsewhere.length === limit) return false;
    transaction.delete(generationKey);
    return true;
  }

  /** @param key the lease's key in the token's index */
  async #revokeIndexed(transaction: Transaction, key: string, namespace: string, id: string): Promise<void> {
    const entry = findLease(transaction, namespace, id);
    if (entry) await this.#revoker.revoke(transaction, { namespace, id, entry });
    else transaction.delete(key);
  }

  /** Revokes expired leases. A renewed lease has a later key in the index. */
  async expire(transaction: Transaction, due: readonly Expiring[]): Promise<number> {
    for (const [count, one] of due.entries()) {
      if (transaction.isStepFull) return count;
      await this.#expireOne(transaction, one);
    }
    return due.length;
  }

  async #expireOne(transaction: Transaction, { key, namespace, id }: Expiring): Promise<void> {
    const entry = findLease(transaction, namespace, id);
    const lease = entry && { namespace, id, entry };
    const current = lease && this.#renewal.current(transaction, lease);
    // The key of a postponed revocation is not among the indexes of the lease.
    transaction.delete(key);
    if (!lease || !current || (expiryOf(entry) ?? Number.POSITIVE_INFINITY) > transaction.nowMs) return;
    if (current !== entry) return changeLease(transaction, lease, current);
    const atMs = entry.state === "live" ? postponedRevocationMs(transaction, entry) : undefined;
    if (atMs === undefined) await this.#revoker.revoke(transaction, lease);
    else transaction.write(markRecord, expiryKey(atMs, "lease", namespace, id), {});
  }

  /** Retries all revocations that external systems rejected, and some that failed in the local store. */
  async retryAll(transaction: Transaction, namespace: string): Promise<void> {
    for await (const server of waitingServers(transaction, namespace)) retryRejected(transaction, server);
    const prefix = irrevocableKey(namespace, "");
    for (const key of await transaction.keys(prefix, MAX_REVOKED)) {
      const id = key.slice(prefix.length);
      const entry = findLease(transaction, namespace, id);
      if (entry && !entry.server) await this.#revoker.revoke(transaction, { namespace, id, entry });
    }
  }
}
