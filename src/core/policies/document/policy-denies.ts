// Relates the deny rules of one policy to its granting rules.
import { DENY, grantsSomething } from "../capability-set.ts";
import { isException } from "../matching/deny-index.ts";
import { byPriority, covers, overlap, type WildcardRule, wildcardRule } from "../matching/wildcard-rules.ts";
import { quoted } from "./reject-policy.ts";

/** Characters of rule paths to compare, so that a large policy does not block the thread. */
const MAX_COMPARED = 5_000_000;

/** A deny that begins with `+` is about secrets engines, although it crosses these too. */
const BUILT_IN = /^(?:sys|auth|identity|cubbyhole)\//;

export class PolicyDenies {
  readonly #rules: readonly WildcardRule[];
  #compared = 0;

  constructor(rules: readonly WildcardRule[]) {
    this.#rules = rules;
  }

  /** Such a rule applies even where a broader rule has priority. */
  isException(rule: WildcardRule): boolean {
    return this.#overlapping(rule).some(
      (deny) => deny.grant.capabilities === DENY && isException(rule, deny),
    );
  }

  /**
   * A deny on `kv/+/prod/*` takes nothing from `kv/shop/*`, which counts as its exception. That is accepted
   * only if the policy shows that it is intended: the deny takes the same access from a broader rule, or a
   * rule decides the shared paths.
   */
  whyCrossed(deny: WildcardRule): string | undefined {
    if (deny.grant.capabilities !== DENY) return undefined;
    const granting = this.#overlapping(deny).filter(({ grant }) => grantsSomething(grant.capabilities));
    const taken = granting.reduce(
      (all, one) => (isException(one, deny) ? all : all | one.grant.capabilities),
      0,
    );
    for (const rule of granting) {
      if (!isException(rule, deny) || covers(deny, rule)) continue;
      if (deny.stem === "" && BUILT_IN.test(rule.stem)) continue;
      if ((taken & rule.grant.capabilities) !== 0) continue;
      const priority = `because ${quoted(pathOf(rule))} has priority`;
      if (endsInWildcardOf(rule, deny))
        return `does not apply to all of its paths, ${priority}: end that path with a whole segment`;
      const shared = sharedRule(rule, deny);
      if (!this.#overlapping(shared).some((one) => covers(one, shared) && byPriority(one, rule) < 0))
        return `does not apply to ${quoted(pathOf(shared))}, ${priority}: add a rule for that path, which denies or allows it`;
    }
    return undefined;
  }

  #overlapping(rule: WildcardRule): WildcardRule[] {
    if (this.#compared > MAX_COMPARED) return [];
    return this.#rules.filter((other) => {
      this.#compared += rule.text.length + other.text.length;
      return overlap(other, rule);
    });
  }
}

export function pathOf({ text, isPrefix }: WildcardRule): string {
  return isPrefix ? `${text}*` : text;
}

/** No rule can match just what `a/b*` shares with `a/+/c`. */
function endsInWildcardOf(rule: WildcardRule, deny: WildcardRule): boolean {
  const segments = rule.text.split("/");
  const isPartial = rule.isPrefix && !["", "+"].includes(segments.at(-1) ?? "");
  return isPartial && deny.text.split("/")[segments.length - 1] === "+";
}

/** What two overlapping rules both match. */
function sharedRule(a: WildcardRule, b: WildcardRule): WildcardRule {
  const [left, right] = [a.text.split("/"), b.text.split("/")];
  const segments = Array.from({ length: Math.max(left.length, right.length) }, (_, at) => {
    const literals = [left[at], right[at]].filter((one) => one && one !== "+") as string[];
    const isAny = literals.length === 0 && [left[at], right[at]].includes("+");
    return isAny ? "+" : (literals.toSorted((x, y) => y.length - x.length)[0] ?? "");
  });
  return wildcardRule(segments.join("/"), a.isPrefix && b.isPrefix, a.grant);
}
