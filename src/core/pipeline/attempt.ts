// One attempt at a request: its transaction, decision and handler. After a conflict, a new one follows.
import type { Barrier } from "#core/barrier/barrier.ts";
import type { Logger } from "#lib/base/logger.ts";
import { andThen, isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { isListOperation, isReadOperation, type Operation } from "#sdk/logical/operation.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { KvReader, KvStore } from "#storage/kv-store.ts";
import type { Answer, GrantedLease, SettleEffect } from "../model/answer.ts";
import { actingPrincipal } from "../model/authorize.ts";
import { withoutDeniedDetails } from "../model/denied-details.ts";
import { codesOfHeader } from "../model/factor-codes.ts";
import { requireGivable } from "../model/given-policies.ts";
import { noteDeletion } from "../model/login-records.ts";
import type { Principal } from "../model/principal.ts";
import { NO_PARAMETERS, readFields } from "../model/read-fields.ts";
import type { OpenMount, Route } from "../model/route.ts";
import type {
  EffectService,
  LeaseOrigin,
  LeaseService,
  LockoutService,
  LoginOrigin,
  TokenService,
} from "../model/services.ts";
import { isCoreMount } from "../state/mount-entry.ts";
import type { StateCache } from "../state/state-cache.ts";
import { Transaction } from "../state/transaction.ts";
import type { ResponseWrapping } from "../wrapping/response-wrapping.ts";
import { type Decision, decide } from "./decide.ts";
import { CoreCall, HandlerCall, type HandlerCallParts } from "./handler-call.ts";
import { LoginGuard } from "./login-guard.ts";
import { replyOfEngine } from "./passed-headers.ts";
import { callParts, type RoutedRequest, requireAuthority, routedAgain } from "./routed-request.ts";

export interface AttemptDependencies {
  cache: StateCache;
  store: KvStore;
  barrier: Barrier;
  tokens: TokenService;
  lockout: LockoutService;
  wrapping: ResponseWrapping;
  leases: LeaseService;
  effects: EffectService;
  logger: Logger;
  /** The log time now, in milliseconds. */
  logTimeMs(): number;
  appliedIndex(): number;
  /** Whether a DR failover may lose the newest entries, which then record the requests that wrote them. */
  hasOtherSites(): boolean;
  findRoute(namespace: string, path: string): Route | undefined;
  /** Finds a path that every node answers by itself. */
  findNodeRoute(path: string): Route | undefined;
  isSealed(): boolean;
}

/** What an attempt takes over from the previous one. */
interface PreviousAttempt {
  readonly store: KvReader;
  /** Runs in place of the handler, after the request has acted on another server. */
  readonly settle: SettleEffect | undefined;
  /** Warnings of that handler. */
  readonly warnings: readonly string[];
  readonly login: LoginGuard | undefined;
  /** Whether the target existed before the act, which may have created it. `undefined`: no act yet. */
  readonly existed?: boolean | undefined;
}

const NO_WARNINGS: readonly string[] = [];

export class Attempt {
  readonly request: Request;
  readonly transaction: Transaction;
  readonly #dependencies: AttemptDependencies;
  readonly #routed: RoutedRequest;
  readonly #previous: PreviousAttempt | undefined;
  readonly #startedAt: number;
  /** Warnings of this attempt's handler. */
  readonly #warnings: string[] = [];
  #login: LoginGuard | undefined;
  #decision: Decision | undefined;
  #givesToken = false;
  #callParts: HandlerCallParts | undefined;
  #answering: MaybePromise<Answer> | undefined;

  constructor(dependencies: AttemptDependencies, pending: RoutedRequest, previous?: PreviousAttempt) {
    const { request, principal } = pending;
    this.request = request;
    this.#routed = pending;
    this.#dependencies = dependencies;
    this.#previous = previous;
    this.#login = previous?.login;
    this.#startedAt = dependencies.appliedIndex();
    this.transaction = new Transaction({
      store: previous?.store ?? dependencies.store,
      barrier: dependencies.barrier,
      nowMs: dependencies.logTimeMs(),
      isRetry: previous !== undefined,
      writtenBy: dependencies.hasOtherSites() ? { request, accessor: principal?.entry.accessor } : undefined,
    });
  }

  /** The same request on the current state. @throws VaultError when its token is no longer valid */
  retry(store: KvReader = this.#dependencies.store): Attempt {
    const { settle, warnings = NO_WARNINGS, existed } = this.#previous ?? {};
    return this.#another({ store, settle, warnings, login: this.#login, existed });
  }

  /** The same request, to commit the outcome of its act on another server. @throws VaultError as `retry` */
  retryToSettle(settle: SettleEffect): Attempt {
    const warnings = [...(this.#previous?.warnings ?? NO_WARNINGS), ...this.#warnings];
    const existed = this.operation !== "create";
    return this.#another({ store: this.#dependencies.store, settle, warnings, login: this.#login, existed });
  }

  #another(previous: PreviousAttempt): Attempt {
    this.#dependencies.cache.refresh();
    return new Attempt(this.#dependencies, routedAgain(this.#dependencies, this.#routed), previous);
  }

  /** The principal that the handler would get on the current state. @throws VaultError as `retry` */
  identifyAgain(): Principal | undefined {
    const { request, route, principal } = routedAgain(this.#dependencies, this.#routed);
    return actingPrincipal({ request, route, principal, operation: this.operation });
  }

  /** For a login by name. All attempts of the request share it. */
  get login(): LoginGuard | undefined {
    return this.#login;
  }

  /** The decided operation: an update of something that does not exist is a create. */
  get operation(): Operation {
    return this.#decision?.operation ?? this.request.operation;
  }

  /** Whether the operation is declared as one that writes nothing. */
  get onlyReads(): boolean {
    const { declaration, operation } = this.#decided;
    return !declaration.writes || (declaration.writesOnlyNew === true && operation !== "create");
  }

  /** Whether it is also served while disks are nearly full: it frees space, or returns a token. */
  get isServedWhenFull(): boolean {
    const freesSpace = this.#decision?.declaration.freesSpace === true;
    return this.operation === "delete" || freesSpace || this.#givesToken;
  }

  /** Its reads may come from different states: there were several, and one was applied in between. */
  get mayBeInconsistent(): boolean {
    return this.transaction.reads > 1 && this.#dependencies.appliedIndex() !== this.#startedAt;
  }

  /** Decides, and runs the handler. @throws VaultError */
  async answer(): Promise<Answer> {
    this.decide(await this.exists());
    return this.run();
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

  decide(exists: boolean): void {
    const { isSealed, lockout } = this.#dependencies;
    const { request, route, principal, guards } = this.#routed;
    const decision = decide({ request, route, principal, isSealed: isSealed(), exists });
    guards?.beforeHandler?.(decision.route, request);
    this.#decision = decision;
    if (principal?.hasGrants) {
      const acting = actingPrincipal({ request, route, principal, operation: decision.operation });
      this.#callParts = this.#partsFor({ ...this.#routed, principal: acting }, decision.route.mount);
    }
    const name = decision.path.lockoutName?.(decision.fields);
    if (name === undefined) return;
    this.#login ??= new LoginGuard(lockout, { mount: decision.route.mount.entry, name });
  }

  /** Runs the handler. @returns the answer if it needs no promise, commit or follow-up. @throws VaultError */
  runAtOnce(): Answer | undefined {
    if (this.#login) return undefined;
    try {
      this.#answering = this.#handle();
    } catch (error) {
      if (!this.mayBeInconsistent) throw error;
      return undefined;
    }
    const answer = this.#answering;
    if (isPromise(answer) || this.transaction.hasWrites || this.mayBeInconsistent) return undefined;
    return answer.begun || answer.afterCommit ? undefined : answer;
  }

  /** Runs the handler, unless `runAtOnce` did. Its writes stay in the transaction. @throws VaultError */
  run(): MaybePromise<Answer> {
    if (this.#answering) return this.#answering;
    return this.#login ? this.#login.counting(() => this.#handle()) : this.#handle();
  }

  #handle(): MaybePromise<Answer> {
    const { route, path, declaration, fields } = this.#decided;
    const call = this.#callWith(route.mount, fields);
    if (declaration.writes) requireGivable(path, route.mount.instance, call, this.#routed.principal);
    if (declaration.writes && this.operation === "delete") noteDeletion(this.transaction, route);
    if (this.#previous?.settle) return this.#settle(call, this.#previous.settle);
    const returned = declaration.run(route.mount.instance, call);
    return isPromise(returned)
      ? returned.then((value) => this.#answer(call, value))
      : this.#answer(call, returned);
  }

  async #settle(call: HandlerCall, settle: SettleEffect): Promise<Answer> {
    const { reply, lease } = await settle(call, this.transaction);
    return this.#complete(call, reply, lease);
  }

  #answer(call: HandlerCall, returned: Effect | Reply | undefined): MaybePromise<Answer> {
    return returned !== undefined && "intent" in returned
      ? this.#begin(call, returned)
      : this.#complete(call, returned);
  }

  /** The handler wants a change on another server. This commits the intent, `retryToSettle` the outcome. */
  #begin(call: HandlerCall, effect: Effect): Answer {
    this.#routed.guards?.beforeCommit?.({ transaction: this.transaction, hasExternalEffect: true });
    const answer = this.#newAnswer(call, undefined);
    answer.begun = this.#dependencies.effects.begin(this.transaction, effect, {
      ...this.#origin,
      openMount: this.#decided.route.mount,
      clientWaitsMs: this.request.remainingMs ?? (() => Number.POSITIVE_INFINITY),
    });
    this.#requireAuthority(answer);
    return answer;
  }

  /** @param made lease of the account that was created on another server */
  #complete(call: HandlerCall, returned: Reply | undefined, made?: GrantedLease): MaybePromise<Answer> {
    this.#routed.guards?.beforeCommit?.({ transaction: this.transaction, hasExternalEffect: false });
    const reply = this.#replyOf(returned?.data?.key_info ? this.#allowedDetails(call, returned) : returned);
    const answer = this.#newAnswer(call, reply);
    if (!reply?.auth) return this.#finish(answer, made);
    const issuing = this.#dependencies.tokens.issueLogin(this.transaction, reply.auth, this.#loginOrigin);
    return andThen(issuing, (issued) => {
      if ("minted" in issued) answer.auth = issued.minted;
      else answer.afterCommit = () => Promise.reject(issued.refusal);
      return this.#finish(answer, made);
    });
  }

  #finish(answer: Answer, made: GrantedLease | undefined): MaybePromise<Answer> {
    const { leases } = this.#dependencies;
    const { reply } = answer;
    const lease = reply?.secret ? leases.grant(this.transaction, reply.secret, this.#origin) : made;
    if (lease) {
      answer.lease = lease;
      answer.newLease = lease;
    }
    answer.warnings = this.#warningsOf(answer, lease);
    this.#givesToken = answer.auth !== undefined;
    if (this.#isWrapped(answer)) return this.#wrap(answer);
    this.#requireAuthority(answer);
    return answer;
  }

  /**
   * As in Vault, help is never wrapped, and neither are paths that a sealed node serves. Work after the
   * commit may refuse the request, as for a wrong second factor, and has no content to wrap otherwise.
   */
  #isWrapped({ reply, afterCommit }: Answer): boolean {
    if (this.request.wrapTtlSeconds === undefined && reply?.wrap === undefined) return false;
    if (afterCommit) return false;
    const { path, operation } = this.#decided;
    return path.whenSealed !== "serve" && operation !== "help";
  }

  async #wrap(answer: Answer): Promise<Answer> {
    const { wrapping } = this.#dependencies;
    const caller = this.#routed.principal?.entry.displayName;
    const wrapped = await wrapping.wrap(this.transaction, answer, this.request, caller);
    wrapped.newLease = answer.newLease;
    this.#requireAuthority(answer);
    return wrapped;
  }

  #allowedDetails(call: HandlerCall, reply: Reply): Reply {
    if (!this.#routed.principal || !isListOperation(this.operation)) return reply;
    const { namespace, path } = this.request;
    const { route } = this.#decided;
    const findRoute = (one: string) => (route.snapshot ?? this.#dependencies).findRoute(namespace, one);
    return withoutDeniedDetails(reply, { path, route, caller: call.otherPaths(), findRoute });
  }

  /** The reply as the client may see it. */
  #replyOf(returned: Reply | undefined): Reply | undefined {
    const { route, path, operation, hasUnknownParameters } = this.#decided;
    const { kind, type, config } = route.mount.entry;
    if (returned)
      return isCoreMount(kind, type) ? returned : replyOfEngine(returned, config, path.answerHeaders);
    // Warnings need a body, which an empty 204 does not have.
    const hasWarned = this.#warnings.length > 0 || (this.#previous?.warnings ?? NO_WARNINGS).length > 0;
    return !isReadOperation(operation) && (hasUnknownParameters || hasWarned) ? {} : undefined;
  }

  /** All properties are set from the start, so that every answer has the same shape for V8. */
  #newAnswer(call: HandlerCall, reply: Reply | undefined): Answer {
    const { route, path, operation } = this.#decided;
    this.transaction.note?.handled(this.#decided, reply);
    const ofCore = call instanceof CoreCall ? call : undefined;
    return {
      requestId: this.request.id,
      reply,
      operation,
      auth: ofCore?.minted,
      lease: ofCore?.lease,
      newLease: undefined,
      warnings: NO_WARNINGS,
      headers: undefined,
      mountType: route.mount.entry.type,
      dataAtTop: path.dataAtTop === true,
      isCommitted: false,
      begun: undefined,
      afterCommit: ofCore?.finish,
    };
  }

  #warningsOf({ auth, reply }: Answer, lease: GrantedLease | undefined): readonly string[] {
    const lists = [auth, reply, this.#previous, this.#decided, { warnings: this.#warnings }, lease];
    return lists.some((list) => list?.warnings?.length)
      ? lists.flatMap((list) => list?.warnings ?? [])
      : NO_WARNINGS;
  }

  #requireAuthority(answer: Answer): void {
    if (this.transaction.hasWrites) requireAuthority(this.transaction, this.#routed, answer);
  }

  get #decided(): Decision {
    if (!this.#decision) throw new TypeError("run() was called before decide()");
    return this.#decision;
  }

  get #origin(): LeaseOrigin {
    const { namespace, path: requestPath } = this.request;
    return {
      mount: this.#decided.route.mount.entry,
      namespace,
      requestPath,
      token: this.#routed.principal?.entry,
    };
  }

  get #loginOrigin(): LoginOrigin {
    const { request } = this;
    const { connection, namespace, headers } = request;
    const { mount, match } = this.#decided.route;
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
