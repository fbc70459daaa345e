// The argument of handlers. It has the same shape for every request, which is fastest in V8.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { EventDetails, LoginAttempt, ReadCall, WriteCall } from "#sdk/logical/path.ts";
import type { Caller, Request } from "#sdk/logical/request.ts";
import type { MountViews, StorageView } from "#sdk/logical/storage-view.ts";
import type { Bearer, ClientCredential, SubRequests } from "#sdk/logical/sub-requests.ts";
import type { Acl, ListFilter } from "../model/acl.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { Delegate, Delegation, Reach } from "../model/delegation.ts";
import type { Dispatcher, Requester, Requests } from "../model/dispatcher.ts";
import type { Principal } from "../model/principal.ts";
import type { DataSource, OpenMount, Route } from "../model/route.ts";
import type { NamespaceRef } from "../model/services.ts";
import type { SystemAccess } from "../model/system-path.ts";
import { accessOf } from "../model/tokenless-access.ts";
import { eventOfRequest } from "../state/event-record.ts";
import { beginMountJob } from "../state/mount-job.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { type ParentRequest, SubRequestDispatcher } from "./sub-requests.ts";

export interface HandlerCallParts {
  /** Without the token and headers that the handler may not see. */
  readonly request: Request;
  readonly principal: Principal | undefined;
  readonly mount: OpenMount;
  /**
   * The path in the mount as it is stored, if the request spelled it differently. Events are authorized by
   * it.
   */
  readonly storedPath?: string | undefined;
  readonly transaction: Transaction;
  readonly views: MountViews;
  readonly credentials: Credentials;
  /** Absent: a dry run. */
  readonly dispatcher: Dispatcher | undefined;
  readonly attempt: ParentRequest["attempt"];
  readonly snapshot: DataSource | undefined;
  readonly warnings: string[];
}

export class HandlerCall implements ReadCall, WriteCall {
  readonly #parts: HandlerCallParts;
  readonly request: Request;
  readonly operation: Operation;
  readonly fields: Record<string, never>;
  readonly caller: Caller | undefined;
  readonly nowMs: number;
  readonly storage: StorageView;
  readonly cachedStorage: StorageView;
  readonly credentials: Credentials;
  readonly login: LoginAttempt | undefined;
  // Functions, not methods, because handlers destructure them and pass them on.
  readonly warn: (warning: string) => void;
  readonly emitEvent: (type: string, details?: EventDetails) => void;

  constructor(
    parts: HandlerCallParts,
    operation: Operation,
    fields: Record<string, unknown>,
    login: LoginAttempt | undefined,
  ) {
    const { request, principal, mount, transaction, views, warnings, storedPath } = parts;
    this.#parts = parts;
    this.request = request;
    this.operation = operation;
    this.fields = fields as Record<string, never>;
    this.caller = principal?.caller;
    this.nowMs = transaction.nowMs;
    this.storage = views.storage;
    this.cachedStorage = views.cachedStorage;
    this.credentials = parts.credentials;
    this.login = login;
    this.warn = (warning) => {
      warnings.push(warning);
    };
    this.emitEvent = (type, details) =>
      transaction.emitEvent(
        eventOfRequest(request, mount.entry, {
          type,
          ...(storedPath && { dataPath: storedPath }),
          ...details,
        }),
      );
  }

  subRequests(): SubRequests {
    return SubRequestDispatcher.ofCaller(parentOf(this.#parts), requesterOf(this.#parts));
  }

  async subRequestsOf(client: ClientCredential | Bearer): Promise<SubRequests> {
    return await SubRequestDispatcher.ofClient(parentOf(this.#parts), client);
  }

  /** Whether a name of this request's list passes the filters. */
  filterOfList(filters: readonly ListFilter[]): (key: string) => boolean {
    const caller = SubRequestDispatcher.ofCaller(parentOf(this.#parts), requesterOf(this.#parts));
    const list = { path: this.request.path };
    return (key) => filters.every((filter) => caller.passes(filter, list, key));
  }

  isLeaseLive(leaseId: string): Promise<boolean> {
    return parentOf(this.#parts).dispatcher.isLive(this.request.namespace, leaseId);
  }

  beginJob(name: string, state: JsonObject = {}): boolean {
    const { transaction, request, mount } = this.#parts;
    const owner = { namespace: request.namespace, accessor: mount.entry.accessor };
    return beginMountJob(transaction, owner, name, state);
  }
}

export class CoreCall extends HandlerCall implements SystemAccess {
  readonly #parts: HandlerCallParts;
  readonly transaction: Transaction;
  readonly token: TokenEntry | undefined;
  readonly acl: Acl | undefined;
  minted: CoreResponse["auth"];
  lease: CoreResponse["lease"];
  finish: CoreResponse["afterCommit"];

  constructor(
    parts: HandlerCallParts,
    operation: Operation,
    fields: Record<string, unknown>,
    login: LoginAttempt | undefined,
  ) {
    super(parts, operation, fields, login);
    this.#parts = parts;
    this.transaction = parts.transaction;
    this.token = parts.principal?.entry;
    this.acl = parts.principal?.acl;
  }

  get needsSudo(): boolean {
    return accessOf(this.findRoute(this.request.path), this.request) === "sudo";
  }

  get ownAcl(): Acl | undefined {
    return this.#parts.principal?.ownAcl;
  }

  findRoute(path: string, { namespace }: NamespaceRef = this.request): Route | undefined {
    return this.#parts.dispatcher?.findRoute(namespace, path);
  }

  reachOf(grant: Delegation, holder: Delegate): Reach {
    return parentOf(this.#parts).dispatcher.delegations.reachOf(grant, holder);
  }

  policyExists(namespace: string, name: string): boolean {
    return parentOf(this.#parts).dispatcher.delegations.policyExists(namespace, name);
  }

  get requests(): Requests {
    return SubRequestDispatcher.ofCaller(parentOf(this.#parts), requesterOf(this.#parts));
  }

  authorizeAgain(): void {
    this.#parts.attempt.authorizeAgain();
  }

  mint(token: NonNullable<CoreResponse["auth"]>): void {
    this.minted = token;
  }

  showLease(lease: NonNullable<CoreResponse["lease"]>): void {
    this.lease = lease;
  }

  afterCommit(finish: NonNullable<CoreResponse["afterCommit"]>): void {
    this.finish = finish;
  }
}

function requesterOf({ principal, attempt }: HandlerCallParts): Requester | undefined {
  return principal && { principal, identifyAgain: () => attempt.identifyAgain() };
}

function parentOf({ dispatcher, request, snapshot, attempt }: HandlerCallParts): ParentRequest {
  if (!dispatcher) throw new VaultError("not_executed", "a dry run makes no sub-requests");
  return { dispatcher, request, snapshot, attempt };
}
