// Brings an archive's state to every node, which builds its next state from it: beside the log if all members
// can take it, and otherwise in pieces through the log. A new restore supersedes an earlier one.

import { SEAL_CONFIG_KEY } from "#core/state/seal-keys.ts";
import { concatBytes, encodeHex, utf8 } from "#lib/base/bytes.ts";
import type { Clock } from "#lib/base/clock.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { freeDeadBuffers } from "#lib/process/garbage-collector.ts";
import type { Check } from "#storage/consensus.ts";
import { accepts, type DiskSpaceLevel, diskSpaceOf } from "#storage/disk/disk-space.ts";
import { isArchived } from "#storage/key-areas.ts";
import type { Write } from "#storage/kv-store.ts";
import { NEXT_STATE } from "#storage/shared/node-status.ts";
import { clockOffsetOf, requireOwnMeta } from "#storage/snapshot/archive-format.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { type ArchiveVisitor, type ReadArchive, readArchive } from "#storage/snapshot/read-archive.ts";
import {
  CLAIM_KEY,
  copyName,
  HASH_KEY,
  MIGRATED_KEY,
  type OtherData,
  PAUSED_KEY,
  PLAN_KEY,
  pieceKey,
  planWrite,
  switchWrite,
} from "#storage/snapshot/restore-progress.ts";
import { withCurrentTime } from "#storage/snapshot/restored-time.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import type { ArchiveCopies, ArchiveDelivery } from "./archive-delivery.ts";
import { proposeConfirmed } from "./propose-confirmed.ts";
import { deleteClaim, deletePieces, lockClaim, type PieceNeeds } from "./staged-pieces.ts";

type Needs = PieceNeeds & { readonly maxEntryBytes: number; readonly delivery: ArchiveDelivery };

/** More entries than a cluster commits during a restore. Otherwise, each node would build its state again. */
const RESERVED_VERSIONS = 2 ** 28;
const BUILD_CHECK_MS = 10;
/** A few milliseconds of work for the consensus thread. With 1 MiB, heartbeats were half a second late. */
const MAX_PIECE_BYTES = 256 * 1024;
/** Overhead of an entry's key and numbers. */
const AROUND_PIECE_BYTES = 512;
/** Number of pending pieces: enough to keep the log busy. */
const WINDOW = 4;
const DISK_CHECK_MS = 100;
/** A disk is often short only until its log is trimmed, or a compaction has ended. */
const MAX_DISK_CHECKS = 30;

export class ArchiveStaging {
  readonly #needs: Needs;
  readonly #others: OtherData;
  readonly #epoch: number;
  readonly #pieceBytes: number;
  readonly #claim = encodeHex(secureRandom.bytes(8));
  #claimVersion: number | undefined;
  #lock: Disposable | undefined;
  /** `undefined`: the log carries the state. */
  #copies: ArchiveCopies | undefined;
  #parts: Uint8Array[] = [];
  #held = 0;
  #pieces = 0;
  readonly #pending = new Set<Promise<unknown>>();
  #failure: unknown;

  private constructor(needs: Needs, others: OtherData) {
    this.#needs = needs;
    this.#others = others;
    this.#epoch = needs.barrier.epoch;
    this.#pieceBytes = Math.min(MAX_PIECE_BYTES, needs.maxEntryBytes) - AROUND_PIECE_BYTES;
  }

  /** The caller must call `discard` unless `putInPlace` succeeds. @throws VaultError */
  static async begin(needs: Needs, others: OtherData): Promise<ArchiveStaging> {
    const staging = new ArchiveStaging(needs, others);
    await staging.#requireWell();
    const value = utf8(staging.#claim);
    using lock = new DisposableStack();
    lock.use(await lockClaim(value));
    const isCopied = needs.delivery.isPossible;
    staging.#claimVersion = await staging.#propose([{ key: CLAIM_KEY, value }, staging.#plan(isCopied)]);
    if (isCopied) staging.#copies = needs.delivery.begin(copyName(staging.#claimVersion, staging.#claim));
    await deletePieces(needs, staging.#claimVersion);
    staging.#lock = lock.move();
    return staging;
  }

  /** Adds the next part of the state. @throws VaultError when this or an earlier part cannot be stored */
  async add(part: Uint8Array): Promise<void> {
    for (let rest = part; rest.length > 0;) {
      const taken = rest.subarray(0, this.#pieceBytes - this.#held);
      rest = rest.subarray(taken.length);
      this.#parts.push(taken);
      this.#held += taken.length;
      if (this.#held === this.#pieceBytes) await this.#send();
    }
  }

  /**
   * Waits until the whole state is durable, and this node has built what it can before the switch.
   * @returns whether the new state is already on this node's disk @throws VaultError
   */
  async flush(): Promise<boolean> {
    const { status, pause } = this.#needs;
    if (this.#held > 0) await this.#send();
    if (this.#copies && !(await this.#copies.areComplete())) await this.#useLog(this.#copies);
    if (this.#held > 0) await this.#send();
    await this.#awaitPending(0);
    while (status.get("nextState") === NEXT_STATE.building && this.#hasRoom && this.#failure === undefined)
      await pause(BUILD_CHECK_MS);
    await this.#requireWell();
    return status.get("nextState") === NEXT_STATE.built;
  }

  /**
   * Switches the cluster to the staged data if the checks hold.
   * @param writes applied to the new state, in the same entry @throws VaultError
   */
  async putInPlace(checks: readonly Check[], writes: readonly Write[] = []): Promise<void> {
    await this.flush();
    if (this.#copies === undefined && !this.#needs.delivery.allReadPlans)
      await this.#propose([{ key: PLAN_KEY, value: undefined }]);
    const hash = this.#copies ? [{ key: HASH_KEY, value: utf8(this.#copies.hash()) }] : [];
    // The switch drops these marks with the staged pieces, which would release a migration's hold or a pause.
    const marks = [MIGRATED_KEY, PAUSED_KEY].map((key) => ({ key, stored: this.#needs.store.get(key) }));
    const kept = marks.flatMap(({ key, stored }) => (stored ? [{ key, value: stored.value }] : []));
    const unchanged = marks.map(({ key, stored }) => ({ key, version: stored?.version ?? 0 }));
    const all = [switchWrite(this.#claim, this.#others), ...hash, ...kept, ...writes];
    await this.#propose(all, [...checks, ...unchanged]);
    this.#lock?.[Symbol.dispose]();
  }

  /** Deletes the pieces. If this node cannot write now, the leader deletes them later. */
  async discard(): Promise<void> {
    using _lock = this.#lock;
    await this.#awaitPending(0);
    const claim = { value: utf8(this.#claim), version: this.#claimVersion ?? 0 };
    await deleteClaim(this.#needs, claim).catch(() => {});
  }

  #plan(isCopied: boolean): Write {
    const { status } = this.#needs;
    const version = status.get("appliedIndex") + status.get("versionOffset") + RESERVED_VERSIONS;
    return planWrite({ claim: this.#claim, others: this.#others, version, isCopied });
  }

  async #send(): Promise<void> {
    freeDeadBuffers();
    const value = concatBytes(...this.#parts);
    this.#parts = [];
    this.#held = 0;
    if (this.#copies === undefined) await this.#proposePiece(value);
    else if (!(await this.#copies.add(value))) await this.#useLog(this.#copies);
  }

  /** Starts again, so that the loss of a member does not fail the restore. */
  async #useLog(copies: ArchiveCopies): Promise<void> {
    this.#copies = undefined;
    for await (const part of copies.giveUp(() => this.#propose([this.#plan(false)]))) await this.add(part);
  }

  async #proposePiece(value: Uint8Array): Promise<void> {
    const key = pieceKey(this.#claim, this.#pieces++);
    const sent = this.#propose([{ key, value }]).catch((error: unknown) => {
      this.#failure ??= error;
    });
    this.#pending.add(sent);
    void sent.then(() => this.#pending.delete(sent));
    await this.#awaitPending(WINDOW - 1);
    await this.#requireWell();
  }

  /** Stops waiting when the disks are full, since no piece is committed until they have space again. */
  async #awaitPending(atMost: number): Promise<void> {
    while (this.#pending.size > atMost && this.#space !== "none")
      await Promise.race([...this.#pending, this.#needs.pause(DISK_CHECK_MS)]);
  }

  get #space(): DiskSpaceLevel {
    return diskSpaceOf(this.#needs.status.get("writeRoom"));
  }

  /** The reserve is for revocations and deletions. Only a small restore may use it. */
  get #hasRoom(): boolean {
    return accepts(this.#space, this.#pieces <= WINDOW ? "cleanup" : "data");
  }

  async #requireWell(): Promise<void> {
    for (let checks = 0; checks < MAX_DISK_CHECKS && !this.#hasRoom; checks++)
      await this.#needs.pause(DISK_CHECK_MS);
    // A leader that runs short hands over, so its proposals fail for another reason.
    const isOwnDiskShort = this.#needs.status.get("diskRoom") > 0;
    if (this.#failure !== undefined && !isOwnDiskShort) throw this.#failure;
    if (this.#hasRoom && this.#failure === undefined) return;
    throw new VaultError(
      "disk_full",
      "not applied: the cluster is out of disk space: each node needs several times the size of the data",
    );
  }

  /** @returns the version of the writes. @throws VaultError */
  #propose(writes: readonly Write[], more: readonly Check[] = []): Promise<number> {
    const version = this.#claimVersion;
    const checks = version === undefined ? more : [{ key: CLAIM_KEY, version }, ...more];
    return proposeConfirmed(this.#needs, { epoch: this.#epoch, checks, writes });
  }
}

/** Reads and stages a whole archive, to find faults before the switch. @throws ArchiveError, VaultError */
export async function stage(
  archive: AsyncIterable<Uint8Array>,
  staging: Pick<ArchiveStaging, "add">,
  size?: ArchiveVisitor["size"],
  clock?: Clock,
): Promise<ReadArchive & { readonly sealConfig: Uint8Array | undefined }> {
  let sealConfig: Uint8Array | undefined;
  const content = new ContentReader();
  let staged = (part: Uint8Array): Uint8Array => part;
  const read = await readArchive(archive, {
    meta: (text) => {
      requireOwnMeta(text);
      const offset = clockOffsetOf(text);
      if (offset && clock) staged = withCurrentTime(offset, clock.wallMs());
    },
    size,
    state: async (part) => {
      for (const { key, value } of content.take(part)) {
        if (!isArchived(key)) throw new ArchiveError("state.bin does not contain the data of a cluster");
        if (key === SEAL_CONFIG_KEY) sealConfig = Uint8Array.from(value);
      }
      await staging.add(staged(part));
    },
  });
  content.end();
  return { ...read, sealConfig };
}
