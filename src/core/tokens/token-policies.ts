// Decides the policies of a new token from normalized names.
import { MatchBudget } from "#lib/base/match-budget.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import {
  DEFAULT_POLICY,
  type GrantablePolicyNames,
  normalizePolicyNames,
  type PolicyNames,
  ROOT_POLICY,
  rejectRoot,
} from "#sdk/logical/policy-names.ts";
import { escalatingPolicies } from "../model/given-policies.ts";
import type { RootPolicies } from "./token-issuer.ts";
import type { TokenRole } from "./token-roles.ts";

interface PolicyRequest {
  /** Undefined: the request names none. */
  requested: PolicyNames | undefined;
  noDefaultPolicy: boolean;
  /** Policies of the parent token, without those of its identity. */
  parent: readonly string[];
  /** The caller has `sudo` on the path. */
  isSudo: boolean;
  role: TokenRole | undefined;
}

const ROOT_ONLY: RootPolicies = [ROOT_POLICY];

export function decidePolicies(given: PolicyRequest): GrantablePolicyNames | RootPolicies {
  const { role } = given;
  const isByRole = role !== undefined && hasLists(role);
  const request = { ...given, noDefaultPolicy: isByRole ? given.noDefaultPolicy : leavesOutDefault(given) };
  const wanted = isByRole ? byRole(request, role) : byParent(request);
  if (!wanted.includes(ROOT_POLICY))
    return rejectRoot(request.noDefaultPolicy ? withoutDefault(wanted) : wanted);
  if (!request.parent.includes(ROOT_POLICY)) {
    throwInvalid("root tokens may not be created without parent token being root");
  }
  return ROOT_ONLY;
}

/** Whether a role can give the policy to a token whose parent lacks it. */
export function givesPolicy(role: TokenRole, name: string): boolean {
  if (!hasLists(role)) return false;
  const budget = new MatchBudget(`the policy globs of the token role ${quoted(role.name)}`);
  const isAllowed =
    !hasAllowed(role) ||
    (name === DEFAULT_POLICY && !role.noDefaultPolicy) ||
    role.allowedPolicies.includes(name) ||
    role.allowedPoliciesGlob.some((glob) => budget.matchesAtEnds(glob, name));
  return isAllowed && !isDisallowed(role, name, budget);
}

/** `token_no_default_policy` also counts without policy lists. A request can still name `default`. */
function leavesOutDefault({ noDefaultPolicy, role, requested }: PolicyRequest): boolean {
  return noDefaultPolicy || (role?.noDefaultPolicy === true && !requested?.includes(DEFAULT_POLICY));
}

function hasLists(role: TokenRole): boolean {
  return hasAllowed(role) || role.disallowedPolicies.length > 0 || role.disallowedPoliciesGlob.length > 0;
}

function hasAllowed(role: TokenRole): boolean {
  return role.allowedPolicies.length > 0 || role.allowedPoliciesGlob.length > 0;
}

/** Without requested policies, a child gets its parent's. Without sudo, it cannot have more. */
function byParent({ requested, parent, isSudo, noDefaultPolicy }: PolicyRequest): PolicyNames {
  if (!requested) return names(parent, false);
  if (escalatingPolicies(requested, { policies: parent, isSudo }).length > 0) {
    throwInvalid("child policies must be subset of parent");
  }
  return names(requested, !noDefaultPolicy && (isSudo || parent.includes(DEFAULT_POLICY)));
}

/** The role's lists replace the parent's policies. */
function byRole(request: PolicyRequest, role: TokenRole): PolicyNames {
  const isAllowed = hasAllowed(role);
  const budget = new MatchBudget("the role's disallowed_policies_glob");
  const wantsDefault =
    !request.noDefaultPolicy && !role.noDefaultPolicy && !isDisallowed(role, DEFAULT_POLICY, budget);
  const wanted = names(
    request.requested ?? (isAllowed ? role.allowedPolicies : request.parent),
    wantsDefault,
  );
  if (isAllowed) requireAllowed(role, wanted, names(role.allowedPolicies, wantsDefault));
  const rejected = wanted.find((name) => isDisallowed(role, name, budget));
  if (rejected !== undefined) throwInvalid(`token policy ${quoted(rejected)} is disallowed by this role`);
  return wanted;
}

function requireAllowed(role: TokenRole, wanted: PolicyNames, allowed: PolicyNames): void {
  const globs = role.allowedPoliciesGlob;
  const budget = new MatchBudget("the role's allowed_policies_glob");
  if (
    wanted.every((name) => allowed.includes(name) || globs.some((glob) => budget.matchesAtEnds(glob, name)))
  )
    return;
  throwInvalid(
    `token policies (${list(wanted)}) must be subset of the role's allowed policies (${list(allowed)}) or glob policies (${list(globs)})`,
  );
}

function isDisallowed(role: TokenRole, name: string, budget: MatchBudget): boolean {
  return (
    role.disallowedPolicies.includes(name) ||
    role.disallowedPoliciesGlob.some((glob) => budget.matchesAtEnds(glob, name))
  );
}

/** `root` is never combined with other policies. */
function names(wanted: readonly string[], withDefault: boolean): PolicyNames {
  if (wanted.includes(ROOT_POLICY)) return normalizePolicyNames(ROOT_ONLY);
  return normalizePolicyNames(withDefault ? [...wanted, DEFAULT_POLICY] : wanted);
}

function withoutDefault(wanted: PolicyNames): PolicyNames {
  return normalizePolicyNames(wanted.filter((name) => name !== DEFAULT_POLICY));
}

function list(items: readonly string[]): string {
  return `[${items.map(quoted).join(" ")}]`;
}

function quoted(name: string): string {
  return JSON.stringify(name);
}
