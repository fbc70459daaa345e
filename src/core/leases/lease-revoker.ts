// Revokes leases in a transaction. The commit deletes a secret in the mount's own storage. For an account in
// an external system it queues a task (lease-work.ts), and the lease stays until the account is dropped.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import type { StoredSecret } from "#sdk/logical/effects/leased-secret.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { bumpWorkGeneration, type ExternalCallRunner, type FindMountOf } from "../model/external-work.ts";
import type { OpenMount } from "../model/route.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { viewsOfMount } from "../state/mount-view.ts";
import { isPaused } from "../state/pause-record.ts";
import type { Transaction } from "../state/transaction.ts";
import { changeLease, removeLease, type StoredLease } from "./lease-records.ts";

/** Maximum number of leases per transaction. Callers stop earlier once the step is full. */
export const MAX_REVOKED = 100;
const RARELY_MS = 24 * 3_600_000;

export interface LeaseRevokerOptions extends Pick<CoreThread, "cache" | "logger" | "status" | "store"> {
  findMount: FindMountOf;
  externalCalls: ExternalCallRunner;
  credentialsOf(transaction: Transaction, mount: OpenMount): Credentials;
}

export interface RevokeOptions {
  /** Delete the lease after one attempt, even if that fails. On hold or paused, there is no attempt. */
  isForced?: boolean;
}

export class LeaseRevoker {
  readonly #options: LeaseRevokerOptions;
  /** Mounts by accessor, since most leases of a transaction belong to the same mount. */
  readonly #mounts = new WeakMap<Transaction, Map<string, OpenMount | undefined>>();

  constructor(options: LeaseRevokerOptions) {
    this.#options = options;
  }

  /** Idempotent. */
  async revoke(
    transaction: Transaction,
    lease: StoredLease,
    { isForced = false }: RevokeOptions = {},
  ): Promise<void> {
    const { entry } = lease;
    // A lease that could be stored must be revocable, together with the others of its step.
    transaction.extraBytes = MAX_EXTRA_BYTES;
    if (!entry.server) return this.#revokeStored(transaction, lease, isForced);
    if (isForced && (this.#options.externalCalls.holdReason() !== undefined || isPaused(this.#options)))
      return this.#discard(transaction, lease);
    if (entry.state === "ending" && !isForced) return;
    changeLease(transaction, lease, {
      ...entry,
      state: "ending",
      expiresAtMs: Math.min(entry.expiresAtMs, transaction.nowMs),
      // Forced revocations come first in the queue.
      dueAtMs: isForced ? 0 : transaction.nowMs,
      ...(entry.state === "making" && { mayComeLate: true }),
      ...(isForced && { isForced }),
    });
    bumpWorkGeneration(transaction);
  }

  /** Leaves no task: the account may belong to the original cluster, or its revocation may crash the node. */
  #discard(transaction: Transaction, lease: StoredLease): void {
    const { connection, account } = lease.entry.server ?? {};
    const what =
      "a lease was removed by force while the cluster is on hold or paused: its account was not revoked";
    this.#options.logger.warn(what, { lease: lease.id, connection, account });
    removeLease(transaction, lease);
  }

  async #revokeStored(transaction: Transaction, lease: StoredLease, isForced: boolean): Promise<void> {
    const { entry, id } = lease;
    const mount = this.#mountOf(transaction, lease);
    const secret = mount?.engine.secrets?.find(({ name }) => name === entry.secret);
    try {
      if (mount && secret && !secret.isExternal)
        await this.#revokeSecret(transaction, mount, { secret, lease });
      removeLease(transaction, lease);
    } catch (error) {
      if (error instanceof VaultError) throw error;
      const reason = error instanceof Error ? error.name : "unknown error";
      this.#options.logger.error("cannot revoke a leased secret", { lease: id, error: String(error) });
      if (isForced) removeLease(transaction, lease);
      else
        changeLease(transaction, lease, {
          ...entry,
          state: "irrevocable",
          reason,
          dueAtMs: transaction.nowMs + RARELY_MS,
        });
    }
  }

  #mountOf(
    transaction: Transaction,
    { namespace, entry: { mountAccessor } }: StoredLease,
  ): OpenMount | undefined {
    const found = this.#mounts.getOrInsertComputed(transaction, () => new Map());
    return found.getOrInsertComputed(mountAccessor, () =>
      this.#options.findMount(transaction, namespace, mountAccessor),
    );
  }

  async #revokeSecret(
    transaction: Transaction,
    mount: OpenMount,
    { secret, lease }: { secret: StoredSecret<unknown>; lease: StoredLease },
  ): Promise<void> {
    const at = { namespace: lease.namespace, uuid: mount.entry.uuid };
    const { issuedAtMs, ttlSeconds } = lease.entry;
    await secret.revoke(mount.instance, lease.entry.internal, {
      ...viewsOfMount(transaction, at, this.#options.cache),
      credentials: this.#options.credentialsOf(transaction, mount),
      hasOutlivedTtl: ttlSeconds > 0 && transaction.nowMs >= issuedAtMs + ttlSeconds * 1000,
    });
  }
}
