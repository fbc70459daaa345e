// Keeps background work that stops its node from stopping each following leader too
// (docs/decisions/automatic-actions.md). Ordinary work costs no write. Work that an earlier leader may have
// run is recorded before it starts, and work that was running at a crash is retried alone.
import { PAUSE_ABORTED } from "#lib/base/clock.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { CoreThread } from "../state/core-thread.ts";
import {
  SET_ASIDE,
  type Work,
  type WorkGuard,
  type WorkName,
  type WorkStanding,
} from "../state/work-guard.ts";
import { hashOfWork, RunningWork, type WorkMark } from "./running-work.ts";
import {
  RESTART_MS,
  type Retry,
  type RunningMark,
  SUSPECTS_KEY,
  Suspects,
  type SuspectsRecord,
  suspectsRecord,
  type Writer,
} from "./suspects.ts";
import type { WorkReport } from "./work-report.ts";

export interface Survey {
  /** Whether the cluster would keep serving without this node, or has no absent member to wait for. */
  readonly canSpareLeader: boolean;
  /** The other members that can serve, and for how long each has been connected. */
  readonly servingForMs: ReadonlyMap<number, number>;
  /** Log time at which this node began to lead. */
  readonly leadsSinceMs?: number;
}

export interface CrashGuardOptions
  extends Pick<
    CoreThread,
    "cache" | "transactor" | "logger" | "pause" | "logTimeMs" | "monotonicMs" | "status"
  > {
  readonly self: Writer;
  /** From `RunningWork.memory`. */
  readonly memory: SharedArrayBuffer;
  survey(): Promise<Survey>;
  /** What the previous leader was running, if it said that it crashed. */
  takeReport(): WorkReport | undefined;
}

export interface SetAsideWork extends WorkName {
  /** It is set aside only because of similar work. */
  readonly isRelative: boolean;
  readonly retryInMs: number;
}

const POLL_MS = 250;
const SURVEY_MS = 500;
/** A cluster without a quorum must not delay a stop. */
const LEAVING_MS = 500;
const NOBODY: Survey = { canSpareLeader: false, servingForMs: new Map() };
/** The end of one item is usually stored together with the start of the next. */
const GATHER_MS = 50;
/** How long a retry keeps the others waiting. After a single crash, most are innocent, and may be slow. */
const ALONE_MS = { first: 250, later: 300_000 };
/** Tasks ask about their due work at least once a minute. */
const SHOWN_MS = 150_000;
const MAX_SHOWN = 20;
/** The most by which the log times of two nodes differ. */
const SKEW_MS = 1000;

/** A piece of work, as the guard needs it. */
interface Item {
  readonly mark: WorkMark;
  readonly work: Work;
  /** Whether it waits briefly for an absent member after a leader change. */
  readonly canWait: boolean;
}

/** What the guard knows since this node began to lead. */
interface Term {
  readonly leaderTerm: number | undefined;
  /** Log time. Work that became due later cannot have run on an earlier leader. */
  readonly startedAtMs: number;
  readonly suspects: Suspects;
  /** Periodic work that has run. */
  readonly proven: Set<number>;
  readonly shown: Map<number, { readonly item: Item; readonly askedAtMs: number }>;
  /** Whether the previous leader may have crashed, and a member was absent at the start. */
  readonly followsLoss: boolean;
  /** Inherited work waits for that member, for `RESTART_MS` at most. */
  awaitsMember: boolean;
  isLeaving: boolean;
}

export class CrashGuard {
  readonly #options: CrashGuardOptions;
  readonly #running: RunningWork;
  readonly #recorded = new Set<RunningMark>();
  #term: Term;
  #lastSurvey: { readonly survey: Survey; readonly atMs: number } | undefined;
  #surveying: Promise<Survey> | undefined;
  #trial: { readonly level: number; readonly over: Promise<void> } | undefined;
  #saved: Promise<unknown> = Promise.resolve();
  #nextSave: Promise<void> | undefined;
  #isSaveDue = false;

  constructor(options: CrashGuardOptions) {
    this.#options = options;
    this.#running = new RunningWork(options.memory);
    this.#term = termOf(new Suspects(undefined, 0), { leaderTerm: -1, startedAtMs: 0, followsLoss: false });
  }

  /** Called when this node begins to lead, before any task starts. Never rejects. */
  async begin(): Promise<void> {
    const { logTimeMs, takeReport, status } = this.#options;
    const leaderTerm = status.openLeaderTerm;
    const survey = await this.#survey();
    const nowMs = logTimeMs();
    const record = this.#read();
    const suspects = new Suspects(record, nowMs);
    const report = takeReport();
    const reported = report && isUncounted(report, record) ? report.marks : undefined;
    const isOrderly = record !== undefined && (record.isLeaving || this.#hasSurvived(record, survey));
    suspects.blame(record && !isOrderly ? record.running : [], reported, nowMs);
    const followsLoss = !isOrderly && !survey.canSpareLeader;
    this.#term = termOf(suspects, { leaderTerm, startedAtMs: survey.leadsSinceMs ?? nowMs, followsLoss });
    this.#saveSoon();
    if (followsLoss) void this.#awaitMember(this.#term);
  }

  /** Tells the next leader that this one stops on purpose, so that its work is no suspect. Never rejects. */
  async setLeaving(isLeaving: boolean): Promise<void> {
    this.#term.isLeaving = isLeaving;
    const saved = new AbortController();
    await Promise.race([this.#save().catch(() => {}), this.#options.pause(LEAVING_MS, saved.signal)]);
    saved.abort(PAUSE_ABORTED);
  }

  #read(): SuspectsRecord | undefined {
    const { cache, logger } = this.#options;
    try {
      cache.refresh();
      return cache.read(suspectsRecord, SUSPECTS_KEY).value;
    } catch (error) {
      logger.warn("cannot read which background work is set aside", { error: String(error) });
      return undefined;
    }
  }

  async #awaitMember(term: Term): Promise<void> {
    const { pause, monotonicMs } = this.#options;
    const untilMs = monotonicMs() + RESTART_MS;
    do await pause(POLL_MS);
    while (monotonicMs() < untilMs && !(await this.#allows(({ canSpareLeader }) => canSpareLeader)));
    term.awaitsMember = false;
  }

  /** @param isNeededToServe its first round does not wait for an absent member */
  guardOf(task: string, isNeededToServe: boolean): WorkGuard {
    const itemOf = (work: Work): Item => ({
      work,
      mark: [hashOfWork(task, work.id), hashOfWork(task, work.family)],
      canWait: !isNeededToServe,
    });
    const whole = itemOf({ id: "", family: "", name: () => ({ subject: `the task "${task}"` }) });
    return {
      round: (body, signal) => this.#round(whole, body, signal),
      search: (body, signal) => this.#round({ ...whole, canWait: false }, body, signal),
      standingOf: (work) => this.#standingOf(itemOf(work)),
      run: (batch, body) => this.#run(batch.map(itemOf), body),
      hasCrashed: (work) => {
        const { mark } = itemOf(work);
        return this.#term.suspects.has(mark[0]) && this.#term.suspects.retryOf(mark)?.isLasting === true;
      },
      forget: (work) => {
        if (this.#term.suspects.forget(itemOf(work).mark[0])) this.#saveSoon();
      },
    };
  }

  /** Omits work that waits only seconds. */
  get setAside(): SetAsideWork[] {
    const { suspects, shown } = this.#term;
    const nowMs = this.#options.logTimeMs();
    for (const [key, { item, askedAtMs }] of shown)
      if (nowMs - askedAtMs > SHOWN_MS || !suspects.retryOf(item.mark)?.isLasting) shown.delete(key);
    return Array.from(shown.values(), ({ item: { work, mark } }) => ({
      ...work.name(),
      isRelative: !suspects.has(mark[0]),
      retryInMs: Math.max(0, (suspects.retryOf(mark)?.dueAtMs ?? 0) - nowMs),
    }));
  }

  async #round<T>(item: Item, body: () => Promise<T>, signal: AbortSignal): Promise<T | typeof SET_ASIDE> {
    for (; !signal.aborted; await this.#options.pause(POLL_MS, signal)) {
      // Tasks stop a moment after a handover, and the next leader does not expect a crash in that time.
      if (this.#term.leaderTerm !== this.#options.status.openLeaderTerm) continue;
      const result = await this.#run([item], body);
      if (result !== SET_ASIDE) return result;
    }
    return SET_ASIDE;
  }

  #standingOf(item: Item): WorkStanding {
    const { suspects, awaitsMember } = this.#term;
    const retry = suspects.retryOf(item.mark);
    if (!retry) return awaitsMember && item.canWait && this.#isInherited(item) ? "set aside" : "ordinary";
    if (retry.isLasting) this.#show(item);
    return this.#options.logTimeMs() >= retry.dueAtMs ? "suspect" : "set aside";
  }

  #isInherited({ work, mark }: Item): boolean {
    const { proven, startedAtMs } = this.#term;
    return work.dueAtMs === undefined ? !proven.has(mark[0]) : work.dueAtMs < startedAtMs;
  }

  #show(item: Item): void {
    const { suspects, shown } = this.#term;
    const [id, family] = item.mark;
    const key = suspects.has(id) ? id : family;
    if (!shown.has(key) && shown.size >= MAX_SHOWN) return;
    if (!shown.has(key)) {
      const message = "background work is set aside because a leader stopped while running it";
      this.#options.logger.warn(message, { work: item.work.name().subject });
    }
    shown.set(key, { item, askedAtMs: this.#options.logTimeMs() });
  }

  async #run<T>(items: readonly Item[], body: () => Promise<T>): Promise<T | typeof SET_ASIDE> {
    const standings = items.map((item) => this.#standingOf(item));
    if (standings.every((standing) => standing === "ordinary")) return this.#runOrdinary(items, body);
    const [item] = items;
    return item && items.length === 1 && standings[0] === "suspect" ? this.#retry(item, body) : SET_ASIDE;
  }

  async #runOrdinary<T>(items: readonly Item[], body: () => Promise<T>): Promise<T> {
    const { startedAtMs, followsLoss } = this.#term;
    const toRecord = items.flatMap((item): RunningMark[] => {
      const { dueAtMs, postponesMs = 0 } = item.work;
      if (dueAtMs === undefined) return this.#isInherited(item) ? [[...item.mark, 0]] : [];
      if (dueAtMs >= startedAtMs + postponesMs) return [];
      // Overdue work was probably running when the previous leader was lost.
      return [[...item.mark, followsLoss && dueAtMs < startedAtMs ? 1 : 0]];
    });
    using _recorded = this.#record(toRecord);
    // A full disk must not stop work that only reads, or that frees space.
    if (toRecord.length > 0) await this.#save().catch(() => {});
    return await this.#watch(items, body);
  }

  async #retry<T>(item: Item, body: () => Promise<T>): Promise<T | typeof SET_ASIDE> {
    const retry = this.#term.suspects.retryOf(item.mark);
    if (retry && !(await this.#mayRetry(retry))) return SET_ASIDE;
    const level = retry?.level ?? 1;
    while (this.#trial?.level === 1) await this.#trial.over;
    if (this.#trial) return SET_ASIDE;
    const done = new AbortController();
    const over = this.#options.pause(level === 1 ? ALONE_MS.first : ALONE_MS.later, done.signal).then(() => {
      this.#trial = undefined;
    });
    this.#trial = { level, over };
    try {
      using _recorded = this.#record([[...item.mark, 0]]);
      await this.#save();
      return await this.#watch([item], body);
    } finally {
      done.abort(PAUSE_ABORTED);
    }
  }

  /** An error also shows that the work leaves its node running. */
  async #watch<T>(items: readonly Item[], body: () => Promise<T>): Promise<T> {
    const { suspects, proven } = this.#term;
    const marks = items.map(({ mark }) => mark);
    try {
      return await this.#running.during(marks, body);
    } finally {
      for (const { work, mark } of items) {
        if (work.dueAtMs === undefined) proven.add(mark[0]);
        if (suspects.acquit(mark)) this.#saveSoon();
      }
    }
  }

  #record(marks: readonly RunningMark[]): Disposable {
    for (const mark of marks) this.#recorded.add(mark);
    return {
      [Symbol.dispose]: () => {
        for (const mark of marks) this.#recorded.delete(mark);
        if (marks.length > 0) this.#saveSoon();
      },
    };
  }

  /** If it fails, the next leader retries some finished work alone. */
  #saveSoon(): void {
    if (this.#isSaveDue) return;
    this.#isSaveDue = true;
    void this.#options
      .pause(GATHER_MS)
      .then(() => (this.#isSaveDue ? this.#save().catch(() => {}) : undefined));
  }

  /** Callers that arrive during a write share the next one. @throws VaultError */
  #save(): Promise<void> {
    const { transactor, self, status } = this.#options;
    this.#nextSave ??= this.#saved.then(async () => {
      this.#nextSave = undefined;
      this.#isSaveDue = false;
      const { suspects, leaderTerm, isLeaving } = this.#term;
      // Another leader may have changed the record since.
      if (leaderTerm !== status.openLeaderTerm)
        throw new VaultError("standby", "this node is no longer the leader");
      await transactor.run((transaction) => {
        const now = { writer: self, savedAtMs: transaction.nowMs, running: [...this.#recorded], isLeaving };
        transaction.write(suspectsRecord, SUSPECTS_KEY, { ...suspects.toRecord(), ...now });
      });
    });
    this.#saved = this.#nextSave.catch(() => {});
    return this.#nextSave;
  }

  /** Only a "no" is reused, because a member can be lost at any time. */
  async #allows(isEnough: (survey: Survey) => boolean): Promise<boolean> {
    const { monotonicMs } = this.#options;
    const recent = this.#lastSurvey;
    if (recent && monotonicMs() < recent.atMs + SURVEY_MS && !isEnough(recent.survey)) return false;
    const survey = await this.#survey();
    this.#lastSurvey = { survey, atMs: monotonicMs() };
    return isEnough(survey);
  }

  async #mayRetry({ isLasting, latestAtMs }: Retry): Promise<boolean> {
    const hasWaited = this.#options.logTimeMs() >= latestAtMs;
    if (hasWaited && !isLasting) return true;
    return this.#allows(
      ({ canSpareLeader, servingForMs }) => canSpareLeader || (hasWaited && servingForMs.size > 0),
    );
  }

  /** Simultaneous callers share one. */
  #survey(): Promise<Survey> {
    this.#surveying ??= this.#options
      .survey()
      .catch(() => NOBODY)
      .finally(() => {
        this.#surveying = undefined;
      });
    return this.#surveying;
  }

  /** Whether the leader that wrote the record has served ever since, as after a step-down. */
  #hasSurvived({ writer, savedAtMs }: SuspectsRecord, { servingForMs }: Survey): boolean {
    const { self, logTimeMs } = this.#options;
    if (writer.member === self.member) return writer.origin === self.origin;
    return (servingForMs.get(writer.member) ?? 0) > Math.max(0, logTimeMs() - savedAtMs);
  }
}

function termOf(suspects: Suspects, start: Pick<Term, "leaderTerm" | "startedAtMs" | "followsLoss">): Term {
  const memory = { proven: new Set<number>(), shown: new Map() };
  return { ...start, ...memory, suspects, awaitsMember: start.followsLoss, isLeaving: false };
}

/** Each leader saves the record, so a later one shows that a leader in between has counted the crash. */
function isUncounted({ member, atMs }: WorkReport, record: SuspectsRecord | undefined): boolean {
  return !record || record.savedAtMs < atMs + (record.writer.member === member ? SKEW_MS : 0);
}
