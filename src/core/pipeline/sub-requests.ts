// Requests that a handler makes to other paths, as its caller or as a principal that it names.
import { deniedByPolicy, permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Delegator } from "#sdk/logical/delegator.ts";
import { isListOperation, isReadOperation } from "#sdk/logical/operation.ts";
import type { Caller, Parameter, Request, RequestHeaders } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import type { Response } from "#sdk/logical/response.ts";
import { SNAPSHOT_PARAMETERS } from "#sdk/logical/snapshot-requests.ts";
import type {
  Bearer,
  ClientCredential,
  EntitlingUpdate,
  Obtained,
  PathMount,
  SubRequests,
} from "#sdk/logical/sub-requests.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import { type Acl, firstDenied, type ListFilter, questionAt } from "../model/acl.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { Delegation } from "../model/delegation.ts";
import type { Dispatcher, Requester, RequestRestrictions, Requests, Target } from "../model/dispatcher.ts";
import { MAX_PAGE } from "../model/list-rule.ts";
import { withPoliciesLoaded } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import { NO_PARAMETERS } from "../model/read-fields.ts";
import type { DataSource, Route } from "../model/route.ts";
import type { Presented } from "../model/services.ts";
import { findDeclared } from "../model/tokenless-access.ts";
import { isCoreMount } from "../state/mount-entry.ts";

export interface ParentRequest {
  readonly dispatcher: Dispatcher;
  readonly request: Request;
  /** The loaded snapshot that it reads. Undefined: live data. */
  readonly snapshot: DataSource | undefined;
  readonly attempt: Pick<Requester, "identifyAgain"> & {
    readonly isOutdated: boolean;
    readonly progress?: RequestProgress | undefined;
    authorizeAgain(): void;
  };
}

/** A path that is read may itself read other paths. */
const MAX_DEPTH = 4;
const LARGEST_PAGE: Request["parameters"] = new Map([["limit", MAX_PAGE]]);
const NO_HEADERS: RequestHeaders = { get: () => undefined, names: () => [] };

export class SubRequestDispatcher implements Requests, SubRequests {
  readonly #parent: ParentRequest;
  readonly #requester: Requester;
  readonly #principal: Principal;
  readonly #bearer: Presented | undefined;

  private constructor(parent: ParentRequest, requester: Requester, bearer?: Presented) {
    this.#parent = parent;
    this.#requester = { ...requester, isOutdated: () => parent.attempt.isOutdated };
    this.#principal = requester.principal;
    this.#bearer = bearer;
  }

  /** @throws VaultError permission_denied if there is no caller */
  static ofCaller(parent: ParentRequest, caller: Requester | undefined): SubRequestDispatcher {
    if (!caller) throw permissionDenied("no token");
    return new SubRequestDispatcher(parent, caller);
  }

  /** For a client that the handler has authenticated, or whose token it passes on. @throws VaultError */
  static async ofClient(
    parent: ParentRequest,
    client: ClientCredential | Bearer,
  ): Promise<SubRequestDispatcher> {
    const { dispatcher, request } = requireLive(parent);
    if (!("token" in client)) {
      return new SubRequestDispatcher(parent, {
        principal: await withPoliciesLoaded(() => dispatcher.identifyCredential(client, request)),
        identifyAgain() {
          // A disabled mount keeps its credentials until they are deleted in the background.
          parent.attempt.identifyAgain();
          const current = client.current();
          if (!current) throw permissionDenied("the client's credential was revoked");
          return dispatcher.identifyCredential(current, request);
        },
      });
    }
    const { namespacePath } = request;
    const connection = { remoteAddress: client.address, remotePort: 0 };
    const bearer = { token: client.token, connection, ...(namespacePath !== undefined && { namespacePath }) };
    const principal = await withPoliciesLoaded(() => dispatcher.identify(bearer));
    const identifyAgain = (): Principal => {
      // The result goes to the parent's caller, not to the bearer.
      parent.attempt.authorizeAgain();
      return dispatcher.identifyAgain(principal, bearer);
    };
    return new SubRequestDispatcher(parent, { principal, identifyAgain }, bearer);
  }

  get caller(): Caller {
    return this.#principal.caller;
  }

  delegator(): Delegator {
    return this.#parent.dispatcher.delegations.delegatorOf(this.#principal);
  }

  outlivesToken(delegation: Pick<Delegation, "gives" | "within">): boolean {
    const { dispatcher, request } = this.#parent;
    return dispatcher.delegations.outlivesToken(this.#principal, delegation, request);
  }

  dispatch(target: Target): Promise<CoreResponse> {
    return this.#send(this.#request(target), {
      ...this.#requester,
      principal: placed(this.#principal, target),
      identifyAgain: () => placed(this.#identifyAgain(), target),
    });
  }

  check(target: Target): boolean {
    const request = this.#request(target);
    if (!target.parameters && !isReadOperation(target.operation)) request.isWithoutBody = true;
    if (target.isApprovalAssumed) request.isApproved = () => true;
    const principal = placed(this.#principal, target);
    return this.#isAuthorized(request, principal) && this.#filtersOf(request, principal).length === 0;
  }

  listed(target: Target): ((key: string) => boolean) | undefined {
    // The rule may require a limit.
    const request = this.#request({ parameters: LARGEST_PAGE, ...target });
    const principal = placed(this.#principal, target);
    if (!this.#isAuthorized(request, principal)) return undefined;
    const filters = this.#filtersOf(request, principal);
    return (key) => filters.every(([path, filter]) => this.passes(filter, { ...target, path }, key));
  }

  /** As in OpenBao, a secret is listed if the filter's path may be read, and a folder if it may be listed. */
  passes(filter: ListFilter, list: Pick<Target, "path" | "namespace">, key: string): boolean {
    const path = filter.pathOf(list.path, key)?.replace(/^\/+/, "");
    if (path === undefined) return false;
    const { namespace } = list;
    const target = {
      operation: key.endsWith("/") ? "list" : "read",
      path,
      ...(namespace && { namespace }),
    } as const;
    const request = { ...this.#request(target), isApproved: () => true };
    const principal = placed(this.#principal, target);
    if (!this.#isAuthorized(request, principal)) return false;
    const { delegator } = filter;
    return (
      !delegator || this.#isAuthorized(request, principal.limitedBy(delegator, request.namespacePath ?? ""))
    );
  }

  #isAuthorized(request: Request, principal: Principal): boolean {
    const { dispatcher } = this.#parent;
    return (
      dispatcher.check(request, principal) &&
      this.#movedTo(request).every((path) => dispatcher.check({ ...request, path }, principal))
    );
  }

  /** Each with the path of the list as its rule names it. */
  #filtersOf(request: Request, principal: Principal): (readonly [string, ListFilter])[] {
    if (!isListOperation(request.operation)) return [];
    return [request.path, ...this.#movedTo(request)].flatMap((path) => {
      const filters = this.#parent.dispatcher.listRule({ ...request, path }, principal)?.filters ?? [];
      return filters.map((filter) => [path, filter] as const);
    });
  }

  reaches(prefix: string): boolean {
    return this.#principal.acl.mayReachBelow(prefix);
  }

  denies(path: string, allowed?: string): boolean {
    return this.#deniedBy(this.#principal.acl, path, allowed);
  }

  lacksApprovalAt(path: string): boolean {
    return this.#principal.acl.lacksApproval?.(questionAt(this.#parent.request, path)) === true;
  }

  firstDenied(find: (denies: SubRequests["denies"]) => string | undefined): string | undefined {
    return firstDenied(this.#principal.acl, (acl) =>
      find((path, allowed) => this.#deniedBy(acl, path, allowed)),
    );
  }

  #deniedBy(acl: Acl, path: string, allowed: string | undefined): boolean {
    const moved = this.#movedTo({ namespace: this.#parent.request.namespace, path });
    return [path, ...moved].some((one) => acl.denies?.(one, allowed) === true);
  }

  /** Current policies name a snapshot's object by the path that its mount has now. */
  #movedTo({ namespace, path }: Pick<Request, "namespace" | "path">): string[] {
    const { snapshot } = this.#parent;
    const route = snapshot?.findRoute(namespace, path);
    const live = route && snapshot?.liveEntryOf(namespace, route.mount.entry);
    return route && live ? [live.path + route.relative] : [];
  }

  may(operation: Target["operation"], path: string, parameters?: ReadonlyMap<string, Parameter>): boolean {
    return this.check({ operation, path, ...(parameters && { parameters }) });
  }

  mayWithApprovals(operation: Target["operation"], path: string): boolean {
    const { isApproved } = this.#parent.request;
    const request = this.#request({ operation, path });
    if (!isReadOperation(operation)) request.isWithoutBody = true;
    if (isApproved) request.isApproved = isApproved;
    return this.#isAuthorized(request, this.#principal);
  }

  requireStillReadable(path: string): void {
    if (!this.#parent.attempt.isOutdated) return;
    this.#parent.attempt.authorizeAgain();
    if (!this.#isAuthorized(this.#request({ operation: "read", path }), this.#identifyAgain()))
      throw deniedByPolicy(`no read on ${path}`);
  }

  mayShare(path: string): boolean {
    const question = { operation: "read", path, parameters: NO_PARAMETERS } as const;
    return this.#principal.ownAcl.allows({ ...question, wrapTtlSeconds: undefined, needsSudo: false });
  }

  async read(path: string, parameters = NO_PARAMETERS): Promise<Response | undefined> {
    const request = this.#request({ operation: "read", path, parameters });
    const restrictions = { beforeHandler: requireStoredValue };
    return (await this.#send(request, this.#requester, restrictions)).response;
  }

  mayRepeatAt(path: string, changed: Readonly<Record<string, Parameter | undefined>> = {}): boolean {
    const request = this.#repeatedAt(path);
    const parameters = new Map(request.parameters);
    for (const [name, value] of Object.entries(changed)) {
      if (value === undefined) parameters.delete(name);
      else parameters.set(name, value);
    }
    return this.#isAuthorized({ ...request, parameters }, this.#principal);
  }

  async repeatAt(path: string): Promise<Response | undefined> {
    return (await this.#send(this.#repeatedAt(path), this.#requester)).response;
  }

  #repeatedAt(path: string): Request {
    const { operation, parameters, isApproved } = this.#parent.request;
    const request = wrappedLike(this.#parent.request, this.#request({ operation, path, parameters }));
    return isApproved ? { ...request, isApproved } : request;
  }

  async obtain(path: string): Promise<Obtained> {
    const { response, newLease: lease } = await this.dispatch({ operation: "read", path });
    return { response, lease };
  }

  holds(leaseId: string): Promise<boolean> {
    const { dispatcher, request } = this.#parent;
    return dispatcher.isLive(request.namespace, leaseId);
  }

  async update(path: string, parameters: ReadonlyMap<string, Parameter>): Promise<Response | undefined> {
    const target = { operation: "update", path, parameters } as const;
    if (!this.#bearer) return (await this.dispatch(target)).response;
    const request = { ...this.#request(target), ...this.#bearer };
    return (await this.#send(request, undefined)).response;
  }

  async onBehalfOf(delegator: Delegator, use: EntitlingUpdate): Promise<SubRequestDispatcher> {
    const { dispatcher, request } = requireLive(this.#parent);
    const update = this.#request({ operation: "update", ...use });
    const by = await dispatcher.delegations.complete(delegator);
    const readerFor = (client: Principal): Principal => {
      const user = client.actingIn(request.namespacePath ?? "", (own) => dispatcher.check(update, own));
      if (!dispatcher.check(update, user)) throw deniedByPolicy(`no update on ${use.path}`);
      return dispatcher.delegations.readerFor(user, by, request);
    };
    return new SubRequestDispatcher(this.#parent, {
      principal: await withPoliciesLoaded(() => readerFor(this.#principal)),
      identifyAgain: () => readerFor(this.#identifyAgain()),
    });
  }

  origin(): readonly TokenCreator[] {
    return this.#parent.dispatcher.delegations.originOf(this.#principal);
  }

  mountOf(path: string): PathMount | undefined {
    const { dispatcher, request, snapshot } = this.#parent;
    const entry = (snapshot ?? dispatcher).findRoute(request.namespace, path)?.mount.entry;
    return entry && { path: entry.path, type: entry.type, options: entry.options ?? {} };
  }

  isInChildNamespace(path: string): boolean {
    const { dispatcher, request } = this.#parent;
    return dispatcher.hasNamespace(`${request.namespacePath ?? ""}${path.split("/", 1)[0]}/`);
  }

  #send(
    request: Request,
    as: Requester | undefined,
    restrictions?: RequestRestrictions,
  ): Promise<CoreResponse> {
    const { dispatcher, attempt } = this.#parent;
    return dispatcher.dispatch(request, as, restrictions, attempt.progress);
  }

  #identifyAgain(): Principal {
    const principal = this.#requester.identifyAgain();
    if (!principal) throw permissionDenied("no token");
    return principal;
  }

  #request(target: Target): Request {
    const { request, snapshot } = this.#parent;
    return subRequest(request, snapshot ? { snapshotId: snapshot.id, ...target } : target);
  }
}

function placed(principal: Principal, { namespace }: Target): Principal {
  return namespace ? principal.in(namespace.namespacePath) : principal;
}

/** Carries no token or headers: the dispatcher gets the principal. @throws VaultError */
export function subRequest(parent: Request, target: Target): Request {
  const { connection, remainingMs, depth = 0 } = parent;
  const { operation, path, parameters = NO_PARAMETERS, snapshotId } = target;
  const { namespace, namespacePath = "" } = target.namespace ?? parent;
  if (depth >= MAX_DEPTH)
    throwInvalid(`more than ${MAX_DEPTH} paths refer to one another: check them for a cycle`);
  if (snapshotId !== undefined && !isReadOperation(operation)) throwInvalid("a snapshot is read-only");
  return {
    id: randomUuid(),
    parentId: parent.id,
    operation,
    path,
    namespace,
    namespacePath,
    parameters:
      snapshotId === undefined ? parameters : new Map(parameters).set(SNAPSHOT_PARAMETERS.read, snapshotId),
    token: undefined,
    connection,
    headers: NO_HEADERS,
    depth: depth + 1,
    ...(parent.staleSeconds !== undefined && { staleSeconds: parent.staleSeconds }),
    ...(remainingMs && { remainingMs }),
    ...(target.isComparison && { isComparison: true }),
  };
}

/** For a sub-request whose result the caller gets only through the parent's response, so wrapped like it. */
export function wrappedLike({ wrapTtlSeconds }: Request, request: Request): Request {
  return wrapTtlSeconds === undefined ? request : { ...request, wrapTtlSeconds };
}

/** Credentials and delegations in a snapshot may have been revoked since, so they authorize nothing. */
function requireLive(parent: ParentRequest): ParentRequest {
  if (parent.snapshot) throwInvalid(`${parent.request.path} is not a stored value that a snapshot can show`);
  return parent;
}

/** References may only name stored values of secrets engines, not reads that create something. */
function requireStoredValue(route: Route, request: Request): void {
  const { kind, type } = route.mount.entry;
  if (kind === "secret" && !isCoreMount(kind, type) && !findDeclared(route, request)?.writes) return;
  throwInvalid(`${request.path} is not a stored value, so nothing can refer to it`);
}
