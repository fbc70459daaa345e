// Vault before 1.21 and OpenBao compare a whole value with `allowed_parameters`. Coffer compares each item,
// which also lets an empty value pass, unless the policy has `exact_allowed_parameters`.
import { listsAllowedValues, type Rule } from "#core/policies/document/rule.ts";
import { hasChange, type ServerVersion } from "#sdk/logical/server-version.ts";

export function needsExactMatching(version: ServerVersion, rules: readonly Rule[]): boolean {
  return !hasChange(version, { vault: ["1.21.0"], openbao: "never" }) && rules.some(listsAllowedValues);
}
