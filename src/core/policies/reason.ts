// Explains access to a path: which rules of which policies apply.
import type { Capability } from "#sdk/logical/operation.ts";
import type { TemplateContext } from "../model/caller-identity.ts";
import { wordsOf } from "./capability-set.ts";
import { renderTemplate } from "./document/path-template.ts";
import type { Rule } from "./document/rule.ts";
import type { RulePath } from "./matching/rule-table.ts";

export interface Reason {
  readonly policy: string;
  /** Path of the rule, with templates filled in for the subject. */
  readonly path: string;
  /** Line in the policy's text. */
  readonly line: number;
  /** Granted by this rule alone. */
  readonly capabilities: readonly Capability[];
}

export interface Deciding {
  readonly deciding: RulePath;
  readonly templates: TemplateContext | undefined;
}

/** All rules of one policy that apply to the subject. */
export function rulesIn(policy: string, rules: readonly Rule[], templates: Deciding["templates"]): Reason[] {
  return rules.flatMap(({ pattern, line, capabilities }) => {
    const path = renderTemplate(pattern.parts, templates, pattern.allowsSlashes);
    if (path === undefined) return [];
    return [
      { policy, path: pattern.isPrefix ? `${path}*` : path, line, capabilities: wordsOf(capabilities) },
    ];
  });
}

/** The rules of one policy whose path determines access. */
export function decidingIn(rules: readonly Rule[], { deciding, templates }: Deciding): Rule[] {
  return rules.filter(
    ({ pattern }) =>
      pattern.isPrefix === deciding.isPrefix &&
      renderTemplate(pattern.parts, templates, pattern.allowsSlashes) === deciding.text,
  );
}

export function reasonsIn(policy: string, rules: readonly Rule[], deciding: Deciding): Reason[] {
  return rulesIn(policy, decidingIn(rules, deciding), deciding.templates);
}
