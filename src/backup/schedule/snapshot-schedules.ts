// Takes the scheduled snapshots while this node leads. The next leader continues from the stored status.

import type { SnapshotPort } from "#cluster/membership/paths/snapshot-paths.ts";
import type { AuditLog } from "#core/model/audit-log.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { allReplacedKeys, type SealProbe } from "#core/sealing/replaced-keys.ts";
import { oldestVersion } from "#core/sealing/seal-records.ts";
import { isSelfInitPending } from "#core/sealing/self-init-record.ts";
import { PeriodicLeaderTask } from "#core/state/leader-task.ts";
import { Transaction } from "#core/state/transaction.ts";
import type { Logger } from "#lib/base/logger.ts";
import { closeAfter } from "#storage/snapshot/read-archive.ts";
import type { LoadedSnapshots } from "../loaded/loaded-snapshots.ts";
import { auditRun } from "./audit-run.ts";
import { problemOfNewest } from "./check-newest.ts";
import type { SnapshotPlaces } from "./cluster-snapshots.ts";
import { storeConfigured } from "./declared-schedules.ts";
import { withSeries } from "./earlier-series.ts";
import { MissingSnapshots } from "./missing-snapshots.ts";
import type { ServerCloudAccess } from "./open-storage.ts";
import { checkLimitMs, dueAfter, type Series, seriesOf, snapshotName } from "./plan.ts";
import { applyRetention, messageOf, type Retained, type Run, usedBytes } from "./retention.ts";
import {
  type DeclaredSchedules,
  MAX_RETAINED,
  MAX_SCHEDULES,
  type NamedSchedule,
  type ScheduleStatus,
  scheduleKey,
  scheduleRecord,
  statusKey,
  statusRecord,
  storedSchedules,
} from "./schedule-record.ts";
import { SealChanges } from "./seal-changes.ts";
import type { SnapshotStorage } from "./snapshot-storage.ts";
import { StorageAccess } from "./storage-access.ts";
import { type TakeOptions, takeSnapshot } from "./take-snapshot.ts";

export interface ScheduleMeter {
  saved(name: string, tookMs: number): void;
  failed(name: string): void;
  rotated(name: string, tookMs: number): void;
  /** Called frequently, with the status of all schedules. */
  show(schedules: readonly NamedSchedule[]): void;
}

export interface SchedulesOptions {
  readonly thread: Pick<
    CoreResources,
    "transactor" | "store" | "barrier" | "logTimeMs" | "monotonicMs" | "pause"
  >;
  readonly snapshots: Pick<SnapshotPort, "ticket" | "save">;
  readonly dataDirectory: string;
  /** Configured for the first schedule. */
  readonly snapshotFolder?: string | undefined;
  readonly declaredSchedules?: DeclaredSchedules;
  readonly places: SnapshotPlaces;
  readonly cloud: ServerCloudAccess;
  readonly probeSeal: SealProbe;
  readonly meter: ScheduleMeter;
  readonly freeBytes: TakeOptions["freeBytes"];
  readonly loaded: Pick<LoadedSnapshots, "present" | "load" | "ageMsOf" | "problemOf">;
  readonly logger: Logger;
  readonly audit: AuditLog;
  readonly nodeId: string;
  /** Unique to this cluster. A failover or a quorum recovery changes it, and a restore does not. */
  lineageId(): string | undefined;
  /** Default: `AbortSignal.timeout`. */
  readonly timeout?: (ms: number) => AbortSignal;
}

const LOOK_MS = 5000;
const HOUR_MS = 3_600_000;
/** A run may last one interval, within these limits. Meanwhile the other schedules wait. */
const RUN_LIMITS_MS = { least: HOUR_MS, most: 6 * HOUR_MS };
const LOAD_TIMED_OUT = "the snapshot was stored, but loading it timed out";

interface RunProgress {
  status: ScheduleStatus;
  isLoading?: boolean;
}

export class SnapshotSchedules {
  readonly task: PeriodicLeaderTask;
  /** Separate, so that alerts also fire while runs hang or are on hold. */
  readonly metricsTask: PeriodicLeaderTask;
  readonly #options: SchedulesOptions;
  readonly #access: StorageAccess;
  readonly #sealChanges: SealChanges;
  readonly #missing: MissingSnapshots;

  constructor(options: SchedulesOptions) {
    this.#options = options;
    this.#sealChanges = new SealChanges(options.thread.store, options.probeSeal);
    this.#missing = new MissingSnapshots(options.thread, options.places);
    this.#access = new StorageAccess({ ...options, timeout: (ms) => this.#timeout(ms) });
    this.task = new PeriodicLeaderTask({
      ...options,
      ...options.thread,
      name: "taking scheduled snapshots",
      everyMs: LOOK_MS,
      work: async (isFirst, signal) => {
        await this.begin(isFirst);
        await this.takeDue(signal);
        if (!signal.aborted) await this.noteMissing();
      },
    });
    this.metricsTask = new PeriodicLeaderTask({
      ...options,
      ...options.thread,
      name: "reporting snapshot metrics",
      everyMs: LOOK_MS,
      work: async (isFirst, signal) => {
        if (isFirst) signal.addEventListener("abort", () => options.meter.show([]), { once: true });
        const schedules = await this.#all();
        if (!signal.aborted) options.meter.show(schedules);
      },
    });
  }

  /** Stores the schedules of this node's configuration. */
  async begin(isFirst = true): Promise<void> {
    const { thread, snapshotFolder, declaredSchedules = new Map(), logger } = this.#options;
    const { result: excess } = await thread.transactor.run((transaction) =>
      storeConfigured(transaction, snapshotFolder, declaredSchedules),
    );
    for (const name of isFirst ? excess : [])
      logger.error(`a snapshot_schedule block exceeds the limit of ${MAX_SCHEDULES} schedules`, { name });
  }

  async noteMissing(): Promise<void> {
    await this.#missing.check(await this.#all());
  }

  /** Runs schedules sequentially, since each reads the whole state. */
  async takeDue(signal: AbortSignal): Promise<void> {
    // The snapshot would contain a half-configured cluster and its root token.
    if (isSelfInitPending(this.#options.thread.store)) return;
    for (const { name } of await this.#all()) {
      // Read again: it may have changed while the previous schedule ran.
      const one = (await this.#all()).find((found) => found.name === name);
      const replacedMs = (await allReplacedKeys(this.#options.thread.store)).at(-1)?.atMs;
      if (signal.aborted) return;
      if (!one) continue;
      const hasNewSealKey = replacedMs !== undefined && replacedMs !== one.status.sealReplacedMs;
      const isDue = one.status.dueMs <= this.#options.thread.logTimeMs() || this.#beginsSeries(one);
      if (isDue || hasNewSealKey || ((await this.#sealChanges.needsSnapshot(one)) && !signal.aborted))
        await this.#run(one, signal, replacedMs);
    }
  }

  /** After a restore or a failover, the status names a file of other data, which may be deleted already. */
  #beginsSeries(one: NamedSchedule): boolean {
    const { kept, failures } = one.status;
    return failures === 0 && kept.url !== "" && !kept.url.endsWith(`${this.#seriesOf(one).tag}.snap`);
  }

  /**
   * Checks that the newest snapshot of each schedule exists and is usable. The leader checks buckets;
   * a local directory is checked by the node that wrote to it, or by the leader if that node has left.
   * @param closing aborts the checks, whose results are then meaningless
   * @returns problems by schedule
   */
  async checkNewest(
    isLeader: boolean,
    isMember: (node: string) => boolean,
    closing: AbortSignal = new AbortController().signal,
  ): Promise<Record<string, string>> {
    const ours = (await storedSchedules(this.#reading()))
      .filter((one) => !this.#beginsSeries(one))
      .filter(({ schedule, status: { kept } }) => {
        if (kept.url === "" || schedule.storage_type !== "local") return kept.url !== "" && isLeader;
        return (
          kept.node !== undefined && (isMember(kept.node) ? kept.node === this.#options.nodeId : isLeader)
        );
      });
    const problems = new Map<string, string>();
    const check = async (one: NamedSchedule): Promise<void> => {
      const problem = await this.#problemOf(one, closing);
      // Meanwhile, a run may have replaced the snapshot with one that it verified.
      const { kept } = this.#reading().peek(statusRecord, statusKey(one.name)) ?? {};
      if (problem !== "" && kept?.url === one.status.kept.url) problems.set(one.name, problem);
    };
    // Directories take turns, because one that hangs blocks a thread for each concurrent check.
    const groups = Map.groupBy(ours, (one) => one.schedule.storage_type === "local" || one.name);
    await Promise.all(
      [...groups.values()].map(async (group) => {
        for (const one of group) await check(one);
      }),
    );
    return Object.fromEntries(problems);
  }

  async #problemOf({ schedule, status: { kept } }: NamedSchedule, closing: AbortSignal): Promise<string> {
    const check = (storage: SnapshotStorage): Promise<string> =>
      problemOfNewest(storage, kept.url, this.#options.probeSeal);
    const limitMs = checkLimitMs(kept);
    try {
      return await this.#access.use(schedule, AbortSignal.any([closing, this.#timeout(limitMs)]), check);
    } catch (error) {
      return `cannot check ${kept.url}: ${messageOf(error)}`;
    }
  }

  async #all(): Promise<NamedSchedule[]> {
    return (await this.#options.thread.transactor.run(storedSchedules)).result;
  }

  async #run(one: NamedSchedule, leading: AbortSignal, sealReplacedMs: number | undefined): Promise<void> {
    const { thread, meter, logger, audit } = this.#options;
    const { name, schedule, status } = one;
    // Two runs in one second would share a file name, so this one would overwrite the newest snapshot.
    if (Math.floor(status.startedMs / 1000) === Math.floor(this.#wallMs() / 1000)) {
      await thread.pause(1000, leading);
      if (leading.aborted) return;
    }
    const limitMs = Math.min(Math.max(schedule.interval * 1000, RUN_LIMITS_MS.least), RUN_LIMITS_MS.most);
    const signal = AbortSignal.any([leading, this.#timeout(limitMs)]);
    const seal = { sealReplacedMs, wrappedRootKey: this.#sealChanges.wrappedRootKey };
    const progress: RunProgress = {
      status: { ...status, startedMs: this.#wallMs(), url: "", error: "", failures: 0, ...seal },
    };
    try {
      await this.#access.use(schedule, signal, (storage) => this.#take(one, { storage, signal }, progress));
    } catch (error) {
      const failure = progress.isLoading ? LOAD_TIMED_OUT : messageOf(error);
      const reason = leading.aborted ? "this node stopped taking snapshots" : failure;
      if (progress.isLoading) progress.status = { ...progress.status, loadingError: reason };
      const { kept } = progress.status;
      // Once the snapshot is stored, a retry would only store another one.
      if (kept !== status.kept) progress.status = { ...progress.status, kept: { ...kept, warning: reason } };
      else progress.status = { ...progress.status, error: reason, failures: status.failures + 1 };
    }
    const next = progress.status;
    await auditRun(audit, name, next).catch((error: unknown) =>
      logger.error("cannot audit a scheduled snapshot", { name, error: messageOf(error) }),
    );
    if (leading.aborted) return;
    if (next.error !== "") {
      meter.failed(name);
      logger.error("a scheduled snapshot failed; will retry", { name, error: next.error });
    } else if (next.kept.warning !== "")
      logger.warn("a scheduled snapshot succeeded with a warning", { name, warning: next.kept.warning });
    await this.#writeResult(one, next);
  }

  async #take(
    one: NamedSchedule,
    { storage, signal }: Pick<Run, "storage" | "signal">,
    progress: RunProgress,
  ): Promise<void> {
    const { thread, meter, logger, nodeId: node } = this.#options;
    const { name, schedule } = one;
    const { startedMs, failedUploadsMs = [] } = progress.status;
    const begunMs = thread.monotonicMs();
    const series = this.#seriesOf(one);
    const lineageId = this.#options.lineageId() ?? "";
    const history = withSeries(one.status.history ?? [], { tag: series.tag, lineageId, startedMs });
    const run = {
      history,
      storage,
      schedule,
      series,
      signal,
      failedUploadsMs,
      newest: snapshotName(series, startedMs),
      isCurrent: () => this.#hasSameSettings(one) && this.#seriesOf(one).tag === series.tag,
    };
    const url = storage.urlOf(run.newest);
    // Recorded as failed first, since this node may stop mid-run. A local file appears only once verified.
    const pending = schedule.storage_type === "local" ? [] : [startedMs];
    const failed = [...failedUploadsMs, ...pending].slice(-MAX_RETAINED);
    const started = { startedMs, url, history, failedUploadsMs: failed };
    progress.status = { ...progress.status, ...started };
    await this.#write(one, { ...one.status, ...started });
    const taken = await takeSnapshot({ ...this.#options, ...run });
    const kept = { ...one.status.kept, ...taken, startedMs, endedMs: this.#wallMs(), url, node };
    progress.status = { ...progress.status, kept, failedUploadsMs };
    meter.saved(name, thread.monotonicMs() - begunMs);
    logger.info("took a scheduled snapshot", { name, url, bytes: taken.bytes });
    progress.isLoading = schedule.autoload_enabled === true && !signal.aborted;
    const loadingError = await this.#load({ ...one, status: progress.status }, storage.open(run.newest));
    // The timeout closes the storage, so the loading error would blame the storage or the file.
    if (progress.isLoading) signal.throwIfAborted();
    progress.isLoading = false;
    progress.status = { ...progress.status, loadingError };
    signal.throwIfAborted();
    // Before retention: if this node stops, the status must not name a snapshot that it has deleted.
    await this.#writeResult(one, progress.status);
    const { warnings, earlierSeries } = await this.#retain(name, run);
    const warning = [taken.warning, ...warnings].filter(Boolean).join("; ");
    const allBytes = await usedBytes(run);
    progress.status = { ...progress.status, kept: { ...kept, warning, allBytes, earlierSeries } };
  }

  #hasSameSettings({ name, schedule }: NamedSchedule): boolean {
    return (
      JSON.stringify(this.#reading().peek(scheduleRecord, scheduleKey(name))) === JSON.stringify(schedule)
    );
  }

  /** Reads this node's state, also on a standby. */
  #reading(): Transaction {
    const { thread } = this.#options;
    return new Transaction({ ...thread, nowMs: thread.logTimeMs() });
  }

  #seriesOf({ name, schedule }: NamedSchedule): Series {
    const { thread, lineageId } = this.#options;
    return seriesOf(
      { lineageId: lineageId() ?? "", generation: oldestVersion(thread.store) },
      name,
      schedule,
    );
  }

  #timeout(ms: number): AbortSignal {
    return this.#options.timeout?.(ms) ?? AbortSignal.timeout(ms);
  }

  /** @returns why loading failed, or "" */
  async #load(
    { name, schedule, status: { url } }: NamedSchedule,
    archive: AsyncIterable<Uint8Array>,
  ): Promise<string> {
    const { loaded, logger } = this.#options;
    const { present } = loaded;
    if (!schedule.autoload_enabled) return "";
    const isAutoloaded = present?.source?.schedule === name && !present.source.isManual;
    const isRecent = isAutoloaded && loaded.ageMsOf(present) < HOUR_MS;
    // A former leader's copy cannot be used, however recent it is.
    if (isRecent && loaded.problemOf(present) === "" && schedule.interval * 1000 < HOUR_MS) return "";
    try {
      await closeAfter(archive, (parts) => loaded.load(parts, { schedule: name, url }));
      return "";
    } catch (error) {
      const reason = messageOf(error);
      logger.warn("a scheduled snapshot could not be loaded", { name, url, error: reason });
      return reason;
    }
  }

  async #retain(name: string, run: Run): Promise<Retained> {
    const { thread, meter } = this.#options;
    const begunMs = thread.monotonicMs();
    const retained = await applyRetention(run);
    meter.rotated(name, thread.monotonicMs() - begunMs);
    return retained;
  }

  #writeResult(one: NamedSchedule, status: ScheduleStatus): Promise<void> {
    const now = this.#reading();
    const endedMs = now.wallOf(now.nowMs);
    // The wall clock may have stepped back during the run.
    const run = { ...status, startedMs: Math.min(status.startedMs, endedMs) };
    return this.#write(one, { ...status, dueMs: now.nowMs + dueAfter(one.schedule, run, endedMs) - endedMs });
  }

  /** Names and reports have wall times. Only `dueMs` is a log time. */
  #wallMs(): number {
    const now = this.#reading();
    return now.wallOf(now.nowMs);
  }

  /** Skips a schedule that was deleted meanwhile; one that was rewritten stays due. */
  async #write(one: NamedSchedule, status: ScheduleStatus): Promise<void> {
    await this.#options.thread.transactor.run((transaction) => {
      if (!transaction.has(scheduleKey(one.name))) return;
      const dueMs = transaction.peekVersion(scheduleKey(one.name)) === one.version ? status.dueMs : 0;
      transaction.write(statusRecord, statusKey(one.name), { ...status, dueMs });
    });
  }
}
