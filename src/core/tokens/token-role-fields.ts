// Fields of auth/token/roles/<name>. A write changes the given fields only. Some fields have an older name,
// which is still accepted and then also shown.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { anyPolicies, textList } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, givesAnyRight, narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { boolean, defaultTrue, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { grantablePolicies, normalizePolicyNames } from "#sdk/logical/policy-names.ts";
import type { OldRoleField, TokenRole } from "./token-roles.ts";

export const ROLE_FIELDS = {
  role_name: text("Name of the role."),
  allowed_policies: narrowing(anyPolicies("Policies that its tokens may have, instead of the parent's.")),
  disallowed_policies: narrowing(anyPolicies("Policies that its tokens may not have.")),
  allowed_policies_glob: narrowing(anyPolicies("Like allowed_policies, with * at either end of a name.")),
  disallowed_policies_glob: narrowing(
    anyPolicies("Like disallowed_policies, with * at either end of a name."),
  ),
  orphan: boolean("Create orphan tokens."),
  renewable: defaultTrue("Create renewable tokens. Default: true."),
  path_suffix: text("Suffix for the path of the tokens, for revocation by prefix."),
  allowed_entity_aliases: narrowing(
    givesAnyRight(textList("Entity aliases that its tokens may be created for.")),
  ),
  token_bound_cidrs: narrowing(textList("Addresses (CIDR) from which its tokens can be used.")),
  bound_cidrs: oldNameOf("token_bound_cidrs", textList),
  token_explicit_max_ttl: narrowing(seconds("Maximum lifetime of its tokens, which renewals cannot extend.")),
  explicit_max_ttl: oldNameOf("token_explicit_max_ttl", seconds),
  token_period: seconds("Token period: each renewal sets the TTL to this value, without a maximum."),
  period: oldNameOf("token_period", seconds),
  token_no_default_policy: narrowing(boolean("Do not add the default policy to its tokens.")),
  token_num_uses: narrowing(integer("Maximum number of uses of its tokens. Default: no limit.")),
  token_type: choice(["service", "batch", "default-service", "default-batch"]),
};

type RoleValues = FieldValues<typeof ROLE_FIELDS>;
const TYPES: readonly TokenRole["type"][] = ["service", "batch", "default-service", "default-batch"];
const PATH_SUFFIX = /^\w[\w.-]+\w$/;
const MAX_NAMES = 1024;

export function withRoleFields(
  role: TokenRole,
  given: RoleValues,
  warn: (warning: string) => void,
): TokenRole {
  const old = oldFields(given, warn);
  const byOldName = (name: OldRoleField, isNew: boolean) => !isNew && role.givenByOldName.includes(name);
  const changed: TokenRole = {
    ...role,
    ...policyLists(given),
    orphan: given.orphan ?? role.orphan,
    renewable: given.renewable ?? role.renewable,
    pathSuffix: pathSuffix(given.path_suffix) ?? role.pathSuffix,
    allowedEntityAliases: lowered(given.allowed_entity_aliases) ?? role.allowedEntityAliases,
    boundCidrs: cidrs("token_bound_cidrs", given.token_bound_cidrs ?? old.bound_cidrs) ?? role.boundCidrs,
    explicitMaxTtlSeconds: given.token_explicit_max_ttl ?? old.explicit_max_ttl ?? role.explicitMaxTtlSeconds,
    periodSeconds: given.token_period ?? old.period ?? role.periodSeconds,
    noDefaultPolicy: given.token_no_default_policy ?? role.noDefaultPolicy,
    numUses: uses(given.token_num_uses) ?? role.numUses,
    type: tokenType(given.token_type) ?? role.type,
    givenByOldName: (["period", "explicit_max_ttl", "bound_cidrs"] as const).filter(
      (name) => old[name] !== undefined || byOldName(name, given[`token_${name}`] !== undefined),
    ),
  };
  requireBatchable(changed);
  return changed;
}

/** Values of old names, where the new name is not given. */
function oldFields(given: RoleValues, warn: (warning: string) => void): Pick<RoleValues, OldRoleField> {
  const taken: { -readonly [Name in OldRoleField]?: NonNullable<RoleValues[Name]> } = {};
  const take = <N extends OldRoleField>(name: N, value: NonNullable<RoleValues[N]> | undefined): void => {
    if (value === undefined) return;
    if (given[`token_${name}`] === undefined) taken[name] = value;
    else warn(`Both 'token_${name}' and deprecated '${name}' value supplied, ignoring the deprecated value`);
  };
  take("period", given.period);
  take("explicit_max_ttl", given.explicit_max_ttl);
  take("bound_cidrs", given.bound_cidrs);
  return taken as Pick<RoleValues, OldRoleField>;
}

function policyLists(given: RoleValues): Partial<TokenRole> {
  const { allowed_policies, disallowed_policies, allowed_policies_glob, disallowed_policies_glob } = given;
  return {
    ...(allowed_policies && { allowedPolicies: grantablePolicies(allowed_policies) }),
    ...(disallowed_policies && { disallowedPolicies: normalizePolicyNames(disallowed_policies) }),
    ...(allowed_policies_glob && { allowedPoliciesGlob: normalizePolicyNames(allowed_policies_glob) }),
    ...(disallowed_policies_glob && {
      disallowedPoliciesGlob: normalizePolicyNames(disallowed_policies_glob),
    }),
  };
}

function pathSuffix(suffix: string | undefined): string | undefined {
  if (!suffix || PATH_SUFFIX.test(suffix)) return suffix;
  throwInvalid("given role path suffix contains invalid characters; must match \\w[\\w-.]+\\w");
}

function lowered(names: readonly string[] | undefined): readonly string[] | undefined {
  if (names && names.length > MAX_NAMES) throwInvalid(`allowed_entity_aliases: more than ${MAX_NAMES} names`);
  return names && [...new Set(names.map((name) => name.toLowerCase()))].sort();
}

function cidrs(field: string, given: readonly string[] | undefined): readonly string[] | undefined {
  return given && parseCidrs(field, given);
}

function uses(count: number | undefined): number | undefined {
  if (count !== undefined && count < 0)
    throwInvalid("error parsing role fields: 'token_num_uses' cannot be negative");
  return count;
}

function tokenType(given: string | undefined): TokenRole["type"] | undefined {
  if (given === undefined) return undefined;
  const type = TYPES.find((known) => known === given);
  if (!type) throwInvalid("invalid 'token_type' value");
  return type;
}

/** Batch tokens are not stored: no use count, no renewal, no index by parent. */
function requireBatchable(role: TokenRole): void {
  if (role.type !== "batch") return;
  const rejectRole = (what: string) =>
    throwInvalid(`'token_type' cannot be 'batch' when role is set to generate ${what}`);
  if (role.periodSeconds > 0) rejectRole("periodic tokens");
  if (role.renewable && role.orphan) rejectRole("renewable tokens");
  if (!role.orphan) rejectRole("non-orphan tokens");
  if (role.explicitMaxTtlSeconds > 0) rejectRole("tokens with an explicit max TTL");
  if (role.numUses > 0) rejectRole("tokens with limited use count");
}

/** The lower of two limits, such as those of a role and of a request. 0 means no limit. */
export function lowerLimit(a: number, b: number): number {
  return a > 0 && b > 0 ? Math.min(a, b) : Math.max(a, b);
}
