// The Pipeline serves requests, and each request thread has one. `handle` resolves the namespace, routes the
// request and applies rate limits. `#handleLater` then takes these steps, as it does for sub-requests:
// 1. Identify the caller, consume a use of a limited-use token, and authorize the first attempt (attempt.ts).
// 2. Audit the request. If the state changed since step 1, a read starts a new attempt.
// 3. Run the handler, which only buffers writes, and commit them. A conflict starts a new attempt. So do
//    reads that may be inconsistent: that attempt reads from a storage snapshot.
// 4. If the handler returned an effect, make the external call and commit its outcome (effects/effects.ts).
// 5. Audit the response. If no device records it, withhold it and revoke its lease.
//
// A retry consumes no further token use and writes no further audit entry. Handlers can run several times, so
// they must have no side effects outside their transaction. An unaudited read with a synchronous handler
// skips `#handleLater` and completes without a promise (`#handleSync`).

import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Request, Ticket } from "#sdk/logical/request.ts";
import { type RequestEffect, RequestProgress } from "#sdk/logical/request-progress.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import { accepts } from "#storage/disk/disk-space.ts";
import type { AuditLog } from "../model/audit-log.ts";
import { isAuthorized, listRuleOf } from "../model/authorize.ts";
import {
  type CommitOutcome,
  type CoreResponse,
  endStream,
  type StartedEffect,
} from "../model/core-response.ts";
import type { Dispatcher, Requester, RequestRestrictions } from "../model/dispatcher.ts";
import { PAUSED_WARNING, WORK_GENERATION_KEY } from "../model/external-work.ts";
import { MustWait } from "../model/must-wait.ts";
import { withPoliciesLoaded } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import type { Route } from "../model/route.ts";
import type { RequestMeter } from "../model/services.ts";
import { type LoadedSnapshots, routeInSnapshot } from "../model/snapshot-reads.ts";
import { accessOf, withCallerToken } from "../model/tokenless-access.ts";
import type { Admission, RateLimits } from "../quotas/rate-limits.ts";
import { JOB_PREFIX } from "../state/job-record.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import type { Committed, Proposer, Try } from "../state/proposer.ts";
import { Transaction } from "../state/transaction.ts";
import { Attempt, type AttemptDependencies } from "./attempt.ts";
import { AuditTrail } from "./audit-trail.ts";
import { CleanupLogins } from "./cleanup-logins.ts";
import { HandoverGate } from "./handover-gate.ts";
import { type CallerRecorders, callerIfValid, identifyAfterUse, identifyCaller } from "./identify-caller.ts";
import { receiptOf } from "./receipt.ts";
import { routeOfRecovery } from "./recover.ts";
import { isLocked, type PlacingDependencies, resolveNamespace, withOwnToken } from "./resolve-namespace.ts";
import { tokenAgain } from "./routed-request.ts";
import { requireSpace, type SpaceForWrites } from "./space-for-writes.ts";
import { TokenCharge } from "./token-charge.ts";
import { actsOnItsOwn, isTransactional } from "./transactional-routes.ts";

interface PipelineDependencies extends AttemptDependencies, PlacingDependencies, CallerRecorders {
  audit: AuditLog;
  proposer: Proposer;
  /** Checked before each write of a client. Absent: disk space is not checked. */
  spaceForWrites?: () => SpaceForWrites;
  /** Whether an operator has paused background work. */
  isPaused?: () => boolean;
  rateLimits?: Pick<RateLimits, "admit" | "limitOf">;
  meter?: RequestMeter;
  snapshots?: LoadedSnapshots | undefined;
}

interface PendingRequest {
  readonly request: Request;
  /** Replaced after a wait for the caller's policies or token use, and once a loaded snapshot is open. */
  route: Route | undefined;
  principal: Principal | undefined;
  readonly progress: RequestProgress;
  /** Set once the request has consumed a use of its token. */
  charge?: TokenCharge;
  /** An existence check that is still running. */
  checked?: { readonly attempt: Attempt; readonly exists: Promise<boolean> };
  /** Set if the request is already rejected, because of a rate limit or its body. It is still audited. */
  readonly rejection: VaultError | undefined;
  readonly dispatcher: Dispatcher;
  readonly requester?: Requester | undefined;
  readonly restrictions?: RequestRestrictions | undefined;
  readonly ticket?: Ticket | undefined;
}

export class Pipeline {
  readonly handover = new HandoverGate();
  readonly #dependencies: PipelineDependencies;
  readonly #dispatcher: Dispatcher;
  readonly #cleanupLogins: CleanupLogins;

  constructor(dependencies: PipelineDependencies) {
    this.#dependencies = dependencies;
    const { cache, tokens, logTimeMs, findRoute, leases } = dependencies;
    this.#dispatcher = {
      dispatch: async (request, requester, restrictions, parent) => {
        dependencies.requireUnlocked?.(request.namespacePath ?? "");
        return await this.dispatch(request, requester, restrictions, new RequestProgress(parent));
      },
      check(request, principal) {
        if (isLocked(dependencies, request)) return false;
        const route = findRoute(request.namespace, request.path);
        return isAuthorized({ request, route, principal, operation: request.operation });
      },
      listRule(request, principal) {
        const route = findRoute(request.namespace, request.path);
        return listRuleOf({ request, route, principal, operation: request.operation });
      },
      identify(presented) {
        // The handler may have used the token already, which changes it.
        cache.refresh();
        return tokens.identify(presented, logTimeMs());
      },
      identifyAgain: (principal, presented) => tokenAgain(dependencies, principal, presented),
      identifyCredential: (credential, at) => tokens.identifyCredential(credential, at, logTimeMs()),
      delegations: tokens.delegations,
      isLive: (namespace, leaseId) => leases.isLive(namespace, leaseId, tokens),
      hasNamespace: (path) => cache.read(namespaceRecord, namespaceKey(path)).value !== undefined,
      findRoute,
    };
    this.#cleanupLogins = new CleanupLogins(this.#dispatcher);
  }

  /** Serves a request whose namespace is resolved: see `Dispatcher`. @throws VaultError */
  dispatch(
    request: Request,
    requester: Requester | undefined,
    restrictions?: RequestRestrictions,
    progress = new RequestProgress(),
  ): Promise<CoreResponse> {
    const route = this.#dependencies.findRoute(request.namespace, request.path);
    const pending = this.#pending(request, route, { progress });
    return this.#handleLater({ ...pending, principal: requester?.principal, requester, restrictions });
  }

  findRoute(namespace: string, path: string): Route | undefined {
    return this.#dependencies.findRoute(namespace, path);
  }

  #pending(
    request: Request,
    route: Route | undefined,
    given: Partial<Pick<PendingRequest, "rejection" | "ticket" | "progress">> = {},
  ): PendingRequest {
    const { rejection, ticket, progress = new RequestProgress() } = given;
    return {
      request,
      route,
      principal: undefined,
      rejection,
      dispatcher: this.#dispatcher,
      ticket,
      progress,
    };
  }

  /** Counts a request toward its rate limit ahead of `handle`, which takes the result. @throws VaultError */
  admit(incoming: Request): Admission | undefined {
    const { findRoute, rateLimits } = this.#dependencies;
    const request = this.place(incoming);
    return rateLimits?.admit(request, findRoute(request.namespace, request.path));
  }

  handle(
    incoming: Request,
    progress = new RequestProgress(),
    counted?: Admission,
  ): MaybePromise<CoreResponse> {
    const { isSealed, cache, findRoute, rateLimits, meter } = this.#dependencies;
    if (isSealed()) return this.respondSealed(incoming);
    requireAwaited(incoming);
    cache.refresh();
    const located = resolveNamespace(this.#dependencies, incoming);
    const route = findRoute(located.namespace, located.path);
    const request = withCallerToken(located, route);
    const { ticket } = incoming;
    // The standby has another mount table, or runs another release.
    if (ticket && !isTransactional(route, request))
      return this.#recordStart(ticket).then(() =>
        this.handle({ ...incoming, ticket: undefined }, progress, counted),
      );
    // A resumed request has been counted.
    const admission = counted ?? (incoming.consumedUse ? undefined : rateLimits?.admit(request, route));
    if (admission?.rejection && !admission.isAudited) throw admission.rejection;
    const pending = this.#pending(request, route, { rejection: admission?.rejection, ticket, progress });
    const result = meter ? meter.measure(pending, this.#handleSync) : this.#handleSync(pending);
    return admission ? withHeaders(result, admission.headers) : result;
  }

  /** Commits a receipt without a response, after which the standby never resends the request. */
  async #recordStart(ticket: Ticket): Promise<void> {
    const { store, barrier, logTimeMs, proposer } = this.#dependencies;
    const transaction = new Transaction({ store, barrier, nowMs: logTimeMs() });
    transaction.receipt = receiptOf(ticket);
    const attempt = { transaction, result: undefined };
    await proposer.commitTries(attempt, async () => attempt);
  }

  /** Audits a request that a lost leader has committed, whose log may be lost too. @throws VaultError */
  async auditCommitted(incoming: Request, result: CoreResponse): Promise<void> {
    const { audit, findRoute, isSealed } = this.#dependencies;
    if (isSealed()) throw new VaultError("sealed", "Vault is sealed");
    const request = this.place(incoming);
    if (audit.lacksLeaderDevices) throw new VaultError("audit_failed", "this node lacks an audit device");
    const pending = this.#pending(request, findRoute(request.namespace, request.path));
    pending.principal = await callerIfValid(this.#dependencies, pending);
    const trail = this.#trailOf(pending);
    await trail?.request(result.operation as Operation);
    await trail?.respond(result);
  }

  /**
   * Serves a read on a standby whose state is as new as the leader's. @returns undefined if the leader must
   * serve it: it would write, consume a token use, count toward a rate limit, or be rejected here. A stale
   * read has no leader to go to, so this node counts it toward its rate limit, and audits a denial.
   * @throws VaultError
   */
  async readAsFollower(incoming: Request): Promise<CoreResponse | undefined> {
    const { isSealed, cache, findRoute, meter, locate, rateLimits } = this.#dependencies;
    if (isSealed()) return undefined;
    cache.refresh();
    const located = locate(incoming);
    // The leader may know a namespace that this node does not.
    if (!located) return undefined;
    const request = withOwnToken(this.#dependencies, located);
    const pending = this.#pending(request, findRoute(request.namespace, request.path));
    if (!this.#suitsFollower(pending)) return undefined;
    const admission =
      request.staleSeconds === undefined ? undefined : rateLimits?.admit(request, pending.route);
    if (admission?.rejection && !admission.isAudited) throw admission.rejection;
    if (admission?.rejection) return this.#handleLater({ ...pending, rejection: admission.rejection });
    const attempt = await this.#authorizeRead(pending);
    if (!attempt) return undefined;
    const serve = (): MaybePromise<CoreResponse> =>
      (this.#isAudited(pending) ? undefined : attempt.runSync()) ?? this.#handleLater(pending, attempt);
    const result = meter ? meter.measure(pending, serve) : serve();
    return admission ? withHeaders(result, admission.headers) : result;
  }

  #suitsFollower({ request, route }: PendingRequest): boolean {
    const { audit, rateLimits } = this.#dependencies;
    if (audit.lacksLeaderDevices || route?.match?.path.runsOn !== "any") return false;
    return request.staleSeconds !== undefined || !rateLimits?.limitOf(request, route);
  }

  async #authorizeRead(pending: PendingRequest): Promise<Attempt | undefined> {
    try {
      const found = identifyCaller(this.#dependencies, pending);
      const principal = typeof found === "function" ? await found() : found;
      if (typeof found === "function" && !this.#suitsFollower(pending)) return undefined;
      if (principal && principal.entry.usesLeft !== 0) return undefined;
      pending.principal = principal;
      const attempt = await new Attempt(this.#dependencies, pending).authorize();
      return attempt.onlyReads ? attempt : undefined;
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      if (pending.request.staleSeconds !== undefined) await this.#trailOf(pending)?.rejection(error);
      return undefined;
    }
  }

  /** Resolves the request's namespace. @throws VaultError if there is no such namespace */
  place(incoming: Request): Request {
    this.#dependencies.cache.refresh();
    return resolveNamespace(this.#dependencies, incoming);
  }

  /** Audits a request that is rejected before its body is read. @throws VaultError, always */
  async reject(incoming: Request, rejection: VaultError): Promise<never> {
    const request = this.place(incoming);
    const route = this.#dependencies.findRoute(request.namespace, request.path);
    await this.#handleLater(this.#pending(request, route, { rejection }));
    throw rejection;
  }

  readonly #handleSync = (pending: PendingRequest): MaybePromise<CoreResponse> => {
    const attempt = this.#authorizeSync(pending);
    return attempt?.runSync() ?? this.#handleLater(pending, attempt);
  };

  /** `undefined`: an audit entry or a use of the token must be written, or large policies loaded, first. */
  #authorizeSync(pending: PendingRequest): Attempt | undefined {
    if (pending.rejection || this.#isAudited(pending) || concernsSnapshot(pending.request)) return undefined;
    if (pending.request.consumedUse) return undefined;
    const principal = identifyCaller(this.#dependencies, pending);
    if (typeof principal === "function" || (principal && principal.entry.usesLeft !== 0)) return undefined;
    pending.principal = principal;
    const attempt = new Attempt(this.#dependencies, pending);
    const exists = attempt.exists();
    if (isPromise(exists)) {
      pending.checked = { attempt, exists };
      return undefined;
    }
    attempt.authorizeRequest(exists);
    return attempt;
  }

  /** @param decided the first attempt, if it is already authorized */
  async #handleLater(pending: PendingRequest, decided?: Attempt): Promise<CoreResponse> {
    const { progress } = pending;
    // Work that started unaudited must be awaited at once: an unhandled rejection stops the node.
    let trail = decided?.hasStarted || pending.checked ? undefined : this.#trailOf(pending);
    let result: CoreResponse | undefined;
    try {
      let attempt =
        decided ??
        (await this.#authorizeRequest(pending).finally(() => {
          // The first audit device may have been enabled while the request waited.
          if (!this.#dependencies.isSealed()) trail ??= this.#trailOf(pending);
        }));
      await trail?.request(attempt.operation);
      // No commit checks a read, which must not return what was written after its caller lost access.
      if (attempt.onlyReads && !attempt.hasStarted && attempt.isOutdated)
        attempt = await onCurrentState(attempt);
      result = await this.#perform(attempt);
      if (actsOnItsOwn(pending.route, pending.request)) progress.record("own-action");
      // Auditing must not abandon a response that had an effect.
      result.hasEffect = progress.hasEffect;
      await this.#recordResponse(pending, result, trail);
      this.#noteLogin(result, pending.request);
    } catch (error) {
      progress.recordError(error);
      if (result) await this.#withhold(result, pending.request);
      const auditError = result ? undefined : await trail?.rejection(error).catch((cause: unknown) => cause);
      const interruption = pending.charge?.interruption(auditError ?? error);
      if (!interruption) await pending.charge?.finish(undefined);
      throw interruption ?? progress.failure(auditError ?? error);
    }
    if (pending.charge) await pending.charge.finish(result);
    result.hasEffect = progress.hasEffect;
    return result;
  }

  #trailOf(pending: PendingRequest): AuditTrail | undefined {
    return this.#isAudited(pending) ? new AuditTrail(this.#dependencies.audit, pending) : undefined;
  }

  /** At login and renewal, since later reads may be served by standbys, which do not count clients. */
  #noteLogin({ auth }: CoreResponse, { namespace }: Request): void {
    // Without a token, the login still awaits MFA validation.
    if (auth?.clientToken)
      this.#dependencies.clients?.note({ entityId: auth.entityId, policies: auth.tokenPolicies, namespace });
  }

  async #authorizeRequest(pending: PendingRequest): Promise<Attempt> {
    if (pending.rejection) {
      pending.principal = await callerIfValid(this.#dependencies, pending);
      throw pending.rejection;
    }
    if (pending.checked) {
      const { attempt, exists } = pending.checked;
      attempt.authorizeRequest(await exists);
      return attempt;
    }
    const { request } = pending;
    const { snapshots } = this.#dependencies;
    if (request.consumedUse) {
      await this.#charge(pending, TokenCharge.resume(this.#dependencies, pending, request.consumedUse));
    } else if (!pending.requester) {
      const found = identifyCaller(this.#dependencies, pending);
      const principal = typeof found === "function" ? await found() : found;
      if (principal && principal.entry.usesLeft !== 0 && accessOf(pending.route, request) !== "none")
        await this.#charge(pending, TokenCharge.commit(this.#dependencies, pending, principal));
      else pending.principal ??= principal;
    }
    if (concernsSnapshot(request))
      pending.route = await (request.operation === "recover" ? routeOfRecovery : routeInSnapshot)(
        snapshots,
        pending,
      );
    return await new Attempt(this.#dependencies, pending).authorize();
  }

  async #charge(pending: PendingRequest, charging: Promise<TokenCharge>): Promise<void> {
    pending.charge = await charging;
    pending.principal = pending.charge.principal;
    pending.principal = await identifyAfterUse(this.#dependencies, pending, pending.principal);
  }

  /** Runs the handler and commits its writes, then performs its effect or its `afterCommit` work. */
  async #perform(attempt: Attempt): Promise<CoreResponse> {
    const { login } = attempt;
    let result: CoreResponse;
    try {
      result = await (login ? login.around(() => this.#runAndCommit(attempt)) : this.#runInTurn(attempt));
      if (result.begun) return await this.#performEffect(attempt, result.begun);
    } finally {
      this.handover.leave(attempt);
    }
    const { transaction } = attempt;
    let hasQueuedWork = transaction.hasWritten(WORK_GENERATION_KEY);
    if (result.afterCommit) {
      hasQueuedWork ||= transaction.writtenKeys.some((key) => key.startsWith(JOB_PREFIX));
      const response = await result.afterCommit();
      const warnings = [...result.warnings, ...(response?.warnings ?? [])];
      result = { ...result, response, warnings, afterCommit: undefined };
    }
    if (!hasQueuedWork || !this.#dependencies.isPaused?.()) return result;
    return { ...result, response: result.response ?? {}, warnings: [...result.warnings, PAUSED_WARNING] };
  }

  /** Only success is recorded: a failed effect knows whether it was undone, and chooses its error by that. */
  async #performEffect(attempt: Attempt, begun: StartedEffect): Promise<CoreResponse> {
    let effect: RequestEffect = "external-call";
    const result = await begun.perform(async (commitOutcome) => {
      const { result, version } = await this.#commitOutcome(attempt, commitOutcome);
      if (version !== undefined) effect = "commit";
      return result;
    });
    if (result.newLease?.rejection) {
      await this.#withhold(result, attempt.request);
      throw result.newLease.rejection;
    }
    attempt.progress?.record(effect);
    return result;
  }

  /** Runs the handler again after a concurrent change of the same password, or once there is memory. */
  async #runInTurn(first: Attempt): Promise<CoreResponse> {
    for (let attempt = first; ;) {
      try {
        return await this.#runAndCommit(attempt);
      } catch (error) {
        if (!(error instanceof MustWait)) throw error;
        await error.finished();
        attempt = await attempt.retry().authorize();
      }
    }
  }

  async #runAndCommit(first: Attempt): Promise<CoreResponse> {
    const { run: attempt, result } = await first.runConsistently();
    if (result.begun) await this.handover.enter(attempt);
    const { proposer, spaceForWrites } = this.#dependencies;
    const space = attempt.transaction.hasWrites ? spaceForWrites?.() : undefined;
    if (space && !accepts(space.level, attempt.writeKindOf(result)))
      await this.#requireExempt(space, attempt, result);
    const proposed = attempt.toCommit(result);
    if (!attempt.transaction.hasWrites) return result;
    const committed = await commitAttempt(proposer, attempt, proposed);
    if (committed.version !== undefined && !committed.result.begun) attempt.progress?.record("commit");
    return committed.result;
  }

  /** @throws VaultError disk_full, except for the login of an administrator */
  async #requireExempt(space: SpaceForWrites, attempt: Attempt, result: CoreResponse): Promise<void> {
    const { request, transaction } = attempt;
    const { auth } = result;
    const mayBeExempt = auth !== undefined && accepts(space.level, "cleanup");
    if (mayBeExempt && (await this.#cleanupLogins.admit(request, auth, transaction.nowMs))) return;
    requireSpace(space, attempt.writeKindOf(result));
  }

  /** Authorizes the request again, and commits the outcome of its external call. */
  async #commitOutcome(begun: Attempt, commitOutcome: CommitOutcome): Promise<Committed<CoreResponse>> {
    const { run: attempt, result } = await begun.retryCommitOutcome(commitOutcome).runConsistently();
    return attempt.transaction.hasWrites
      ? commitAttempt(this.#dependencies.proposer, attempt, attempt.toCommit(result))
      : { result, version: undefined };
  }

  /** No response is sent before an audit device has recorded it. */
  async #recordResponse(
    pending: PendingRequest,
    result: CoreResponse,
    trail: AuditTrail | undefined,
  ): Promise<void> {
    const { audit, cache, isSealed } = this.#dependencies;
    const path = pending.route?.match?.path;
    // Sealing has closed the audit devices. The request is recorded, and its response is empty.
    if (path?.seals && isSealed()) return;
    if (trail) await trail.respond(result);
    if (trail || !path?.enablesAudit) return;
    // The request that enables the first audit device is itself audited.
    cache.refresh();
    if (audit.isEnabled) await new AuditTrail(audit, pending).respond(result);
  }

  /** The client does not get the response, so its lease is revoked. */
  async #withhold(result: CoreResponse, { namespace }: Request): Promise<void> {
    const { leases, logger } = this.#dependencies;
    const { newLease } = result;
    endStream(result);
    if (!newLease) return;
    await leases.abandon(namespace, newLease.id).catch((error: unknown) => {
      logger.warn("cannot revoke the lease of a response that was not sent: it will expire", {
        lease: newLease.id,
        error: String(error),
      });
    });
  }

  /**
   * Paths that a sealed node serves to callers without a token are never audited, as in Vault. So health
   * checks work while all devices are blocked, and no log contains unseal keys.
   */
  #isAudited({ route, request }: PendingRequest): boolean {
    if (!this.#dependencies.audit.isEnabled) return false;
    return route?.match?.path.whenSealed !== "serve" || accessOf(route, request) !== "none";
  }

  /** While sealed, no token is checked and nothing is audited: only paths that need neither are served. */
  async respondSealed(request: Request): Promise<CoreResponse> {
    requireAwaited(request);
    const route = this.#dependencies.findNodeRoute(request.path);
    if (route?.match?.path.whenSealed !== "serve") throw new VaultError("sealed", "Vault is sealed");
    const attempt = new Attempt(this.#dependencies, { request, route, principal: undefined });
    return this.#perform(await attempt.authorize());
  }
}

/** @throws VaultError if the caller may no longer make the request */
async function onCurrentState(outdated: Attempt): Promise<Attempt> {
  const attempt = await withPoliciesLoaded(() => outdated.retry());
  return await attempt.authorize();
}

async function withHeaders(
  responding: MaybePromise<CoreResponse>,
  headers: Readonly<Record<string, string>>,
): Promise<CoreResponse> {
  return { ...(await responding), headers };
}

/**
 * Commits the writes of a request. After a conflict, authorization and the handler run again.
 * @returns the response of the attempt that was committed @throws VaultError
 */
function commitAttempt(
  proposer: Proposer,
  first: Attempt,
  proposed: Try<CoreResponse>,
): Promise<Committed<CoreResponse>> {
  const { request } = first;
  requireAwaited(request);
  let attempt = first;
  const again = async (): Promise<Try<CoreResponse>> => {
    const { run, result } = await attempt.retry().runConsistently();
    attempt = run;
    requireAwaited(request);
    return attempt.toCommit(result);
  };
  return proposer.commitTries(proposed, again);
}
