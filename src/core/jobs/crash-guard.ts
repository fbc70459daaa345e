// Keeps background work that crashes its node from crashing each following leader too
// (docs/decisions/automatic-actions.md). Only a node's own report counts: a kill says nothing about the work.
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { SET_ASIDE, type Work, type WorkGuard, type WorkName } from "../state/work-guard.ts";
import { hashOfWork, RunningWork, type WorkMark } from "./running-work.ts";
import type { WorkReport } from "./work-report.ts";

export interface CrashGuardOptions
  extends Pick<
    CoreThread,
    "cache" | "transactor" | "logger" | "pause" | "logTimeMs" | "monotonicMs" | "status"
  > {
  /** From `RunningWork.memory`. */
  readonly memory: SharedArrayBuffer;
  /** Whether the cluster would keep serving without this node, or has no absent member to wait for. */
  canSpareLeader(): Promise<boolean>;
  /** What another leader was running, if it said that it crashed. */
  takeReport(): WorkReport | undefined;
}

interface Suspect {
  readonly crashes: number;
  /** Log time of the last one. */
  readonly atMs: number;
}

interface SuspectsRecord {
  /** Every member gets each report, and only the first leader may count it. */
  readonly counted?: Pick<WorkReport, "member" | "atMs"> | undefined;
  readonly suspects: readonly (readonly [id: number, Suspect])[];
}

export const SUSPECTS_KEY = clusterKey("core", "crashed-work");
export const suspectsRecord = jsonRecord<SuspectsRecord>("crashed-work", 1);

const POLL_MS = 250;
/** The delay after the second and later crashes of one item. */
const RETRY: Backoff = { firstMs: 30_000, maxMs: 7_200_000 };
/** Long enough for a supervisor to restart a node, and short enough for a revocation. */
const RESTART_MS = 8000;
/** How long a suspect runs before the next one starts, so that a further crash tells them apart. */
const ALONE_MS = 1000;
/** Tasks ask about their due work at least once a minute. */
const SHOWN_MS = 150_000;
const MAX_SHOWN = 20;
/** Suspects that no task has retried in this time no longer exist. */
const FORGOTTEN_MS = 7 * 86_400_000;
const MAX_SUSPECTS = 4096;
/** The most by which the log times of two nodes differ. */
const SKEW_MS = 1000;

export class CrashGuard {
  readonly #options: CrashGuardOptions;
  readonly #running: RunningWork;
  readonly #shown = new Map<number, { readonly work: Work; readonly askedAtMs: number }>();
  #term: number | undefined;
  #suspects = new Map<number, Suspect>();
  #counted: SuspectsRecord["counted"];
  /** The tasks of the last report, and the monotonic time until which they wait for its node. */
  #restart: { readonly tasks: ReadonlySet<number>; readonly untilMs: number } | undefined;
  #survey: { readonly canSpare: Promise<boolean>; readonly atMs: number } | undefined;
  #trial: Promise<void> | undefined;

  constructor(options: CrashGuardOptions) {
    this.#options = options;
    this.#running = new RunningWork(options.memory);
  }

  guardOf(task: string): WorkGuard {
    const own = hashOfWork(task, "");
    const idOf = ({ id }: Work): number => hashOfWork(task, id);
    const run: WorkGuard["run"] = async (batch, body, signal) => {
      if (!this.#leads() || signal.aborted) return SET_ASIDE;
      const marks = batch.map((work): WorkMark => [idOf(work), own]);
      const suspect = batch.find((work) => this.#suspects.has(idOf(work)));
      if (suspect)
        return this.#retry(suspect, idOf(suspect), () => this.#running.during(marks, body), signal);
      while (this.#hasJustCrashed(own) && !(await this.#canSpareLeader()) && !signal.aborted)
        await this.#options.pause(POLL_MS, signal);
      return signal.aborted ? SET_ASIDE : this.#running.during(marks, body);
    };
    const whole = [{ id: "", name: () => ({ subject: `the task "${task}"` }) }];
    return {
      run,
      round: async (body, signal) => {
        for (; !signal.aborted; await this.#options.pause(POLL_MS, signal)) {
          const result = await run(whole, body, signal);
          if (result !== SET_ASIDE) return result;
        }
        return SET_ASIDE;
      },
      isSuspect: (work) => this.#suspects.size > 0 && this.#suspects.has(idOf(work)),
      forget: (work) => this.#acquit(idOf(work)),
    };
  }

  get setAside(): (WorkName & { readonly retryInMs: number })[] {
    const nowMs = this.#options.logTimeMs();
    for (const [id, { askedAtMs }] of this.#shown)
      if (nowMs - askedAtMs > SHOWN_MS || !this.#suspects.has(id)) this.#shown.delete(id);
    return Array.from(this.#shown, ([id, { work }]) => ({ ...work.name(), retryInMs: this.#waitMs(id) }));
  }

  /** Tasks stop a moment after a handover, and the next leader does not expect a crash in that time. */
  #leads(): boolean {
    const { status, takeReport } = this.#options;
    const term = status.openLeaderTerm;
    if (term === undefined) return false;
    if (term !== this.#term) this.#load();
    this.#term = term;
    const report = takeReport();
    if (report) this.#count(report);
    return true;
  }

  #load(): void {
    const { cache, logger, logTimeMs } = this.#options;
    try {
      cache.refresh();
      const { suspects = [], counted } = cache.read(suspectsRecord, SUSPECTS_KEY).value ?? {};
      this.#suspects = new Map(suspects.filter(([, { atMs }]) => logTimeMs() - atMs < FORGOTTEN_MS));
      this.#counted = counted;
    } catch (error) {
      logger.warn("cannot read which background work is set aside", { error: String(error) });
    }
  }

  #count(report: WorkReport): void {
    const { member, atMs, marks } = report;
    const { logTimeMs, monotonicMs } = this.#options;
    const untilMs = monotonicMs() + RESTART_MS - Math.max(0, logTimeMs() - atMs);
    this.#restart = { tasks: new Set(marks.map(([, task]) => task)), untilMs };
    this.#survey = undefined;
    const counted = this.#counted;
    if (counted && atMs < counted.atMs + (counted.member === member ? SKEW_MS : -SKEW_MS)) return;
    this.#counted = { member, atMs };
    for (const id of new Set(marks.map(([of]) => of))) {
      const crashes = (this.#suspects.get(id)?.crashes ?? 0) + 1;
      this.#suspects.set(id, { crashes, atMs });
    }
    this.#save();
  }

  /** The same bug may affect other items of the task, so they give the node time to return. */
  #hasJustCrashed(task: number): boolean {
    return this.#restart?.tasks.has(task) === true && this.#options.monotonicMs() < this.#restart.untilMs;
  }

  #waitMs(id: number): number {
    const { crashes = 0, atMs = 0 } = this.#suspects.get(id) ?? {};
    const delayMs = crashes < 2 ? 0 : backoffMs(crashes - 1, RETRY);
    // A restore can set log time back.
    return Math.max(0, Math.min(delayMs, atMs + delayMs - this.#options.logTimeMs()));
  }

  async #retry<T>(
    work: Work,
    id: number,
    body: () => Promise<T>,
    signal: AbortSignal,
  ): Promise<T | typeof SET_ASIDE> {
    this.#show(id, work);
    if (this.#waitMs(id) > 0 || !(await this.#canSpareLeader())) return SET_ASIDE;
    while (this.#trial) await this.#trial;
    if (signal.aborted) return SET_ASIDE;
    const done = new AbortController();
    this.#trial = this.#options.pause(ALONE_MS, done.signal).then(() => {
      this.#trial = undefined;
    });
    // An error also shows that the work leaves its node running.
    return body().finally(() => {
      done.abort(PAUSE_ABORTED);
      this.#acquit(id);
    });
  }

  #show(id: number, work: Work): void {
    const { logger, logTimeMs } = this.#options;
    if (!this.#shown.has(id)) {
      if (this.setAside.length >= MAX_SHOWN) return;
      const message = "background work is set aside because a leader crashed while running it";
      logger.warn(message, { work: work.name().subject });
    }
    this.#shown.set(id, { work, askedAtMs: logTimeMs() });
  }

  #acquit(id: number): void {
    if (this.#suspects.delete(id)) this.#save();
  }

  /** Callers share each survey for a moment, because it asks every member. */
  #canSpareLeader(): Promise<boolean> {
    const { canSpareLeader, monotonicMs } = this.#options;
    if (!this.#survey || monotonicMs() - this.#survey.atMs >= POLL_MS)
      this.#survey = { canSpare: canSpareLeader().catch(() => false), atMs: monotonicMs() };
    return this.#survey.canSpare;
  }

  /** If this fails, the next leader counts the report again, or retries finished work alone. */
  #save(): void {
    this.#options.transactor
      .run((transaction) => {
        const suspects = [...this.#suspects].slice(-MAX_SUSPECTS);
        transaction.write(suspectsRecord, SUSPECTS_KEY, { counted: this.#counted, suspects });
      })
      .catch(() => {});
  }
}
