// Serves a request locally if this node leads or can serve the read, and otherwise forwards it to the leader.
// Without a leader it waits for the election. A request that was certainly not executed is resent,
// unless it may have ended a node.

import type { Clock, Pause } from "#lib/base/clock.ts";
import { type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { resendRuleOf, VaultError } from "#lib/base/vault-error.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import { failureAfter, InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import { ELECTION_WAIT_MS, LeaderWait, type Setback } from "./leader-wait.ts";
import { ForwardError, Redirection, RelayedResponse, UploadDeclined } from "./outcome.ts";
import { ResendGuard, type ResendGuardOptions } from "./resend-guard.ts";

export interface Leader {
  /** Raft ID. */
  readonly id: number;
  /** "" while it is not known. */
  readonly apiAddress: string;
  /** It has no cluster port, so clients are redirected to it. */
  readonly isRedirectOnly?: boolean;
  /** No leader is known, and this voter may be it. */
  readonly isGuess?: boolean;
}

export interface ServeOrForwardOptions<Served> extends ResendGuardOptions {
  readonly isLeading: () => boolean;
  readonly isSealed: () => boolean;
  /** The node is stopping, and must respond before its connections are closed. */
  readonly isStopping?: () => boolean;
  readonly leader: () => Leader | undefined;
  /** Where to offer requests while no leader is known (leader-guess.ts). */
  readonly guess?: { current(): Leader | undefined; failed(id: number): void };
  readonly serve: (request: Request) => MaybePromise<Served>;
  /** @throws ForwardError */
  readonly forward: (leader: Leader, request: Request) => Promise<RelayedResponse | Served>;
  /** Serves a read from a standby's own state. `undefined`: the leader must serve it. */
  readonly readHere?: (request: Request) => MaybePromise<Served | undefined>;
  /** Serves or rejects a request once the node expects no leader soon. `undefined`: keep waiting. */
  readonly withoutLeader?: (request: Request) => Promise<Served | undefined> | undefined;
  /** Default: all requests but reads have effects. */
  readonly hasEffects?: (request: Request) => boolean;
  /** Whether a request that a lost leader may have executed can be resent. Default: never. */
  readonly isRepeatable?: (request: Request) => boolean;
  /** Whether a streamed body goes through this node. Default: its client is redirected. */
  readonly forwardsUpload?: (request: Request) => boolean;
  /** Why no node can lead, for the error message. */
  readonly whyNobodyLeads?: () => string | undefined;
  /** How long a request waits for a known leader to accept it; by default `LEADER_WAIT_MS`. */
  readonly leaderWaitMs?: () => number;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pause: Pause;
}

/** Longer than an election takes. */
export const LEADER_WAIT_MS = 2000;
/** Longer than the lease of a leader that was killed, and the start of the next one. */
export const LEASED_LEADER_WAIT_MS = 3000;
const RECHECK_MS = 5;
const RECHECKS_PER_MS = 4;
const MAX_RECHECK_MS = 250;

export class ServeOrForward<Served> {
  readonly #options: ServeOrForwardOptions<Served>;
  #pausing = 0;
  /** Until then, a leaderless cluster is known to be in an outage, not in an election. */
  #outageUntilMs = Number.NEGATIVE_INFINITY;

  constructor(options: ServeOrForwardOptions<Served>) {
    this.#options = options;
  }

  handle(request: Request): MaybePromise<Served | RelayedResponse | Redirection> {
    const { isLeading, serve } = this.#options;
    if (!isLeading()) return this.#elsewhere(request);
    this.#outageUntilMs = Number.NEGATIVE_INFINITY;
    return orElse<Served | RelayedResponse | Redirection>(
      () => serve(request),
      (error) => {
        if (error instanceof InterruptedAfterUse)
          return this.#resume(request, error, new ResendGuard(this.#options));
        if (this.#isFinal(request, error)) throw error;
        return this.#elsewhere(request);
      },
    );
  }

  async #elsewhere(request: Request): Promise<Served | RelayedResponse | Redirection> {
    const { leader, readHere } = this.#options;
    if (this.#outageUntilMs > 0 && leader()) this.#outageUntilMs = Number.NEGATIVE_INFINITY;
    const read = readHere?.(request);
    const guard = new ResendGuard(this.#options);
    try {
      return (read && (await read)) ?? (await this.#atLeader(request, guard));
    } catch (error) {
      if (error instanceof InterruptedAfterUse) return await this.#resume(request, error, guard);
      throw error;
    }
  }

  /** The request has had an effect, so the client must not be told to repeat it, here or elsewhere. */
  async #resume(
    request: Request,
    interruption: InterruptedAfterUse,
    guard: ResendGuard,
  ): Promise<Served | RelayedResponse> {
    if (request.rawBody || wantsRedirect(request)) throw interruption;
    const outcome = await this.#atLeader({ ...request, consumedUse: interruption.use }, guard).catch(
      (error: unknown) => {
        throw failureAfter("earlier-token-use", error);
      },
    );
    if (outcome instanceof Redirection) throw interruption;
    if (outcome instanceof RelayedResponse && outcome.headers["Retry-After"]) throw interruption;
    return outcome;
  }

  async #atLeader(request: Request, guard: ResendGuard): Promise<Served | RelayedResponse | Redirection> {
    const { clock, leader, isSealed } = this.#options;
    const waitMs = this.#options.leaderWaitMs?.() ?? LEADER_WAIT_MS;
    const wait = new LeaderWait(waitMs, clock.monotonicMs(), leader()?.id);
    for (;;) {
      // A sealed node can neither serve nor prove to the leader that it is a member.
      if (isSealed()) throw new VaultError("sealed", "Vault is sealed");
      requireAwaited(request);
      guard.requireHarmless();
      const response = await this.#attempt(request, guard);
      if (!isSetback(response)) return response;
      guard.requireHarmless();
      const stale = await this.#options.withoutLeader?.(request);
      if (stale !== undefined) return stale;
      // Redirect only if the leader did not change during the wait.
      if (!wait.continuesAfter(response, clock.monotonicMs(), leader()?.id, this.#electionWaitMs(request)))
        return this.#giveUp(request, wait.steadyLeader === undefined ? undefined : leader());
      await this.#pause();
    }
  }

  /**
   * In an outage, a long wait only fills this node with requests and keeps clients from the other nodes. The
   * node's own requests are repeated anyway, and must not delay its shutdown.
   */
  #electionWaitMs(request: Request): number {
    const { clock, whyNobodyLeads, isStopping } = this.#options;
    const isOutage = clock.monotonicMs() < this.#outageUntilMs || whyNobodyLeads?.() !== undefined;
    return isOutage || request.isFromNode || isStopping?.() ? 0 : ELECTION_WAIT_MS;
  }

  /** The more requests wait, the less often each tries again, so that they do not slow down the election. */
  async #pause(): Promise<void> {
    const pauseMs = Math.min(RECHECK_MS + Math.floor(this.#pausing++ / RECHECKS_PER_MS), MAX_RECHECK_MS);
    try {
      await this.#options.pause(pauseMs);
    } finally {
      this.#pausing--;
    }
  }

  #giveUp(request: Request, leader: Leader | undefined): Redirection {
    const { clock, whyNobodyLeads } = this.#options;
    if (!this.#options.leader() && !request.isFromNode)
      this.#outageUntilMs = clock.monotonicMs() + ELECTION_WAIT_MS;
    const why = whyNobodyLeads?.();
    if (why !== undefined) throw new VaultError("not_executed", why);
    return redirect(request, leader);
  }

  async #attempt(
    request: Request,
    guard: ResendGuard,
  ): Promise<Served | RelayedResponse | Redirection | Setback> {
    const { isLeading, leader, serve, forward } = this.#options;
    const isHere = isLeading();
    const there = leader();
    try {
      if (isHere) return await serve(request);
      if (there === undefined) return (await this.#offer(request, guard)) ?? "unsent";
      if (!this.#isForwarded(request, there)) return redirect(request, there);
      return await guard.attempt(there.id, () => forward(there, request));
    } catch (error) {
      if (error instanceof UploadDeclined) return redirect(request, there);
      if (isHere ? !this.#isFinal(request, error) : this.#mayGoAgain(request, error)) return setbackOf(error);
      if (!(error instanceof ForwardError)) throw error;
      if (error.outcome === "not-committed" || !this.#hasEffects(request)) return "lost";
      throw new VaultError("outcome_unknown", `write outcome unknown: ${error.message}`);
    }
  }

  #isForwarded(request: Request, { isRedirectOnly }: Leader): boolean {
    if (isRedirectOnly || wantsRedirect(request)) return false;
    return !request.rawBody || this.#options.forwardsUpload?.(request) === true;
  }

  async #offer(request: Request, guard: ResendGuard): Promise<Served | RelayedResponse | undefined> {
    const { guess, forward, whyNobodyLeads } = this.#options;
    const member = guess?.current();
    if (member === undefined || request.rawBody || wantsRedirect(request)) return undefined;
    if (whyNobodyLeads?.() !== undefined) return undefined;
    try {
      return await guard.attempt(member.id, () => forward({ ...member, isGuess: true }, request));
    } catch (error) {
      if (isUnexecuted(error)) guess?.failed(member.id);
      throw error;
    }
  }

  #mayGoAgain(request: Request, error: unknown): boolean {
    return isUnexecuted(error) || (isUnknown(error) && this.#options.isRepeatable?.(request) === true);
  }

  #hasEffects(request: Request): boolean {
    if (request.rawBody) return true;
    return this.#options.hasEffects?.(request) ?? !isReadOperation(request.operation);
  }

  /** Whether to return this node's error instead of retrying on another node. */
  #isFinal(request: Request, error: unknown): boolean {
    // An upload may have been partly read, so it cannot be served again.
    if (request.rawBody || !this.#mayGoAgain(request, error)) return true;
    if (!this.#options.isLeading()) return false;
    // A leader that is transferring leadership rejects with `standby`; `not_executed` means that it is
    // overloaded.
    return error instanceof VaultError && error.code !== "standby";
  }
}

function isSetback(outcome: unknown): outcome is Setback {
  return outcome === "unsent" || outcome === "declined" || outcome === "lost";
}

function setbackOf(error: unknown): Setback {
  return error instanceof ForwardError && error.response === undefined ? "unsent" : "declined";
}

function wantsRedirect({ headers }: Request): boolean {
  return headers.get("x-vault-no-request-forwarding") !== undefined;
}

/**
 * A client that began an upload of undeclared length can rarely send it twice. Vault's Go client even treats
 * the redirect as success, and reports a restore that never happened.
 */
function redirect({ rawBody, headers }: Request, leader: Leader | undefined): Redirection {
  if (leader === undefined || leader.apiAddress === "")
    throw new VaultError("no_leader", "local node not active but active cluster node not found");
  if (!rawBody || headers.get("content-length") !== undefined || headers.get("expect") !== undefined)
    return new Redirection(leader.apiAddress);
  const advice = `send the snapshot to the leader, ${leader.apiAddress}`;
  throw new VaultError("invalid_request", `nothing was restored: ${advice}`);
}

function isUnexecuted(error: unknown): boolean {
  if (error instanceof ForwardError) return error.outcome === "not-executed";
  return resendRuleOf(error) === "always";
}

function isUnknown(error: unknown): boolean {
  if (error instanceof ForwardError) return error.outcome === "unknown" || error.outcome === "in-log";
  return error instanceof VaultError && error.code === "outcome_unknown";
}
