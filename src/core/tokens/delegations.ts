// Decides what a delegation allows now. It allows nothing unless the delegator's login is still valid
// (login-records.ts). The delegator then has the current policies of their entity, groups and user or role.
// Policies that only their token has count while it is valid. Every policy that they have or had can restrict
// the result.

import { VaultError } from "#lib/base/vault-error.ts";
import type { Delegator, DelegatorToken } from "#sdk/logical/delegator.ts";
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { Check } from "#storage/consensus.ts";
import type { LiveGrant } from "../model/access-grant.ts";
import type { Acl } from "../model/acl.ts";
import { aclIn } from "../model/acl-of-other-namespace.ts";
import { type CallerIdentity, type IdentityService, withIdentityPolicies } from "../model/caller-identity.ts";
import {
  type Delegate,
  DelegatedAcl,
  type Delegation,
  type EffectiveAccess,
  mayWritePolicies,
  type Reach,
} from "../model/delegation.ts";
import { LimitedAcl } from "../model/limited-acl.ts";
import { loginAliasOf } from "../model/login-alias.ts";
import {
  type CurrentLogin,
  isUserLogin,
  type LoginRecords,
  wasDeletedSince,
} from "../model/login-records.ts";
import type { PolicySubject } from "../model/policy-subject.ts";
import { namespaceKey, namespaceRecord } from "../state/namespace-record.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { isBeforeCutoff } from "./batch-cutoff.ts";
import { inheritedPolicies } from "./identity-limit.ts";
import type { PolicyService } from "./services.ts";
import type { TokenLineage } from "./token-lineage.ts";
import { type CurrentEntry, isExpired, tokenProblem } from "./token-records.ts";
import { tokenRoleKey } from "./token-roles.ts";

type Descendant = Pick<TokenEntry, "namespace" | "parent">;
type FindToken = (name: string) => TokenEntry | undefined;

/**
 * The token's ancestors in other namespaces that have an entity. A token created in a namespace below its
 * parent's has no entity, since entities belong to one namespace, but it still acts for the parent's user.
 */
function foreignAncestors(token: Descendant, find: FindToken): TokenEntry[] {
  const found: TokenEntry[] = [];
  const seen = new Set<string>();
  for (let name = token.parent; name !== undefined && !seen.has(name);) {
    seen.add(name);
    const ancestor = find(name);
    if (!ancestor || ancestor.revoking === "orphans") break;
    if (ancestor.namespace !== token.namespace && ancestor.entityId !== "") found.push(ancestor);
    name = ancestor.parent;
  }
  return found;
}

export interface DelegationsOptions {
  readonly policies: PolicyService;
  readonly identities: Pick<IdentityService, "find">;
  readonly logins: LoginRecords;
  readonly lineage: TokenLineage;
  readonly current: CurrentEntry;
  /** A transaction on the current state, which is never committed. */
  read(): Transaction;
}

/** The caller who uses a delegation. `acl` has no delegations, and is relative to this namespace. */
export interface Recipient extends Pick<PolicySubject, "namespace" | "namespacePath" | "templates"> {
  readonly acl: Acl;
}

/** A delegator's current permissions, in their own namespace. */
interface Held {
  readonly acl: Acl;
  readonly names: readonly string[];
  readonly authPreconditions: readonly Check[];
}

/** Bounds the search for the login behind a token. */
const MAX_ANCESTORS = 1000;
/** Stored in place of a limited token's entity, so that code that ignores the limit finds none. */
const NO_SUCH_ENTITY = "limited-token";

export class Delegations {
  readonly #options: DelegationsOptions;

  constructor(options: DelegationsOptions) {
    this.#options = options;
  }

  /** Describes a valid token's bearer for a new delegation. @throws VaultError if the token is outdated */
  delegatorOf(token: TokenEntry): Delegator {
    const delegator = this.describe(token);
    // The token has authorized this request, even if that was its last use.
    const held = this.#heldBy(delegator, this.#options.read(), true);
    if (!held) deny("the user, role or entity alias of this token was deleted, so it cannot delegate");
    const removed = token.policies.find((name) => !held.names.includes(name));
    if (removed !== undefined)
      deny(`the policy ${JSON.stringify(removed)} was removed after this login: log in again to delegate`);
    return delegator;
  }

  /** The sources of a token's permissions, whether or not they still count. */
  describe(token: TokenEntry): Delegator {
    const { displayName: name, policies, entityId, namespace, namespacePath = "", identityLimit } = token;
    const { createdAtMs, restrictedBy } = token;
    const loginAlias = loginAliasOf(token);
    const transaction = this.#options.read();
    let origin = token;
    let tokenRole = roleOf(token);
    for (let height = 0; origin.parent !== undefined; height++) {
      if (height === MAX_ANCESTORS) deny(`a token with more than ${MAX_ANCESTORS} ancestors cannot delegate`);
      const parent = transaction.peek(tokenRecord, tokenKey(origin.parent));
      if (parent?.namespace !== namespace) break;
      origin = parent;
      tokenRole ??= roleOf(parent);
    }
    const identity = entityId === "" ? undefined : this.#options.identities.find(namespace, entityId);
    // A token role can give a child another entity, which has no alias for the ancestor's login.
    const login =
      origin.entityId === entityId
        ? this.#options.logins.loginOf(transaction, origin, token, identity)
        : undefined;
    return {
      ...{ name, policies, entityId, namespace, namespacePath, createdAtMs, token: referenceTo(token) },
      ...(identityLimit && { identityLimit }),
      ...(restrictedBy && { restrictedBy }),
      ...((identityLimit || restrictedBy) && { entityId: NO_SUCH_ENTITY, limitedEntityId: entityId }),
      ...(login && { login }),
      ...(loginAlias && { loginAlias }),
      ...(tokenRole && { tokenRole }),
    };
  }

  /** `undefined`: the delegation has expired, or its delegator is gone. */
  effectiveAcl(delegation: Delegation, recipient: Recipient): EffectiveAccess | undefined {
    const { by, gives, untilMs = Number.POSITIVE_INFINITY, within, withinId } = delegation;
    const { namespacePath = "" } = recipient;
    const transaction = this.#options.read();
    if (transaction.nowMs >= untilMs) return undefined;
    if (withinId !== undefined && !isOpen(transaction, withinId, namespacePath + within)) return undefined;
    const held = this.#heldBy(by, transaction);
    if (!held) return undefined;
    const { policies } = this.#options;
    const scope = policies.aclOfScope(gives, recipient);
    const delegator = aclIn(held.acl, by.namespacePath, namespacePath);
    const acl = new DelegatedAcl({ scope, delegator, recipient: recipient.acl, within });
    return {
      acl,
      authPreconditions: [...policies.authPreconditions(), ...held.authPreconditions, ...transaction.checks],
    };
  }

  /** The grants of an entity that are in force. */
  grantsOf(
    { grants = [] }: CallerIdentity,
    recipient: Recipient,
  ): readonly (LiveGrant & Pick<EffectiveAccess, "authPreconditions">)[] {
    return grants.flatMap((grant) => {
      const access = this.effectiveAcl(grant, recipient);
      return access ? { grant, ...access } : [];
    });
  }

  /** Below a wildcard it compares only prefixes, so it may report more than requests are allowed. */
  reachOf(delegation: Delegation, holder: Delegate): Reach {
    const { policies, identities } = this.#options;
    const templates = identities.find(holder.namespace, holder.entityId)?.templatesOf(undefined);
    const recipient = { ...holder, templates, acl: policies.aclFor(holder.namespace, []) };
    const acl = this.effectiveAcl(delegation, recipient)?.acl;
    if (!acl) return "none";
    const { gives } = delegation;
    const paths = "paths" in gives ? gives.paths : acl.pathPrefixes.map((prefix) => `${prefix}*`);
    const reached = paths.filter((path) => {
      const wildcard = path.search(/[*+]/);
      if (wildcard >= 0) return acl.mayReachBelow(path.slice(0, wildcard));
      return !acl.capabilities(path).includes("deny");
    });
    if (reached.length === paths.length) return "all";
    return reached.length > 0 ? "part" : "none";
  }

  /** Whether the delegator could still delegate the whole scope without their token. */
  outlivesToken({ by, gives, within }: Delegation, namespacePath: string): boolean {
    const held = this.#heldBy({ ...by, token: { name: "", accessor: "" } }, this.#options.read());
    if (!held) return false;
    const acl = aclIn(held.acl, by.namespacePath, namespacePath);
    if (within !== undefined && mayWritePolicies(acl, within)) return true;
    if ("policies" in gives) return gives.policies.every((name) => held.names.includes(name));
    return gives.paths.every((path) => {
      const capabilities = acl.capabilities(path.replace(/\*$/, ""));
      return gives.capabilities.every((one) => capabilities.includes(one));
    });
  }

  #heldBy(
    delegator: Delegator,
    transaction: Transaction,
    isValid = this.#isValid(delegator, transaction),
  ): Held | undefined {
    const { policies, identities, logins } = this.#options;
    const { namespace, limitedEntityId: entityId = delegator.entityId, login, restrictedBy = [] } = delegator;
    if (!isOpen(transaction, namespace, delegator.namespacePath)) return undefined;
    const identity = entityId === "" ? undefined : identities.find(namespace, entityId);
    if (entityId !== "" && (!identity || identity.isDisabled)) return undefined;
    const current = logins.current(transaction, delegator, identity);
    if ((login || identity) && current.length === 0) return undefined;
    if (isTokenRoleDeleted(delegator, transaction) || this.#hasLostAncestor(delegator, transaction))
      return undefined;
    // Older records name no token. Any other delegator without a login depends on the token.
    if (!isValid && !login && delegator.token) return undefined;
    // Only older records need a recent login, so that those that have stopped do not resume.
    const needsRecentLogin = login !== undefined && !login.followsRole;
    if (!isValid && !current.some(({ isConfirmed }) => isConfirmed || !needsRecentLogin)) return undefined;
    const ofLogin = current.flatMap((one) => one.policies);
    const isKept = (name: string) => !login?.policies.includes(name) || ofLogin.includes(name);
    const ofToken = isValid ? delegator.policies.filter(isKept) : [];
    const ofRecord = lastingPolicies(delegator, current);
    const ofIdentity = identity?.policies ?? [];
    const names = withIdentityPolicies(ofToken, [...ofRecord, ...inheritedPolicies(delegator, ofIdentity)]);
    const templates = identity?.templatesOf(delegator.loginAlias);
    const acl = policies.aclFor(namespace, names, templates);
    const authPreconditions = [...policies.authPreconditions(), ...(identity?.authPreconditions ?? [])];
    if (delegator.policies.includes(ROOT_POLICY)) return { acl, names, authPreconditions };
    // A policy that no longer counts may have had a deny rule, and losing it must not widen the delegation.
    const ofGroups = current.flatMap((one) => one.ofExternalGroups);
    const all = withIdentityPolicies(delegator.policies, [
      ...ofLogin,
      ...ofGroups,
      ...ofIdentity,
      ...restrictedBy,
    ]);
    const bound = policies.aclFor(namespace, all, identity?.templatesOf(confirmedAlias(delegator, isValid)));
    const limited = bound === acl ? acl : new LimitedAcl(acl, bound);
    return {
      acl: limited,
      names,
      authPreconditions: [...authPreconditions, ...policies.authPreconditions()],
    };
  }

  /** Whether the login of a parent token in another namespace no longer counts. */
  #hasLostAncestor({ token, namespace, namespacePath }: Delegator, transaction: Transaction): boolean {
    if (!token || namespacePath === "") return false;
    const find = (name: string) => transaction.peek(tokenRecord, tokenKey(name));
    const parent = "name" in token ? find(token.name)?.parent : token.parent;
    const [nearest] = parent === undefined ? [] : foreignAncestors({ namespace, parent }, find);
    return nearest !== undefined && !this.#heldBy(this.describe(nearest), transaction, true);
  }

  #isValid({ token, namespace }: Delegator, transaction: Transaction): boolean {
    if (!token) return false;
    const { nowMs } = transaction;
    const { lineage } = this.#options;
    const isStored = (name: string, accessor: string | undefined): boolean => {
      const entry = transaction.read(tokenRecord, tokenKey(name));
      if (!entry || entry.accessor !== (accessor ?? entry.accessor)) return false;
      return (
        tokenProblem(this.#options.current(entry, nowMs), nowMs) === undefined &&
        nowMs < lineage.validUntilMs(entry)
      );
    };
    if ("name" in token) return isStored(token.name, token.accessor);
    // An imported server's tokens predate the cutoff, but stay valid. They have no stamp.
    if (token.revocationStamp !== undefined && isBeforeCutoff(transaction, token)) return false;
    if (isExpired(token, nowMs) || nowMs >= lineage.validUntilMs({ ...token, namespace })) return false;
    return token.parent === undefined || isStored(token.parent, token.parentAccessor);
  }
}

/** The policies from the auth method that count without a valid token. */
function lastingPolicies({ login, token, policies }: Delegator, current: readonly CurrentLogin[]): string[] {
  const ofRecord = current.flatMap((one) => one.ofRecord);
  // A child token or a role tag may have left out some of the login's other policies.
  const stillAssigned = current.flatMap((one) => one.policies).filter((name) => policies.includes(name));
  const all = [...ofRecord, ...stillAssigned];
  if (!login) return token ? [] : all.filter((name) => policies.includes(name));
  if (!login.isWhole) return [];
  if (login.followsRole) return all;
  return isUserLogin(login) ? ofRecord : [];
}

function deny(reason: string): never {
  throw new VaultError("permission_denied", `permission denied: ${reason}`);
}

function roleOf({ role, createdAtMs }: TokenEntry): Delegator["tokenRole"] {
  return role ? { name: role, atMs: createdAtMs } : undefined;
}

function isTokenRoleDeleted({ tokenRole, namespace }: Delegator, transaction: Transaction): boolean {
  if (!tokenRole) return false;
  const { name, atMs } = tokenRole;
  if (!transaction.has(tokenRoleKey(namespace, name))) return true;
  return wasDeletedSince(transaction, { namespace, path: "auth/token/" }, `roles/${name}`, atMs);
}

function referenceTo(token: TokenEntry): DelegatorToken {
  if (token.type === "service") return { name: token.name, accessor: token.accessor };
  const { path, createdAtMs, expiresAtMs, revocationStamp, parent, parentAccessor } = token;
  return {
    path,
    createdAtMs,
    expiresAtMs,
    ...(revocationStamp !== undefined && { revocationStamp }),
    ...(parent !== undefined && { parent }),
    ...(parentAccessor !== undefined && { parentAccessor }),
  };
}

function isOpen(transaction: Transaction, id: string, path: string): boolean {
  if (path === "") return true;
  const namespace = transaction.read(namespaceRecord, namespaceKey(path));
  return namespace?.id === id && !namespace.isClosing;
}

/** Without its token, a login's alias metadata counts only as far as the alias's last login confirms it. */
function confirmedAlias({ loginAlias }: Delegator, hasToken: boolean): Delegator["loginAlias"] {
  return hasToken ? loginAlias : undefined;
}
