// Lets expensive work wait, bounded by memory and by the time that its callers have
// (docs/decisions/overload.md). Its lines take turns, so that a long or slow one blocks no other.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Priority } from "./memory-budget.ts";
import type { QueueHost } from "./queue-host.ts";
import type { Refusal } from "./queue-observer.ts";
import { type LineRules, SWEEP_MS, type Waiter, WaitingLine } from "./waiting-line.ts";

/** Enough to keep replication busy. More would only wait for the disk, an audit device or a provider. */
export const RUNNING_PER_MOUNT = 128;
/** For requests that take milliseconds of their thread. */
export const STARTS_PER_TURN = 8;

export interface QueueRules extends LineRules {
  /** Default: `waiting`. */
  readonly priority?: Priority;
  /** Starts per event loop turn, for all lines together. Absent: work starts as soon as it may run. */
  readonly perTurn?: number;
  /** A line may reach this length while memory is short. Default: `perTurn`. */
  readonly assuredLength?: number;
  /** For each line. */
  maxRunning(line: string): number;
  onStarted?(): void;
}

export interface Applicant extends Pick<Waiter, "remainingMs"> {
  readonly line: string;
  /** The memory that it occupies until its work ends. */
  readonly bytes: number;
}

export class AdmissionQueue {
  readonly #host: QueueHost;
  readonly #rules: QueueRules;
  /** Those with waiting or running work, least recently served first. */
  readonly #lines = new Map<string, WaitingLine>();
  #isTurnDue = false;
  #isSweepDue = false;

  constructor(host: QueueHost, rules: QueueRules) {
    this.#host = host;
    this.#rules = rules;
  }

  get hasWaiters(): boolean {
    return this.#lines.size > 0 && this.#lines.values().some(({ length }) => length > 0);
  }

  lengthOf(name: string): number {
    return this.#lines.get(name)?.length ?? 0;
  }

  /** @throws VaultError too_many_requests */
  requireRoom(name: string): void {
    this.#findRoom(name);
  }

  /**
   * A line that has used up the memory must not lock out the others, so they grow at its expense.
   * @returns a function that makes the room, if there is none yet @throws VaultError too_many_requests
   */
  #findRoom(name: string): (() => void) | undefined {
    const host = this.#host;
    const { name: queue, priority = "waiting", perTurn = 1, assuredLength = perTurn } = this.#rules;
    const line = this.#lines.get(name);
    const { length = 0, lateness } = line ?? {};
    if (lateness) throw host.refuse(queue, lateness, line);
    const detail = host.budget.shortage(length < assuredLength ? "probe" : priority);
    if (detail === undefined) return undefined;
    const refusal: Refusal = { reason: "memory", detail };
    const longest = priority === "waiting" && !host.budget.shortage("probe") ? host.longestLine : undefined;
    // Lines of similar length would only take each other's places.
    if (!longest || longest.length <= 2 * length) throw host.refuse(queue, refusal, line);
    return () => longest.rejectNewest(refusal);
  }

  /** @throws VaultError too_many_requests without calling `work`, and what `work` throws */
  async run<T>({ line: name, bytes, remainingMs }: Applicant, work: () => MaybePromise<T>): Promise<T> {
    this.#findRoom(name)?.();
    const sinceMs = this.#host.monotonicMs();
    const line = this.#lines.get(name) ?? this.#open(name, sinceMs);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const start = (): void => {
      this.#host.observer?.started(line.queue, this.#host.monotonicMs() - sinceMs);
      resolve(this.#perform(line, work));
    };
    const isFree = line.length === 0 && line.running < this.#rules.maxRunning(name);
    if (isFree && this.#rules.perTurn === undefined) start();
    else {
      line.add({
        sinceMs,
        remainingMs,
        start,
        reject: (why) => reject(this.#host.refuse(line.queue, why, line)),
      });
      this.#scheduleTurn();
    }
    this.#host.budget.hold(promise, bytes);
    this.#scheduleSweep();
    return await promise;
  }

  #open(name: string, nowMs: number): WaitingLine {
    const line = new WaitingLine(this.#rules, nowMs);
    this.#lines.set(name, line);
    this.#host.lines.add(line);
    return line;
  }

  async #perform<T>(line: WaitingLine, work: () => MaybePromise<T>): Promise<T> {
    this.#rules.onStarted?.();
    line.running++;
    try {
      return await work();
    } finally {
      line.running--;
      if (line.length > 0 || this.#lines.size > 1) this.#scheduleTurn();
    }
  }

  #scheduleTurn(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    if (this.#rules.perTurn === undefined) queueMicrotask(() => this.#takeTurn());
    else this.#host.nextTurn(() => this.#takeTurn());
  }

  #takeTurn(): void {
    this.#isTurnDue = false;
    let left = this.#rules.perTurn ?? Number.POSITIVE_INFINITY;
    // A served line moves to the end, where this loop finds it again.
    for (const [name, line] of this.#lines) {
      if (line.length === 0 || line.running >= this.#rules.maxRunning(name)) continue;
      if (left-- === 0) {
        this.#scheduleTurn();
        return;
      }
      this.#lines.delete(name);
      this.#lines.set(name, line);
      line.startNext();
    }
  }

  #scheduleSweep(): void {
    if (this.#isSweepDue || this.#lines.size === 0) return;
    this.#isSweepDue = true;
    this.#host.after(SWEEP_MS, () => this.#sweep());
  }

  #sweep(): void {
    this.#isSweepDue = false;
    for (const [name, line] of this.#lines) {
      line.sweep(this.#host.monotonicMs());
      if (line.length > 0) this.#scheduleTurn();
      else if (line.running === 0) {
        this.#lines.delete(name);
        this.#host.lines.delete(line);
      }
    }
    this.#scheduleSweep();
  }
}
