// Compiles policies into one ACL: renders templates for the caller and merges rules of the same path.
import type { GivenPaths } from "#sdk/logical/delegator.ts";
import { type AccessGrant, nameOfGrant } from "../../model/access-grant.ts";
import type { TemplateContext } from "../../model/caller-identity.ts";
import { bitsOfWords, DENY } from "../capability-set.ts";
import { renderTemplate } from "../document/path-template.ts";
import type { Rule } from "../document/rule.ts";
import type { Reason } from "../reason.ts";
import { CompiledAcl, type PoliciesWith } from "./compiled-acl.ts";
import { foldedDeny } from "./deny-index.ts";
import { type Grant, mergeGrants } from "./grant.ts";
import { type ExactRule, type PolicyRules, RuleTable } from "./rule-table.ts";
import { type UnresolvedControl, UnresolvedDeny } from "./unresolved-deny.ts";
import { hasWildcardSegment, type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

/** @param templates undefined: the caller has no entity, so no template has a value */
export function compileAcl(
  rules: readonly Rule[],
  templates: TemplateContext | undefined,
  policiesWith?: PoliciesWith,
): CompiledAcl {
  return new CompiledAcl(tableOf(rules, templates), policiesWith);
}

export function tableOf(rules: readonly Rule[], templates: TemplateContext | undefined): RuleTable {
  return new RuleTable([mergeRules(rules, templates, [])]);
}

/** @param policies the names that a table reports for these rules */
export function mergeRules(
  rules: readonly Rule[],
  templates: TemplateContext | undefined,
  policies: readonly string[],
): PolicyRules {
  const prefixes = new Map<string, Grant[]>();
  const others = new Map<string, Grant[]>();
  const unresolvedDenies: UnresolvedDeny[] = [];
  const unresolvedControls: UnresolvedControl[] = [];
  for (const rule of rules) {
    const { pattern, capabilities, constraints } = rule;
    const text = renderTemplate(pattern.parts, templates, pattern.allowsSlashes);
    if (text !== undefined) add(pattern.isPrefix ? prefixes : others, text, rule);
    // A granting rule is dropped if its template has no value.
    else if (capabilities === DENY) unresolvedDenies.push(new UnresolvedDeny(pattern).folded());
    else if (constraints?.factors)
      unresolvedControls.push({ paths: new UnresolvedDeny(pattern), grant: rule });
  }
  const { exact, wildcards } = split(prefixes, others, policies);
  const denies = [...exact.values(), ...wildcards]
    .filter(({ grant }) => grant.capabilities === DENY)
    .map((rule) => foldedDeny(rule.text, "isPrefix" in rule && rule.isPrefix === true, rule.grant));
  return { exact, wildcards, denies, unresolvedDenies, unresolvedControls };
}

function add(byPath: Map<string, Grant[]>, text: string, grant: Grant): void {
  const grants = byPath.get(text);
  if (grants) grants.push(grant);
  else byPath.set(text, [grant]);
}

function merged(grants: readonly Grant[]): Grant {
  return grants.length === 1 ? (grants[0] as Grant) : mergeGrants(grants);
}

function split(
  prefixes: ReadonlyMap<string, readonly Grant[]>,
  others: ReadonlyMap<string, readonly Grant[]>,
  policies: readonly string[],
): Pick<PolicyRules, "exact" | "wildcards"> {
  const exact = new Map<string, ExactRule>();
  const wildcards: WildcardRule[] = [];
  for (const [text, grants] of prefixes) wildcards.push(wildcardRule(text, true, merged(grants), policies));
  for (const [text, grants] of others) {
    if (hasWildcardSegment(text)) wildcards.push(wildcardRule(text, false, merged(grants), policies));
    else exact.set(text, { text, grant: merged(grants), policies });
  }
  return { exact, wildcards };
}

export function compiledRules({ paths, capabilities: words }: GivenPaths): Rule[] {
  const capabilities = bitsOfWords(words);
  return paths.map((path) => {
    const isPrefix = path.endsWith("*");
    const parts = [isPrefix ? path.slice(0, -1) : path];
    return { line: 0, pattern: { parts, isPrefix, isTemplate: false }, capabilities, constraints: undefined };
  });
}

export function rulesOfGrant(grant: AccessGrant, { paths, capabilities }: GivenPaths): Reason[] {
  return paths.map((path) => ({ policy: nameOfGrant(grant), path, line: 0, capabilities }));
}
