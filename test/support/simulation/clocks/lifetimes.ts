// Judges each token's remaining TTL against true time, on every running node.
import { clusterClock, logTimeNow, timeForExpiry } from "#storage/shared/log-time.ts";
import { Violation } from "../world/violation.ts";
import type { TimedCluster } from "./timed-cluster.ts";

interface Token {
  readonly issuedAtTrueMs: number;
  readonly expiresAtLogMs: number;
  expiresAtTrueMs: number;
  hasExpired: boolean;
}

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
/** Of a monotonic clock. */
export const MAX_DRIFT = 50e-6;
/** A TTL may be off by this much, plus the drift over the token's age. */
const TOLERANCE_MS = 3000;
const TTLS_MS = [10_000, 600_000, HOUR_MS, 32 * DAY_MS, 400 * DAY_MS];

export class Lifetimes {
  readonly #tokens: Token[] = [];

  get count(): number {
    return this.#tokens.length;
  }

  async issue(cluster: TimedCluster): Promise<void> {
    const { logTimeMs, trueMs } = await cluster.write();
    for (const ttlMs of TTLS_MS) {
      const end = { expiresAtLogMs: logTimeMs + ttlMs, expiresAtTrueMs: trueMs + ttlMs };
      this.#tokens.push({ ...end, issuedAtTrueMs: trueMs, hasExpired: false });
    }
  }

  /** Moves the end of the existing tokens, for a case that docs/decisions/time.md cannot tell from another. */
  concede(ms: number): void {
    for (const token of this.#tokens) token.expiresAtTrueMs += ms;
  }

  /** @returns a function that puts back the tokens as they are now, and drops those issued since */
  snapshot(): () => void {
    const saved = structuredClone(this.#tokens);
    return () => void this.#tokens.splice(0, this.#tokens.length, ...saved);
  }

  /** @throws Violation */
  check({ voters, trueMs, errorMs }: TimedCluster): void {
    for (const { id, process, clock } of voters) {
      if (process === undefined) continue;
      const nowMs = timeForExpiry(logTimeNow(process.status, clock), process.status, clock);
      for (const token of this.#tokens) judge(token, { id, nowMs, trueMs });
      const offMs = clusterClock(process.status, clock).wallMs() - trueMs - errorMs;
      if (Math.abs(offMs) > TOLERANCE_MS)
        throw new Violation("cluster time is the majority's", `node ${id} is off by ${offMs} ms`);
    }
  }
}

function judge(token: Token, { id, nowMs, trueMs }: { id: number; nowMs: number; trueMs: number }): void {
  const leftMs = Math.max(0, token.expiresAtLogMs - nowMs);
  const dueMs = Math.max(0, token.expiresAtTrueMs - trueMs);
  const found = `node ${id} gives a token ${Math.round(leftMs / 1000)} s, not ${Math.round(dueMs / 1000)} s`;
  if (token.hasExpired && leftMs > 0) throw new Violation("what has expired never returns", found);
  // A follower's time trails the leader's by a message's delay.
  token.hasExpired ||= nowMs - token.expiresAtLogMs > 100;
  if (Math.abs(leftMs - dueMs) > TOLERANCE_MS + MAX_DRIFT * (trueMs - token.issuedAtTrueMs))
    throw new Violation("a token lives for its TTL", found);
}
