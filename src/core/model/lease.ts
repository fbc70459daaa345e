// The lease interfaces. A lease ID begins with the path that issued it, and tokens count as leases too. A
// leased secret is revoked on request, when it expires, with its token, or with its mount.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ListOptions } from "#sdk/logical/storage-view.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { JobService } from "./services.ts";
import type { SystemWriteCall } from "./system-path.ts";

export interface Lease {
  /** `<path that issued it>/<name>` */
  id: string;
  issuedAtMs: number;
  expiresAtMs: number;
  /** 0: never renewed. */
  lastRenewalAtMs: number;
  renewable: boolean;
  /** Why it cannot be revoked. */
  revokeError?: string;
  /** Name of the token that it is revoked with. */
  token?: string;
}

export interface LeaseSource {
  find(transaction: Transaction, namespace: string, id: string): Lease | undefined;
  /**
   * The next segments of lease ids below a prefix; folders end in `/`.
   * @param prefix "", or with its slash @param page names outside it may be omitted
   */
  list(
    transaction: Transaction,
    namespace: string,
    prefix: string,
    page?: ListOptions,
  ): Promise<Iterable<string>>;
  /** All ids below a prefix, recursively and in order. Absent: these leases are listed elsewhere. */
  scan?(
    transaction: Transaction,
    namespace: string,
    range: { readonly prefix: string; readonly after: string; readonly limit: number },
  ): Promise<readonly string[]>;
  renew(
    call: SystemWriteCall,
    lease: Lease,
    incrementSeconds: number,
  ): MaybePromise<Effect | Response | undefined>;
  /** @returns how to wait for the revocation after the commit, if needed */
  revoke(
    transaction: Transaction,
    namespace: string,
    id: string,
    options?: RevocationOptions,
  ): Promise<Wait | undefined>;
  /** Revokes every lease below a prefix that ends in a slash. */
  revokeBelow(transaction: Transaction, namespace: string, range: RevokedRange): Wait;
}

export interface RevocationOptions {
  /** Delete leases that cannot be revoked after one attempt. */
  isForced: boolean;
}

export interface RevokedRange extends RevocationOptions {
  /** With a trailing slash. */
  prefix: string;
}

/** True when the work is done, or false after `timeoutMs`. @throws VaultError when it has failed */
export type Wait = (timeoutMs: number) => Promise<boolean>;

export interface TokenLeaseRevoker {
  /**
   * Revokes some of the token's leases, or marks them as revoked. Idempotent, bounded.
   * @returns whether none are left
   */
  revokeSome(transaction: Transaction, entry: TokenEntry): MaybePromise<boolean>;
}

/** The leases of a secrets engine, which are revoked before their mount is removed or moved. */
export interface MountLeases {
  /**
   * Revokes some leases below the mount's path. @param after where the last call stopped; "": the beginning
   * @returns where to continue; `undefined`: none is left
   * @throws JobPostponed while the last ones wait for external systems
   */
  revokeOfMount(
    transaction: Transaction,
    namespace: string,
    of: { path: string; after: string },
  ): Promise<string | undefined>;
  /** A remaining lease below a path, preferably one whose revocation was rejected. */
  findLeft(transaction: Transaction, namespace: string, path: string): Promise<LeftLease | undefined>;
  revokeBelow(transaction: Transaction, namespace: string, range: RevokedRange): Wait;
}

export interface LeftLease {
  id: string;
  /** The external system's error, if it rejected the revocation. */
  rejection?: string;
}

/** Records that depend on a mount, such as login tokens or leases. */
export interface MountDependents {
  /** Removes a bounded batch. @returns whether none are left */
  removeSome(transaction: Transaction, namespace: string, mountUuid: string): MaybePromise<boolean>;
}

/**
 * The TTL for responses, counted from the nearest full second as in Vault. 0 means that it never expires, so
 * the last second is shown as 1.
 */
export function secondsLeft({ expiresAtMs }: { expiresAtMs: number }, nowMs: number): number {
  if (expiresAtMs === 0) return 0;
  return Math.max(1, Math.floor((expiresAtMs - Math.round(nowMs / 1000) * 1000) / 1000));
}

/** A failure of a request for which a lease was recorded. The audit log names the lease. */
export class LeaseFailure extends VaultError {
  readonly leaseId: string;

  constructor(leaseId: string, { code, message, cause, data, warnings }: VaultError) {
    super(code, message, { cause, data, warnings });
    this.leaseId = leaseId;
  }
}

/** Most clients time out after a minute. */
const MAX_WAIT_MS = 50_000;

/** Waits for revocation jobs. @returns undefined when they are done, or a 202 response on timeout */
export async function revocationWait(
  jobs: JobService,
  ids: readonly string[],
): Promise<Response | undefined> {
  return waitForAll(ids.map((id) => (timeoutMs) => jobs.finished(id, timeoutMs)));
}

export async function waitForAll(waits: readonly Wait[]): Promise<Response | undefined> {
  const areDone = await Promise.all(waits.map((wait) => wait(MAX_WAIT_MS)));
  if (areDone.every((isDone) => isDone)) return undefined;
  return { status: 202, warnings: ["The revocation continues in the background."] };
}
