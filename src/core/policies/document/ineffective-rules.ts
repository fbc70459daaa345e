// Finds the rules that restrict less than they say. A write rejects them, but a stored policy keeps them:
// without it, its other restrictions would be lost too.
import { PATH_LIST, UNSUPPORTED_PARAMETER } from "#lib/broker/request-pattern.ts";
import { type CapabilitySet, DENY, grantsSomething, LIST, NOTHING, SCAN } from "../capability-set.ts";
import { onMountOf } from "../matching/mount-segments.ts";
import { byPriority, covers, type WildcardRule, wildcardRule } from "../matching/wildcard-rules.ts";
import { mistakeIn, patternText } from "./path-pattern.ts";
import { PolicyDenies, pathOf } from "./policy-denies.ts";
import { quoted } from "./reject-policy.ts";
import type { Rule } from "./rule.ts";

export interface RuleProblem {
  readonly line: number;
  readonly message: string;
  /** False: the rule only grants less than it says. */
  readonly restrictsLess: boolean;
}

/** Characters of rule paths to compare, so that a large policy does not block the thread. */
const MAX_COMPARED = 20_000_000;

/** Syntax that no engine interprets in a denied `path`, so that the value would deny too little. */
const UNSUPPORTED_PATHS: readonly RegExp[] = [
  /^https?:\/\//i,
  // A regular expression.
  /^\^|[[\\|]|\/\.[*+]|\$$/,
  // A `*` that is neither a whole segment nor at an end.
  /[^/ ]\*.|.\*[^/]/,
  // A wildcard segment or path parameter after a leading `*`.
  /^(?:\S+ +)?\*\S*(?:[{<]|\/:\w|\/\*\/)/,
  // A path parameter for several segments or a query.
  /\{[+?/]|(?:\+|\.\.\.)\}|<path:|:path\}/,
  UNSUPPORTED_PARAMETER,
  PATH_LIST,
  // A comma or space inside the path.
  /^[^/]*\/.*[,\s]/,
  // Several methods.
  /^(?:any|all|[\w-]+,[\w, -]*|[\w-]+(?:[ /][\w-]+)+) [/*]/i,
];

export function problemsOf(rules: readonly Rule[]): RuleProblem[] {
  const broaderRule = broaderRuleAmong(rules);
  let related: PolicyDenies | undefined;
  return rules.flatMap((rule) => {
    const { line, pattern } = rule;
    const mistake = mistakeIn(pattern);
    const problems: [string, boolean][] = parameterProblems(rule);
    if (mistake !== undefined) {
      const restricts = !grantsSomething(rule.capabilities) || rule.constraints !== undefined;
      problems.unshift([mistake, restricts || broaderRule(rule, covers) !== undefined]);
    } else if (patternText(pattern).includes("+")) {
      related ??= new PolicyDenies(rules.filter((one) => !mistakeIn(one.pattern)).map(asWritten));
      const hiding = rule.capabilities === DENY ? undefined : broaderRule(rule, hides);
      const reason = hiding
        ? !related.isException(asWritten(rule)) && hiddenBy(hiding)
        : related.whyCrossed(asWritten(rule));
      if (reason) problems.unshift([reason, true]);
    }
    return problems.map(([reason, restrictsLess]) => ({
      line,
      message: `path ${quoted(patternText(pattern))}: ${reason}`,
      restrictsLess,
    }));
  });
}

/**
 * Whether `wide` has priority for every path of `narrow`, as `a/*` has for those of `a/+/b*`, or for all of
 * its secrets' data, as `a/data/*` has. Beside other mounts and operations, `narrow` may only mean to add.
 */
function hides(wide: WildcardRule, narrow: WildcardRule): boolean {
  const isData = narrow.stem !== "" && wide.stem.startsWith(`${narrow.stem}data/`);
  return byPriority(wide, narrow) < 0 && covers(wide, isData ? onMountOf(wide, narrow) : narrow);
}

function hiddenBy(wide: WildcardRule): string {
  return `never applies to the paths of ${quoted(pathOf(wide))}, which has priority: replace the first '+' with the names that it stands for, or remove the rule`;
}

type Relation = (wide: WildcardRule, narrow: WildcardRule) => boolean;

/** Finds a rule that allows more than the given one, which can then only be meant to restrict it. */
function broaderRuleAmong(
  rules: readonly Rule[],
): (rule: Rule, isRelated: Relation) => WildcardRule | undefined {
  let granting: WildcardRule[] | undefined;
  let compared = 0;
  return (rule, isRelated) => {
    granting ??= rules
      .filter(({ capabilities, pattern }) => grantsSomething(capabilities) && !mistakeIn(pattern))
      .map(asWritten);
    const narrow = asWritten(rule);
    for (const wide of granting) {
      compared += wide.text.length + narrow.text.length;
      if (compared > MAX_COMPARED) break;
      const restricts = allowsLess(rule.capabilities, wide.grant.capabilities) || rule.constraints;
      if (restricts && isRelated(wide, narrow)) return wide;
    }
    return undefined;
  };
}

/** A read-only rule often lists too, whether or not the broader rule does. */
function allowsLess(narrow: CapabilitySet, wide: CapabilitySet): boolean {
  const ignored = (narrow & ~(LIST | SCAN)) === NOTHING ? NOTHING : (LIST | SCAN) & ~wide;
  return (narrow & ~ignored) !== wide && (narrow & ~ignored & ~wide) === NOTHING;
}

/** Templates count as literal text. */
export function asWritten(rule: Rule): WildcardRule {
  const { isPrefix } = rule.pattern;
  const text = patternText(rule.pattern);
  return wildcardRule(isPrefix ? text.slice(0, -1) : text, isPrefix, rule);
}

function parameterProblems({ constraints }: Rule): [string, boolean][] {
  if (!constraints) return [];
  const { allowed, denied } = constraints;
  const loneStars = (key: string, values: typeof denied): string[] =>
    [...values]
      .filter(([, listed]) => listed.includes("*"))
      .map(([name]) => `${key}: the value "*" of ${quoted(name)} matches only itself; [] matches any value`);
  const texts = (name: string): string[] =>
    (denied.get(name) ?? []).filter((value) => typeof value === "string");
  const denyLess = [
    ...loneStars("denied_parameters", denied),
    ...texts("method")
      .filter((value) => /[^\w*-]/.test(value))
      .map((value) => `denied_parameters: ${quoted(value)} is not one method: list each as its own value`),
    ...texts("path")
      .filter((value) => UNSUPPORTED_PATHS.some((syntax) => syntax.test(value)))
      .map(
        (value) =>
          `denied_parameters: the path ${quoted(value)} has unsupported syntax: list each path as its own value, with * only as a whole segment or at an end, or use allowed_parameters`,
      ),
  ];
  return [
    ...denyLess.map((reason): [string, boolean] => [reason, true]),
    ...loneStars("allowed_parameters", allowed).map((reason): [string, boolean] => [reason, false]),
  ];
}
