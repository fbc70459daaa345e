// The policies of one caller, collected one at a time until one is invalid or a limit is exceeded.
import type { Check } from "#storage/consensus.ts";
import type { TemplateContext } from "../model/caller-identity.ts";
import { fixedPolicy } from "./built-in-policies.ts";
import { DENY } from "./capability-set.ts";
import { renderTemplate } from "./document/path-template.ts";
import { POLICY_LIMITS } from "./document/policy-limits.ts";
import type { Rule } from "./document/rule.ts";
import type { PoliciesWith, RulePath } from "./matching/compiled-acl.ts";
import { ANY_PATH, type RuleOrigin } from "./matching/restricting-policies.ts";
import type { LibraryEntry } from "./policy-library.ts";
import { policyKey } from "./policy-record.ts";

const { maxRulesOfSet, maxBytesOfSet } = POLICY_LIMITS;

export class PolicySet {
  /** Also covers names without a policy, since one may be created. */
  readonly authPreconditions: Check[] = [];
  expiresAtMs = Number.POSITIVE_INFINITY;
  isTemplated = false;
  ruleCount = 0;
  bytes = 0;
  /** Why the set denies everything. No more policies need to be added then. */
  problem: string | undefined;
  readonly #namespace: string;
  readonly #nowMs: number;
  readonly #policies: { readonly name: string; readonly rules: readonly Rule[] }[] = [];

  constructor(namespace: string, nowMs: number) {
    this.#namespace = namespace;
    this.#nowMs = nowMs;
  }

  add(name: string, entry: LibraryEntry | undefined): void {
    if (fixedPolicy(name) === undefined)
      this.authPreconditions.push({ key: policyKey(this.#namespace, name), version: entry?.version ?? 0 });
    if (!entry || this.#nowMs >= entry.expiresAtMs) return;
    const { rules = [], isTemplated = false } = entry.parsed ?? {};
    this.#policies.push({ name, rules });
    this.expiresAtMs = Math.min(this.expiresAtMs, entry.expiresAtMs);
    this.isTemplated ||= isTemplated;
    this.ruleCount += rules.length;
    this.bytes += entry.bytes;
    if (!entry.parsed) this.problem = "one of the token's policies is invalid";
    else if (this.ruleCount > maxRulesOfSet)
      this.problem = `the token's policies exceed the limit of ${maxRulesOfSet} paths`;
    else if (this.bytes > maxBytesOfSet)
      this.problem = `the token's policies exceed the limit of ${maxBytesOfSet >> 20} MiB`;
  }

  get lastName(): string {
    return this.#policies.at(-1)?.name ?? "";
  }

  /** Empty if the set has a problem. */
  get rules(): Rule[] {
    if (this.problem) return [];
    return ([] as Rule[]).concat(...this.#policies.map(({ rules }) => rules));
  }

  /** Looks up the names of the policies that have a rule for a path. Each index is built on first use. */
  policiesByPath(templates: TemplateContext | undefined): PoliciesWith {
    const indexes: Partial<Record<RuleOrigin | "any", ReadonlyMap<string, readonly string[]>>> = {};
    return (path, origin) => {
      const kind = origin ?? "any";
      indexes[kind] ??= this.#index(templates, origin);
      return indexes[kind].get(keyOf(path)) ?? [];
    };
  }

  #index(templates: TemplateContext | undefined, origin?: RuleOrigin): Map<string, string[]> {
    const index = new Map<string, string[]>();
    for (const { name, rules } of this.#policies) {
      for (const key of rules.flatMap((rule) => keyOfRule(rule, templates, origin) ?? [])) {
        const names = index.get(key);
        if (!names) index.set(key, [name]);
        else if (names.at(-1) !== name) names.push(name);
      }
    }
    return index;
  }
}

/** `undefined`: the rule does not have this origin, or has no effect. */
function keyOfRule(
  { pattern, capabilities, constraints }: Rule,
  templates: TemplateContext | undefined,
  origin: RuleOrigin | undefined,
): string | undefined {
  const isControlled = constraints?.factors !== undefined;
  if (origin === "control-group" || origin === "templated-control-group")
    return isControlled && (origin === "control-group" || pattern.isTemplate) ? keyOf(ANY_PATH) : undefined;
  const text = renderTemplate(pattern.parts, templates, pattern.allowsSlashes);
  if (text === undefined)
    return origin === "unresolved" && (capabilities === DENY || isControlled) ? keyOf(ANY_PATH) : undefined;
  const isSelected = origin === undefined || origin === (pattern.isTemplate ? "template" : "literal");
  return isSelected ? keyOf({ text, isPrefix: pattern.isPrefix }) : undefined;
}

function keyOf({ text, isPrefix }: RulePath): string {
  return (isPrefix ? "*" : "=") + text;
}
