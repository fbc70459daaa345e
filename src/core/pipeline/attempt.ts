// An Attempt is one run of a request against one state of storage. It owns a transaction, the authorization
// decision and the handler's result. It never commits or audits: pipeline.ts does both.
//
// An attempt is used once, in this order. `exists` runs the path's existence check, which tells a create from
// an update. `authorizeRequest` checks the ACL and parses the fields; `authorize` does both steps.
// `runConsistently` calls the handler, then adds the login token, lease and response wrapping to the same
// transaction. `runSync` is its fast path: if that returns nothing, it takes over the started handler.
//
// A request gets a new attempt after a write conflict, after inconsistent reads, and after waiting for a
// password change (`retry`). It also gets one after an external call (`retryCommitOutcome`): that attempt and
// its retries run a `CommitOutcome` instead of the handler, so a conflict does not repeat the call.
//
// Two invariants make retries safe:
// - A new attempt routes the request and identifies the caller again, and must be authorized again. It
//   inherits only what `PreviousAttempt` lists, so a retry cannot skip a check.
// - If the transaction has writes, it also requires the mount, token and policies to be unchanged. A
//   revocation between authorization and commit is therefore an ordinary conflict.

import type { Barrier } from "#core/barrier/barrier.ts";
import { AWAITS_APPROVAL } from "#lib/base/awaits-approval.ts";
import type { Logger } from "#lib/base/logger.ts";
import { andThen, isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { deniedByPolicy } from "#lib/base/permission-denied.ts";
import { noteThreadProgress } from "#lib/base/thread-progress.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { runForCaller } from "#lib/queues/current-caller.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { isListOperation, isReadOperation, type Operation } from "#sdk/logical/operation.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { WriteKind } from "#storage/disk/disk-space.ts";
import type { KvReader, KvStore } from "#storage/kv-store.ts";
import type { ListRule } from "../model/acl.ts";
import { actingPrincipal, authorize, listRuleOf } from "../model/authorize.ts";
import type { CommitOutcome, CoreResponse, GrantedLease } from "../model/core-response.ts";
import { withoutDeniedDetails } from "../model/denied-details.ts";
import { checkNoEscalation } from "../model/given-policies.ts";
import { noteDeletion } from "../model/login-records.ts";
import { codesOfHeader } from "../model/mfa-codes.ts";
import { MustWait } from "../model/must-wait.ts";
import type { Principal } from "../model/principal.ts";
import { NO_PARAMETERS, readFields } from "../model/read-fields.ts";
import { requireRoom } from "../model/require-room.ts";
import {
  cutToPage,
  isPaged,
  type RestrictedList,
  restrictedList,
  withoutLimit,
} from "../model/restricted-list.ts";
import type { OpenMount, Route } from "../model/route.ts";
import type {
  ControlGroupService,
  EffectService,
  Hold,
  LeaseOrigin,
  LeaseService,
  LockoutService,
  LoginOrigin,
  TokenService,
} from "../model/services.ts";
import { accessOf } from "../model/tokenless-access.ts";
import { type ApplyProgress, mayBeInconsistent, runConsistently } from "../state/consistent-reads.ts";
import { isCoreMount } from "../state/mount-entry.ts";
import { UNLOCK_PATH } from "../state/namespace-record.ts";
import type { Try } from "../state/proposer.ts";
import type { StateCache } from "../state/state-cache.ts";
import { Transaction } from "../state/transaction.ts";
import type { WriteOrigin } from "../state/write-note.ts";
import type { ResponseWrapping } from "../wrapping/response-wrapping.ts";
import { type AuthorizedRequest, authorizeRequest } from "./authorize-request.ts";
import { CoreCall, HandlerCall, type HandlerCallParts } from "./handler-call.ts";
import { LoginLockout } from "./login-lockout.ts";
import { responseOfEngine } from "./passed-headers.ts";
import { receiptOf } from "./receipt.ts";
import {
  authorizeAgain,
  callParts,
  type RoutedRequest,
  requireAuthority,
  routedAgain,
} from "./routed-request.ts";
import { isTransactional } from "./transactional-routes.ts";

export interface AttemptDependencies extends ApplyProgress {
  cache: StateCache;
  store: KvStore;
  barrier: Barrier;
  tokens: TokenService;
  lockout: LockoutService;
  wrapping: ResponseWrapping;
  controlGroups: ControlGroupService;
  leases: LeaseService;
  effects: EffectService;
  logger: Logger;
  logTimeMs(): number;
  clockOffsetMs?(): number;
  /** Whether a DR failover may lose the newest entries, which then record the requests that wrote them. */
  hasDrSecondary(): boolean;
  findRoute(namespace: string, path: string): Route | undefined;
  /** Finds a path that each node serves locally. */
  findNodeRoute(path: string): Route | undefined;
  isSealed(): boolean;
  /** For sub-requests, which may enter another namespace, and for requests that waited. @throws VaultError */
  requireUnlocked?(namespacePath: string): void;
}

interface PreviousAttempt {
  readonly store: KvReader;
  /** Runs in place of the handler, after the request's external call. */
  readonly commitOutcome: CommitOutcome | undefined;
  /** The warnings of the handler that began the effect. */
  readonly warnings: readonly string[];
  readonly login: LoginLockout | undefined;
  /**
   * Whether the target existed before the external call, which may have created it. Undefined: no call yet.
   */
  readonly existed?: boolean | undefined;
}

const NO_WARNINGS: readonly string[] = [];
/** About the size of a name with its details. */
const LISTED_KEY_BYTES = 256;

export class Attempt {
  readonly request: Request;
  readonly transaction: Transaction;
  readonly startedAt: number;
  readonly #dependencies: AttemptDependencies;
  readonly #routed: RoutedRequest;
  readonly #previous: PreviousAttempt | undefined;
  readonly #warnings: string[] = [];
  #login: LoginLockout | undefined;
  #authorized: AuthorizedRequest | undefined;
  #listRule: ListRule | undefined;
  #givesToken = false;
  #isUndo = false;
  #callParts: HandlerCallParts | undefined;
  #responding: MaybePromise<CoreResponse> | undefined;

  constructor(dependencies: AttemptDependencies, pending: RoutedRequest, previous?: PreviousAttempt) {
    const { request } = pending;
    this.request = request;
    this.#routed = pending;
    this.#dependencies = dependencies;
    this.#previous = previous;
    this.#login = previous?.login;
    this.startedAt = dependencies.appliedIndex();
    this.transaction = new Transaction({
      store: previous?.store ?? dependencies.store,
      barrier: dependencies.barrier,
      nowMs: dependencies.logTimeMs(),
      clockOffsetMs: dependencies.clockOffsetMs,
      isRetry: previous !== undefined,
      requestId: request.id,
      writtenBy: dependencies.hasDrSecondary() ? writeOriginOf(pending) : undefined,
    });
  }

  /** The same request on the current state. @throws VaultError when its token is no longer valid */
  retry(store: KvReader = this.#dependencies.store): Attempt {
    const { commitOutcome, warnings = NO_WARNINGS, existed } = this.#previous ?? {};
    return this.#another({ store, commitOutcome, warnings, login: this.#login, existed });
  }

  /**
   * Authorizes the request unless that is done, and runs the handler. Its writes stay in the transaction.
   * @returns this attempt, or the one that replaced it after inconsistent reads @throws VaultError
   */
  runConsistently(): Promise<{ readonly run: Attempt; readonly result: CoreResponse }> {
    return runConsistently<Attempt, CoreResponse>(
      this.#dependencies,
      this,
      (attempt) => (attempt.#authorized ? attempt.#run() : attempt.authorize().then(() => attempt.#run())),
      (snapshot) => this.retry(snapshot),
    );
  }

  /** Its writes, with a forwarded request's receipt. Work after the commit needs one even without writes. */
  toCommit(result: CoreResponse): Try<CoreResponse> {
    const { transaction } = this;
    const { ticket } = this.#routed;
    if (ticket && (transaction.hasWrites || result.begun || result.afterCommit))
      transaction.receipt = receiptOf(ticket, this.#isUndo ? undefined : result);
    return { transaction, result };
  }

  /** The same request, to commit the outcome of its external call. @throws VaultError as `retry` */
  retryCommitOutcome(commitOutcome: CommitOutcome): Attempt {
    const warnings = [...(this.#previous?.warnings ?? NO_WARNINGS), ...this.#warnings];
    const existed = this.operation !== "create";
    return this.#another({
      store: this.#dependencies.store,
      commitOutcome,
      warnings,
      login: this.#login,
      existed,
    });
  }

  #another(previous: PreviousAttempt): Attempt {
    this.#dependencies.cache.refresh();
    this.#requireUnlocked(previous);
    return new Attempt(this.#dependencies, routedAgain(this.#dependencies, this.#routed), previous);
  }

  /** The outcome of an external call that started before the lock is still committed. @throws VaultError */
  #requireUnlocked(previous: PreviousAttempt | undefined): void {
    const { namespacePath, path } = this.request;
    if (!namespacePath || path === UNLOCK_PATH || previous?.commitOutcome) return;
    this.#dependencies.cache.refresh();
    this.#dependencies.requireUnlocked?.(namespacePath);
  }

  /** The principal that the handler would get on the current state. @throws VaultError if it would not run */
  identifyAgain(): Principal | undefined {
    const { request, route, principal } = routedAgain(this.#dependencies, this.#routed);
    const check = { request, route, principal, operation: this.operation };
    authorize(check);
    return actingPrincipal(check);
  }

  authorizeAgain(): void {
    authorizeAgain(this.#dependencies, this.#routed, this.operation);
  }

  /** For the handler's queued work, which may start a minute later. @throws VaultError */
  authorizeAfterWait(): void {
    const { request, route, principal } = this.#routed;
    this.#requireUnlocked(this.#previous);
    if (principal && accessOf(route, request) !== "none") this.authorizeAgain();
  }

  get progress(): RequestProgress | undefined {
    return this.#routed.progress;
  }

  /** For a login by name. All attempts of the request share it. */
  get login(): LoginLockout | undefined {
    return this.#login;
  }

  /** The authorized operation: an update of something that does not exist is a create. */
  get operation(): Operation {
    return this.#authorized?.operation ?? this.request.operation;
  }

  get onlyReads(): boolean {
    const { declaration, operation, factors } = this.#authorization;
    if (factors) return false;
    return !declaration.writes || (declaration.writesOnlyNew === true && operation !== "create");
  }

  /** Decides up to which level of a full disk the request is served. */
  writeKindOf({ response }: CoreResponse): WriteKind {
    const { declaration, fields, operation } = this.#authorization;
    const { freesSpace } = declaration;
    if (operation === "delete" || freesSpace === true || freesSpace?.(fields, response)) return "cleanup";
    return this.#givesToken ? "login" : "data";
  }

  /** Whether the state may have changed since the caller was identified, here or by the parent request. */
  get isOutdated(): boolean {
    return this.#hasStateChanged || (!this.#previous && this.#routed.requester?.isOutdated?.() === true);
  }

  /** Whether `runSync` started the handler. Its result must then be awaited. */
  get hasStarted(): boolean {
    return this.#responding !== undefined;
  }

  get #hasStateChanged(): boolean {
    return this.#dependencies.appliedIndex() !== this.startedAt;
  }

  get #mayBeInconsistent(): boolean {
    return mayBeInconsistent(this.#dependencies, this);
  }

  /** @throws VaultError */
  async authorize(): Promise<Attempt> {
    this.authorizeRequest(await this.exists());
    return this;
  }

  /** Whether the target of an update exists. If not, policies treat the update as a create. */
  exists(): MaybePromise<boolean> {
    const { route } = this.#routed;
    if (this.#previous?.existed !== undefined) return this.#previous.existed;
    if (this.request.operation !== "update" || !route?.match?.path.operations.update) return true;
    const { path, captured } = route.match;
    if (!path.exists) return true;
    const { values } = readFields({ fields: path.fields, parameters: NO_PARAMETERS, captured });
    return path.exists(route.mount.instance, this.#callWith(route.mount, values));
  }

  authorizeRequest(exists: boolean): void {
    const { isSealed, lockout } = this.#dependencies;
    const { request, route, principal, restrictions, ticket } = this.#routed;
    if (ticket && !isTransactional(route, request))
      throw new VaultError("not_executed", "not executed: the mount has changed");
    const authorized = authorizeRequest({ request, route, principal, isSealed: isSealed(), exists });
    restrictions?.beforeHandler?.(authorized.route, request);
    this.#authorized = authorized;
    const check = { request, route, principal, operation: authorized.operation };
    this.#listRule = listRuleOf(check);
    if (principal?.hasGrants || this.#listRule) {
      const seen = {
        request: this.#listRule ? withoutLimit(request) : request,
        principal: actingPrincipal(check),
      };
      this.#callParts = this.#partsFor({ ...this.#routed, ...seen }, authorized.route.mount);
    }
    const name = authorized.path.lockoutName?.(authorized.fields);
    if (name === undefined) return;
    this.#login ??= new LoginLockout(lockout, { mount: authorized.route.mount.entry, name });
  }

  /** Runs the handler. @returns the response if it needs no await, commit or follow-up @throws VaultError */
  runSync(): CoreResponse | undefined {
    if (this.#login) return undefined;
    try {
      this.#responding = this.#handle();
    } catch (error) {
      // The pipeline waits when `runConsistently` reports it.
      if (error instanceof MustWait) this.#responding = Promise.reject(error);
      else if (!this.#mayBeInconsistent) throw error;
      return undefined;
    }
    const result = this.#responding;
    if (isPromise(result) || this.transaction.hasWrites || this.#mayBeInconsistent) return undefined;
    return result.begun || result.afterCommit ? undefined : result;
  }

  /** Runs the handler, unless `runSync` did. @throws VaultError */
  #run(): MaybePromise<CoreResponse> {
    if (this.#responding) return this.#responding;
    return this.#login ? this.#login.counting(() => this.#handle()) : this.#handle();
  }

  #handle(): MaybePromise<CoreResponse> {
    noteThreadProgress();
    const { route, path, declaration, fields, factors } = this.#authorization;
    const call = this.#callWith(route.mount, fields);
    if (factors) return this.#hold(call, factors);
    if (isListOperation(this.operation) && !declaration.writes) {
      this.transaction.onListing = () => this.#requireUsefulList();
      this.transaction.onListed = (keys) => this.request.responseRoom?.grow(keys * LISTED_KEY_BYTES);
    }
    if (this.#listRule && isPaged(path))
      return this.#list(
        call,
        true,
        (page) =>
          declaration.run(
            route.mount.instance,
            this.#callWith(route.mount, { ...fields, ...page }),
          ) as MaybePromise<Response | undefined>,
      );
    if (declaration.writes) checkNoEscalation(path, route.mount.instance, call, this.#routed.principal);
    if (declaration.writes && this.operation === "delete") noteDeletion(this.transaction, route);
    if (this.#previous?.commitOutcome) return this.#commitOutcome(call, this.#previous.commitOutcome);
    const isRead = isReadOperation(this.operation) && !declaration.writes;
    if (isRead) requireRoom(this.request);
    const caller = {
      mount: route.mount.entry.accessor,
      remainingMs: this.request.remainingMs,
      authority: this,
    };
    const returned = runForCaller(caller, () => declaration.run(route.mount.instance, call));
    if (isRead && returned && !isPromise(returned) && !("intent" in returned))
      requireRoom(this.request, returned);
    return isPromise(returned)
      ? returned.then((value) => this.#respond(call, value))
      : this.#respond(call, returned);
  }

  async #hold(call: HandlerCall, factors: Hold["factors"]): Promise<CoreResponse> {
    const { request, transaction, operation } = this;
    const { principal } = this.#routed;
    // A control group may have been added during the request's external call.
    if (!principal || this.#previous?.commitOutcome) throw deniedByPolicy("the request needs approval");
    const result = this.#newResponse(call, undefined);
    result.wrap = await this.#dependencies.controlGroups.hold(transaction, {
      request,
      principal,
      operation,
      factors,
    });
    result.warnings = [AWAITS_APPROVAL];
    requireAuthority(transaction, this.#routed, result);
    return result;
  }

  async #list(call: HandlerCall, isPaged: boolean, run: RestrictedList["run"]): Promise<CoreResponse> {
    const { limit = 0, filters = [] } = this.#listRule ?? {};
    const shows = filters.length > 0 ? call.filterOfList(filters) : undefined;
    return this.#complete(call, await restrictedList({ request: this.request, limit, shows, isPaged, run }));
  }

  async #commitOutcome(call: HandlerCall, commitOutcome: CommitOutcome): Promise<CoreResponse> {
    const { response, lease, isUndo = false } = await commitOutcome(call, this.transaction);
    this.#isUndo = isUndo;
    return this.#listRule && !lease
      ? this.#list(call, false, () => response)
      : this.#complete(call, response, lease);
  }

  #respond(call: HandlerCall, returned: Effect | Response | undefined): MaybePromise<CoreResponse> {
    if (returned !== undefined && "intent" in returned) return this.#begin(call, returned);
    if (this.#listRule) return this.#list(call, false, () => returned);
    if (!isListOperation(this.operation) || isPaged(this.#authorization.path))
      return this.#complete(call, returned);
    return andThen(cutToPage(returned, this.request), (page) => this.#complete(call, page));
  }

  /** Ends a list that would be discarded. After a write, `runConsistently` repeats it on a snapshot. */
  #requireUsefulList(): void {
    requireAwaited(this.request);
    if (!this.#previous && this.#hasStateChanged)
      throw new VaultError("not_executed", "not executed: the list has changed");
  }

  /** The handler returned an effect. This attempt records the intent, and a later one the outcome. */
  #begin(call: HandlerCall, effect: Effect): CoreResponse {
    this.#routed.restrictions?.beforeCommit?.({ transaction: this.transaction, hasExternalEffect: true });
    this.#dependencies.leases.requireRoom(this.transaction, this.#origin);
    const result = this.#newResponse(call, undefined);
    result.begun = this.#dependencies.effects.begin(this.transaction, effect, {
      ...this.#origin,
      openMount: this.#authorization.route.mount,
      clientWaitsMs: this.request.remainingMs ?? (() => Number.POSITIVE_INFINITY),
      authorizeAgain: () => this.authorizeAgain(),
    });
    this.#addPreconditions(result);
    return result;
  }

  /** @param created the lease of an account that the external call created */
  #complete(
    call: HandlerCall,
    returned: Response | undefined,
    created?: GrantedLease,
  ): MaybePromise<CoreResponse> {
    this.transaction.onListing = undefined;
    this.transaction.onListed = undefined;
    this.#routed.restrictions?.beforeCommit?.({ transaction: this.transaction, hasExternalEffect: false });
    if (!returned?.data?.key_info) return this.#resultOf(call, returned, created);
    return andThen(this.#allowedDetails(call, returned), (shown) => this.#resultOf(call, shown, created));
  }

  #resultOf(
    call: HandlerCall,
    returned: Response | undefined,
    created: GrantedLease | undefined,
  ): MaybePromise<CoreResponse> {
    const response = this.#responseOf(returned);
    const result = this.#newResponse(call, response);
    if (!response?.auth) return this.#finish(result, created);
    const issuing = this.#dependencies.tokens.issueLogin(this.transaction, response.auth, this.#loginOrigin);
    return andThen(issuing, (issued) => {
      if ("minted" in issued) result.auth = issued.minted;
      else result.afterCommit = () => Promise.reject(issued.rejection);
      return this.#finish(result, created);
    });
  }

  #finish(result: CoreResponse, created: GrantedLease | undefined): MaybePromise<CoreResponse> {
    const { leases } = this.#dependencies;
    const { response } = result;
    const lease = response?.secret ? leases.grant(this.transaction, response.secret, this.#origin) : created;
    if (lease) {
      result.lease = lease;
      result.newLease = lease;
    }
    result.warnings = this.#warningsOf(result, lease);
    this.#givesToken = result.auth !== undefined;
    if (this.#isWrapped(result)) return this.#wrap(result);
    this.#addPreconditions(result);
    return result;
  }

  /**
   * As in Vault, help is never wrapped, and neither are paths that a sealed node serves. Work after the
   * commit may reject the request, as for a wrong MFA code, and has no content to wrap otherwise.
   */
  #isWrapped({ response, afterCommit }: CoreResponse): boolean {
    const isRequested = this.request.wrapTtlSeconds !== undefined && this.request.depth === undefined;
    if (afterCommit || !(isRequested || response?.wrap)) return false;
    const { path, operation } = this.#authorization;
    return path.whenSealed !== "serve" && operation !== "help";
  }

  async #wrap(result: CoreResponse): Promise<CoreResponse> {
    const { wrapping } = this.#dependencies;
    const caller = this.#routed.principal?.entry.displayName;
    const wrapped = await wrapping.wrap(this.transaction, result, this.request, caller);
    wrapped.newLease = result.newLease;
    this.#addPreconditions(result);
    return wrapped;
  }

  #allowedDetails(call: HandlerCall, response: Response): MaybePromise<Response> {
    if (!this.#routed.principal || !isListOperation(this.operation)) return response;
    const { namespace, path } = this.request;
    const { route } = this.#authorization;
    const findRoute = (one: string) => (route.snapshot ?? this.#dependencies).findRoute(namespace, one);
    return withoutDeniedDetails(response, {
      path,
      route,
      request: this.request,
      caller: call.subRequests(),
      findRoute,
    });
  }

  #responseOf(returned: Response | undefined): Response | undefined {
    const { route, path, operation, hasUnknownParameters } = this.#authorization;
    const { kind, type, config } = route.mount.entry;
    if (returned)
      return isCoreMount(kind, type) ? returned : responseOfEngine(returned, config, path.responseHeaders);
    // Warnings need a body, which an empty 204 does not have.
    const hasWarned = this.#warnings.length > 0 || (this.#previous?.warnings ?? NO_WARNINGS).length > 0;
    return !isReadOperation(operation) && (hasUnknownParameters || hasWarned) ? {} : undefined;
  }

  /** All properties are set from the start, so that every response has the same shape for V8. */
  #newResponse(call: HandlerCall, response: Response | undefined): CoreResponse {
    const { route, path, operation } = this.#authorization;
    this.transaction.note?.handled(this.#authorization, response);
    const ofCore = call instanceof CoreCall ? call : undefined;
    return {
      requestId: this.request.id,
      response,
      operation,
      auth: ofCore?.minted,
      lease: ofCore?.lease,
      newLease: undefined,
      warnings: NO_WARNINGS,
      headers: undefined,
      mountType: route.mount.entry.type,
      dataAtTop: path.dataAtTop === true,
      hasEffect: false,
      begun: undefined,
      afterCommit: ofCore?.finish,
    };
  }

  #warningsOf({ auth, response }: CoreResponse, lease: GrantedLease | undefined): readonly string[] {
    const lists = [auth, response, this.#previous, this.#authorization, { warnings: this.#warnings }, lease];
    return lists.some((list) => list?.warnings?.length)
      ? lists.flatMap((list) => list?.warnings ?? [])
      : NO_WARNINGS;
  }

  #addPreconditions(result: CoreResponse): void {
    if (!this.transaction.hasWrites) return;
    // Revoked paths and ancestors are not preconditions, because every write would pay for them.
    if (this.isOutdated) {
      this.#requireUnlocked(this.#previous);
      if (this.#routed.principal) this.authorizeAgain();
    }
    requireAuthority(this.transaction, this.#routed, result);
  }

  get #authorization(): AuthorizedRequest {
    if (!this.#authorized) throw new TypeError("run() was called before authorizeRequest()");
    return this.#authorized;
  }

  get #origin(): LeaseOrigin {
    const { namespace, path: requestPath } = this.request;
    return {
      mount: this.#authorization.route.mount.entry,
      namespace,
      requestPath,
      token: this.#routed.principal?.entry,
      operation: this.request.operation,
      isAfterExternalCall: this.#previous?.commitOutcome !== undefined,
    };
  }

  get #loginOrigin(): LoginOrigin {
    const { request } = this;
    const { connection, namespace, headers } = request;
    const { mount, match } = this.#authorization.route;
    // `login/BOB` is the user `bob`, so revoking the prefix `login/bob` must cover its token.
    const requestPath =
      match?.normalizedPath === undefined ? request.path : mount.entry.path + match.normalizedPath;
    const codes = codesOfHeader(headers.get("x-vault-mfa"));
    return { mount: mount.entry, connection, requestPath, namespace, request, codes };
  }

  #partsFor(routed: RoutedRequest, mount: OpenMount): HandlerCallParts {
    return callParts(this.#dependencies, routed, {
      mount,
      transaction: this.transaction,
      warnings: this.#warnings,
      attempt: this,
    });
  }

  #callWith(mount: OpenMount, fields: Record<string, unknown>): HandlerCall {
    this.#callParts ??= this.#partsFor(this.#routed, mount);
    const login = this.#login?.forHandlers;
    return isCoreMount(mount.entry.kind, mount.entry.type)
      ? new CoreCall(this.#callParts, this.operation, fields, login)
      : new HandlerCall(this.#callParts, this.operation, fields, login);
  }
}

/** Internal requests of nodes are background work. Their KMIP requests, in contrast, come from clients. */
export function writeOriginOf({ request, principal }: RoutedRequest): WriteOrigin {
  const isBackground = request.isFromNode && request.path.startsWith("sys/internal/");
  return isBackground ? {} : { request, accessor: principal?.entry.accessor };
}
