// Removes a mount as a durable job. The first proposal deletes it from the mount table, which frees its path
// and invalidates its tokens. Bounded steps then delete those tokens and its data. After a crash the job
// continues.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { MAX_EXTRA_BYTES } from "#storage/consensus.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { MountDependents, MountLeases } from "../model/lease.ts";
import type { JobService } from "../model/services.ts";
import { CLUSTER_KEY } from "../state/cluster-record.ts";
import { type JobEntry, type JobKind, JobPostponed, jobKey, jobRecord } from "../state/job-record.ts";
import { type MountEntry, mountKey, mountRecord, pathFromRoot } from "../state/mount-entry.ts";
import { MOUNT_REMOVAL, mountRemovalId, mountRemovalKey } from "../state/mount-removal-job.ts";
import { markRevoked } from "../state/revoked-paths.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Mounts } from "./mounts.ts";

const BATCH = 200;
/** The request waits at most this long for the data to be deleted. The job continues in any case. */
const REMOVAL_WAIT_MS = 20_000;

export interface RemovalState extends JsonObject {
  namespace: string;
  uuid: string;
  path: string;
}

type Removal = RemovalState & {
  accessor?: string;
  /** Its leases are revoked first, continuing after this one. */
  leasesAfter?: string;
  /**
   * The leader term in which the mount is being recovered from a snapshot. A later leader deletes the partial
   * data.
   */
  returningIn?: number;
  /** The seal epoch of that recovery. Sealing interrupts it too, and a single node keeps its term. */
  sealEpoch?: number;
  /** The entry of a mount that may be deleted only if it is empty. */
  ifEmpty?: MountEntry & JsonObject;
};

export interface MountRemovalOptions {
  mounts: Mounts;
  jobs: JobService;
  /** Records that are also deleted when the mount moves. */
  dependents: readonly MountDependents[];
  leases: MountLeases;
  /** Records that a mount keeps when it moves. */
  belongings: readonly MountDependents[];
  logger: Pick<Logger, "warn">;
  leaderTerm(): number | undefined;
  sealEpoch(): number;
  /** Whether passwords of its revoked leases are still being rotated. Absent: never. */
  isRotating?(transaction: Transaction, entry: MountEntry): Promise<boolean>;
  /** Runs after the last lease and before the mount is gone, perhaps several times. Absent: nothing. */
  cleanUp?(entry: MountEntry): Promise<void>;
}

/** Deletes records until the step is full, because names can be long. @returns whether none were left */
export function deleteSome(transaction: Transaction, keys: readonly string[]): boolean {
  transaction.extraBytes = MAX_EXTRA_BYTES;
  for (const key of keys) {
    if (transaction.isStepFull) return false;
    transaction.delete(key);
  }
  return true;
}

export class MountRemoval implements JobKind<Removal> {
  readonly name = MOUNT_REMOVAL;
  readonly #options: MountRemovalOptions;

  constructor(options: MountRemovalOptions) {
    this.#options = options;
  }

  /** @returns the job's id */
  begin(transaction: Transaction, namespace: string, entry: MountEntry): string {
    return this.#begin(transaction, namespace, entry, this.#options.mounts.hasLeases(entry));
  }

  /** Frees the path in this transaction. The caller has deleted the mount's leases. */
  beginWithoutLeases(transaction: Transaction, namespace: string, entry: MountEntry): string {
    return this.#begin(transaction, namespace, entry, false);
  }

  /**
   * Frees the path of a KV mount that the caller found empty. No commit can check that it still is, so the
   * job checks again, and keeps a mount with data at another path.
   */
  beginIfEmpty(transaction: Transaction, namespace: string, entry: MountEntry): string {
    const { mounts, jobs } = this.#options;
    const { uuid, path, accessor } = entry;
    const id = mountRemovalId(uuid);
    const state = { namespace, uuid, path, accessor, ifEmpty: entry as MountEntry & JsonObject };
    mounts.remove(transaction, namespace, entry);
    jobs.begin<Removal>(transaction, { id, kind: this.name, state });
    return id;
  }

  #begin(transaction: Transaction, namespace: string, entry: MountEntry, hasLeases: boolean): string {
    const { mounts, jobs } = this.#options;
    const id = mountRemovalId(entry.uuid);
    const { uuid, path, accessor } = entry;
    const state = { namespace, uuid, path, accessor };
    if (entry.kind === "auth" || hasLeases) markRevoked(transaction, namespace, path);
    if (hasLeases) {
      // From now on no new leases are issued, and the engine stays open to revoke the existing ones.
      mounts.change(transaction, namespace, { ...entry, isClosing: true });
      jobs.begin<Removal>(transaction, { id, kind: this.name, state: { ...state, leasesAfter: "" } });
    } else {
      mounts.remove(transaction, namespace, entry);
      jobs.begin<Removal>(transaction, { id, kind: this.name, state });
    }
    return id;
  }

  /** Whether the data of a disabled mount is still being deleted or recovered. */
  isPending(transaction: Transaction, entry: MountEntry): boolean {
    return transaction.has(mountRemovalKey(entry.uuid));
  }

  /**
   * Begins the recovery of a removed mount, before its first record is written.
   * @returns the key of the job's record, which all these writes require unchanged
   * @throws VaultError while its former data is being deleted, or a recovery is in progress
   */
  async beginReturn(transaction: Transaction, namespace: string, entry: MountEntry): Promise<string> {
    const { mounts, jobs, leaderTerm, sealEpoch } = this.#options;
    await mounts.requireGone(transaction, namespace, entry);
    const { uuid, path, accessor } = entry;
    const state = { namespace, uuid, path, accessor, returningIn: leaderTerm() ?? 0, sealEpoch: sealEpoch() };
    const id = mountRemovalId(entry.uuid);
    if (!jobs.begin<Removal>(transaction, { id, kind: this.name, state }))
      throw new VaultError("not_executed", "this mount's data is being deleted or recovered: try again soon");
    return jobKey(id);
  }

  /** @throws VaultError when the recovered records are being deleted, after an interruption */
  requireReturning(transaction: Transaction, entry: MountEntry): void {
    const key = mountRemovalKey(entry.uuid);
    if (!this.#isReturning(transaction, transaction.read(jobRecord, key)?.state ?? {}))
      throw new VaultError("not_executed", "interrupted by a leader change, a restore or sealing: try again");
  }

  #isReturning(transaction: Transaction, { uuid = "", returningIn, sealEpoch }: Partial<Removal>): boolean {
    if (returningIn === undefined) return false;
    // A restore gives all records one version. No request continues a recovery that is part of a snapshot.
    if (transaction.peekVersion(mountRemovalKey(uuid)) === transaction.peekVersion(CLUSTER_KEY)) return false;
    return returningIn === this.#options.leaderTerm() && sealEpoch === this.#options.sealEpoch();
  }

  /** Completes the recovery, once all records are written. @throws as `requireReturning` */
  async finishRecovery(transaction: Transaction, namespace: string, entry: MountEntry): Promise<void> {
    this.requireReturning(transaction, entry);
    transaction.delete(mountRemovalKey(entry.uuid));
    await this.#options.mounts.putBack(transaction, namespace, entry);
  }

  /** Cancels the recovery. The job deletes what was written so far. */
  giveUpReturn(transaction: Transaction, entry: MountEntry): void {
    const key = mountRemovalKey(entry.uuid);
    const job = transaction.read(jobRecord, key);
    if (job?.state.returningIn !== undefined)
      transaction.write(jobRecord, key, { ...job, state: withoutReturn(job.state as Removal) });
  }

  finished(id: string): Promise<boolean> {
    return this.#options.jobs.finished(id, REMOVAL_WAIT_MS);
  }

  async step({ state }: JobEntry<Removal>, transaction: Transaction): Promise<Removal | undefined> {
    const { namespace, uuid, accessor, returningIn } = state;
    if (this.#isReturning(transaction, state)) throw new JobPostponed("the mount is coming back");
    if (returningIn !== undefined) return withoutReturn(state);
    if (state.ifEmpty && (await this.#keepIfUsed(transaction, namespace, state.ifEmpty))) return undefined;
    if (state.leasesAfter !== undefined) return this.#close(transaction, state, state.leasesAfter);
    if (!(await this.endDependents(transaction, state))) return state;
    for (const belonging of this.#options.belongings) {
      if (!(await belonging.removeSome(transaction, namespace, uuid))) return state;
    }
    const prefixes = [
      storageKey("logical", namespace, `${uuid}/`),
      storageKey("settings", namespace, `${uuid}/`),
      ...(accessor === undefined
        ? []
        : ["credential", "fallback", "work"].map((part) =>
            storageKey("outside", namespace, `${part}/${accessor}/`),
          )),
    ];
    const keys = (await Promise.all(prefixes.map((prefix) => transaction.keys(prefix, BATCH)))).flat();
    return deleteSome(transaction, keys.slice(0, BATCH)) && keys.length < BATCH ? undefined : state;
  }

  async #keepIfUsed(transaction: Transaction, namespace: string, entry: MountEntry): Promise<boolean> {
    const keys = await transaction.keys(storageKey("logical", namespace, `${entry.uuid}/`), 1);
    if (keys.length === 0) return false;
    const kept = { ...entry, path: `replaced-${entry.accessor}/` };
    await this.#options.mounts.putBack(transaction, namespace, kept);
    this.#options.logger.warn("an empty mount received data while it was being replaced: moving it", {
      from: pathFromRoot(entry),
      to: pathFromRoot(kept),
    });
    return true;
  }

  /** Revokes some leases of a disabled mount, and removes the mount from the table after the last one. */
  async #close(transaction: Transaction, state: Removal, after: string): Promise<Removal> {
    const { leasesAfter: _, ...rest } = state;
    const { namespace, path, uuid } = state;
    const next = await this.#options.leases.revokeOfMount(transaction, namespace, { path, after });
    if (next !== undefined) return { ...rest, leasesAfter: next };
    const entry = transaction.read(mountRecord, mountKey(namespace, path));
    if (entry?.uuid !== uuid) return rest;
    if (await this.#options.isRotating?.(transaction, entry))
      throw new JobPostponed("leased passwords are being rotated");
    await this.#options.cleanUp?.(entry);
    this.#options.mounts.remove(transaction, namespace, entry);
    return rest;
  }

  /** Removes a batch of the mount's dependent records. @returns whether none were left */
  async endDependents(
    transaction: Transaction,
    { namespace, uuid }: Pick<RemovalState, "namespace" | "uuid">,
  ): Promise<boolean> {
    for (const dependents of this.#options.dependents) {
      if (!(await dependents.removeSome(transaction, namespace, uuid))) return false;
    }
    return true;
  }
}

function withoutReturn({ returningIn: _, sealEpoch: __, ...state }: Removal): Removal {
  return state;
}
