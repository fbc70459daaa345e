// Finds the policies of a caller that restrict what a subset of its policies may read. Without them, a token
// with that subset could read more than the caller.
import type { DenyScope } from "../../model/acl.ts";
import { DENY, NOTHING, READ } from "../capability-set.ts";
import { foldedRule, isException } from "./deny-index.ts";
import type { Grant } from "./grant.ts";
import { byPriority, overlap, type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

/** Characters of rule paths to compare. Past that, a rule is assumed to override the others. */
const MAX_COMPARED = 2_000_000;

/**
 * Selects rules by their kind. All rules of the last three kinds have the path `*`. "unresolved": a deny rule
 * or control group whose template has no value.
 */
export type RuleOrigin = "literal" | "template" | "unresolved" | "control-group" | "templated-control-group";
export const ANY_PATH = { text: "", isPrefix: true } as const;

type Paths = Pick<WildcardRule, "text" | "isPrefix">;

interface Rules {
  readonly exact: ReadonlyMap<string, Grant>;
  readonly wildcards: readonly WildcardRule[];
}

/**
 * Errs toward naming a policy: a third rule that overrides both of two overlapping rules is not considered.
 * @param policiesWith names of the policies that have a rule with this path
 * @returns a policy of the subset too, if it restricts only callers that have an entity
 */
export function restrictingPolicies(
  { exact, wildcards }: Rules,
  subset: readonly string[],
  policiesWith: (rule: Paths, origin?: RuleOrigin) => readonly string[],
  scope?: DenyScope,
): string[] {
  const subsetNames = new Set(subset);
  const isInSubset = (name: string) => subsetNames.has(name);
  const all = [...exact].map(([text, grant]) => wildcardRule(text, false, grant)).concat(wildcards);
  const reading = all.filter((rule) => allowsRead(rule.grant) && policiesWith(rule).some(isInSubset));
  const overridesReading = overridesAny(
    reading.filter((rule) => !isExact(rule)),
    overrides,
  );
  const deniesReading = overridesAny(reading.map(foldedRule), denies);
  const restricting = all.filter((rule) => {
    const { grant } = rule;
    if (allowsRead(grant) && !grant.constraints) return false;
    const isDenied = grant.capabilities === DENY;
    const prefix = isDenied ? scope?.(rule.text) : undefined;
    if (prefix !== undefined && overlap(rule, wildcardRule(prefix, true, grant))) return true;
    // Rules for one path merge: a deny or a constraint restricts the others, but a missing capability does
    // not.
    if (policiesWith(rule).some(isInSubset)) return isDenied || allowsRead(grant);
    return isDenied ? deniesReading(foldedRule(rule)) : overridesReading(rule);
  });
  const omitted = restricting
    .flatMap((rule) => policiesWith(rule))
    .concat(policiesWith(ANY_PATH, "unresolved"))
    .filter((name) => !isInSubset(name));
  // Without an entity, a templated rule applies only if it denies.
  const dropped = all
    .filter(({ grant }) => grant.capabilities !== DENY && (!allowsRead(grant) || grant.constraints))
    .flatMap((rule) => {
      const owners = policiesWith(rule, "template");
      if (owners.length === 0) return [];
      const isMerged = policiesWith(rule, "literal").some(isInSubset);
      return (isMerged && allowsRead(rule.grant)) || overridesReading(rule) ? owners : [];
    });
  return [...new Set([...omitted, ...dropped])];
}

/** Only a deny rule with `+` can override a rule whose stem is not a prefix of its own. */
function overridesAny(
  rules: readonly WildcardRule[],
  wins: typeof overrides,
): (rule: WildcardRule) => boolean {
  const byStem = Map.groupBy(rules, ({ stem }) => stem);
  const lengths = [...new Set(rules.map(({ stem }) => stem.length))];
  let compared = 0;
  return (rule) => {
    const isOverridden = (wide: WildcardRule): boolean => {
      compared += rule.text.length + wide.text.length;
      return compared > MAX_COMPARED || wins(rule, wide);
    };
    if (rule.grant.capabilities === DENY && rule.pieces.length > 0) return rules.some(isOverridden);
    return lengths.some(
      (length) => length <= rule.stem.length && byStem.get(rule.stem.slice(0, length))?.some(isOverridden),
    );
  };
}

function allowsRead({ capabilities }: Grant): boolean {
  return (capabilities & READ) !== NOTHING;
}

function overrides(rule: WildcardRule, wide: WildcardRule): boolean {
  return (isExact(rule) || byPriority(rule, wide) < 0) && overlap(rule, wide);
}

function denies(deny: WildcardRule, rule: WildcardRule): boolean {
  return overlap(deny, rule) && !isException(rule, deny);
}

function isExact({ isPrefix, pieces }: WildcardRule): boolean {
  return !isPrefix && pieces.length === 0;
}
