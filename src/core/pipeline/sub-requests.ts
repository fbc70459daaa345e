// Requests that a handler makes to other paths, as its caller or as a principal that it names.
import { deniedByPolicy, permissionDenied } from "#lib/base/permission-denied.ts";
import { refuse } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import type { Giver } from "#sdk/logical/giver.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type {
  EntitlingUpdate,
  Grantee,
  Holder,
  Obtained,
  OtherPaths,
  PathMount,
} from "#sdk/logical/other-paths.ts";
import type { Reply } from "#sdk/logical/reply.ts";
import type { Caller, Parameter, Request, RequestHeaders } from "#sdk/logical/request.ts";
import { SNAPSHOT_PARAMETERS } from "#sdk/logical/snapshot-requests.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import type { Answer } from "../model/answer.ts";
import type { Delegation } from "../model/delegation.ts";
import type { Dispatcher, Requester, Requests, Target } from "../model/dispatcher.ts";
import { withPoliciesLoaded } from "../model/policies-loading.ts";
import type { Principal } from "../model/principal.ts";
import { NO_PARAMETERS } from "../model/read-fields.ts";
import type { DataSource, Route } from "../model/route.ts";
import type { Presented } from "../model/services.ts";
import { findDeclared } from "../model/tokenless-access.ts";
import { isCoreMount } from "../state/mount-entry.ts";

/** The request whose handler makes sub-requests. */
export interface ParentRequest {
  readonly dispatcher: Dispatcher;
  readonly request: Request;
  /** The loaded snapshot that it reads. Undefined: live data. */
  readonly snapshot: DataSource | undefined;
}

/** A path that is read may itself read other paths. */
const MAX_DEPTH = 4;
const NO_HEADERS: RequestHeaders = { get: () => undefined, names: () => [] };

export class SubRequests implements Requests, OtherPaths {
  readonly #parent: ParentRequest;
  readonly #requester: Requester;
  readonly #principal: Principal;
  readonly #bearer: Presented | undefined;

  private constructor(parent: ParentRequest, requester: Requester, bearer?: Presented) {
    this.#parent = parent;
    this.#requester = requester;
    this.#principal = requester.principal;
    this.#bearer = bearer;
  }

  /** @throws VaultError permission_denied if there is no caller */
  static ofCaller(parent: ParentRequest, caller: Requester | undefined): SubRequests {
    if (!caller) throw permissionDenied("no token");
    return new SubRequests(parent, caller);
  }

  /** For a client that the handler has authenticated, or whose token it passes on. @throws VaultError */
  static async ofClient(parent: ParentRequest, client: Grantee | Holder): Promise<SubRequests> {
    const { dispatcher, request } = requireLive(parent);
    if (!("token" in client)) {
      const identify = (): Principal => dispatcher.identifyGrantee(client, request);
      return new SubRequests(parent, {
        principal: await withPoliciesLoaded(identify),
        identifyAgain: identify,
      });
    }
    const { namespacePath } = request;
    const connection = { remoteAddress: client.address, remotePort: 0 };
    const bearer = { token: client.token, connection, ...(namespacePath !== undefined && { namespacePath }) };
    const principal = await withPoliciesLoaded(() => dispatcher.identify(bearer));
    const identifyAgain = (): Principal => dispatcher.identifyAgain(principal, bearer);
    return new SubRequests(parent, { principal, identifyAgain }, bearer);
  }

  get caller(): Caller {
    return this.#principal.caller;
  }

  giver(): Giver {
    return this.#parent.dispatcher.delegations.giverOf(this.#principal);
  }

  outlivesToken(delegation: Pick<Delegation, "gives" | "within">): boolean {
    const { dispatcher, request } = this.#parent;
    return dispatcher.delegations.outlivesToken(this.#principal, delegation, request);
  }

  dispatch(target: Target): Promise<Answer> {
    return this.#parent.dispatcher.dispatch(this.#request(target), {
      principal: placed(this.#principal, target),
      identifyAgain: () => placed(this.#identifyAgain(), target),
    });
  }

  check(target: Target): boolean {
    const request = this.#request(target);
    if (!target.parameters && !isReadOperation(target.operation)) request.isWithoutBody = true;
    const { dispatcher } = this.#parent;
    const principal = placed(this.#principal, target);
    return (
      dispatcher.check(request, principal) &&
      this.#movedTo(request).every((path) => dispatcher.check({ ...request, path }, principal))
    );
  }

  reaches(prefix: string): boolean {
    return this.#principal.acl.mayReachBelow(prefix);
  }

  denies(path: string, allowed?: string): boolean {
    const moved = this.#movedTo({ namespace: this.#parent.request.namespace, path });
    return [path, ...moved].some((one) => this.#principal.acl.denies?.(one, allowed) === true);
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

  mayShare(path: string): boolean {
    const question = { operation: "read", path, parameters: NO_PARAMETERS } as const;
    return this.#principal.ownAcl.allows({ ...question, wrapTtlSeconds: undefined, needsSudo: false });
  }

  async read(path: string, parameters = NO_PARAMETERS): Promise<Reply | undefined> {
    const request = this.#request({ operation: "read", path, parameters });
    const guards = { beforeHandler: requireStoredValue };
    return (await this.#parent.dispatcher.dispatch(request, this.#requester, guards)).reply;
  }

  async obtain(path: string): Promise<Obtained> {
    const { reply, newLease: lease } = await this.dispatch({ operation: "read", path });
    return { reply, lease };
  }

  holds(leaseId: string): Promise<boolean> {
    const { dispatcher, request } = this.#parent;
    return dispatcher.isLive(request.namespace, leaseId);
  }

  async update(path: string, parameters: ReadonlyMap<string, Parameter>): Promise<Reply | undefined> {
    const target = { operation: "update", path, parameters } as const;
    if (!this.#bearer) return (await this.dispatch(target)).reply;
    const request = { ...this.#request(target), ...this.#bearer };
    return (await this.#parent.dispatcher.dispatch(request, undefined)).reply;
  }

  async onBehalfOf(giver: Giver, use: EntitlingUpdate): Promise<SubRequests> {
    const { dispatcher, request } = requireLive(this.#parent);
    const update = this.#request({ operation: "update", ...use });
    const by = await dispatcher.delegations.complete(giver);
    const readerFor = (client: Principal): Principal => {
      const user = client.actingIn(request.namespacePath ?? "", (own) => dispatcher.check(update, own));
      if (!dispatcher.check(update, user)) throw deniedByPolicy(`no update on ${use.path}`);
      return dispatcher.delegations.readerFor(user, by, request);
    };
    return new SubRequests(this.#parent, {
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

/** It carries no token and no headers: the dispatcher gets the principal. @throws VaultError */
export function subRequest(parent: Request, target: Target): Request {
  const { connection, remainingMs, depth = 0 } = parent;
  const { operation, path, parameters = NO_PARAMETERS, snapshotId } = target;
  const { namespace, namespacePath = "" } = target.namespace ?? parent;
  if (depth >= MAX_DEPTH) refuse(`more than ${MAX_DEPTH} paths refer to one another: check them for a cycle`);
  if (snapshotId !== undefined && !isReadOperation(operation)) refuse("a snapshot is read-only");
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
    ...(remainingMs && { remainingMs }),
  };
}

/** Credentials and delegations in a snapshot may have been revoked since, so they authorize nothing. */
function requireLive(parent: ParentRequest): ParentRequest {
  if (parent.snapshot) refuse(`${parent.request.path} is not a stored value that a snapshot can show`);
  return parent;
}

/** References may only name stored values of secrets engines, not reads that create something. */
function requireStoredValue(route: Route, request: Request): void {
  const { kind, type } = route.mount.entry;
  if (kind === "secret" && !isCoreMount(kind, type) && !findDeclared(route, request)?.writes) return;
  refuse(`${request.path} is not a stored value, so nothing can refer to it`);
}
