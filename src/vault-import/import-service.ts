// Imports Vault data in two steps: `prepare` converts it alongside the live data and returns a plan, and
// `finish` commits it atomically on all nodes. A failure before that leaves the cluster unchanged.
import { mkdir } from "node:fs/promises";
import type { ArchiveDelivery } from "#backup/archive-delivery.ts";
import { ArchiveStaging } from "#backup/archive-staging.ts";
import { requireSpaceToSwitch } from "#backup/restore-space.ts";
import { StagedCore } from "#backup/staging/staged-core.ts";
import type { Mounts } from "#core/mounts/mounts.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { CoreServices } from "#core/pipeline/core-services.ts";
import { nameOfDisk } from "#core/pipeline/space-for-writes.ts";
import { recountAllLeases } from "#core/quotas/mount-quotas.ts";
import { EMPTY_BYTES, encodeHex } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import type { Request } from "#sdk/logical/request.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { sizeOfFiles } from "#storage/disk/free-bytes.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";
import {
  encodeContentEnd,
  encodeContentHeader,
  encodeContentRecords,
} from "#storage/snapshot/state-content.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import { DamagedEntryError, type StoredVault } from "#vault-import/reader/stored-vault.ts";
import { CallerLogin, type CallerToken } from "./caller-login.ts";
import { lostLimits } from "./checks/server-limits.ts";
import { ImportProgress, progressAt } from "./import-progress.ts";
import { ImportReport } from "./import-report.ts";
import { clusterIdOf, importVault } from "./import-vault.ts";
import { BASE, PlanDirectories } from "./plan-directories.ts";
import { KeptSource } from "./source/kept-source.ts";
import type { OpenSeal } from "./source/old-seal.ts";
import {
  IMPORT_STORE,
  type ImportRequest,
  readImportRequest,
  receiveVault,
} from "./source/received-vault.ts";
import { changesSincePlan } from "./staged/changes-since-plan.ts";
import {
  type EarlierImport,
  earlierImport,
  IMPORTED_KEY,
  importedRecord,
  importedServers,
  requireNotOlder,
} from "./staged/earlier-import.ts";
import { type CheckedCommit, commitIfCurrent, recordBase } from "./staged/plan-base.ts";
import { currentOrigin, superseded } from "./staged/plan-origin.ts";
import { commitIfSmall } from "./staged/small-import.ts";

export interface ImportServiceOptions {
  readonly thread: CoreResources;
  /** The mounts of the running cluster. */
  readonly mounts: Mounts;
  readonly dataDirectory: string;
  readonly maxEntryBytes: number;
  readonly record: { readonly nodeId: string };
  readonly openSeal: OpenSeal;
  readonly peers: { freeze(): RecordSnapshot };
  readonly delivery: ArchiveDelivery;
  /** Assembles a core from the given resources. */
  readonly assemble: (thread: CoreResources) => CoreServices;
}

interface Remembered {
  readonly id: string;
  readonly vault: StoredVault;
  readonly index: number | undefined;
  readonly changed: EarlierImport | undefined;
}

type Caller = Pick<Request, "rawBody" | "remainingMs">;

/** The steps to undo after a failed commit. */
interface Undo {
  keep?: () => Promise<void>;
  distribute?: () => Promise<void>;
}

interface Conversion {
  readonly id: string;
  /** The directory with the last import's entries, if this node has it. */
  readonly before: string | undefined;
  readonly progress: ImportProgress;
}

interface CommitOptions {
  readonly progress: ImportProgress;
  readonly undo: Undo;
  authorizeAgain(): void;
}

/** Keeps its state on disk, since any request thread may serve the next step. */
export class ImportService {
  readonly #options: ImportServiceOptions;
  readonly #plans: PlanDirectories;
  readonly #kept: KeptSource;

  constructor(options: ImportServiceOptions) {
    this.#options = options;
    this.#plans = new PlanDirectories(options.dataDirectory);
    this.#kept = new KeptSource(options.dataDirectory, options.record.nodeId);
  }

  /** Converts the data in the body. @returns the plan, and the ID for `finish` @throws VaultError */
  async prepare(request: Caller, token?: CallerToken): Promise<JsonObject> {
    await this.#plans.removeForgotten();
    const received = await readImportRequest(request.rawBody ?? nothing());
    const { thread } = this.#options;
    const origin = currentOrigin(thread.store);
    thread.cache.refresh();
    const { since, id = encodeHex(secureRandom.bytes(8)) } = received.keys;
    const before = since ? this.#kept.find(thread.cache) : this.#kept.findIfKept(thread.cache);
    await this.#reserve(id);
    try {
      using progress = this.#progressOf(id, request, origin);
      progress.begin("receiving", 0);
      const report = new ImportReport(new CallerLogin(token));
      await this.#convert(received, { id, before, progress }, report);
      if (report.isBlocked) await this.#plans.discard(id);
      else await this.#complete({ id, before, progress });
      return { ...report.describe(), ...(!report.isBlocked && { id }) };
    } catch (error) {
      await this.#plans.discard(id);
      const rejection = this.#rejectionOf(error, origin);
      if (!(rejection instanceof VaultError)) this.#requireStillKept(before);
      throw rejection;
    }
  }

  async #convert(
    received: ImportRequest,
    { id, before, progress }: Conversion,
    report: ImportReport,
  ): Promise<void> {
    const { thread, assemble, openSeal } = this.#options;
    const { since } = received.keys;
    const place = { directory: this.#plans.path(id, "source"), before, openSeal, progress };
    await using source = await receiveVault(received, place);
    await using staged = await this.#open(id);
    await using base = await this.#open(id, false, BASE);
    await using live = this.#options.peers.freeze();
    const isWhole = source.choice.only.length === 0;
    const earlier = isWhole ? this.#earlierImport(source.vault) : undefined;
    if (since && !earlier)
      throwInvalid("since: the last import was from another server, or was not a full import");
    if (since && earlier) requireNotOlder(earlier, source.index);
    const vault = earlier ? source.vault : source.vault.whole;
    const core = StagedCore.of({ thread, staged, assemble, earlier });
    await importVault({ core, vault, report }, source.choice, received.keys.limits);
    for (const lost of lostLimits(received.keys.limits, thread, source.choice)) report.obstacle(lost);
    // The report may hold transient failures, such as those caused by losing leadership.
    progress.check();
    if (isWhole) await this.#remember(core, { id, vault, index: source.index, changed: earlier });
    await core.run(recountAllLeases);
    await core.end();
    if (!report.isBlocked) await recordBase({ live, staged, base }, core.dependencies);
  }

  async #complete({ id, before, progress }: Conversion): Promise<void> {
    await this.#plans.inTurn(async () => {
      progress.check();
      this.#requireStillKept(before);
      this.#plans.markComplete(id);
    });
    this.#plans.removeWhenForgotten(this.#options.thread.logger);
  }

  /** A release deletes the last import's entries, even while a conversion reads them. @throws VaultError */
  #requireStillKept(before: string | undefined): void {
    const { cache } = this.#options.thread;
    cache.refresh();
    if (before !== undefined && this.#kept.findIfKept(cache) !== before)
      throwInvalid("not imported: sys/leases/release has deleted the data of the last import: import again");
  }

  /** @throws VaultError if a plan or the last import has this ID */
  async #reserve(id: string): Promise<void> {
    const directory = this.#plans.path(id);
    const reject = (): never => throwInvalid("id: an import with this id already exists");
    if (this.#kept.has(id) || this.#wasApplied(id)) reject();
    await mkdir(directory, { mode: 0o700 }).catch((error: NodeJS.ErrnoException) => {
      if (error.code === "EEXIST") reject();
      throw isNoSpace(error) ? this.#diskFull(error) : error;
    });
  }

  /** Known only for the last full import, but on all nodes. */
  #wasApplied(id: string): boolean {
    const { cache } = this.#options.thread;
    cache.refresh();
    return cache.read(importedRecord, IMPORTED_KEY).value?.id === id;
  }

  /** For an ID without a complete plan. @throws VaultError */
  #rejectIfPendingOrApplied(id: string): void {
    if (this.#plans.has(id)) throwInvalid("the plan is not complete: wait for the response to sys/import");
    if (this.#wasApplied(id)) throwInvalid("this import was already applied");
  }

  /** An incomplete plan may hold tokens without the policies that restrict them. @throws VaultError */
  #withCompletePlan<T>(id: string, work: () => Promise<T>): Promise<T> {
    return this.#plans.inTurn(async () => {
      if (this.#plans.isComplete(id)) return await work();
      this.#rejectIfPendingOrApplied(id);
      return throwInvalid(
        "import not found on this node: it was applied or deleted, or the active node has changed; unless it was applied, import again",
      );
    });
  }

  /** `undefined`: the first import of this server. @throws VaultError if there is nothing to compare with */
  #earlierImport(vault: StoredVault): EarlierImport | undefined {
    const { cache } = this.#options.thread;
    const clusterId = clusterIdOf(vault);
    if (!importedServers(cache).includes(clusterId)) return undefined;
    return (vault.before && earlierImport(cache, clusterId)) ?? this.#kept.rejectRepetition(cache, clusterId);
  }

  /** How far `prepare` or `finish` is; `undefined`: neither is under way. */
  progress(id: string): JsonObject | undefined {
    return progressAt(this.#plans.path(id, "progress"));
  }

  /** What was created or changed after the plan, and `finish` would overwrite. @throws VaultError */
  async changesSincePlan(id: string): Promise<readonly string[]> {
    const { thread, mounts } = this.#options;
    return await this.#withCompletePlan(id, async () => {
      await using staged = await this.#open(id, true);
      await using base = await this.#open(id, true, BASE);
      return await changesSincePlan({ thread, mounts, staged, base });
    });
  }

  /**
   * Commits the converted data, or deletes it on failure.
   * @param authorizeAgain called just before the commit, which may come minutes later @throws VaultError
   */
  async finish(id: string, request: Caller, authorizeAgain: () => void): Promise<void> {
    await this.#withCompletePlan(id, async () => {
      const origin = currentOrigin(this.#options.thread.store);
      const undo: Undo = {};
      try {
        using progress = this.#progressOf(id, request, origin);
        await using staged = await this.#open(id, true);
        if (staged.getRaw(IMPORTED_KEY) !== undefined)
          undo.keep = await this.#kept.keep(id, this.#plans.path(id, "source"));
        await this.#commit(id, staged, { progress, undo, authorizeAgain });
      } catch (error) {
        // If the commit may have succeeded, the next import needs the entries.
        if (!(error instanceof VaultError && error.code === "outcome_unknown")) await undo.keep?.();
        // First, so that a full disk has room for the other deletions.
        await this.#plans.discard(id).finally(undo.distribute);
        throw this.#rejectionOf(error, origin);
      }
      if (undo.keep) await this.#kept.removeOthers(id);
      // Other plans are based on the previous state.
      await this.#plans.discardComplete();
      this.#options.thread.logger.warn("imported the data of another Vault");
    });
  }

  async #commit(
    id: string,
    staged: LevelStore,
    { progress, undo, authorizeAgain }: CommitOptions,
  ): Promise<void> {
    const { thread, maxEntryBytes, delivery } = this.#options;
    await using base = await this.#open(id, true, BASE);
    const guard: CheckedCommit = (commit) =>
      commitIfCurrent(thread, { staged, base }, (checks) => {
        authorizeAgain();
        progress.check();
        return commit(checks);
      });
    if (await commitIfSmall(thread, staged, { maxEntryBytes, guard })) return;
    progress.begin("distributing", await sizeOfFiles(this.#plans.path(id)));
    const staging = await ArchiveStaging.begin({ ...thread, maxEntryBytes, delivery }, "kept");
    undo.distribute = () => staging.discard();
    await staging.add(encodeContentHeader(thread.logTimeMs()));
    let [records, bytes] = [0, 0];
    for await (const page of staged.rawPages("")) {
      records += page.length;
      const content = encodeContentRecords(page);
      bytes += content.length;
      await staging.add(content);
      progress.advance(content.length);
    }
    await staging.add(encodeContentEnd(records));
    if (!(await staging.flush())) await requireSpaceToSwitch(this.#options, bytes, "imported");
    progress.begin("replacing", 0);
    await guard((checks) => staging.putInPlace(checks));
  }

  /** Idempotent. @throws VaultError if the plan is still being converted, or is known to have been applied */
  async discard(id: string): Promise<void> {
    await this.#plans.inTurn(async () => {
      if (this.#plans.isComplete(id)) await this.#plans.discard(id);
      else this.#rejectIfPendingOrApplied(id);
    });
  }

  /** For a later import of the same server. @param changed the import that this one only adds changes to */
  async #remember(core: StagedCore, { id, vault, index, changed }: Remembered): Promise<void> {
    const { nodeId: node } = this.#options.record;
    const clusterId = clusterIdOf(vault);
    const others = importedServers(this.#options.thread.cache).filter((one) => one !== clusterId);
    const record = { clusterId, id, node, index, before: [...(changed?.versions ?? [])], others };
    await core.run((transaction) => transaction.write(importedRecord, IMPORTED_KEY, record));
  }

  #progressOf(id: string, request: Caller, origin: string): ImportProgress {
    const { thread } = this.#options;
    const { epoch } = thread.barrier;
    const term = thread.status.openLeaderTerm;
    return new ImportProgress({
      path: this.#plans.path(id, "progress"),
      monotonicMs: thread.monotonicMs,
      requireUseful: () => {
        if (request.remainingMs?.() === 0)
          throw new VaultError("not_executed", "not imported: the client has disconnected");
        if (thread.barrier.epoch !== epoch) throw new VaultError("sealed", "Vault is sealed");
        if (thread.status.openLeaderTerm !== term)
          throw new VaultError("not_executed", "not imported: another node became active; import again");
        if (currentOrigin(thread.store) !== origin) throw superseded();
        // Fails before the disk is full, since the cluster's own writes need room.
        if (thread.status.get("diskRoom") > 0) throw this.#diskFull();
      },
    });
  }

  #diskFull(cause?: unknown): VaultError {
    const advice = "an import needs several times the size of the old data";
    const reason = `not imported: ${nameOfDisk(this.#options)} is full: ${advice}`;
    return new VaultError("disk_full", reason, { cause });
  }

  #open(id: string, mustExist = false, suffix = ""): Promise<LevelStore> {
    return LevelStore.open({ directory: this.#plans.path(id, suffix), ...IMPORT_STORE, mustExist });
  }

  #rejectionOf(error: unknown, origin: string): unknown {
    if (error instanceof VaultError) return error;
    if (isNoSpace(error)) return this.#diskFull(error);
    // Replacing the cluster's state closes the view that the plan is based on.
    const isClosed = error instanceof Error && "code" in error && error.code === "LEVEL_ITERATOR_NOT_OPEN";
    if (isClosed || currentOrigin(this.#options.thread.store) !== origin) return superseded(error);
    return rejectionOfData(error);
  }
}

function rejectionOfData(error: unknown): unknown {
  if (error instanceof DamagedEntryError) return new VaultError("invalid_request", error.message);
  if (!(error instanceof ArchiveError)) return error;
  const { message, isTooLarge } = error;
  return new VaultError(
    isTooLarge ? "too_large" : "invalid_request",
    `this is not a Vault snapshot: ${message}`,
  );
}

async function* nothing(): AsyncGenerator<Uint8Array> {
  yield EMPTY_BYTES;
}
