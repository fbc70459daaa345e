// Records which cluster may change external systems. A copy that was restored elsewhere, such as in staging,
// has no external effects until an operator releases it. After an import or a storage migration, only changes
// to accounts wait (docs/decisions/effects.md).
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { LATE_MS } from "../model/external-work.ts";
import { CLUSTER_KEY, clusterRecord } from "../state/cluster-record.ts";
import { OWNER_KEY, type OwnerRecord, ownerRecord } from "../state/effects-owner-record.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";

/** Exists once data of another cluster was restored here. */
const COPY_KEY = clusterKey("core", "restored-copy");
const copyRecord = jsonRecord<{ readonly isReleased: boolean; readonly isMoved?: true }>("restored-copy", 1);

/** Names the cluster whose last restore was of its own snapshot. */
const ORIGINAL_KEY = clusterKey("core", "restored-original");
const originalRecord = jsonRecord<{
  readonly clusterId: string;
  /** Log time of that restore, if the snapshot named no owner. */
  readonly restoredAtMs?: number;
}>("restored-original", 1);

/** Log time at which the last restored snapshot was taken. */
const SNAPSHOT_KEY = clusterKey("core", "restored-snapshot");
const snapshotRecord = jsonRecord<{ readonly takenAtMs: number }>("restored-snapshot", 1);

/** Releasing a hold, or completing a restore without one, changes one of these keys. */
export const HOLD_KEYS: readonly string[] = [OWNER_KEY, COPY_KEY, ORIGINAL_KEY];

const RELEASE = 'if this cluster replaces the original, run "vault write -f sys/leases/release"';
const HELD = `snapshot schedules, rotations, revocations, plugins and KMIP listeners are on hold: ${RELEASE}`;
const COPY_REASON = `this data was restored from another cluster, so ${HELD}`;
const MOVED_REASON = `all nodes have started at another place, as those of a copy do, so ${HELD}`;
const ACCOUNTS_REASON = `this data was migrated, imported or restored from another cluster, so changes to accounts in external systems are on hold: ${RELEASE}`;

/** Until this time, late statements may overwrite passwords, which are then applied again. 0: no restore. */
export function lateAfterRestoreMs(transaction: Transaction): number {
  return transaction.read(ownerRecord, OWNER_KEY)?.lateUntilMs ?? 0;
}

export interface EffectsOwnerOptions {
  cache: StateCache;
  /** Id of this node's cluster, regardless of restored data. */
  clusterId(): string | undefined;
  /** Version of the oldest record of the cluster. A restore gives all records the same version. */
  oldestVersion(): number;
  wasRestored(): boolean;
  /** Whether this cluster was created by a storage migration. */
  wasMigrated(): boolean;
  /** Whether the state was replaced by a snapshot, and `noteRestore` has not been committed yet. */
  isRestorePending(): boolean;
  /** While it is: the log time at which the snapshot was taken. */
  pendingSnapshotMs?(): number;
  /** `originalDataId` before the last restore, if the snapshot had this cluster's root key. */
  replacedDataId(): string | undefined;
  /** Whether this node leads from another place, and may be about to call `noteCopy`. */
  leadsAfterMove?(): boolean;
  /** Identifies a recent DR failover, which may have lost rotations and check-outs. */
  failoverId?(): string | undefined;
}

export class EffectsOwner {
  readonly #options: EffectsOwnerOptions;

  constructor(options: EffectsOwnerOptions) {
    this.#options = options;
  }

  holdReason(): string | undefined {
    const clusterId = this.#options.clusterId();
    if (clusterId === undefined) return "this node has not joined a cluster yet";
    if (this.#options.leadsAfterMove?.()) return MOVED_REASON;
    const owner = this.#read();
    if (owner?.clusterId === clusterId) return undefined;
    // The source of a migration names no owner if it has had no external effect yet.
    return this.copyReason() ?? (owner || this.#options.wasMigrated() ? ACCOUNTS_REASON : undefined);
  }

  /**
   * Why all external effects wait; `undefined`: this is not an unreleased copy. A snapshot may name no owner,
   * so restored data counts as a copy unless it is known to be this cluster's.
   */
  copyReason(): string | undefined {
    const { cache, isRestorePending, leadsAfterMove } = this.#options;
    if (leadsAfterMove?.()) return MOVED_REASON;
    if (this.#isOwner) return undefined;
    const copy = cache.read(copyRecord, COPY_KEY).value;
    if (copy?.isReleased === false) return copy.isMoved ? MOVED_REASON : COPY_REASON;
    return isRestorePending() ? COPY_REASON : undefined;
  }

  /** Holds a cluster on copied volumes. It has the original's ID, so the owner gets another. */
  noteCopy(transaction: Transaction): void {
    transaction.write(copyRecord, COPY_KEY, { isReleased: false, isMoved: true });
    const owner = transaction.read(ownerRecord, OWNER_KEY);
    if (!owner || owner.clusterId !== this.#options.clusterId()) return;
    transaction.write(ownerRecord, OWNER_KEY, { ...owner, clusterId: "original", hasStalePasswords: true });
  }

  /**
   * ID of the data, if it originated in this cluster. If it is the same before and after a restore, the
   * snapshot is this cluster's own.
   */
  originalDataId(): string | undefined {
    const { cache, isRestorePending, wasRestored, clusterId } = this.#options;
    if (isRestorePending() || cache.read(copyRecord, COPY_KEY).value) return undefined;
    // Older copies have no mark, so restored data must prove that it is this cluster's.
    const original = cache.read(originalRecord, ORIGINAL_KEY).value;
    return !wasRestored() || (original && original.clusterId === clusterId()) ? this.dataId() : undefined;
  }

  dataId(): string | undefined {
    return this.#options.cache.read(clusterRecord, CLUSTER_KEY).value?.id;
  }

  /** Called in the transaction that completes a restore. */
  noteRestore(transaction: Transaction, takenAtMs = 0): void {
    transaction.write(snapshotRecord, SNAPSHOT_KEY, { takenAtMs });
    const replacedId = this.#options.replacedDataId();
    const isOwner = transaction.read(ownerRecord, OWNER_KEY)?.clusterId === this.#options.clusterId();
    const isSameData =
      replacedId !== undefined && replacedId === transaction.read(clusterRecord, CLUSTER_KEY)?.id;
    // A copy keeps the original's data ID and root key, so only its release tells its snapshots apart.
    const isReleasedElsewhere = !isOwner && transaction.read(copyRecord, COPY_KEY)?.isReleased === true;
    if (isSameData && !isReleasedElsewhere) this.#noteOwnSnapshot(transaction);
    else if (!isOwner || transaction.has(COPY_KEY))
      transaction.write(copyRecord, COPY_KEY, { isReleased: isOwner });
    // Fixes the time from which restored tokens and leases count. A copy's is that of its release.
    if (isOwner) this.claim(transaction, true);
  }

  #noteOwnSnapshot(transaction: Transaction): void {
    if (transaction.has(COPY_KEY)) transaction.delete(COPY_KEY);
    transaction.write(originalRecord, ORIGINAL_KEY, {
      clusterId: this.#options.clusterId() ?? "",
      ...(!transaction.has(OWNER_KEY) && { restoredAtMs: transaction.nowMs }),
    });
  }

  /** When this cluster restored its own snapshot, if that named no owner and was the last restore. */
  #ownerlessRestoreMs(): number | undefined {
    const { cache, oldestVersion } = this.#options;
    const { value, version } = cache.read(originalRecord, ORIGINAL_KEY);
    return version > oldestVersion() ? value?.restoredAtMs : undefined;
  }

  /** Whether the only reason for the hold is a migration whose source never changed an external system. */
  get isHeldAsPrecaution(): boolean {
    const { wasMigrated, clusterId } = this.#options;
    return !this.#read() && clusterId() !== undefined && wasMigrated() && this.copyReason() === undefined;
  }

  get #isOwner(): boolean {
    const owner = this.#read();
    return owner !== undefined && owner.clusterId === this.#options.clusterId();
  }

  /** Whether the data was restored from a snapshot, and this cluster has not claimed it yet. */
  get isRestored(): boolean {
    const { cache, oldestVersion } = this.#options;
    const { value, version } = cache.read(ownerRecord, OWNER_KEY);
    return value !== undefined && version === oldestVersion();
  }

  /** Whether external systems may have newer passwords than the data. */
  get hasStalePasswords(): boolean {
    const owner = this.#read();
    if (!owner) return false;
    const failoverId = this.#options.failoverId?.() ?? owner.failoverId;
    return this.isRestored || owner.hasStalePasswords === true || failoverId !== owner.failoverId;
  }

  /** Only a restore extends leases, so the time of the last one is kept otherwise. */
  notePasswordsQueued(transaction: Transaction): void {
    const owner = transaction.read(ownerRecord, OWNER_KEY);
    if (owner && !this.isRestored) {
      const { hasStalePasswords: _, ...rest } = owner;
      transaction.write(ownerRecord, OWNER_KEY, { ...rest, failoverId: this.#options.failoverId?.() });
    } else this.claim(transaction);
  }

  /** Log time of the last restore, or of its release in another cluster; until then, now. 0: none. */
  restoredAtMs(nowMs: number): number {
    const owner = this.#read();
    if (!owner) return this.copyReason() === undefined ? (this.#ownerlessRestoreMs() ?? 0) : nowMs;
    const { lateUntilMs = LATE_MS } = owner;
    return this.isRestored ? nowMs : lateUntilMs - LATE_MS;
  }

  /**
   * From when a token or lease that expires at this time counts as renewed. 0: never, as for one that had
   * expired before the snapshot, and so cannot have been renewed after it.
   */
  graceFromMs(expiresAtMs: number, nowMs: number): number {
    const { cache, isRestorePending, pendingSnapshotMs } = this.#options;
    const restoredMs = this.restoredAtMs(nowMs);
    if (restoredMs === 0) return 0;
    const takenAtMs =
      (isRestorePending()
        ? pendingSnapshotMs?.()
        : cache.read(snapshotRecord, SNAPSHOT_KEY).value?.takenAtMs) ?? 0;
    // After a clock error, the time of a snapshot can be too late.
    return expiresAtMs <= takenAtMs && takenAtMs <= restoredMs ? 0 : restoredMs;
  }

  /** Called with the first effect, to record this cluster as the owner. */
  commitOutcome(transaction: Transaction): void {
    if (!this.#read()) this.claim(transaction);
  }

  /** The accounts in external systems belong to another cluster until `claim`. */
  leaveTo(transaction: Transaction, clusterId: string): void {
    transaction.write(ownerRecord, OWNER_KEY, {
      clusterId,
      versionOffset: 0,
      importedAtMs: transaction.nowMs,
    });
  }

  /** Releases a hold. Without one, it keeps the time of the last restore, which restored leases need. */
  release(transaction: Transaction): void {
    const owner = transaction.read(ownerRecord, OWNER_KEY);
    if (owner && owner.clusterId === this.#options.clusterId()) return;
    // A large import is committed like a restore, but has the old server's final passwords.
    const isStale = this.isRestored && (owner?.importedAtMs === undefined || this.copyReason() !== undefined);
    this.claim(transaction, isStale || owner?.hasStalePasswords === true);
  }

  /** Makes this cluster the owner, so that its effects are carried out. */
  claim(transaction: Transaction, hasStalePasswords = false): void {
    const { clusterId, wasRestored } = this.#options;
    // A snapshot from before the first effect has no owner record.
    const isRestored = this.#read() ? this.isRestored : wasRestored();
    // The first effect can come long after such a restore.
    const restoredMs = (this.#read() ? undefined : this.#ownerlessRestoreMs()) ?? transaction.nowMs;
    if (this.copyReason() !== undefined || transaction.has(COPY_KEY))
      transaction.write(copyRecord, COPY_KEY, { isReleased: true });
    transaction.write(ownerRecord, OWNER_KEY, {
      clusterId: clusterId() ?? "",
      versionOffset: 0,
      failoverId: this.#options.failoverId?.(),
      ...(hasStalePasswords && { hasStalePasswords }),
      ...(isRestored && { lateUntilMs: restoredMs + LATE_MS }),
    });
  }

  #read(): OwnerRecord | undefined {
    return this.#options.cache.read(ownerRecord, OWNER_KEY).value;
  }
}
