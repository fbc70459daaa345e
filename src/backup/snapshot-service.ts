// Saves all data to an archive, and restores it from one.

import { Readable } from "node:stream";
import type { MemberVerifier } from "#cluster/membership/member-verifier.ts";
import type { RestoreOptions, SnapshotPort } from "#cluster/membership/paths/snapshot-paths.ts";
import { nextTicket, proveRestoredMembers, wasIssued } from "#cluster/membership/restore-ticket.ts";
import type { EffectsOwner } from "#core/effects/effects-owner.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { keptSeal, NO_KEPT_SEAL } from "#core/sealing/kept-seal.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Write } from "#storage/kv-store.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { hasCorruptTable } from "#storage/level/table-damage.ts";
import { NO_OFFSET, rewound } from "#storage/replicated/clock-offset.ts";
import { offsetNow } from "#storage/shared/log-time.ts";
import { clockOffsetOf } from "#storage/snapshot/archive-format.ts";
import { isSealOfSums, sealSums } from "#storage/snapshot/archive-sums.ts";
import { REPLACED_ID_KEY, REWOUND_TIME_KEY } from "#storage/snapshot/restore-progress.ts";
import { writeArchive } from "#storage/snapshot/write-archive.ts";
import { encodeRewind } from "#storage/state/rewind-mark.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import type { ArchiveDelivery } from "./archive-delivery.ts";
import { ArchiveSource, DamagedStateError } from "./archive-source.ts";
import { ArchiveStaging, stage } from "./archive-staging.ts";
import { requireSpaceToStage, requireSpaceToSwitch } from "./restore-space.ts";

export interface SnapshotServiceOptions {
  readonly data: {
    readonly maxEntryBytes: number;
    readonly dataDirectory: string;
    readonly record: { readonly nodeId: string };
  };
  readonly thread: CoreResources;
  readonly peers: { readonly state: LevelStore };
  readonly delivery: ArchiveDelivery;
  readonly verifier: Pick<MemberVerifier, "forgeries" | "genuine">;
  readonly effectsOwner: () => EffectsOwner;
}

/** Each save reads the whole disk, so more at a time would only be slower. */
const MAX_SAVES = 2;
/** Otherwise clients that stop reading would block all snapshots. Allows for a slow link's full buffers. */
const MAX_STALL_MS = 5 * 60_000;
const TICKET_WAIT_MS = 5000;
const CHECK_INTERVAL_MS = 5;

export class SnapshotService implements SnapshotPort {
  readonly #options: SnapshotServiceOptions;
  #saves = 0;

  constructor(options: SnapshotServiceOptions) {
    this.#options = options;
  }

  async ticket(): Promise<number> {
    const { thread, effectsOwner } = this.#options;
    // After an unseal or an election, requests arrive before the leader's task has completed a restore.
    await proveRestoredMembers(thread, effectsOwner());
    return (await thread.transactor.run(nextTicket)).result;
  }

  async save(ticket: number, allowsDamage = false): Promise<ReadableStream<Uint8Array>> {
    if (this.#saves >= MAX_SAVES) {
      throw new VaultError("too_many_requests", `${MAX_SAVES} snapshots are already being taken`);
    }
    this.#saves++;
    try {
      const { thread, peers, verifier } = this.#options;
      if (!allowsDamage && (await hasCorruptTable(peers.state))) {
        const { message } = new DamagedStateError("a table is corrupt");
        thread.logger.error("cannot save a snapshot", { error: message });
        throw new VaultError("internal", message);
      }
      await this.#waitForTicket(ticket);
      const seal = this.#sealUnderCurrentRootKey();
      const state = await ArchiveSource.open({
        ...thread,
        ticket,
        sites: verifier.genuine.map(({ site }) => site),
        allowsDamage,
        freeze: () => peers.state.freeze(),
      });
      const clockOffset = offsetNow(thread.status);
      const archive = writeArchive({ state, createdMs: thread.clock.wallMs(), clockOffset, seal });
      archive.once("close", () => this.#saves--);
      // The response has begun, so the client sees only an aborted download.
      archive.once("error", (error) => {
        if (error instanceof DamagedStateError)
          thread.logger.error("cannot save a snapshot", { error: error.message });
      });
      abortWhenStalled(archive);
      return Readable.toWeb(archive) as ReadableStream<Uint8Array>;
    } catch (error) {
      this.#saves--;
      throw error;
    }
  }

  /**
   * If the root key changes while the archive is written, its seal stays empty. The archive needs the old
   * keys, so a seal by the new one would let a restore without `force` lock the cluster.
   */
  #sealUnderCurrentRootKey(): (sums: string) => string {
    const { barrier } = this.#options.thread;
    const fingerprint = barrier.withRootKey((key) => sealSums(key, ""));
    return (sums) =>
      barrier.withRootKey((key) => (isSealOfSums(key, "", fingerprint) ? sealSums(key, sums) : ""));
  }

  /** A standby applies the ticket a moment after the leader. */
  async #waitForTicket(ticket: number): Promise<void> {
    const { cache, clock, pause } = this.#options.thread;
    const untilMs = clock.monotonicMs() + TICKET_WAIT_MS;
    while (!wasIssued(cache, ticket)) {
      if (clock.monotonicMs() >= untilMs) {
        throw new VaultError("not_executed", "not executed: this node is behind; try another node");
      }
      await pause(CHECK_INTERVAL_MS);
    }
  }

  async restore(archive: AsyncIterable<Uint8Array>, options: RestoreOptions): Promise<void> {
    const { data, thread, peers, verifier, delivery } = this.#options;
    // A restore writes new proofs for all member records, and must not prove forged ones.
    if (verifier.forgeries > 0) {
      throw new VaultError("internal", "the record of a member is not authentic: see the log");
    }
    // The switch reads the old state, and would crash the node again at each start.
    if (await hasCorruptTable(peers.state))
      throw new VaultError(
        "invalid_request",
        "not restored: this node's data is damaged: replace the node, or restore to a new cluster",
      );
    const needs = { ...thread, maxEntryBytes: data.maxEntryBytes, delivery };
    const staging = await ArchiveStaging.begin(needs, "replaced");
    let tooLarge: VaultError | undefined;
    const requireSpace = async (stateBytes: number): Promise<void> => {
      tooLarge = await requireSpaceToStage(data, stateBytes);
    };
    try {
      await this.#switchTo(await stage(archive, staging, requireSpace, thread.clock), staging, options);
    } catch (error) {
      await staging.discard();
      if (tooLarge && error instanceof VaultError && error.code === "disk_full") throw tooLarge;
      throw error instanceof ArchiveError ? rejectionOf(error) : error;
    }
    thread.logger.warn("restored a snapshot: all data was replaced", { forced: options.isForced });
    if (thread.barrier.isSealed) return;
    try {
      await proveRestoredMembers(thread, this.#options.effectsOwner());
    } catch (error) {
      // A new root key often causes an election. The data is replaced, so the client must not be told to
      // retry.
      if (!(error instanceof VaultError)) throw error;
      thread.logger.warn("the leader will complete the restore: check sys/leases/release for a hold", {
        error: error.message,
      });
    }
  }

  async #switchTo(
    staged: Awaited<ReturnType<typeof stage>>,
    staging: ArchiveStaging,
    { isForced, authorizeAgain }: RestoreOptions,
  ): Promise<void> {
    const { data, thread, verifier, effectsOwner } = this.#options;
    const { sums, sealedSums = "", stateBytes, sealConfig: archivedConfig } = staged;
    const isArchivedKey = (key: Uint8Array): boolean => isSealOfSums(key, sums, sealedSums);
    const hasOwnKey = thread.barrier.withRootKey(isArchivedKey);
    if (!isForced && !hasOwnKey) throw ofOtherKeys();
    if (!(await staging.flush())) await requireSpaceToSwitch(data, stateBytes, "restored");
    const sites = verifier.genuine.map(({ site }) => site);
    const seal = archivedConfig
      ? await keptSeal({ ...thread, isArchivedKey, archivedConfig, sites, isForced })
      : NO_KEPT_SEAL;
    authorizeAgain();
    const id = hasOwnKey ? effectsOwner().originalDataId() : undefined;
    // The ID is stored with the switch, because another leader may complete the restore.
    const replacedId = id === undefined ? [] : [{ key: REPLACED_ID_KEY, value: utf8(id) }];
    const rewind = this.#rewind(staged.meta);
    await staging.putInPlace(seal.checks, [...replacedId, ...rewind, ...seal.writes]);
  }

  /** The write that undoes a clock accident since the snapshot, if there was one. */
  #rewind(meta: string): Write[] {
    const { thread } = this.#options;
    const now = { logTimeMs: thread.logTimeMs(), offset: offsetNow(thread.status) };
    const time = rewound(now, clockOffsetOf(meta) ?? NO_OFFSET);
    if (time === undefined) return [];
    const seconds = Math.round((now.logTimeMs - time.logTimeMs) / 1000);
    thread.logger.warn("the restore gives back the time that TTLs lost to a clock error", { seconds });
    return [{ key: REWOUND_TIME_KEY, value: encodeRewind(time) }];
  }
}

/** A paused stream waits for its reader; a flowing one waits for the disk. */
function abortWhenStalled(archive: Readable): void {
  let timer: NodeJS.Timeout | undefined;
  const clear = (): void => clearTimeout(timer);
  archive.on("pause", () => {
    clear();
    timer = setTimeout(() => archive.destroy(new Error("the snapshot's reader has stalled")), MAX_STALL_MS);
    timer.unref();
  });
  // The event is asynchronous, so the stream may be paused again by then.
  archive.on("resume", () => archive.isPaused() || clear());
  archive.once("close", clear);
}

function rejectionOf({ message, isTooLarge }: ArchiveError): VaultError {
  const text = `failed checking integrity of snapshot: ${message}`;
  return new VaultError(isTooLarge ? "too_large" : "invalid_request", text);
}

function ofOtherKeys(): VaultError {
  return new VaultError(
    "invalid_request",
    "could not verify hash file, possibly the snapshot is using a different set of unseal keys; use the snapshot-force API to bypass this check",
  );
}
