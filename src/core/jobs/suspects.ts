// The replicated list of background work that was running when a leader stopped, and when each item may be
// tried again (docs/decisions/automatic-actions.md). Pure.
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { WorkMark } from "./running-work.ts";

/** With the number of leaders that are known or presumed to have stopped during it before. */
export type RunningMark = readonly [id: number, family: number, crashes: number];

interface Suspect {
  readonly crashes: number;
  /** The node said that it crashed, so no lost machine explains the crash. */
  readonly isReported?: true;
}

interface Family {
  /** Repeated crashes during one member count once. */
  readonly crashes: number;
  /** The member of the last crash, if there was only one. */
  readonly last?: number;
}

export interface Writer {
  /** Raft ID. */
  readonly member: number;
  /** Identifies its thread, and so changes with a restart. */
  readonly origin: number;
}

export interface SuspectsRecord {
  readonly writer: Writer;
  /** Log time. */
  readonly savedAtMs: number;
  readonly running: readonly RunningMark[];
  /** The writer was about to stop or hand over on purpose. */
  readonly isLeaving: boolean;
  /** Log time at which a leader found the latest crash. */
  readonly crashedAtMs: number;
  readonly suspects: readonly (readonly [id: number, Suspect])[];
  readonly families: readonly (readonly [family: number, Family])[];
}

/** Earlier releases ignore it. */
export const SUSPECTS_KEY = clusterKey("core", "suspect-work");
export const suspectsRecord = jsonRecord<SuspectsRecord>("suspect-work", 1);

/** Long enough for a supervisor to restart a node, and short enough for a revocation after a lost machine. */
export const RESTART_MS = 8000;
const FIRST_DELAY_MS = 30_000;
/** How long work that no node has reported waits for an absent member, which may be permanently lost. */
const ABSENCE_MS = 300_000;
const DELAY_FACTOR = 4;
/** Its delay is about two hours. */
const MAX_LEVEL = 6;
/** Suspects that no task asked for, because their work is gone. */
const FORGOTTEN_MS = 7 * 86_400_000;
const MAX_SUSPECTS = 4096;

export interface Retry {
  /** 1 after a single crash, which a lost machine would also explain. */
  readonly level: number;
  /** Log time from which it may run, if the cluster can spare this node. */
  readonly dueAtMs: number;
  /** More than one lost leader speaks against it, so it is shown, and never risks the last serving node. */
  readonly isLasting: boolean;
  /** Log time from which it no longer waits for an absent member. */
  readonly latestAtMs: number;
}

export class Suspects {
  readonly #suspects: Map<number, Suspect>;
  readonly #families: Map<number, Family>;
  #crashedAtMs: number;

  constructor(record: SuspectsRecord | undefined, nowMs: number) {
    const kept = record && nowMs - record.crashedAtMs < FORGOTTEN_MS ? record : undefined;
    this.#suspects = new Map(kept?.suspects);
    this.#families = new Map(kept?.families);
    // A restore can set log time back.
    this.#crashedAtMs = Math.min(kept?.crashedAtMs ?? 0, nowMs);
  }

  /**
   * Counts one crash.
   * @param recorded what the last leader had stored as running
   * @param reported what it listed when it crashed. That list is exact, so it replaces the other.
   */
  blame(recorded: readonly RunningMark[], reported: readonly WorkMark[] | undefined, nowMs: number): void {
    const marks: readonly (WorkMark | RunningMark)[] = reported ?? recorded;
    if (marks.length === 0) return;
    this.#crashedAtMs = nowMs;
    for (const [id, , presumed = 0] of marks) {
      const before = this.#suspects.get(id);
      const isReported = reported !== undefined || before?.isReported;
      // Moves it to the end, from which `toRecord` keeps entries.
      this.#suspects.delete(id);
      const crashes = Math.max(presumed, before?.crashes ?? 0) + 1;
      this.#suspects.set(id, { crashes, ...(isReported && { isReported }) });
    }
    for (const [family, members] of Map.groupBy(marks, ([, of]) => of)) {
      const before = this.#families.get(family);
      const last = members.length === 1 ? members[0]?.[0] : undefined;
      if (last !== undefined && last === before?.last) continue;
      this.#families.set(family, {
        crashes: (before?.crashes ?? 0) + 1,
        ...(last !== undefined && { last }),
      });
    }
  }

  has(id: number): boolean {
    return this.#suspects.has(id);
  }

  /** @returns `undefined` if the work is not suspected */
  retryOf([id, family]: WorkMark): Retry | undefined {
    const own = this.#suspects.get(id);
    const ofFamily = this.#families.get(family)?.crashes ?? 0;
    // Members that have not failed yet go first, because one success clears the family.
    const shared = ofFamily < 2 ? ofFamily : Math.min(ofFamily, MAX_LEVEL - 1) + (own ? 1 : 0);
    const level = Math.min(Math.max(own?.crashes ?? 0, shared), MAX_LEVEL);
    if (level === 0) return undefined;
    const dueAtMs = this.#crashedAtMs + (level === 1 ? 0 : FIRST_DELAY_MS * DELAY_FACTOR ** (level - 2));
    const waitsMs = level === 1 ? RESTART_MS : ABSENCE_MS;
    const latestAtMs = own?.isReported ? Number.POSITIVE_INFINITY : dueAtMs + waitsMs;
    return { level, dueAtMs, latestAtMs, isLasting: level > 1 || own?.isReported === true };
  }

  /** @returns whether that changed anything */
  acquit([id, family]: WorkMark): boolean {
    const wasSuspect = this.#suspects.delete(id);
    return this.#families.delete(family) || wasSuspect;
  }

  /** Unlike `acquit`, says nothing about the family. */
  forget(id: number): boolean {
    return this.#suspects.delete(id);
  }

  toRecord(): Pick<SuspectsRecord, "crashedAtMs" | "suspects" | "families"> {
    return {
      crashedAtMs: this.#crashedAtMs,
      suspects: [...this.#suspects].slice(-MAX_SUSPECTS),
      families: [...this.#families].slice(-MAX_SUSPECTS),
    };
  }
}
