// Decides where a request runs: here if this node leads or can serve the read, and otherwise on the leader.
// Without a leader it waits for the election. A request that was certainly not executed is resent, unless it
// may have ended a node.

import {
  ForwardError,
  type Leader,
  Redirection,
  RelayedResponse,
  UploadDeclined,
} from "#cluster/forwarding/outcome.ts";
import { FAILOVER_PENDING } from "#cluster/membership/lineage/plan-failover.ts";
import { archiveResponse, SNAPSHOT } from "#cluster/membership/paths/snapshot-paths.ts";
import { type CoreResponse, systemResponse } from "#core/model/core-response.ts";
import type { Outcome } from "#http-api/write-response.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { type MaybePromise, orElse } from "#lib/base/maybe-promise.ts";
import { resendRuleOf, VaultError } from "#lib/base/vault-error.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import { failureAfter, InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import { rejectionFor } from "#storage/shared-log/store-health.ts";
import { isUrgent } from "../request-queues.ts";
import type { ForwardingNode } from "./forwarding-node.ts";
import {
  ELECTION_WAIT_MS,
  hasEffects,
  LeaderWait,
  leaderWaitMs,
  ResendGuard,
  type Setback,
} from "./resend-limits.ts";
import { StandbyReads } from "./standby-reads.ts";
import { forwardTracked } from "./tracked-forwarding.ts";

type Response = CoreResponse | RelayedResponse;

const RECHECK_MS = 5;
const RECHECKS_PER_MS = 4;
const MAX_RECHECK_MS = 250;

export class Forwarder {
  readonly #node: ForwardingNode;
  readonly #reads: StandbyReads;
  #pausing = 0;
  /** Until then, a leaderless cluster is known to be in an outage, not in an election. */
  #outageUntilMs = Number.NEGATIVE_INFINITY;

  constructor(node: ForwardingNode) {
    this.#node = node;
    this.#reads = new StandbyReads(node);
  }

  /** @throws VaultError */
  handle(request: Request): MaybePromise<Outcome> {
    const { links, leaderRequests } = this.#node;
    if (!links.isLeading) return this.#elsewhere(request);
    this.#outageUntilMs = Number.NEGATIVE_INFINITY;
    return orElse<Outcome>(
      () => leaderRequests.serve(request, "client"),
      (error) => {
        if (error instanceof InterruptedAfterUse) return this.#resume(request, error, new ResendGuard(links));
        if (this.#isFinal(request, error)) throw error;
        return this.#elsewhere(request);
      },
    );
  }

  async #elsewhere(request: Request): Promise<Outcome> {
    const { links } = this.#node;
    if (this.#outageUntilMs > 0 && links.leader) this.#outageUntilMs = Number.NEGATIVE_INFINITY;
    const read = this.#reads.respond(request);
    const guard = new ResendGuard(links);
    try {
      return (read && (await read)) ?? (await this.#atLeader(request, guard));
    } catch (error) {
      if (error instanceof InterruptedAfterUse) return await this.#resume(request, error, guard);
      throw error;
    }
  }

  /** The request has had an effect, so the client must not be told to repeat it, here or elsewhere. */
  async #resume(request: Request, interruption: InterruptedAfterUse, guard: ResendGuard): Promise<Response> {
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

  async #atLeader(request: Request, guard: ResendGuard): Promise<Outcome> {
    const { links } = this.#node;
    const { clock, barrier, status } = this.#node.thread;
    const wait = new LeaderWait(leaderWaitMs(status), clock.monotonicMs(), links.leader?.id);
    for (;;) {
      // A sealed node can neither serve nor prove to the leader that it is a member.
      if (barrier.isSealed) throw new VaultError("sealed", "Vault is sealed");
      requireAwaited(request);
      guard.requireHarmless();
      const response = await this.#attempt(request, guard);
      if (!isSetback(response)) return response;
      guard.requireHarmless();
      const stale = await this.#reads.respondStale(request);
      if (stale !== undefined) return stale;
      // Redirect only if the leader did not change during the wait.
      if (
        !wait.continuesAfter(response, clock.monotonicMs(), links.leader?.id, this.#electionWaitMs(request))
      )
        return this.#giveUp(request, wait.steadyLeader === undefined ? undefined : links.leader);
      await this.#pause();
    }
  }

  async #attempt(request: Request, guard: ResendGuard): Promise<Outcome | Setback> {
    const { links, leaderRequests, parts } = this.#node;
    const { isLeading, leader } = links;
    try {
      if (isLeading) return await leaderRequests.serve(request, "client");
      if (leader === undefined) return (await this.#offer(request, guard)) ?? "unsent";
      if (!this.#isForwarded(request, leader)) return redirect(request, leader);
      return await guard.attempt(leader.id, () => this.#forward(leader, request));
    } catch (error) {
      if (error instanceof UploadDeclined) return redirect(request, leader);
      if (isLeading ? !this.#isFinal(request, error) : this.#mayGoAgain(request, error))
        return setbackOf(error);
      if (!(error instanceof ForwardError)) throw error;
      if (error.outcome === "not-committed" || !hasEffects(parts, request)) return "lost";
      throw new VaultError("outcome_unknown", `write outcome unknown: ${error.message}`);
    }
  }

  /** A node that hears no leader may still reach one. */
  async #offer(request: Request, guard: ResendGuard): Promise<Response | undefined> {
    const { links } = this.#node;
    const member = links.guess.current();
    if (member === undefined || request.rawBody || wantsRedirect(request)) return undefined;
    if (this.#whyNoLeader !== undefined) return undefined;
    try {
      return await guard.attempt(member.id, () => this.#forward({ ...member, isGuess: true }, request));
    } catch (error) {
      if (isUnexecuted(error)) links.guess.failed(member.id);
      throw error;
    }
  }

  /** @throws ForwardError */
  #forward(leader: Leader, request: Request): Promise<Response> {
    const { links, parts, queues } = this.#node;
    // An upload cannot be resent, so it needs no ticket.
    if (request.rawBody) return links.forward(leader, request);
    if (isSnapshotRequest(request)) return this.#saveOwnSnapshot(leader, request);
    const mount = parts.paths.loginMountOf(request);
    if (mount === undefined && (!queues.delaysForwarding || isUrgent(request)))
      return queues.countForwarded(forwardTracked(this.#node, leader, request));
    const kind = mount === undefined ? "write" : "login";
    return queues.forward(kind, request, mount ?? parts.paths.mountOf(request), () => {
      // The log of a later term could never prove what a former leader did with it.
      if (links.leader?.id !== (leader.isGuess ? undefined : leader.id))
        throw new VaultError("standby", "not executed: the leader has changed while the request waited");
      return forwardTracked(this.#node, leader, request);
    });
  }

  /**
   * Serves a snapshot from a standby's own data, after the leader has authorized it with a ticket. Vault
   * redirects to the leader instead, which the Go client cannot follow (hashicorp/vault#15258).
   * @returns the archive, or the leader's error or redirect
   */
  async #saveOwnSnapshot(leader: Leader, request: Request): Promise<Response> {
    const { links, snapshots } = this.#node;
    const parameters = new Map(request.parameters).set("only_ticket", "true");
    const result = await links.forward(leader, { ...request, parameters });
    if (result.status !== 200 || result.body === undefined) return result;
    const { data } = JSON.parse(utf8Text(result.body)) as { data: { ticket: number; allow_damaged?: true } };
    return systemResponse(request, archiveResponse(await snapshots.save(data.ticket, data.allow_damaged)));
  }

  /**
   * In an outage, a long wait only fills this node with requests and keeps clients from the other nodes. The
   * node's own requests are repeated anyway, and must not delay its shutdown.
   */
  #electionWaitMs(request: Request): number {
    const { thread, links } = this.#node;
    const isOutage = thread.clock.monotonicMs() < this.#outageUntilMs || this.#whyNoLeader !== undefined;
    return isOutage || request.isFromNode || links.isStopping ? 0 : ELECTION_WAIT_MS;
  }

  /** The more requests wait, the less often each tries again, so that they do not slow down the election. */
  async #pause(): Promise<void> {
    const pauseMs = Math.min(RECHECK_MS + Math.floor(this.#pausing++ / RECHECKS_PER_MS), MAX_RECHECK_MS);
    try {
      await this.#node.thread.pause(pauseMs);
    } finally {
      this.#pausing--;
    }
  }

  #giveUp(request: Request, leader: Leader | undefined): Redirection {
    const { thread, links } = this.#node;
    if (!links.leader && !request.isFromNode)
      this.#outageUntilMs = thread.clock.monotonicMs() + ELECTION_WAIT_MS;
    const why = this.#whyNoLeader;
    if (why !== undefined) throw new VaultError("not_executed", why);
    return redirect(request, leader);
  }

  /** `undefined`: an election can still succeed. */
  get #whyNoLeader(): string | undefined {
    const { status } = this.#node.thread;
    if (status.isRepairing) return "this node is repairing its damaged state: use another node";
    if (status.isFailoverPending) return FAILOVER_PENDING;
    return rejectionFor(this.#node.data.storageType, status.get("storeFault"));
  }

  /** Otherwise its client is redirected. */
  #isForwarded(request: Request, { isRedirectOnly }: Leader): boolean {
    if (isRedirectOnly || wantsRedirect(request)) return false;
    return !request.rawBody || this.#node.parts.paths.of(request)?.rawBody?.isForwarded === true;
  }

  #mayGoAgain(request: Request, error: unknown): boolean {
    return isUnexecuted(error) || (isUnknown(error) && this.#node.parts.paths.isRepeatable(request));
  }

  /** Whether to return this node's error instead of retrying on another node. */
  #isFinal(request: Request, error: unknown): boolean {
    // An upload may have been partly read, so it cannot be served again.
    if (request.rawBody || !this.#mayGoAgain(request, error)) return true;
    if (!this.#node.links.isLeading) return false;
    // A leader that is transferring leadership rejects with `standby`; `not_executed` means that it is
    // overloaded.
    return error instanceof VaultError && error.code !== "standby";
  }
}

function isSnapshotRequest({ path, operation, wrapTtlSeconds }: Request): boolean {
  // A wrapped response would hide the ticket, so the leader rejects it.
  return operation === "read" && wrapTtlSeconds === undefined && path === `sys/${SNAPSHOT}`;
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
