// The policies that Vault creates for its own use. Coffer does not need them.
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { StoredJson } from "#vault-import/reader/stored-vault.ts";
import { isSameRule } from "../checks/policy-reach.ts";

/** The capabilities that each grants, by path. Depending on the server, users can edit or create them. */
const GRANTS: ReadonlyMap<string, Readonly<Record<string, readonly string[]>>> = new Map([
  [
    "control-group",
    { "cubbyhole/control-group": ["create", "read", "update"], "sys/wrapping/unwrap": ["update"] },
  ],
  [
    "default-ceiling",
    {
      "agent-registry/registration/entity_id/{{identity.entity.id}}": ["read"],
      "policy/default": ["read"],
      "policy/default-ceiling": ["read"],
    },
  ],
]);

/**
 * False if the rules differ at all: even a rule that only grants overrides broader ones of other policies.
 */
export function isVaultPolicy(name: string, stored: StoredJson | undefined): boolean {
  if (name === "response-wrapping") return true;
  const grants = GRANTS.get(name);
  if (!grants) return false;
  const path = Object.entries(grants).map(([one, capabilities]) => [one, { capabilities }]);
  const builtIn = parsePolicy(JSON.stringify({ path: Object.fromEntries(path) })).rules;
  try {
    const { rules } = parsePolicy(String(stored?.Raw ?? ""));
    return (
      rules.length === builtIn.length && builtIn.every((one) => rules.some((rule) => isSameRule(rule, one)))
    );
  } catch (error) {
    if (error instanceof VaultError) return false;
    throw error;
  }
}
