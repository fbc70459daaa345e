// Tokens created with `limit_identity_policies`. They keep their entity, so disabling the entity, its deny
// rules and the audit log still apply, but they inherit only the listed identity policies and no grants.
import type { TokenEntry } from "../state/token-entry.ts";

/** The policies of the entity and its groups that apply to this token. */
export function inheritedPolicies(
  { identityLimit }: Pick<TokenEntry, "identityLimit">,
  ofIdentity: readonly string[],
): readonly string[] {
  return identityLimit ? ofIdentity.filter((name) => identityLimit.includes(name)) : ofIdentity;
}
