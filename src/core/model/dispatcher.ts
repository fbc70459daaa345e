// The pipeline as handlers see it: the only way from one request to another path.
import type { Operation } from "#sdk/logical/operation.ts";
import type { Parameter, Request } from "#sdk/logical/request.ts";
import type { RequestProgress } from "#sdk/logical/request-progress.ts";
import type { ClientCredential } from "#sdk/logical/sub-requests.ts";
import type { Transaction } from "../state/transaction.ts";
import type { ListRule } from "./acl.ts";
import type { CoreResponse } from "./core-response.ts";
import type { Principal } from "./principal.ts";
import type { Route } from "./route.ts";
import type { DelegationService, NamespaceRef, Presented } from "./services.ts";

/** The target of a sub-request. Nothing in it can change the principal or skip authorization. */
export interface Target {
  readonly operation: Operation;
  /** Relative to the namespace. The path of a list ends in `/`. */
  readonly path: string;
  /** If absent, `check` of a write skips the policy rules about parameters. */
  readonly parameters?: ReadonlyMap<string, Parameter>;
  /** Read from this loaded snapshot. Default: the data source of the parent request. */
  readonly snapshotId?: string;
  /** The value is only compared, and never reaches the caller. The audit log says so. */
  readonly isComparison?: true;
  /** For `check`: the caller could make the request if its control group approved. */
  readonly isApprovalAssumed?: true;
  /** Default: the namespace of the parent request. */
  readonly namespace?: Required<NamespaceRef>;
}

/** Sends a core handler's sub-requests as its caller. */
export interface Requests {
  /** Routes, authorizes, audits, runs and commits the request. @throws VaultError */
  dispatch(target: Target): Promise<CoreResponse>;
  /**
   * Whether `dispatch` would be authorized. Summaries use it to filter their rows. False for a list that a
   * policy filters, since it does not show every name.
   */
  check(target: Target): boolean;
  /** Which names this list or scan would show. `undefined`: it is denied. */
  listed(target: Target): ((key: string) => boolean) | undefined;
  /** Whether the caller has any capability at or below the path. If not, mounts there are hidden. */
  reaches(prefix: string): boolean;
}

/** The principal of a sub-request. */
export interface Requester {
  readonly principal: Principal;
  /**
   * Derives the principal from the current state, for a retry. @throws VaultError if it is no longer valid
   */
  identifyAgain(): Principal | undefined;
  /** Whether the state may have changed since `principal` was derived. Absent: it was derived just now. */
  isOutdated?(): boolean;
}

export interface Dispatcher {
  /**
   * @param requester absent: the bearer of the request's token, which is charged a use
   * @param parent learns of the request's effects
   * @throws VaultError
   */
  dispatch(
    request: Request,
    requester: Requester | undefined,
    restrictions?: RequestRestrictions,
    parent?: RequestProgress,
  ): Promise<CoreResponse>;
  /** The same routing and authorization as `dispatch`, without the handler. */
  check(request: Request, principal: Principal): boolean;
  /** For a list or scan that `check` accepts. */
  listRule(request: Request, principal: Principal): ListRule | undefined;
  /** @throws VaultError permission_denied */
  identify(presented: Presented): Principal;
  /** For a token that `identify` accepted earlier. @throws VaultError permission_denied */
  identifyAgain(principal: Principal, presented: Presented): Principal;
  identifyCredential(credential: ClientCredential, at: NamespaceRef): Principal;
  readonly delegations: DelegationService;
  isLive(namespace: string, leaseId: string): Promise<boolean>;
  /** @param path from the root, with trailing slash */
  hasNamespace(path: string): boolean;
  findRoute(namespace: string, path: string): Route | undefined;
}

/** Further restrictions of a sub-request. Each rejects it by throwing a VaultError. */
export interface RequestRestrictions {
  /** Runs after authorization, so its error reveals nothing to callers who are denied. */
  beforeHandler?(route: Route, request: Request): void;
  beforeCommit?(outcome: HandlerOutcome): void;
}

export interface HandlerOutcome {
  readonly transaction: Transaction;
  /** The handler is about to change an external system. */
  readonly hasExternalEffect: boolean;
}
