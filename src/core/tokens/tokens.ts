// The token service of one thread: identifies tokens, counts uses, issues tokens for logins, and declares the
// API paths.

import { utf8Text } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { LoginAlias } from "#sdk/logical/delegator.ts";
import type { Engine } from "#sdk/logical/engine.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { ClientCredential } from "#sdk/logical/sub-requests.ts";
import { type IdentityService, withIdentityPolicies } from "../model/caller-identity.ts";
import type { MintedToken } from "../model/core-response.ts";
import type { LeaseSource, MountDependents, TokenLeaseRevoker } from "../model/lease.ts";
import { loginAliasOf, reportedAlias } from "../model/login-alias.ts";
import { LoginRecords } from "../model/login-records.ts";
import type { EntitySubject, PolicySubject } from "../model/policy-subject.ts";
import type { Principal } from "../model/principal.ts";
import type {
  IssuedLogin,
  JobService,
  LoginOrigin,
  NamespaceRef,
  Presented,
  Receipt,
  TokenService,
} from "../model/services.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { ExpiryHandler } from "../state/expiry.ts";
import type { JobKind } from "../state/job-record.ts";
import type { LeaseOwner, TokenEntry } from "../state/token-entry.ts";
import { Transaction } from "../state/transaction.ts";
import { Delegations } from "./delegations.ts";
import { ExpiredTokens } from "./expired-tokens.ts";
import { inheritedPolicies } from "./identity-limit.ts";
import { loginToken, noTokenYet } from "./login-token.ts";
import { RestoredTokens } from "./restored-tokens.ts";
import type { CubbyholePrefix, LoginRenewal, MountService, PolicyService } from "./services.ts";
import { type DelegationOptions, type DelegatorCompletion, TokenDelegation } from "./token-delegation.ts";
import { TokenFinder } from "./token-finder.ts";
import type { TokenIdHasher } from "./token-id-hasher.ts";
import { TokenIdentifier } from "./token-identifier.ts";
import { newRootTokenId } from "./token-ids.ts";
import { rootToken, TokenIssuer, withIdentity } from "./token-issuer.ts";
import { TokenLeases, TokenRevocationBelow } from "./token-leases.ts";
import { TokenLineage } from "./token-lineage.ts";
import { TokenOrphaning } from "./token-orphaning.ts";
import { tokenMount, tokenPaths } from "./token-paths.ts";
import { type CurrentEntry, TokenRecords } from "./token-records.ts";
import { TokenRemoval } from "./token-removal.ts";
import { mountLogins, revokeTokensOf, TokenRevocation } from "./token-revocation.ts";
import { TokenTidy } from "./token-tidy.ts";
import { TokenTree } from "./token-tree.ts";
import { TokenUses } from "./token-uses.ts";
import { TokensForWrapping } from "./tokens-for-wrapping.ts";

export interface TokensOptions
  extends Pick<CoreThread, "cache" | "store" | "status" | "barrier" | "logTimeMs" | "transactor" | "logger"> {
  idHasher: TokenIdHasher;
  jobs: JobService;
  policies: PolicyService;
  identities: IdentityService;
  mounts: MountService;
  logins: LoginRenewal;
  cubbyholes: CubbyholePrefix;
  leases: readonly TokenLeaseRevoker[];
  /** When a restore counts as a renewal of what expires at that time; 0: it does not. */
  graceFromMs(expiresAtMs: number, nowMs: number): number;
  /** Completes stored delegators that name no token. */
  earlierDelegators(options: DelegationOptions): DelegatorCompletion;
}

export class Tokens implements TokenService {
  readonly jobKinds: readonly JobKind[];
  readonly expiry: ExpiryHandler;
  readonly mountLogins: MountDependents;
  /** Paths below `auth/token/`. */
  readonly paths: readonly AnyPath<unknown>[];
  /** Tokens as `sys/leases` shows them. */
  readonly leases: LeaseSource;
  readonly forWrapping: TokensForWrapping;
  readonly delegations: TokenDelegation;
  readonly #delegations: Delegations;
  readonly #options: TokensOptions;
  readonly #identifier: TokenIdentifier;
  readonly #finder: TokenFinder;
  readonly #issuer: TokenIssuer;
  readonly #records: TokenRecords;
  readonly #revocation: TokenRevocation;
  readonly #uses: TokenUses;

  constructor(options: TokensOptions) {
    const { barrier, idHasher, jobs, transactor, logger } = options;
    this.#options = options;
    const read = () => new Transaction({ store: options.store, barrier, nowMs: options.logTimeMs() });
    const restored = new RestoredTokens({
      ...options,
      read,
      isFromSnapshot: (...of) => records.isFromSnapshot(...of),
      limitsOf: (namespace) => options.mounts.limitsOf(tokenMount(options.mounts, namespace)),
    });
    const current: CurrentEntry = (entry, nowMs) => restored.current(entry, nowMs);
    const records: TokenRecords = new TokenRecords(idHasher, current);
    this.#records = records;
    const lineage = new TokenLineage(options.cache, (entry) => restored.extended(entry).expiresAtMs);
    const delegations = new Delegations({
      ...options,
      logins: new LoginRecords(options.mounts, options.identities),
      lineage,
      current,
      read,
    });
    this.#delegations = delegations;
    this.#identifier = new TokenIdentifier({ ...options, lineage, current, delegations });
    this.#finder = new TokenFinder(options, idHasher, records, lineage);
    this.#issuer = new TokenIssuer(options, idHasher, lineage);
    this.#uses = new TokenUses(records, transactor);
    const removal = new TokenRemoval({ ...options, records });
    const tree = new TokenTree(records, removal);
    const orphaning = new TokenOrphaning(records, removal);
    this.#revocation = new TokenRevocation({ records, tree, orphaning, removal, jobs });
    const tidy = new TokenTidy({ records, revocation: this.#revocation, logger });
    const revocationBelow = new TokenRevocationBelow({ records, revocation: this.#revocation, jobs });
    this.jobKinds = [this.#revocation, tidy, revocationBelow] as JobKind[];
    this.expiry = new ExpiredTokens({ records, revocation: this.#revocation });
    const [finder, issuer, revocation] = [this.#finder, this.#issuer, this.#revocation];
    const delegating = { delegations, policies: options.policies, finder, read };
    this.delegations = new TokenDelegation(delegating, options.earlierDelegators(delegating));
    this.mountLogins = mountLogins({ records, revocation });
    this.paths = tokenPaths({ ...options, records, finder, issuer, revocation, tidy });
    this.leases = new TokenLeases({ records, revocation, revocationBelow, jobs });
    this.forWrapping = new TokensForWrapping({ ...options, issuer, finder, removal });
  }

  identify(request: Presented, nowMs: number): Principal {
    return this.#identifier.identify(request, nowMs);
  }

  identifyRequester(token: TokenEntry, at: Omit<Presented, "token">, nowMs: number): Principal {
    return this.#identifier.identifyRequester(token, at, nowMs);
  }

  entityOf(request: Presented, nowMs: number): string {
    return this.#identifier.entityOf(request, nowMs);
  }

  placeOf(token: Presented["token"], nowMs: number): NamespaceRef | undefined {
    return this.#identifier.placeOf(token, nowMs);
  }

  identifyCredential(credential: ClientCredential, at: NamespaceRef, nowMs: number): Principal {
    return this.#identifier.identifyCredential(credential, at, nowMs);
  }

  isValidOwner(transaction: Transaction, owner: LeaseOwner): boolean {
    return this.#finder.isValidOwner(transaction, owner);
  }

  async spendUse(identified: Principal, receiptOf?: (after: TokenEntry) => Receipt): Promise<Principal> {
    const { entry, version } = await this.#uses.take(identified.entry, receiptOf);
    const { stored } = identified;
    return identified.afterUse(entry, stored && version !== undefined ? { ...stored, version } : stored);
  }

  /** Whether the token has a limited number of uses, or was just used up, as far as this node knows. */
  countsUses(token: Presented["token"]): boolean {
    return !this.#options.barrier.isSealed && this.#identifier.countsUses(token);
  }

  refresh(charged: Principal, at: Presented, nowMs: number): Principal {
    return this.#identifier.refresh(charged, at, nowMs);
  }

  resume(charged: TokenEntry, at: Presented, nowMs: number): Principal {
    return this.#identifier.resume(charged, at, nowMs);
  }

  /** Has all permissions. Only for the staged core of an import, which no client reaches. */
  importPrincipal(at: NamespaceRef, nowMs: number): Principal {
    return this.#identifier.importPrincipal(at, nowMs);
  }

  /** If this fails the token stays unusable, and the expiry sweeper removes it. */
  async retire({ entry: { name, accessor } }: Principal, receipt?: Receipt): Promise<void> {
    try {
      await this.#options.transactor.run(async (transaction) => {
        const entry = this.#records.byName(transaction, name);
        if (entry?.accessor !== accessor || entry.revoking) return;
        transaction.receipt = receipt;
        this.#records.markUsedUp(transaction, entry);
        await this.#revocation.begin(transaction, entry, { mode: "tree" });
      });
    } catch (error) {
      this.#options.logger.warn("cannot remove a used-up token now: the expiry sweeper will remove it", {
        error: String(error),
      });
    }
  }

  /** Revokes some tokens of a namespace that serves no requests any more. @returns whether none was left */
  revokeSomeOf(transaction: Transaction, namespace: string): Promise<boolean> {
    return revokeTokensOf(namespace, { records: this.#records, revocation: this.#revocation }, transaction);
  }

  /** @param name the token's stored name @returns whether the token existed */
  async revokeByName(transaction: Transaction, name: string): Promise<boolean> {
    const entry = this.#records.byName(transaction, name);
    if (entry) await this.#revocation.begin(transaction, entry, { mode: "tree" });
    return entry !== undefined;
  }

  issueLogin(transaction: Transaction, grant: AuthGrant, origin: LoginOrigin): MaybePromise<IssuedLogin> {
    const { identities, mounts } = this.#options;
    const spec = loginToken(grant, origin, mounts.limitsOf(origin.mount), transaction.nowMs);
    const identity = identities.logIn(transaction, {
      ...origin,
      ...grant,
      customMetadata: grant.settings.aliasMetadata,
    });
    const { entityId = "", policies = [] } = identity ?? {};
    return andThen(identities.missingMfa(transaction, { grant, origin, identity }), (lacking) => {
      if (lacking && "rejection" in lacking) return lacking;
      if (lacking)
        return { minted: noTokenYet(entityId, lacking.requirement, [...spec.policies, ...policies]) };
      const loginAlias = identity && reportedAlias(origin.mount.accessor, grant);
      const token = this.#issuer.issue(transaction, { ...spec, entityId, loginAlias });
      return { minted: withIdentity(token, policies) };
    });
  }

  /** Issues a root token that never expires, for generate-root only. */
  issueRoot(transaction: Transaction): MintedToken {
    return this.#issuer.issue(transaction, rootToken(newRootTokenId()));
  }

  rightsById(token: Secret, transaction: Transaction): PolicySubject | undefined {
    return this.#rightsOf(this.#finder.byId(transaction, utf8Text(token.reveal())));
  }

  rightsByAccessor(namespace: string, accessor: string, transaction: Transaction): PolicySubject | undefined {
    return this.#rightsOf(this.#finder.byAccessor(transaction, namespace, accessor));
  }

  /** A token whose entity was deleted or disabled has no permissions. @param own the token's policies */
  rightsOfEntity(
    { namespace, namespacePath }: Pick<PolicySubject, "namespace" | "namespacePath">,
    entityId: string,
    own: readonly string[],
    loginAlias?: LoginAlias,
  ): EntitySubject | undefined {
    const identity = this.#options.identities.find(namespace, entityId);
    if (!identity || identity.isDisabled) return undefined;
    const policies = withIdentityPolicies(own, identity.policies);
    const templates = identity.templatesOf(loginAlias);
    const holder = { namespace, namespacePath, policies, templates, entityId: identity.entityId };
    if (!identity.grants) return holder;
    const acl = this.#options.policies.aclOf(holder);
    return { ...holder, grants: this.#delegations.grantsOf(identity, { ...holder, acl }) };
  }

  #rightsOf(entry: TokenEntry | undefined): PolicySubject | undefined {
    if (!entry) return undefined;
    const { namespace, namespacePath, policies, entityId } = entry;
    const holder =
      entityId === ""
        ? { namespace, namespacePath, policies }
        : this.rightsOfEntity(entry, entityId, policies, loginAliasOf(entry));
    if (!holder || !(entry.identityLimit || entry.restrictedBy)) return holder;
    const limited = withIdentityPolicies(policies, inheritedPolicies(entry, holder.policies));
    const restrictingPolicies = withIdentityPolicies(holder.policies, entry.restrictedBy ?? []);
    return { ...holder, policies: limited, restrictingPolicies, grants: [] };
  }
}

/** The built-in auth method `token`, mounted once at `auth/token/`. */
export function tokenEngine(tokens: Tokens): Engine {
  return {
    type: "token",
    kind: "auth",
    isBuiltIn: true,
    isTransactional: true,
    paths: tokens.paths,
    open: () => undefined,
  };
}
