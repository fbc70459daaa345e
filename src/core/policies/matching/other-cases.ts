// The rules for other spellings of a case-insensitive name.
import { grantsSomething } from "../capability-set.ts";
import type { Grant } from "./grant.ts";
import { bySpecificity, matchesAfterStem, type WildcardRule, wildcardRule } from "./wildcard-rules.ts";

type RulePath = Pick<WildcardRule, "text" | "isPrefix">;

interface PathRules {
  readonly exact: ReadonlyMap<string, Grant>;
  readonly wildcards: readonly WildcardRule[];
}

interface Rules {
  readonly rules: PathRules;
  decidingRule(path: string): RulePath | undefined;
}

/**
 * The other spellings of a case-insensitive last segment, such as a header name, that have their own rule.
 * Rules less specific than the one for `path` are ignored.
 */
export function otherCases(acl: Rules, path: string): string[] {
  const start = path.lastIndexOf("/") + 1;
  const name = path.slice(start);
  const exact = [...acl.rules.exact.keys()].map((text): RulePath => ({ text, isPrefix: false }));
  return [...exact, ...rivalWildcards(acl, path)].flatMap(({ text, isPrefix }) => {
    const written = text.slice(text.lastIndexOf("/") + 1);
    const given = isPrefix ? name.slice(0, written.length) : name;
    if (written === given || written.toLowerCase() !== given.toLowerCase()) return [];
    const other = path.slice(0, start) + written + name.slice(given.length);
    return acl.decidingRule(other)?.text === text ? other : [];
  });
}

function rivalWildcards(acl: Rules, path: string): readonly WildcardRule[] {
  const { exact, wildcards } = acl.rules;
  if (exact.has(path)) return [];
  const deciding = acl.decidingRule(path);
  const own = wildcards.find(
    ({ text, isPrefix }) => text === deciding?.text && isPrefix === deciding.isPrefix,
  );
  return own ? wildcards.filter((rule) => bySpecificity(rule, own) <= 0) : wildcards;
}

/**
 * The grants that must allow a request for `path` if no choice of case is to avoid a rule: those that match
 * it in any case and are at least as specific as `own`, and the denials that match only another case.
 * @param own the grant that applies to `path` as written
 */
export function grantsInAnyCase({ exact, wildcards }: PathRules, path: string, own: Grant): Grant[] {
  const written = path.endsWith("/") ? [path, path.slice(0, -1)] : [path];
  const folded = written.map((one) => one.toLowerCase());
  const ownRule = wildcards.find(({ grant }) => grant === own);
  const rivals = wildcards.filter((rule) => {
    const isAsSpecific = ownRule !== undefined && bySpecificity(rule, ownRule) <= 0;
    if (!isAsSpecific && (grantsSomething(rule.grant.capabilities) || matchesAny(rule, written)))
      return false;
    return matchesAny(wildcardRule(rule.text.toLowerCase(), rule.isPrefix, rule.grant), folded);
  });
  const grants = rivals.map(({ grant }) => grant);
  for (const [text, grant] of exact) if (folded.includes(text.toLowerCase())) grants.push(grant);
  return grants;
}

function matchesAny(rule: WildcardRule, paths: readonly string[]): boolean {
  return paths.some((path) => path.startsWith(rule.stem) && matchesAfterStem(rule, path));
}
