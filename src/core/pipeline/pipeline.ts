// The core's part of a request: `handle` finds the path, `#handleLater` does the rest. Handlers only collect
// writes. After a conflict the decision and the handler run again.
import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import { concernsSnapshot } from "#sdk/logical/snapshot-requests.ts";
import { type Answer, endStream, type SettleEffect } from "../model/answer.ts";
import type { AuditLog } from "../model/audit-log.ts";
import { isAuthorized } from "../model/authorize.ts";
import { ChangeUnderWay } from "../model/change-under-way.ts";
import type { Dispatcher, Guards, Requester } from "../model/dispatcher.ts";
import type { Principal } from "../model/principal.ts";
import type { Route } from "../model/route.ts";
import type { RequestMeter } from "../model/services.ts";
import { type LoadedSnapshots, routeInSnapshot } from "../model/snapshot-reads.ts";
import { accessOf, withCallerToken } from "../model/tokenless-access.ts";
import type { RateLimits } from "../quotas/rate-limits.ts";
import { isCoreMount } from "../state/mount-entry.ts";
import type { Proposer } from "../state/proposer.ts";
import { Attempt, type AttemptDependencies } from "./attempt.ts";
import { AuditTrail } from "./audit-trail.ts";
import { commitAttempt } from "./commit-attempt.ts";
import { type CallerRecorders, callerIfValid, identifyCaller } from "./identify-caller.ts";
import { isLocked, type PlacingDependencies, placedRequest, withOwnToken } from "./placed-request.ts";
import { routeOfRecovery } from "./recover.ts";
import { tokenAgain } from "./routed-request.ts";
import { requireSpace, type SpaceForWrites } from "./space-for-writes.ts";

interface PipelineDependencies extends AttemptDependencies, PlacingDependencies, CallerRecorders {
  audit: AuditLog;
  proposer: Proposer;
  /** Checked before each write of a client. Absent: disk space is not checked. */
  spaceForWrites?: () => SpaceForWrites;
  /** Absent: no rate limits. */
  rateLimits?: Pick<RateLimits, "admit" | "limitOf">;
  /** Absent: no metrics. */
  meter?: RequestMeter;
  /** Absent: no snapshot can be loaded. */
  snapshots?: LoadedSnapshots | undefined;
}

const NOT_EXECUTED: ReadonlySet<ErrorCode> = new Set([
  "not_executed",
  "namespace_locked",
  "standby",
  "no_leader",
  "sealed",
]);

/** A request that is being served. */
interface PendingRequest {
  readonly request: Request;
  /** For a request to a loaded snapshot, it is replaced once the snapshot is open. */
  route: Route | undefined;
  /** Set once the caller is identified. */
  principal: Principal | undefined;
  /** A use of the token has been committed for this request. */
  isCharged?: true;
  /** An existence check that is still running. */
  checked?: { readonly attempt: Attempt; readonly exists: Promise<boolean> };
  /** Set if the request is already refused, because of a rate limit or its body. It is still audited. */
  readonly refusal: VaultError | undefined;
  readonly dispatcher: Dispatcher;
  readonly requester?: Requester | undefined;
  readonly guards?: Guards | undefined;
}

export class Pipeline {
  readonly #dependencies: PipelineDependencies;
  readonly #dispatcher: Dispatcher;

  constructor(dependencies: PipelineDependencies) {
    this.#dependencies = dependencies;
    const { cache, tokens, logTimeMs, findRoute, leases } = dependencies;
    this.#dispatcher = {
      dispatch: async (request, requester, guards) => {
        dependencies.requireUnlocked?.(request.namespacePath ?? "");
        return await this.dispatch(request, requester, guards);
      },
      check(request, principal) {
        if (isLocked(dependencies, request)) return false;
        const route = findRoute(request.namespace, request.path);
        return isAuthorized({ request, route, principal, operation: request.operation });
      },
      identify(presented) {
        // The handler may have used the token already, which changes it.
        cache.refresh();
        return tokens.identify(presented, logTimeMs());
      },
      identifyAgain: (principal, presented) => tokenAgain(dependencies, principal, presented),
      identifyGrantee: (grantee, at) => tokens.identifyGrantee(grantee, at, logTimeMs()),
      delegations: tokens.delegations,
      isLive: (namespace, leaseId) => leases.isLive(namespace, leaseId),
      findRoute,
    };
  }

  /** Serves a request whose namespace is resolved: see `Dispatcher`. @throws VaultError */
  dispatch(request: Request, requester: Requester | undefined, guards?: Guards): Promise<Answer> {
    const route = this.#dependencies.findRoute(request.namespace, request.path);
    const pending = this.#pending(request, route);
    return this.#handleLater({ ...pending, principal: requester?.principal, requester, guards });
  }

  #pending(request: Request, route: Route | undefined, refusal?: VaultError): PendingRequest {
    return { request, route, principal: undefined, refusal, dispatcher: this.#dispatcher };
  }

  handle(asked: Request): MaybePromise<Answer> {
    const { isSealed, cache, findRoute, rateLimits, meter } = this.#dependencies;
    if (isSealed()) return this.answerSealed(asked);
    requireAwaited(asked);
    cache.refresh();
    const located = placedRequest(this.#dependencies, asked);
    const route = findRoute(located.namespace, located.path);
    const request = withCallerToken(located, route);
    const admission = rateLimits?.admit(request, route);
    if (admission?.refusal && !admission.isAudited) throw admission.refusal;
    const pending = this.#pending(request, route, admission?.refusal);
    const answer = meter ? meter.measure(pending, this.#handleAtOnce) : this.#handleAtOnce(pending);
    return admission ? withHeaders(answer, admission.headers) : answer;
  }

  /**
   * Serves a read on a standby whose state is as new as the leader's. @returns undefined: the leader must
   * serve it, since it would write, use up its token, count towards a rate limit, or be refused here. @throws
   * VaultError
   */
  async readAsFollower(asked: Request): Promise<Answer | undefined> {
    const { isSealed, cache, findRoute, rateLimits, meter, locate } = this.#dependencies;
    if (isSealed()) return undefined;
    cache.refresh();
    if (this.#dependencies.audit.lacksLeaderDevices) return undefined;
    const located = locate(asked);
    // The leader may know a namespace that this node does not.
    if (!located) return undefined;
    const request = withOwnToken(this.#dependencies, located);
    const route = findRoute(request.namespace, request.path);
    if (route?.match?.path.runsOn !== "any" || rateLimits?.limitOf(request, route)) return undefined;
    const pending = this.#pending(request, route);
    const attempt = await this.#decideReading(pending);
    if (!attempt) return undefined;
    const serve = (): MaybePromise<Answer> =>
      (this.#isAudited(pending) ? undefined : attempt.runAtOnce()) ?? this.#handleLater(pending, attempt);
    return meter ? meter.measure(pending, serve) : serve();
  }

  async #decideReading(pending: PendingRequest): Promise<Attempt | undefined> {
    try {
      const found = identifyCaller(this.#dependencies, pending);
      const principal = typeof found === "function" ? await found() : found;
      if (principal && principal.entry.usesLeft !== 0) return undefined;
      pending.principal = principal;
      const attempt = new Attempt(this.#dependencies, pending);
      attempt.decide(await attempt.exists());
      return attempt.onlyReads ? attempt : undefined;
    } catch (error) {
      if (error instanceof VaultError) return undefined;
      throw error;
    }
  }

  /** The request as its namespace sees it. @throws VaultError if there is no such namespace */
  place(asked: Request): Request {
    this.#dependencies.cache.refresh();
    return placedRequest(this.#dependencies, asked);
  }

  /** Records a request that is refused before its body is read. @throws VaultError, always */
  async refuse(asked: Request, refusal: VaultError): Promise<never> {
    const request = this.place(asked);
    const route = this.#dependencies.findRoute(request.namespace, request.path);
    await this.#handleLater(this.#pending(request, route, refusal));
    throw refusal;
  }

  /** Most reads find their values in memory, and need no promise. All others take the steps below. */
  readonly #handleAtOnce = (pending: PendingRequest): MaybePromise<Answer> => {
    const attempt = this.#decideAtOnce(pending);
    return attempt?.runAtOnce() ?? this.#handleLater(pending, attempt);
  };

  /** `undefined`: an audit entry or a use of the token must be written, or large policies loaded, first. */
  #decideAtOnce(pending: PendingRequest): Attempt | undefined {
    if (pending.refusal || this.#isAudited(pending) || concernsSnapshot(pending.request)) return undefined;
    const principal = identifyCaller(this.#dependencies, pending);
    if (typeof principal === "function" || (principal && principal.entry.usesLeft !== 0)) return undefined;
    pending.principal = principal;
    const attempt = new Attempt(this.#dependencies, pending);
    const exists = attempt.exists();
    if (isPromise(exists)) {
      pending.checked = { attempt, exists };
      return undefined;
    }
    attempt.decide(exists);
    return attempt;
  }

  /** @param decided set if the request could already be decided */
  async #handleLater(pending: PendingRequest, decided?: Attempt): Promise<Answer> {
    const { audit, tokens } = this.#dependencies;
    const trail = this.#isAudited(pending) ? new AuditTrail(audit, pending) : undefined;
    let answer: Answer | undefined;
    try {
      const attempt = decided ?? (await this.#decide(pending));
      await trail?.request(attempt.operation);
      answer = await this.#perform(attempt);
      await this.#recordAnswer(pending, answer, trail);
      this.#noteLogin(answer, pending.request);
      return answer;
    } catch (error) {
      if (answer) await this.#withhold(answer, pending.request);
      else await trail?.refusal(error);
      throw pending.isCharged ? afterChargedUse(error) : error;
    } finally {
      // After its last use a token is revoked, whatever the outcome of the request.
      if (pending.isCharged && pending.principal?.entry.isLastUse) await tokens.retire(pending.principal);
    }
  }

  /** At login and renewal, since later reads may be served by standbys, which do not count clients. */
  #noteLogin({ auth }: Answer, { namespace }: Request): void {
    // Without a token, the login still waits for its second factor.
    if (auth?.clientToken)
      this.#dependencies.clients?.note({ entityId: auth.entityId, policies: auth.tokenPolicies, namespace });
  }

  /** Identifies the caller, takes a use of a token whose uses are limited, and decides. */
  async #decide(pending: PendingRequest): Promise<Attempt> {
    if (pending.refusal) {
      pending.principal = await callerIfValid(this.#dependencies, pending);
      throw pending.refusal;
    }
    if (pending.checked) {
      const { attempt, exists } = pending.checked;
      attempt.decide(await exists);
      return attempt;
    }
    const { request, route } = pending;
    const { tokens, snapshots } = this.#dependencies;
    const found = pending.requester ? undefined : identifyCaller(this.#dependencies, pending);
    const principal = typeof found === "function" ? await found() : found;
    if (principal && principal.entry.usesLeft !== 0 && accessOf(route, request) !== "none") {
      pending.principal = await tokens.spendUse(principal);
      pending.isCharged = true;
    } else pending.principal ??= principal;
    if (concernsSnapshot(request))
      pending.route = await (request.operation === "recover" ? routeOfRecovery : routeInSnapshot)(
        snapshots,
        pending,
      );
    const attempt = new Attempt(this.#dependencies, pending);
    attempt.decide(await attempt.exists());
    return attempt;
  }

  /** Runs the handler and commits its writes. Then follow changes on other servers, and work to wait for. */
  async #perform(attempt: Attempt): Promise<Answer> {
    const { login } = attempt;
    const answer = await (login ? login.around(() => this.#runAndCommit(attempt)) : this.#runInTurn(attempt));
    if (answer.begun) return answer.begun.perform((settle) => this.#settle(attempt, settle));
    if (!answer.afterCommit) return answer;
    const reply = await answer.afterCommit();
    const warnings = [...answer.warnings, ...(reply?.warnings ?? [])];
    return { ...answer, reply, warnings, afterCommit: undefined };
  }

  /** Runs the handler again after a change that is in its way. */
  async #runInTurn(first: Attempt): Promise<Answer> {
    for (let attempt = first; ; ) {
      try {
        return await this.#runAndCommit(attempt);
      } catch (error) {
        if (!(error instanceof ChangeUnderWay)) throw error;
        await error.ended();
        attempt = attempt.retry();
        attempt.decide(await attempt.exists());
      }
    }
  }

  async #runAndCommit(attempt: Attempt): Promise<Answer> {
    let answer: Answer | undefined;
    try {
      answer = await attempt.run();
    } catch (error) {
      if (!attempt.mayBeInconsistent) throw error;
    }
    if (answer && attempt.transaction.hasWrites) return this.#commit(attempt, answer);
    return answer && !attempt.mayBeInconsistent ? answer : this.#runOnSnapshot(attempt);
  }

  /** All reads must see one applied state. If it changed in between, the request runs on a snapshot. */
  async #runOnSnapshot(inconsistent: Attempt): Promise<Answer> {
    await using snapshot = this.#dependencies.store.snapshot();
    const attempt = inconsistent.retry(snapshot);
    const answer = await attempt.answer();
    return attempt.transaction.hasWrites ? this.#commit(attempt, answer) : answer;
  }

  #commit(attempt: Attempt, answer: Answer): Promise<Answer> {
    const { proposer, spaceForWrites } = this.#dependencies;
    if (spaceForWrites) requireSpace(spaceForWrites(), attempt.isServedWhenFull);
    return commitAttempt(proposer, attempt, answer);
  }

  /** Decides the request again, and commits the outcome of its act on another server. */
  async #settle(begun: Attempt, settle: SettleEffect): Promise<Answer> {
    const attempt = begun.retryToSettle(settle);
    const answer = await attempt.answer();
    return attempt.transaction.hasWrites
      ? commitAttempt(this.#dependencies.proposer, attempt, answer)
      : answer;
  }

  /** No response is sent before an audit device has recorded it. */
  async #recordAnswer(pending: PendingRequest, answer: Answer, trail: AuditTrail | undefined): Promise<void> {
    const { audit, cache, isSealed } = this.#dependencies;
    const path = pending.route?.match?.path;
    // Sealing has closed the audit devices. The request is recorded, and its answer is empty.
    if (path?.seals && isSealed()) return;
    if (trail) await trail.answer(answer);
    if (trail || !path?.enablesAudit) return;
    // The request that enables the first audit device is itself audited.
    cache.refresh();
    if (audit.isEnabled) await new AuditTrail(audit, pending).answer(answer);
  }

  /** No audit device has recorded the response, so the client does not get it, and its lease is revoked. */
  async #withhold(answer: Answer, { namespace }: Request): Promise<void> {
    const { leases, logger } = this.#dependencies;
    const { newLease } = answer;
    endStream(answer);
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
  async answerSealed(request: Request): Promise<Answer> {
    requireAwaited(request);
    const route = this.#dependencies.findNodeRoute(request.path);
    if (route?.match?.path.whenSealed !== "serve") throw new VaultError("sealed", "Vault is sealed");
    const attempt = new Attempt(this.#dependencies, { request, route, principal: undefined });
    attempt.decide(await attempt.exists());
    return this.#perform(attempt);
  }

  /**
   * Runs an engine's request without its writes, to compile the code and fill the caches. Never logins or the
   * core's own paths, which have other effects. @throws VaultError
   */
  async warmUp(asked: Request): Promise<void> {
    const { findRoute, tokens, logTimeMs, proposer } = this.#dependencies;
    const request = this.place(asked);
    const route = findRoute(request.namespace, request.path);
    const { kind, type, plugin } = route?.mount.entry ?? {};
    // Plugins run only on the leader, and must see each request once.
    if (kind !== "secret" || type === undefined || isCoreMount(kind, type) || plugin) return;
    const principal = tokens.identify(request, logTimeMs());
    const attempt = new Attempt(this.#dependencies, { request, route, principal });
    await attempt.answer();
    if (attempt.transaction.hasWrites) proposer.warmUp(attempt.transaction);
  }
}

async function withHeaders(
  answering: MaybePromise<Answer>,
  headers: Readonly<Record<string, string>>,
): Promise<Answer> {
  return { ...(await answering), headers };
}

/** "Not executed" would make the request be sent again, but the token's use is gone. */
function afterChargedUse(error: unknown): unknown {
  if (!(error instanceof VaultError) || !NOT_EXECUTED.has(error.code)) return error;
  const reason = `the request was not completed, but it has consumed one use of the token: ${error.message}`;
  return new VaultError("outcome_unknown", reason);
}
