// The parsed policies of one namespace, on the old server and in this cluster. Every check reads them here.
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { policyKey } from "#core/policies/policy-record.ts";
import { storedNames } from "#core/policies/policy-store.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { StoredVault } from "#vault-import/reader/stored-vault.ts";
import type { ImportPart } from "../content/import-part.ts";
import { POLICIES, presentPolicy } from "../content/imported-settings.ts";

export type RulesByName = ReadonlyMap<string, readonly Rule[]>;

const indexes = new WeakMap<StoredVault, Promise<RulesByName>>();

/** Parsed once, since the old server's data does not change. */
export function oldPolicies(vault: StoredVault): Promise<RulesByName> {
  return indexes.getOrInsertComputed(vault.whole, async () => {
    const found = new Map<string, readonly Rule[]>();
    for await (const name of vault.names(POLICIES.folder))
      found.set(name, rulesOf(vault.json(POLICIES.folder + name)?.Raw));
    return found;
  });
}

/** Those that the old server has created or changed since the last import. */
export async function changedPolicies(vault: StoredVault): Promise<RulesByName> {
  const found = new Map<string, readonly Rule[]>();
  for await (const { name, isGone } of vault.changes(POLICIES.folder))
    if (!isGone) found.set(name, rulesIn(await oldPolicies(vault), [name]));
  return found;
}

export async function presentNames({ core }: ImportPart): Promise<readonly string[]> {
  return (await core.run((transaction) => storedNames(transaction, core.namespace, ""))).result;
}

/** Not cached, since the import writes policies. The plan becomes invalid if one of `names` changes. */
export async function presentRules({ core }: ImportPart, names: Iterable<string>): Promise<RulesByName> {
  const found = new Map<string, readonly Rule[]>();
  for (const name of names) {
    core.dependOn(policyKey(core.namespace, name));
    const present = await presentPolicy(core, name);
    if (present) found.set(name, parsePolicy(present.text).rules);
  }
  return found;
}

export function rulesIn(policies: RulesByName, names: Iterable<string> = policies.keys()): Rule[] {
  return [...names].flatMap((name) => policies.get(name) ?? []);
}

export function rulesOf(text: unknown): readonly Rule[] {
  try {
    return parsePolicy(String(text ?? "")).rules;
  } catch (error) {
    // Importing the policy has already reported it.
    if (error instanceof VaultError) return [];
    throw error;
  }
}
