// Lets expensive work wait, bounded by memory and by the time that its callers have
// (docs/decisions/overload.md). Its lines take turns, so that a long or slow one blocks no other.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import { type MemoryBudget, overloaded, type Priority } from "./memory-budget.ts";
import { type LineRules, SWEEP_MS, type Waiter, WaitingLine } from "./waiting-line.ts";

export interface QueueRules extends LineRules {
  readonly priority: Priority;
  /** Starts per event loop turn, for all lines together. */
  readonly perTurn: number;
  /** For each line. */
  maxRunning(line: string): number;
  onStarted?(): void;
  onRejected?(): void;
}

export interface QueueHost {
  readonly budget: MemoryBudget;
  monotonicMs(): number;
  nextTurn(callback: () => void): void;
  after(ms: number, callback: () => void): void;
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

  lengthOf(name: string): number {
    return this.#lines.get(name)?.length ?? 0;
  }

  /** @throws VaultError too_many_requests */
  requireRoom(name: string): void {
    const line = this.#lines.get(name);
    const { priority, perTurn } = this.#rules;
    // A line that has used up the memory of its priority must not lock out the short ones.
    const isShort = (line?.length ?? 0) < perTurn;
    const reason = this.#host.budget.shortage(isShort ? "probe" : priority) ?? line?.lateness;
    if (reason !== undefined) throw this.#rejection(reason);
  }

  /** @throws VaultError too_many_requests without calling `work`, and what `work` throws */
  async run<T>({ line: name, bytes, remainingMs }: Applicant, work: () => MaybePromise<T>): Promise<T> {
    this.requireRoom(name);
    const sinceMs = this.#host.monotonicMs();
    const line = this.#lines.get(name) ?? new WaitingLine(this.#rules, sinceMs);
    this.#lines.set(name, line);
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    line.add({
      sinceMs,
      remainingMs,
      start: () => resolve(this.#perform(line, work)),
      reject: (reason) => reject(this.#rejection(reason)),
    });
    this.#host.budget.hold(promise, bytes);
    this.#scheduleTurn();
    this.#scheduleSweep();
    return await promise;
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
    this.#host.nextTurn(() => this.#takeTurn());
  }

  #takeTurn(): void {
    this.#isTurnDue = false;
    let left = this.#rules.perTurn;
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
      else if (line.running === 0) this.#lines.delete(name);
    }
    this.#scheduleSweep();
  }

  #rejection(reason: string): VaultError {
    this.#rules.onRejected?.();
    return overloaded(reason);
  }
}
