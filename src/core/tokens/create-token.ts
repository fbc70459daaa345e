// auth/token/create, create-orphan and create/<role>: decides policies and TTL of the new token.

import { formatDurationShort } from "#lib/base/duration.ts";
import { MatchBudget } from "#lib/base/match-budget.ts";
import { invalidToken, permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import { DEFAULT_POLICY, normalizePolicyNames, ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import type { IdentityService } from "../model/caller-identity.ts";
import { hasSudo } from "../model/given-policies.ts";
import { loginAliasOf } from "../model/login-alias.ts";
import type { SystemWriteCall } from "../model/system-path.ts";
import { decideTtl } from "../model/ttl.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import { CREATE_BY_ROLE_FIELDS, type NewTokenRequest, readNewTokenRequest } from "./create-fields.ts";
import { inheritedPolicies } from "./identity-limit.ts";
import type { PolicyService } from "./services.ts";
import { customIdProblem } from "./token-ids.ts";
import { type TokenIssuer, type TokenSpec, withIdentity } from "./token-issuer.ts";
import { originOf } from "./token-origin.ts";
import { decidePolicies } from "./token-policies.ts";
import type { TokenRecords } from "./token-records.ts";
import { lowerLimit } from "./token-role-fields.ts";
import type { TokenRole, TokenRoles } from "./token-roles.ts";

export type CreateCall = SystemWriteCall<typeof CREATE_BY_ROLE_FIELDS>;

export interface TokenCreationOptions {
  records: TokenRecords;
  issuer: TokenIssuer;
  roles: TokenRoles;
  policies: PolicyService;
  identities: IdentityService;
  /** The token mount, which entity aliases in token roles refer to. */
  mountOf(namespace: string): MountEntry;
  limitsOf(namespace: string): MountLimits;
}

interface Creation {
  call: CreateCall;
  parent: TokenEntry;
  wanted: NewTokenRequest;
  role: TokenRole | undefined;
  isSudo: boolean;
  isOrphan: boolean;
  warnings: string[];
}

export class TokenCreation {
  readonly #options: TokenCreationOptions;

  constructor(options: TokenCreationOptions) {
    this.#options = options;
  }

  create(call: CreateCall, isOrphanPath: boolean): undefined {
    const parent = requireParent(call.token);
    if (this.#options.records.hasRevokedAncestor(call.transaction, parent))
      throw invalidToken("its parent is being revoked");
    const role = this.#roleOf(call);
    const wanted = readNewTokenRequest(call.fields);
    const isOrphan = role?.orphan ?? (isOrphanPath || wanted.noParent);
    const creation: Creation = {
      call,
      parent,
      wanted,
      role,
      isSudo: hasSudo(call.acl, call, CREATE_BY_ROLE_FIELDS),
      isOrphan,
      warnings: [],
    };
    requireEntityAlias(wanted, role);
    const type = typeOf(wanted, role);
    if (type === "batch") requireBatchable(wanted);
    if (wanted.id !== undefined) requirePrivilege(creation, "specify token id");
    const isFromAbove = parent.namespace !== call.request.namespace;
    if (isFromAbove) requirePrivilege(creation, "directly generate a token in a child namespace");
    if (isFromAbove && wanted.policies?.includes(ROOT_POLICY)) {
      throwInvalid("root tokens may not be created from a parent namespace");
    }
    const policies = decidePolicies({
      ...wanted,
      ...creation,
      requested: this.#ownPolicies(creation),
      parent: isFromAbove ? POLICIES_FROM_ABOVE : parent.policies,
    });
    if (wanted.noParent && !role) requirePrivilege(creation, "create orphan token");
    if (wanted.periodSeconds > 0) requirePrivilege(creation, "create periodic token");
    const spec = this.#specOf(creation, type, policies);
    if (type === "service") requireValidId(wanted.id);
    const entityId = this.#entityOf(creation);
    const limit = {
      ...this.#keepControlGroups(creation, { ...spec, entityId }),
      ...(entityId !== "" && identityLimitOf(creation, type)),
    };
    // Also with `entity_alias`, which can name the parent's entity.
    const loginAlias = entityId === "" ? undefined : loginAliasOf(parent);
    this.#mint(call, { ...spec, entityId, loginAlias, ...limit });
    return undefined;
  }

  /**
   * A user must not avoid an approval with a new token. It keeps every control group, since a second path, a
   * grant or a later edit of its other policies could reach the controlled object.
   */
  #keepControlGroups(creation: Creation, spec: TokenSpec): Pick<TokenSpec, "restrictedBy"> {
    const { call, parent, role, isSudo, wanted } = creation;
    if (isSudo || role?.allowedPolicies.length || role?.allowedPoliciesGlob.length) return {};
    const { all = [], templated = [] } = call.acl?.controllingPolicies?.() ?? {};
    if (all.length === 0) return {};
    const isSameUser = spec.entityId === parent.entityId;
    // Identity policies restrict a token even if it does not inherit them.
    const ofIdentity = isSameUser ? this.#options.identities.policiesOf(call.transaction, spec) : [];
    const kept = new Set([...spec.policies, ...ofIdentity]);
    const omitted = all.filter((name) => !kept.has(name));
    const avoids = "policies: the token would avoid a control group";
    if (omitted.length > 0 && spec.type === "batch")
      throwInvalid(`${avoids}; add ${omitted.join(", ")}, or create a service token`);
    const lost = wanted.limitsIdentity ? [] : omitted.filter((name) => !parent.restrictedBy?.includes(name));
    if (lost.length > 0) throwInvalid(`${avoids}; add ${lost.join(", ")}, or set limit_identity_policies`);
    // Without an entity, a templated control group covers the paths of every entity.
    if (!isSameUser && spec.entityId !== "" && templated.length > 0)
      throwInvalid(`${avoids}: a templated rule of ${templated.join(", ")} needs the entity of your token`);
    return omitted.length > 0 ? { restrictedBy: omitted } : {};
  }

  #mint(call: CreateCall, spec: TokenSpec): void {
    const token = this.#options.issuer.issue(call.transaction, spec);
    const ofIdentity = this.#options.identities.policiesOf(call.transaction, spec);
    call.mint(withIdentity(token, inheritedPolicies(spec, ofIdentity)));
  }

  /** A listed identity policy is inherited, not copied, so the token loses it when the entity does. */
  #ownPolicies({ call, wanted, parent, role, isOrphan }: Creation): NewTokenRequest["policies"] {
    const inherits = !isOrphan && !role && parent.namespace === call.request.namespace;
    if (!wanted.limitsIdentity || !wanted.policies || !inherits) return wanted.policies;
    const inherited = inheritedPolicies(
      parent,
      this.#options.identities.policiesOf(call.transaction, parent),
    );
    return normalizePolicyNames(
      wanted.policies.filter((name) => parent.policies.includes(name) || !inherited.includes(name)),
    );
  }

  /** The entity of the alias that the request names, else the parent's. */
  #entityOf({ call, wanted, parent, isOrphan }: Creation): string {
    const { entityAlias } = wanted;
    const { namespace } = call.request;
    const isInherited = !isOrphan && parent.namespace === namespace;
    if (entityAlias === undefined) return isInherited ? parent.entityId : "";
    const mount = this.#options.mountOf(namespace);
    const alias = { name: entityAlias, metadata: {} };
    return this.#options.identities.logIn(call.transaction, { namespace, mount, alias })?.entityId ?? "";
  }

  #roleOf(call: CreateCall): TokenRole | undefined {
    const name = call.fields.role_name;
    if (name === undefined) return undefined;
    const role = this.#options.roles.find(call.transaction, call.request.namespace, name);
    if (!role) throwInvalid(`unknown role ${name}`);
    return role;
  }

  #specOf(
    creation: Creation,
    type: TokenSpec["type"],
    policies: TokenSpec["policies"],
  ): Omit<TokenSpec, "entityId"> {
    const { call, parent, wanted, role, isOrphan, warnings } = creation;
    const explicitMaxTtlSeconds = lowerOf(
      "Explicit max TTL",
      wanted.explicitMaxTtlSeconds,
      role?.explicitMaxTtlSeconds,
      warnings,
    );
    const periodSeconds = lowerOf("Period", wanted.periodSeconds, role?.periodSeconds, warnings);
    const numUses = lowerLimit(wanted.numUses, role?.numUses ?? 0);
    const isRoot = policies[0] === "root";
    if (type === "batch") requireBatchable({ numUses, periodSeconds, explicitMaxTtlSeconds, isRoot });
    const terms = { explicitMaxTtlSeconds, periodSeconds };
    const ttlSeconds = isRoot ? this.#rootTtl(creation, terms) : this.#ttl(creation, terms);
    if (!isOrphan) warnings.push(...parentExpiryWarning(parent, ttlSeconds, call.nowMs));
    if (ttlSeconds === 0 && role?.boundCidrs.length)
      throwInvalid("the role's token_bound_cidrs cannot restrict a root token that never expires: set a ttl");
    this.#warnOfMissing(call.request.namespace, policies, warnings);
    return {
      namespace: call.request.namespace,
      namespacePath: call.request.namespacePath,
      type,
      policies,
      path: role?.pathSuffix ? `${call.request.path}/${role.pathSuffix}` : call.request.path,
      displayName: wanted.displayName,
      metadata: wanted.metadata,
      parent: isOrphan ? undefined : parent,
      ...(isOrphan && {
        origin: originOf(parent, (name) => call.transaction.peek(tokenRecord, tokenKey(name))),
      }),
      ttlSeconds,
      explicitMaxTtlSeconds: wanted.explicitMaxTtlSeconds,
      periodSeconds: wanted.periodSeconds,
      renewable: ttlSeconds > 0 && wanted.renewable && (role?.renewable ?? true),
      numUses,
      boundCidrs: ttlSeconds > 0 ? boundCidrs(creation) : [],
      ...(role && { role: role.name }),
      ...(wanted.id !== undefined && { id: wanted.id }),
      warnings,
    };
  }

  #warnOfMissing(namespace: string, policies: readonly string[], warnings: string[]): void {
    for (const name of policies) {
      if (!this.#options.policies.exists(namespace, name))
        warnings.push(`Policy ${JSON.stringify(name)} does not exist`);
    }
  }

  /** A root token expires only if the request asks for it, or if its parent expires. */
  #rootTtl(creation: Creation, terms: Terms): number {
    const { wanted, parent } = creation;
    const isEnding = wanted.ttlSeconds > 0 || terms.periodSeconds > 0 || terms.explicitMaxTtlSeconds > 0;
    if (isEnding) return this.#ttl(creation, terms, wanted.ttlSeconds || terms.explicitMaxTtlSeconds);
    if (parent.expiresAtMs > 0) throwInvalid("expiring root tokens cannot create non-expiring root tokens");
    return 0;
  }

  #ttl({ call, wanted, warnings }: Creation, terms: Terms, requestedSeconds = wanted.ttlSeconds): number {
    const ttl = decideTtl({
      nowMs: call.nowMs,
      issuedAtMs: call.nowMs,
      limits: this.#options.limitsOf(call.request.namespace),
      requestedSeconds,
      periodSeconds: terms.periodSeconds,
      explicitMaxSeconds: terms.explicitMaxTtlSeconds,
    });
    if (ttl.kind === "past-max") throwInvalid("the remaining TTL is less than a second");
    warnings.push(...ttl.warnings);
    return ttl.seconds;
  }
}

/** The parent's policy names refer to policies of its own namespace, so they are not inherited. */
const POLICIES_FROM_ABOVE = [DEFAULT_POLICY];

interface Terms {
  explicitMaxTtlSeconds: number;
  periodSeconds: number;
}

function requireParent(parent: TokenEntry | undefined): TokenEntry {
  if (!parent) throw permissionDenied("no token");
  if (parent.type === "batch") throwInvalid("batch tokens cannot create more tokens");
  if (parent.usesLeft > 0) throwInvalid("restricted use token cannot generate child tokens");
  return parent;
}

/** Children keep the limit of their parent, or creating one would lift it. */
function identityLimitOf(
  { wanted, parent }: Creation,
  type: TokenSpec["type"],
): Pick<TokenEntry, "identityLimit"> {
  const listed = wanted.policies ?? [];
  const identityLimit = wanted.limitsIdentity ? inheritedPolicies(parent, listed) : parent.identityLimit;
  if (!identityLimit) return {};
  if (type === "batch") throwInvalid('batch tokens cannot have "limit_identity_policies" set or inherit it');
  return { identityLimit };
}

const NEARLY = 0.95;

/** A child is revoked with its parent, even if its own TTL is longer. */
function parentExpiryWarning({ expiresAtMs }: TokenEntry, ttlSeconds: number, nowMs: number): string[] {
  const leftMs = expiresAtMs - nowMs;
  // No warning for a child that was created a moment later with the same TTL.
  if (expiresAtMs === 0 || ttlSeconds * 1000 * NEARLY <= leftMs) return [];
  const left = formatDurationShort(Math.ceil(leftMs / 1000) * 1000);
  return [`This token expires with its parent, in ${left} unless the parent is renewed`];
}

/** Only a role's CIDRs replace those of the caller's token; otherwise a child would bypass them. */
function boundCidrs({ parent, role }: Creation): readonly string[] {
  return role && role.boundCidrs.length > 0 ? role.boundCidrs : parent.boundCidrs;
}

function requirePrivilege({ isSudo }: Creation, what: string): void {
  if (!isSudo) throwInvalid(`root or sudo privileges required to ${what}`);
}

function requireValidId(id: string | undefined): void {
  const problem = id === undefined ? undefined : customIdProblem(id);
  if (problem !== undefined) throwInvalid(problem);
}

function requireEntityAlias({ entityAlias }: NewTokenRequest, role: TokenRole | undefined): void {
  if (entityAlias === undefined) return;
  if (!role) throwInvalid("'entity_alias' is only allowed in combination with token role");
  const budget = new MatchBudget("the role's allowed_entity_aliases");
  const alias = entityAlias.toLowerCase();
  const isAllowed = role.allowedEntityAliases?.some((glob) => budget.matchesAtEnds(glob, alias));
  if (!isAllowed) throwInvalid("invalid 'entity_alias' value");
}

function typeOf(wanted: NewTokenRequest, role: TokenRole | undefined): "service" | "batch" {
  if (role?.type === "service" || role?.type === "batch") return role.type;
  return wanted.type ?? (role?.type === "default-batch" ? "batch" : "service");
}

function requireBatchable(wanted: Terms & { numUses: number; isRoot?: boolean }): void {
  const rejectField = (field: string) => throwInvalid(`batch tokens cannot have "${field}" set`);
  if (wanted.numUses > 0) rejectField("num_uses");
  if (wanted.periodSeconds > 0) rejectField("period");
  if (wanted.explicitMaxTtlSeconds > 0) rejectField("explicit_max_ttl");
  if (wanted.isRoot) throwInvalid("batch tokens cannot be root tokens");
}

/** The lower of the request's limit and the role's. */
function lowerOf(what: string, wanted: number, role: number | undefined, warnings: string[]): number {
  const seconds = lowerLimit(wanted, role ?? 0);
  if (wanted > 0 && role) {
    warnings.push(
      `${what} specified both during creation call and in role; using the lesser value of ${seconds} seconds`,
    );
  }
  return seconds;
}
