// The policies of one caller, collected one at a time until one is invalid or a limit is exceeded.
import type { Check } from "#storage/consensus.ts";
import type { TemplateContext } from "../model/caller-identity.ts";
import { fixedPolicy } from "./built-in-policies.ts";
import { DENY } from "./capability-set.ts";
import { type CompiledPolicy, compiledPolicy } from "./compiled-policy.ts";
import { isUnknownTemplate, renderTemplate } from "./document/path-template.ts";
import { POLICY_LIMITS } from "./document/policy-limits.ts";
import type { Rule } from "./document/rule.ts";
import type { PoliciesWith } from "./matching/compiled-acl.ts";
import { ANY_PATH, type RuleOrigin } from "./matching/restricting-policies.ts";
import { type RulePath, RuleTable } from "./matching/rule-table.ts";
import type { LibraryEntry } from "./policy-library.ts";
import { policyKey } from "./policy-record.ts";

const { maxRulesOfSet, maxBytesOfSet, maxSegmentsOfSet, maxTemplateValuesOfSet } = POLICY_LIMITS;

interface NamedRules {
  readonly name: string;
  readonly rules: readonly Rule[];
}

/** The rules that differ between entities: those with templates, and those that merge with them. */
interface EntityRules {
  readonly rules: readonly Rule[];
  /** Also covers the other rules of the set. */
  readonly policiesWith: PoliciesWith;
  /** Of the rendered paths. */
  readonly textLength: number;
}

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
  readonly #policies: CompiledPolicy[] = [];
  #segments = 0;
  #table: RuleTable | undefined;
  #byOrigin: PoliciesWith | undefined;
  /** For a caller without an entity. Use it only after the last `add`. */
  readonly policiesWith: PoliciesWith = (path, origin) => {
    if (origin === undefined || origin === "literal") return this.table.policiesWith(path);
    this.#byOrigin ??= policiesByPath(this.#policies, undefined);
    return this.#byOrigin(path, origin);
  };

  constructor(namespace: string, nowMs: number) {
    this.#namespace = namespace;
    this.#nowMs = nowMs;
  }

  add(name: string, entry: LibraryEntry | undefined): void {
    const policy = entry && compiledPolicy(this.#namespace, name, entry);
    if (fixedPolicy(name) === undefined)
      this.authPreconditions.push(
        policy?.precondition ?? { key: policyKey(this.#namespace, name), version: 0 },
      );
    if (!policy || this.#nowMs >= entry.expiresAtMs) return;
    const { rules = [], isTemplated = false } = entry.parsed ?? {};
    this.#policies.push(policy);
    this.expiresAtMs = Math.min(this.expiresAtMs, entry.expiresAtMs);
    this.isTemplated ||= isTemplated;
    this.ruleCount += rules.length;
    this.bytes += entry.bytes;
    this.#segments += entry.segments;
    if (!entry.parsed) this.problem = "one of the token's policies is invalid";
    else if (this.ruleCount > maxRulesOfSet)
      this.problem = `the token's policies exceed the limit of ${maxRulesOfSet} paths`;
    else if (this.bytes > maxBytesOfSet)
      this.problem = `the token's policies exceed the limit of ${maxBytesOfSet >> 20} MiB`;
    else if (this.#segments > maxSegmentsOfSet)
      this.problem = `the token's policies exceed the limit of ${maxSegmentsOfSet} path segments`;
  }

  get lastName(): string {
    return this.#policies.at(-1)?.name ?? "";
  }

  /** For a caller without an entity; empty if the set has a problem. Use it only after the last `add`. */
  get table(): RuleTable {
    this.#table ??= new RuleTable(this.problem ? [] : this.#policies.map(({ byPath }) => byPath));
    return this.#table;
  }

  forEntity(templates: TemplateContext): EntityRules | { readonly problem: string } {
    const templated = this.#policies.flatMap((policy) => policy.templated);
    const textLength = renderedLength(templated, templates);
    if (textLength === undefined)
      return {
        problem: `the template values in the token's policies exceed the limit of ${maxTemplateValuesOfSet} characters`,
      };
    const policies = this.#rulesThatDiffer(templated, templates);
    const own = policiesByPath(policies, templates);
    const policiesWith: PoliciesWith = (path, origin) => {
      if (origin === "control-group") return this.policiesWith(path, origin);
      const names = own(path, origin);
      return names.length > 0 || origin === "unresolved" ? names : this.policiesWith(path, origin);
    };
    return { rules: policies.flatMap(({ rules }) => rules), policiesWith, textLength };
  }

  /** In their original order, on which merging depends. */
  #rulesThatDiffer(templated: readonly Rule[], templates: TemplateContext): NamedRules[] {
    const keys = new Set<string | undefined>();
    const merging = new Set<string>();
    for (const { pattern } of templated) {
      const text = renderTemplate(pattern.parts, templates, pattern.allowsSlashes);
      const path = text === undefined ? undefined : { text, isPrefix: pattern.isPrefix };
      if (!path || keys.has(keyOf(path))) continue;
      keys.add(keyOf(path));
      for (const name of this.policiesWith(path)) merging.add(name);
    }
    const differs = (rule: Rule) =>
      rule.pattern.isTemplate || keys.has(keyOfRule(rule, undefined, undefined));
    return this.#policies
      .map(({ name, rules, templated }) => ({
        name,
        rules: merging.has(name) ? rules.filter(differs) : templated,
      }))
      .filter(({ rules }) => rules.length > 0);
  }
}

/** Renders nothing, since the result could be too large. `undefined`: the values exceed their limit. */
function renderedLength(rules: readonly Rule[], templates: TemplateContext): number | undefined {
  let literals = 0;
  let values = 0;
  for (const { pattern } of rules) {
    for (const part of pattern.parts) {
      if (typeof part === "string") literals += part.length;
      else if (!isUnknownTemplate(part)) values += templates.valueOf(part)?.length ?? 0;
    }
    if (values > maxTemplateValuesOfSet) return undefined;
  }
  return literals + values;
}

/** Looks up the names of the policies that have a rule for a path. Each index is built on first use. */
function policiesByPath(
  policies: readonly NamedRules[],
  templates: TemplateContext | undefined,
): PoliciesWith {
  const indexes: Partial<Record<RuleOrigin | "any", ReadonlyMap<string, readonly string[]>>> = {};
  return (path, origin) => {
    const kind = origin ?? "any";
    indexes[kind] ??= indexOf(policies, templates, origin);
    return indexes[kind].get(keyOf(path)) ?? [];
  };
}

function indexOf(
  policies: readonly NamedRules[],
  templates: TemplateContext | undefined,
  origin: RuleOrigin | undefined,
): Map<string, string[]> {
  const index = new Map<string, string[]>();
  for (const { name, rules } of policies) {
    for (const key of rules.flatMap((rule) => keyOfRule(rule, templates, origin) ?? [])) {
      const names = index.get(key);
      if (!names) index.set(key, [name]);
      else if (names.at(-1) !== name) names.push(name);
    }
  }
  return index;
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
