// Decides, on the leader, whether a proposal may enter the log: its conditions against applied state plus the
// leader's own pending writes. A proposal that fails only against a *pending* write waits in the queue of
// that key instead of failing, so that writers of one contended key take turns and do not livelock. Proposals
// that only read it pass side by side, as long as no write of it is pending. Pure: time is an argument.
import { assert } from "#lib/base/assert.ts";
import { ChurnMap } from "#lib/base/churn-map.ts";
import type { Check } from "../consensus.ts";
import { HotKeys, MAX_PARKED_MS } from "./hot-keys.ts";

export type Verdict =
  | { kind: "accept" }
  | { kind: "conflict"; key: string }
  /** Queued; `settle` or `expire` will name it later. */
  | { kind: "parked" };

/** The part of a proposal that the checks need. `name` is the same for every attempt of one request. */
export interface Candidate {
  name: string;
  checks: readonly Check[];
  keys: readonly string[];
}

/** A queued candidate that must now read again and retry. */
export interface Woken<C extends Candidate> {
  candidate: C;
  key: string;
}

export class LeaderChecks<C extends Candidate = Candidate> {
  readonly #versionOf: (key: string) => number;
  /** Accepted and not yet applied: how many writes each key waits for. */
  readonly #pending = new ChurnMap<string, number>();
  readonly #hot = new HotKeys<C>();

  /** @param versionOf version of `key` in applied state, 0 when absent */
  constructor(versionOf: (key: string) => number) {
    this.#versionOf = versionOf;
  }

  /** Checks one proposal. After "accept" its writes are pending until `settle`. */
  offer(candidate: C, nowMs: number): Verdict {
    for (const { key } of candidate.checks) this.#hot.returned(key, candidate.name, nowMs);
    // Check the queue first: applied state may be ahead of what readers see, so a stale read need not fail.
    const busyKey = this.#firstBusy(candidate, nowMs);
    if (busyKey !== undefined) return this.#park(candidate, busyKey, nowMs);
    const stale = candidate.checks.find((check) => this.#versionOf(check.key) !== check.version);
    if (stale) {
      this.#holdForRetry(candidate, nowMs);
      if (!candidate.keys.includes(stale.key)) this.#hot.overtaken(stale.key, candidate.name, nowMs);
      return { kind: "conflict", key: stale.key };
    }
    this.#accept(candidate);
    return { kind: "accept" };
  }

  /** Only the writers of a key take turns on it. */
  #firstBusy({ name, keys, checks }: C, nowMs: number): string | undefined {
    let first: string | undefined;
    for (const { key } of checks) {
      if (first !== undefined && !this.#hot.precedes(key, first)) continue;
      if (this.#pending.has(key) || (keys.includes(key) && this.#hot.isTaken(key, name, nowMs))) first = key;
    }
    return first;
  }

  /** Keys are waited for in order, and only earlier ones stay reserved meanwhile: no waits form a cycle. */
  #park(candidate: C, busyKey: string, nowMs: number): Verdict {
    const { name, checks } = candidate;
    for (const { key } of checks) {
      if (this.#hot.precedes(key, busyKey)) this.#hot.hold(key, name, nowMs, MAX_PARKED_MS);
      else if (key !== busyKey) this.#hot.giveUp(key, name);
    }
    return this.#hot.park(busyKey, candidate, nowMs)
      ? { kind: "parked" }
      : { kind: "conflict", key: busyKey };
  }

  #accept(candidate: C): void {
    for (const key of candidate.keys) this.#pending.set(key, (this.#pending.get(key) ?? 0) + 1);
    for (const check of candidate.checks) this.#hot.release(check.key, candidate);
  }

  /**
   * Call when an accepted proposal's writes were applied or dropped. @returns the candidates that must retry
   */
  settle(keys: readonly string[], nowMs: number): Woken<C>[] {
    const woken: Woken<C>[] = [];
    for (const key of keys) {
      const left = (this.#pending.get(key) ?? 0) - 1;
      assert(left >= 0, "a write settles once");
      if (left > 0) {
        this.#pending.set(key, left);
        continue;
      }
      this.#pending.delete(key);
      woken.push(...this.#hot.settled(key, nowMs));
    }
    for (const { candidate } of woken) this.#holdForRetry(candidate, nowMs);
    return woken;
  }

  /** Call after a turn's proposals are checked. @returns the waiting candidates to offer again */
  takeReady(nowMs: number): C[] {
    return this.#hot.takeReady(nowMs, (key) => this.#pending.has(key));
  }

  /** Releases expired reservations. @returns the candidates that waited too long and must retry now */
  expire(nowMs: number): Woken<C>[] {
    return this.#hot.expire(nowMs);
  }

  /** Keys reserved during the wait stay reserved for the duration of a retry. */
  #holdForRetry({ name, checks }: C, nowMs: number): void {
    for (const { key } of checks) this.#hot.hold(key, name, nowMs);
  }

  /** Forgets everything (leadership lost): @returns all queued candidates */
  clear(): Woken<C>[] {
    this.#pending.clear();
    return this.#hot.clear();
  }

  get pendingKeys(): number {
    return this.#pending.size;
  }

  get parked(): number {
    return this.#hot.size;
  }
}
