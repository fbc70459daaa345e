// The interfaces through which the pipeline uses other modules. apps/server/request/assemble.ts wires them.
import type { Connection } from "#lib/base/connection.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { VaultError } from "#lib/base/vault-error.ts";
import type { Factor } from "#sdk/logical/control-group.ts";
import type { Delegator } from "#sdk/logical/delegator.ts";
import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import type { NewAccount } from "#sdk/logical/effects/intent.ts";
import type { AuthGrant, SecretGrant } from "#sdk/logical/grants.ts";
import type { Operation } from "#sdk/logical/operation.ts";
import type { Effect } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ClientCredential } from "#sdk/logical/sub-requests.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { LeaseOwner, TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { CoreResponse, GrantedLease, MintedToken, StartedEffect, WrapInfo } from "./core-response.ts";
import type { Delegate, Delegation, Reach } from "./delegation.ts";
import type { Principal } from "./principal.ts";
import type { OpenMount, Route } from "./route.ts";

/** The request fields that determine a token's validity and permissions. */
export type Presented = Pick<Request, "token" | "connection" | "namespacePath">;

export type NamespaceRef = Pick<Request, "namespace" | "namespacePath">;

export interface DelegationService {
  delegatorOf(principal: Principal): Delegator;
  /** @param delegation relative to the namespace `at` */
  outlivesToken(
    principal: Principal,
    delegation: Pick<Delegation, "gives" | "within">,
    at: NamespaceRef,
  ): boolean;
  reachOf(delegation: Delegation, holder: Delegate): Reach;
  /** @param name normalized */
  policyExists(namespace: string, name: string): boolean;
  /** Adds the token that an older record does not name, if it can be found. */
  complete(delegator: Delegator): Promise<Delegator>;
  /**
   * `user` with the delegator's read access. @throws VaultError permission_denied if the delegator is gone
   */
  readerFor(user: Principal, delegator: Delegator, at: NamespaceRef): Principal;
  originOf(principal: Principal): readonly TokenCreator[];
}

/** Committed with a transaction's writes, and only in its term (docs/decisions/receipts.md). */
export type Receipt = NonNullable<Transaction["receipt"]>;

export interface TokenService {
  /** Whether the token that a lease is revoked with is still valid. */
  isValidOwner(transaction: Transaction, owner: LeaseOwner): boolean;
  readonly delegations: DelegationService;
  /** @throws VaultError permission_denied: unknown, expired, revoked, or bound to other addresses */
  identify(request: Presented, nowMs: number): Principal;
  /** Does not build an ACL. @returns "" for a token without an entity @throws VaultError as `identify` */
  entityOf(request: Presented, nowMs: number): string;
  /** The namespace of a token, for requests about the token itself. `undefined`: there is no such token. */
  placeOf(token: Request["token"], nowMs: number): NamespaceRef | undefined;
  /**
   * Identifies a client without a token that an engine has authenticated.
   * @param at the namespace of the mount, whose policies apply @throws VaultError permission_denied
   */
  identifyCredential(credential: ClientCredential, at: NamespaceRef, nowMs: number): Principal;
  /** Consumes one use of a limited-use token, before authorization. @throws VaultError */
  spendUse(identified: Principal, receiptOf?: (after: TokenEntry) => Receipt): MaybePromise<Principal>;
  /**
   * The current state of a principal whose request has been charged a use. Other requests may have used up
   * the token since. @throws VaultError permission_denied
   */
  refresh(charged: Principal, at: Presented, nowMs: number): Principal;
  /** As `refresh`, for a request that a previous leader has charged. @param charged as of that use */
  resume(charged: TokenEntry, at: Presented, nowMs: number): Principal;
  /** Called after the request that took the last use. */
  retire(identified: Principal, receipt?: Receipt): MaybePromise<void>;
  /** Issues a login's token in its transaction. May wait for the user to approve an MFA push. */
  issueLogin(transaction: Transaction, grant: AuthGrant, origin: LoginOrigin): MaybePromise<IssuedLogin>;
}

/** An authorized request that may run only after approval. */
export interface Hold {
  readonly request: Request;
  readonly principal: Principal;
  /** As policies see it. */
  readonly operation: Operation;
  readonly factors: readonly Factor[];
}

export interface ControlGroupService {
  /** Stores the request. @returns the token that runs it @throws VaultError */
  hold(transaction: Transaction, hold: Hold): Promise<WrapInfo>;
}

/** MFA passcodes by method ID or name. */
export type MfaCodes = ReadonlyMap<string, string>;

/** A rejection is returned after the commit, so that what it recorded, such as a wrong code, is kept. */
export type IssuedLogin = { readonly minted: MintedToken } | { readonly rejection: VaultError };

export interface LoginOrigin {
  mount: MountEntry;
  /** The new token's bound CIDRs must include this client. */
  connection: Connection;
  requestPath: string;
  namespace: string;
  /** The same object for all runs of the request. */
  request: Pick<Request, "remainingMs">;
  /** Absent: the client sent none, and may send them later. */
  codes?: MfaCodes | undefined;
}

export interface NewJob<S extends JsonObject = JsonObject> {
  /** Unique among jobs. Begin it with `kind`, so that the job runs in the queue of that kind. */
  id: string;
  /** The name of the JobKind that continues it. */
  kind: string;
  state: S;
}

export interface JobService {
  /** Records the job in a transaction, such as one that disables an object. @returns false: it exists */
  begin<S extends JsonObject>(transaction: Transaction, job: NewJob<S>): boolean;
  /**
   * Resolves when the job is done, or with false after `timeoutMs`.
   * @param options `thenKind`: afterward, also waits for the unfinished jobs of this kind
   */
  finished(id: string, timeoutMs: number, options?: { thenKind?: string }): Promise<boolean>;
}

export interface LeaseOrigin {
  mount: MountEntry;
  namespace: string;
  requestPath: string;
  token: TokenEntry | undefined;
  operation?: Operation;
  /** An external system may have created the secret already. */
  isAfterExternalCall?: boolean;
}

export interface LeaseService {
  /** Leases a secret that the same transaction writes. @throws VaultError */
  grant(transaction: Transaction, secret: SecretGrant, origin: LeaseOrigin): GrantedLease;
  /**
   * Before an external call. @throws VaultError if the request is known to need a lease that a quota denies
   */
  requireRoom(transaction: Transaction, origin: LeaseOrigin): void;
  /**
   * Revokes a lease that its client never got.
   * @param options `isGone`: the account does not exist, and can no longer appear
   */
  abandon(namespace: string, id: string, options?: { isGone?: boolean }): Promise<void>;
  /** False from the commit that revokes the lease, its prefix or its token, even before a job reaches it. */
  isLive(namespace: string, id: string, tokens: Pick<TokenService, "isValidOwner">): Promise<boolean>;
}

/** Leases of accounts in external systems. They are recorded before the accounts are created. */
export interface AccountLeases extends LeaseService {
  /** @param wanted `dueAtMs`: when the account counts as abandoned @throws VaultError */
  prepare(
    transaction: Transaction,
    wanted: { secret: string; account: NewAccount; dueAtMs: number },
    origin: LeaseOrigin,
  ): GrantedLease;
  /** Keeps a creation from counting as abandoned. @returns false if its lease was revoked */
  postpone(namespace: string, id: string): Promise<boolean>;
  /**
   * Called once the account exists. @param internal replaces the engine's data in the lease
   * @throws VaultError when the lease was revoked in the meantime
   */
  commitOutcome(transaction: Transaction, namespace: string, id: string, internal?: JsonObject): void;
}

export interface EffectOrigin extends LeaseOrigin {
  openMount: OpenMount;
  /** Milliseconds that the client still waits. */
  clientWaitsMs: (() => number) | undefined;
  /** @throws VaultError if the caller has lost access */
  authorizeAgain(): void;
}

export interface EffectService {
  /** Records the intent in the transaction of the request. @throws VaultError */
  begin(transaction: Transaction, effect: Effect, origin: EffectOrigin): StartedEffect;
  credentials(transaction: Transaction, namespace: string, mount: OpenMount): Credentials;
}

/** Failed logins, counted on this node and never replicated. */
export interface LockoutService {
  isLocked(mount: MountEntry, name: string): MaybePromise<boolean>;
  /** @returns whether the name was locked already */
  failed(mount: MountEntry, name: string): MaybePromise<boolean>;
  /** @returns false: failures in the meantime have locked the name */
  succeeded(mount: MountEntry, name: string): MaybePromise<boolean>;
}

export interface MeteredRequest {
  readonly request: Request;
  readonly route: Route | undefined;
}

export interface RequestMeter {
  measure<M extends MeteredRequest>(
    metered: M,
    serve: (metered: M) => MaybePromise<CoreResponse>,
  ): MaybePromise<CoreResponse>;
}
