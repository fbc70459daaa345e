// One version of a policy, compiled once for all callers that have it.
import type { Check } from "#storage/consensus.ts";
import type { Rule } from "./document/rule.ts";
import { mergeRules } from "./matching/compile-acl.ts";
import type { PolicyRules } from "./matching/rule-table.ts";
import type { LibraryEntry } from "./policy-library.ts";
import { policyKey } from "./policy-record.ts";

export interface CompiledPolicy {
  readonly namespace: string;
  readonly name: string;
  readonly precondition: Check;
  readonly rules: readonly Rule[];
  readonly templated: readonly Rule[];
  /** For a caller without an entity. */
  readonly byPath: PolicyRules;
}

const compiled = new WeakMap<LibraryEntry, CompiledPolicy>();

export function compiledPolicy(namespace: string, name: string, entry: LibraryEntry): CompiledPolicy {
  const known = compiled.get(entry);
  if (known?.name === name && known.namespace === namespace) return known;
  const rules = entry.parsed?.rules ?? [];
  const policy = {
    namespace,
    name,
    precondition: { key: policyKey(namespace, name), version: entry.version },
    rules,
    templated: rules.filter(({ pattern }) => pattern.isTemplate),
    byPath: mergeRules(rules, undefined, [name]),
  };
  compiled.set(entry, policy);
  return policy;
}
