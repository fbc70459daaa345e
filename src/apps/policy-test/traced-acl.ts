// The server's ACL for one request. It records which rules decide, and whether missing data matters.
import type { AclQuestion } from "#core/model/acl.ts";
import type { TemplateContext } from "#core/model/caller-identity.ts";
import { DENY } from "#core/policies/capability-set.ts";
import { isUnknownTemplate, renderTemplate } from "#core/policies/document/path-template.ts";
import type { Rule } from "#core/policies/document/rule.ts";
import { compileAcl, tableOf } from "#core/policies/matching/compile-acl.ts";
import { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { comparedParameters } from "#core/policies/matching/meets-constraints.ts";
import type { RulePath } from "#core/policies/matching/rule-table.ts";
import { isCoveredByAny, UnresolvedDeny } from "#core/policies/matching/unresolved-deny.ts";

export interface Identity extends TemplateContext {
  /** False: a missing value is unknown, and not absent. */
  readonly isComplete: boolean;
}

interface Parts {
  /** The same policies without an entity. */
  readonly shared: CompiledAcl;
  /** The rules that differ between entities. */
  readonly own: readonly Rule[];
  readonly identity: Identity;
  rulesAt(path: RulePath): Rule[];
  isHashed(parameter: string): boolean;
}

const UNKNOWN_IDENTITY = "the log lacks the identity data for a template";
const EVERY_PATH = { parts: [""], isPrefix: true, isTemplate: false };

export class TracedAcl extends CompiledAcl {
  readonly deciding = new Set<Rule>();
  /** Why the verdict may be wrong. */
  doubt: string | undefined;
  /** Why a matching rule does not allow the request. */
  denial: string | undefined;
  readonly #parts: Parts;

  constructor(parts: Parts) {
    const { own, identity, shared } = parts;
    const known = own.filter((rule) => !isUncertain(rule, identity));
    super(tableOf(known, identity), undefined, shared);
    this.#parts = parts;
  }

  override allows(question: AclQuestion): boolean {
    const isAllowed = super.allows(question);
    if (question.operation === "help") return isAllowed;
    const rules = this.#record(this.ruleFor(question));
    const hasCapability = isAllowed || super.allows({ ...question, isWithoutBody: true });
    if (hasCapability) this.#checkValues(rules, question);
    if (!isAllowed && hasCapability) this.denial = "violates a parameter or wrapping constraint";
    else if (!isAllowed && question.needsSudo) this.denial = `needs ${question.operation} and sudo`;
    this.#checkTemplates(question.path, (rule) => {
      // Merged rules combine their constraints, and one can supply the other's sudo.
      if (rule.constraints || (question.needsSudo && !isAllowed)) return true;
      return compileAcl([{ ...rule, pattern: EVERY_PATH }], undefined).allows(question) !== isAllowed;
    });
    return isAllowed;
  }

  override denies(path: string, allowed?: string, ignoresControlGroups?: boolean): boolean {
    const isDenied = super.denies(path, allowed, ignoresControlGroups);
    if (isDenied) this.#record(this.decidingRule(path));
    this.#checkTemplates(path, (rule) => isDenied || rule.capabilities === DENY || Boolean(rule.constraints));
    return isDenied;
  }

  override breaksConstraint(question: AclQuestion): boolean {
    this.#checkValues(this.#record(this.decidingRule(question.path)), question);
    return super.breaksConstraint(question);
  }

  override mayReachBelow(prefix: string): boolean {
    if (super.mayReachBelow(prefix)) return true;
    const { own, identity } = this.#parts;
    const starts = own
      .filter((rule) => rule.capabilities !== DENY && isUncertain(rule, identity))
      .map(({ pattern: { parts } }) => (typeof parts[0] === "string" ? parts[0].replace(/\+.*/, "") : ""));
    if (starts.some((start) => start.startsWith(prefix))) return true;
    if (starts.some((start) => prefix.startsWith(start))) this.doubt = UNKNOWN_IDENTITY;
    return false;
  }

  #record(path: RulePath | undefined): Rule[] {
    const rules = path ? this.#parts.rulesAt(path) : [];
    for (const rule of rules) this.deciding.add(rule);
    return rules;
  }

  #checkValues(rules: readonly Rule[], question: AclQuestion): void {
    const compared = rules.flatMap(({ constraints }) =>
      constraints ? comparedParameters(constraints, question) : [],
    );
    const hashed = compared.find(this.#parts.isHashed);
    if (hashed !== undefined) this.doubt = `the value of ${hashed} is hashed`;
  }

  /** Considers the rules whose templates have no value, but could match the path. */
  #checkTemplates(path: string, changesVerdict: (rule: Rule) => boolean): void {
    const { own, identity } = this.#parts;
    for (const rule of own) {
      const { pattern, capabilities, constraints } = rule;
      if (renderTemplate(pattern.parts, identity, pattern.allowsSlashes) !== undefined) continue;
      if (!isCoveredByAny([new UnresolvedDeny(pattern)], path)) continue;
      const mayApply = isUncertain(rule, identity);
      if (mayApply || capabilities === DENY || constraints?.factors) this.deciding.add(rule);
      if (mayApply && changesVerdict(rule)) this.doubt = UNKNOWN_IDENTITY;
    }
  }
}

function isUncertain({ pattern: { parts } }: Rule, identity: Identity): boolean {
  if (identity.isComplete || parts.some(isUnknownTemplate)) return false;
  return renderTemplate(parts, identity) === undefined;
}
