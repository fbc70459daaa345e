// The policies that Vault creates for its own use. Coffer does not need them.
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { isExplicitRestriction, textOf } from "./policy-reach.ts";

/** The paths that each grants. Depending on the server, users can edit these or reuse their names. */
const PATHS: ReadonlyMap<string, RegExp> = new Map([
  ["control-group", /^(?:cubbyhole\/control-group|sys\/wrapping\/unwrap)$/],
  ["default-ceiling", /^(?:agent-registry\/.*|policy\/default(?:-ceiling)?)$/],
]);

/** False if users have written other rules under the name. */
export function isVaultPolicy(name: string, stored: StoredJson | undefined): boolean {
  if (name === "response-wrapping") return true;
  const paths = PATHS.get(name);
  if (!paths) return false;
  try {
    const { rules } = parsePolicy(String(stored?.Raw ?? ""));
    return rules.every((rule) => paths.test(textOf(rule)) && !isExplicitRestriction(rule));
  } catch (error) {
    if (error instanceof VaultError) return false;
    throw error;
  }
}
