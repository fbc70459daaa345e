// How long a request waits for a leader, and how often it may be resent (docs/decisions/forwarding.md).
import type { CrashWatch } from "#cluster/forwarding/crash-reports.ts";
import { ForwardError } from "#cluster/forwarding/outcome.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ResendRefusal } from "../../observability/metrics/forwarding.ts";
import type { ServerServices } from "../server-services.ts";
import type { MemberLinks } from "./member-links.ts";

/** Longer than an election takes. */
export const LEADER_WAIT_MS = 2000;
/** Longer than the lease of a leader that was killed, and the start of the next one. */
const LEASED_LEADER_WAIT_MS = 3000;

/** How long a request waits for a known leader to accept it. */
export function leaderWaitMs(status: NodeStatus): number {
  return (status.get("leaseEndMs") === 0 ? LEADER_WAIT_MS : LEASED_LEADER_WAIT_MS) + status.get("slackMs");
}

/** Even a read consumes a use of a limited-use token. */
export function hasEffects(
  { paths, tokens }: Pick<ServerServices, "paths" | "tokens">,
  request: Request,
): boolean {
  return (
    !!request.rawBody ||
    !paths.onlyReads(request) ||
    !!request.consumedUse ||
    tokens.countsUses(request.token)
  );
}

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
/** For a connection or a leadership that keeps breaking. `ResendGuard` counts lost nodes. */
const MAX_RESENDS = 2;

/** How long one request waits for a leader. Time that it has spent with a leader does not count. */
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

const REFUSALS = {
  crash: "a node exited because of an internal error while it had this request",
  "second-loss": "two leaders were lost while they had this request",
} as const;

type Crashes = Pick<MemberLinks, "crashes" | "hasCrashed" | "meter">;

/** Keeps a request that may have ended a node from reaching further nodes. */
export class ResendGuard {
  readonly #links: Crashes;
  /** The nodes that may have received the request. */
  #receivers: Map<number, { readonly hasCrashed: CrashWatch; isLost: boolean }> | undefined;

  constructor(links: Crashes) {
    this.#links = links;
  }

  /** Runs one attempt at node `id`. @throws its error, or that of `requireHarmless` */
  async attempt<T>(id: number, send: () => Promise<T>): Promise<T> {
    const hasCrashed = this.#links.crashes.watch(id);
    try {
      return await send();
    } catch (error) {
      const fate = fateOf(error);
      if (fate === undefined) throw error;
      this.#receivers ??= new Map();
      const receiver = this.#receivers.get(id) ?? { hasCrashed, isLost: false };
      receiver.isLost ||= fate === "lost";
      this.#receivers.set(id, receiver);
      this.requireHarmless();
      throw error;
    }
  }

  /** @throws VaultError outcome_unknown, even for a read, because clients retry after a 500 or 503 */
  requireHarmless(): void {
    const reason = this.#refusal();
    if (reason === undefined) return;
    this.#links.meter.refusedResend(reason);
    throw new VaultError("outcome_unknown", `outcome unknown: ${REFUSALS[reason]}, so it was not resent`);
  }

  #refusal(): ResendRefusal | undefined {
    if (this.#links.hasCrashed()) return "crash";
    if (this.#receivers === undefined) return undefined;
    const receivers = [...this.#receivers.values()];
    if (receivers.some(({ hasCrashed }) => hasCrashed())) return "crash";
    // A killed node cannot be told from a lost machine, which must not fail the request.
    return receivers.filter(({ isLost }) => isLost).length > 1 ? "second-loss" : undefined;
  }
}

/** `undefined`: the request has not reached the node, or is not resent anyway. */
function fateOf(error: unknown): "declined" | "lost" | undefined {
  if (error instanceof InterruptedAfterUse) return "lost";
  if (!(error instanceof ForwardError)) return undefined;
  if (error.response !== undefined) return "declined";
  return error.outcome === "not-executed" ? undefined : "lost";
}
