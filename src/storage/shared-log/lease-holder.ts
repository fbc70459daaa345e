// Acquires, renews and releases the lease for a node.

import { Lease } from "./lease.ts";
import type { LeaseRecord } from "./lease-record.ts";
import { encodeLease, firstLease, type Opening, type StoredCluster } from "./lease-record.ts";
import { LEASE_KEY } from "./shared-store.ts";
import type { StoreAccess } from "./store-access.ts";

export interface LeaseHolderOptions {
  readonly id: number;
  readonly access: StoreAccess;
  readonly time: () => Pick<LeaseRecord, "logTimeMs" | "offset">;
  /** Index of the last entry that is visible on this node. */
  readonly applied: () => number;
  /** The first entry of this node's term. */
  readonly opened: () => Opening | undefined;
  /** The highest term that this node has heard of. */
  readonly lastTerm: () => number;
  /** Called when the time until which no other node can lead has changed. */
  readonly extended: (endMs: number) => void;
  /** Called when the lease is lost, so that the node must stop leading immediately. */
  readonly lost: (reason: string) => void;
}

const JUMP_MS = 1000;

export class LeaseHolder {
  readonly lease: Lease;
  readonly #options: LeaseHolderOptions;
  #term: number | undefined;
  #renewal: Promise<void> | undefined;
  #writtenAtMs = 0;
  #removable = 0;
  /** The last term in which this node tried to lead. The store may have forgotten it. */
  #triedTerm = 0;
  #isReleasing = false;

  constructor(options: LeaseHolderOptions) {
    this.#options = options;
    this.lease = new Lease(options.id, options.access.leaseTimes);
  }

  /** The term in which this node holds the lease; `undefined`: it does not. */
  get term(): number | undefined {
    return this.#term;
  }

  get isValid(): boolean {
    return this.#term !== undefined && this.lease.isValid(this.#options.access.nowMs());
  }

  /** The lease is being released, so this node should not acquire it again. */
  get isReleasing(): boolean {
    return this.#isReleasing;
  }

  get isRenewing(): boolean {
    return this.#renewal !== undefined;
  }

  /** Renews the lease if this node holds it, or reports that it has expired. */
  tick(): void {
    if (this.#term === undefined) return;
    const { access, lost } = this.#options;
    if (!this.isValid) lost("the lease was not renewed in time");
    else if (this.lease.isRenewalDue(access.nowMs()) || this.#hasTimeJumped) access.after(this.#renew());
  }

  /** Followers take log time from the lease. They need the current one to count an election. */
  get #hasTimeJumped(): boolean {
    const { access, time } = this.#options;
    const gainedMs = time().logTimeMs - (this.lease.record?.logTimeMs ?? 0);
    return !this.isRenewing && gainedMs > access.nowMs() - this.#writtenAtMs + JUMP_MS;
  }

  /** Tries to acquire the lease. @param begins the cluster to create if the store has none */
  acquire(begins: StoredCluster | undefined, taken: () => void): void {
    const { id, access, time, applied, lastTerm } = this.#options;
    const { bytes, record } = this.lease;
    const sinceMs = access.nowMs();
    const term = Math.max(record?.term ?? 1, lastTerm(), this.#triedTerm) + 1;
    this.#triedTerm = term;
    const next = { term, holder: id, ...time(), applied: applied() };
    const value = begins && !bytes ? encodeLease(firstLease(begins, next)) : this.lease.next(next);
    const isWon = bytes
      ? access.writes.replace(LEASE_KEY, bytes, value)
      : access.writes.create(LEASE_KEY, value);
    access.request(isWon, (won) => {
      this.lease.tookMs(access.nowMs() - sinceMs);
      access.pollNow();
      if (!won) return;
      this.#written(value, sinceMs);
      // If the store was rolled back, it has an earlier state.
      this.#removable = 0;
      this.#term = term;
      taken();
    });
  }

  /** Drops the lease locally, without a write to the store. */
  end(): void {
    this.lease.end();
    this.#term = undefined;
    this.#options.extended(this.lease.endMs);
  }

  /** Lets `successor` lead immediately, or any node if it is 0. This node has stopped its work before. */
  async release(successor: number): Promise<void> {
    const { access, time, applied } = this.#options;
    const before = this.lease.bytes;
    const next = this.lease.next({
      ...time(),
      applied: applied(),
      isReleased: true,
      successor,
    });
    this.end();
    if (before === undefined) return;
    this.#isReleasing = true;
    // If this fails, the others wait until the lease expires.
    const isReleased = await access.writes.replace(LEASE_KEY, before, next).catch(() => false);
    this.#isReleasing = false;
    if (isReleased) this.#written(next, access.nowMs());
  }

  /** Announces that entries up to `index` will be removed. @returns whether they may be removed now */
  async announceRemoval(index: number): Promise<boolean> {
    this.#removable = Math.max(this.#removable, index);
    await this.#renewal;
    if (this.isValid) await this.#renew();
    return this.isValid && (this.lease.record?.removedThrough ?? 0) >= index;
  }

  /** Resolves when no renewal is in progress. */
  async settled(): Promise<void> {
    await this.#renewal;
  }

  #written(bytes: Uint8Array, sinceMs: number): void {
    this.lease.written(bytes, sinceMs);
    this.#writtenAtMs = sinceMs;
    this.#options.extended(this.lease.endMs);
  }

  #renew(): Promise<void> {
    this.#renewal ??= this.#renewed().finally(() => {
      this.#renewal = undefined;
    });
    return this.#renewal;
  }

  async #renewed(): Promise<void> {
    const { access, time, applied, opened, lost } = this.#options;
    const before = this.lease.bytes;
    const term = this.#term;
    if (before === undefined || term === undefined) return;
    const sinceMs = access.nowMs();
    const removedThrough = Math.max(this.#removable, this.lease.record?.removedThrough ?? 0);
    const next = this.lease.next({
      ...time(),
      applied: applied(),
      removedThrough,
      opened: opened(),
    });
    // If the outcome is unknown, the lease expires.
    const isRenewed = await access.writes.replace(LEASE_KEY, before, next).catch(() => undefined);
    this.lease.tookMs(access.nowMs() - sinceMs);
    if (this.#term !== term || isRenewed === undefined) return;
    if (isRenewed) this.#written(next, sinceMs);
    else lost("another node has taken the lease");
  }
}
