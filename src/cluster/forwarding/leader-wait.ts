// How long one request waits for a leader. Time that the request has spent with a leader does not count.
import { VaultError } from "#lib/base/vault-error.ts";

/**
 * Why an attempt may be repeated:
 * - `unsent`: no leader is known, or it could not be reached.
 * - `declined`: the leader reported that it did not execute the request.
 * - `lost`: no response came, but the request is safe to resend.
 */
export type Setback = "unsent" | "declined" | "lost";

/**
 * Added to a request's wait while no leader is known. Well below the timeouts of clients and proxies, after
 * which they might retry a write.
 */
export const ELECTION_WAIT_MS = 10_000;
/** For a connection or a leadership that keeps breaking. resend-guard.ts counts lost nodes. */
const MAX_RESENDS = 2;

export class LeaderWait {
  /** The leader, as long as it has not changed during the wait. */
  steadyLeader: number | undefined;
  readonly #waitMs: number;
  #untilMs: number;
  /** When the wait last began. */
  #sinceMs: number;
  #attemptAtMs: number;
  #attempts = 0;
  #losses = 0;
  #holds = 0;

  constructor(waitMs: number, nowMs: number, leader: number | undefined) {
    this.steadyLeader = leader;
    this.#waitMs = waitMs;
    this.#untilMs = nowMs + waitMs;
    this.#sinceMs = nowMs;
    this.#attemptAtMs = nowMs;
  }

  /**
   * @param electionMs how much longer to wait while no leader is known
   * @returns whether to try again @throws VaultError not_executed after too many lost leaders
   */
  continuesAfter(setback: Setback, nowMs: number, leader: number | undefined, electionMs: number): boolean {
    if (setback === "lost" && ++this.#losses > MAX_RESENDS)
      throw new VaultError("not_executed", "the leader was lost before it responded; try again");
    const wasReplaced = this.#attempts++ === 0 && leader !== this.steadyLeader;
    // A leader that steps down declines its waiting logins before its successor is known.
    const wasHeld =
      setback === "declined" && nowMs - this.#attemptAtMs > this.#waitMs / 2 && ++this.#holds <= MAX_RESENDS;
    if (setback === "lost" || wasReplaced || wasHeld) this.#sinceMs = nowMs;
    // A leader that is elected late still gets the usual wait, because its connection may not be open yet.
    const fromMs = leader === undefined ? Math.min(nowMs, this.#sinceMs + electionMs) : this.#sinceMs;
    this.#untilMs = Math.max(this.#untilMs, fromMs + this.#waitMs);
    if (leader !== this.steadyLeader) this.steadyLeader = undefined;
    this.#attemptAtMs = nowMs;
    return nowMs < this.#untilMs;
  }
}
