// The core's own paths. Their handlers get more than those of engines: transaction, token, ACL.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "#sdk/logical/fields/field.ts";
import {
  definePath,
  type Effect,
  type OperationDeclaration,
  type ReadCall,
  type WriteCall,
} from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { Acl } from "./acl.ts";
import type { CoreResponse } from "./core-response.ts";
import type { Delegate, Delegation, Reach } from "./delegation.ts";
import type { Requests } from "./dispatcher.ts";
import type { Route } from "./route.ts";
import type { NamespaceRef } from "./services.ts";

export interface SystemAccess {
  readonly transaction: Transaction;
  /** Undefined on paths that need no token. */
  readonly token: TokenEntry | undefined;
  /** Only for the files that scripts/build/authorization-rules.ts lists. All others use `requests.check`. */
  readonly acl: Acl | undefined;
  /** The same without access grants, which the caller may not pass on. */
  readonly ownAcl: Acl | undefined;
  readonly needsSudo: boolean;
  /**
   * Authorizes the request on the current state. A long-running handler calls it before it acts outside
   * `transaction`, since the caller may have lost access. @throws VaultError
   */
  authorizeAgain(): void;
  /** Adds a new token to the response. */
  mint(token: NonNullable<CoreResponse["auth"]>): void;
  /** Adds a lease to the response. */
  showLease(lease: NonNullable<CoreResponse["lease"]>): void;
  /** @param at default: the namespace of the request */
  findRoute(path: string, at?: NamespaceRef): Route | undefined;
  /** How much of an access grant is in force now. */
  reachOf(grant: Delegation, holder: Delegate): Reach;
  /** @param name normalized */
  policyExists(namespace: string, name: string): boolean;
  /** Sub-requests as the caller. @throws VaultError permission_denied if there is no caller */
  readonly requests: Requests;
  /** Runs after the commit and before the response is sent. Its result replaces the handler's. */
  afterCommit(finish: NonNullable<CoreResponse["afterCommit"]>): void;
}

export type SystemReadCall<F extends Fields = Fields> = ReadCall<F> & SystemAccess;
export type SystemWriteCall<F extends Fields = Fields> = WriteCall<F> & SystemAccess;

type SystemOptions = Pick<OperationDeclaration<unknown, Fields>, "summary" | "access" | "freesSpace">;

export function systemReads<F extends Fields>(
  run: (call: SystemReadCall<F>) => MaybePromise<Response | undefined>,
  options: SystemOptions = {},
): OperationDeclaration<unknown, F> {
  return { ...options, writes: false, run: (_engine, call) => run(call as SystemReadCall<F>) };
}

export function systemWrites<F extends Fields>(
  run: (call: SystemWriteCall<F>) => MaybePromise<Response | undefined>,
  options: SystemOptions = {},
): OperationDeclaration<unknown, F> {
  return { ...options, writes: true, run: (_engine, call) => run(call as SystemWriteCall<F>) };
}

/** A write that may have to change an external system first. */
export function systemEffect<F extends Fields>(
  run: (call: SystemWriteCall<F>) => MaybePromise<Effect | Response | undefined>,
  options: SystemOptions = {},
): OperationDeclaration<unknown, F> {
  return {
    ...options,
    writes: true,
    isExternal: true,
    run: (_engine, call) => run(call as SystemWriteCall<F>),
  };
}

export const systemPath = definePath<unknown>();
