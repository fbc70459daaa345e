// Finds the wildcard rule for a path: the one whose first wildcard comes latest. So rules are indexed by the
// text before it, the stem. A binary search finds the longest stem of the path, and links lead to shorter
// ones.
import { grantsSomething } from "../capability-set.ts";
import { byPriority, endOfSegment, matchesAfterStem, type WildcardRule } from "./wildcard-rules.ts";

/** Whether the rule matches some path that begins with `prefix`. @param prefix begins with the rule's stem */
function reachesBelow(rule: WildcardRule, prefix: string): boolean {
  let at = rule.stem.length;
  for (const piece of rule.pieces) {
    at = endOfSegment(prefix, at);
    if (at === prefix.length) return true;
    const rest = prefix.length - at;
    if (rest <= piece.length) return piece.startsWith(prefix.slice(at));
    if (!prefix.startsWith(piece, at)) return false;
    at += piece.length;
  }
  return rule.isPrefix || at === prefix.length;
}
/** Rules with the same stem, by priority. */
interface Stem {
  readonly text: string;
  readonly rules: WildcardRule[];
  /** The longest other stem with which this one begins. */
  parent: Stem | undefined;
}

export class WildcardIndex {
  /** Sorted by text. */
  readonly #stems: readonly Stem[];
  /** Sorted stems of rules that grant something. */
  readonly #openStems: readonly string[];
  readonly #shared: WildcardIndex | undefined;
  #byText: ReadonlyMap<string, readonly WildcardRule[]> | undefined;

  /** @param shared its rules also apply, except those that `rules` replace by having the same path */
  constructor(rules: readonly WildcardRule[], shared?: WildcardIndex) {
    this.#shared = shared;
    this.#stems = stemsOf(rules);
    this.#openStems = this.#stems.filter((stem) => stem.rules.some(isOpen)).map((stem) => stem.text);
  }

  /** The matching rule of highest priority. */
  find(path: string): WildcardRule | undefined {
    const own = this.#findOwn(path);
    const shared = this.#shared?.find(path);
    return shared && (!own || byPriority(shared, own) < 0) ? shared : own;
  }

  #findOwn(path: string): WildcardRule | undefined {
    for (let stem = this.#longestStemOf(path); stem; stem = stem.parent) {
      for (const rule of stem.rules) if (matchesAfterStem(rule, path)) return rule;
    }
    return undefined;
  }

  /** Whether a rule of the shared index is still in effect. */
  readonly keeps = ({ text, isPrefix }: WildcardRule): boolean => {
    this.#byText ??= Map.groupBy(
      this.#stems.flatMap(({ rules }) => rules),
      (rule) => rule.text,
    );
    return !this.#byText.get(text)?.some((own) => own.isPrefix === isPrefix);
  };

  /** Whether a granting rule may apply to some path that begins with `prefix`. */
  reachesBelow(prefix: string): boolean {
    const shared = this.#shared;
    if (this.#startsBelow(prefix, () => true)) return true;
    if (shared ? shared.#startsBelow(prefix, this.keeps) : false) return true;
    const inherited = shared ? shared.#rulesAbove(prefix).filter(this.keeps) : [];
    for (const rule of this.#rulesAbove(prefix).concat(inherited).sort(byPriority)) {
      // This rule matches everything below the prefix, so later rules cannot apply there.
      if (rule.pieces.length === 0) return isOpen(rule);
      if (isOpen(rule) && reachesBelow(rule, prefix)) return true;
    }
    return false;
  }

  /** Whether the stem of a granting rule begins with `prefix`. */
  #startsBelow(prefix: string, applies: (rule: WildcardRule) => boolean): boolean {
    for (let at = countUpTo(this.#openStems, prefix); ; at++) {
      const text = this.#openStems[at];
      if (!text?.startsWith(prefix)) return false;
      if (this.#longestStemOf(text)?.rules.some((rule) => isOpen(rule) && applies(rule))) return true;
    }
  }

  /** The rules with whose stem `prefix` begins. */
  #rulesAbove(prefix: string): WildcardRule[] {
    const rules: WildcardRule[] = [];
    for (let stem = this.#longestStemOf(prefix); stem; stem = stem.parent)
      for (const rule of stem.rules) rules.push(rule);
    return rules;
  }

  /** The longest stem with which `path` begins. */
  #longestStemOf(path: string): Stem | undefined {
    const stems = this.#stems;
    let low = 0;
    let high = stems.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((stems[middle] as Stem).text <= path) low = middle + 1;
      else high = middle;
    }
    // Every stem with which `path` begins is also a prefix of the greatest stem that is not above `path`.
    let stem = stems[low - 1];
    if (!stem || path.startsWith(stem.text)) return stem;
    const shared = sharedLength(stem.text, path);
    while (stem && stem.text.length > shared) stem = stem.parent;
    return stem;
  }
}

function isOpen({ grant }: WildcardRule): boolean {
  return grantsSomething(grant.capabilities);
}

function stemsOf(rules: readonly WildcardRule[]): Stem[] {
  const byText = new Map<string, Stem>();
  for (const rule of rules) {
    const stem = byText.get(rule.stem);
    if (stem) stem.rules.push(rule);
    else byText.set(rule.stem, { text: rule.stem, rules: [rule], parent: undefined });
  }
  const stems = [...byText.keys()].sort().map((text) => byText.get(text) as Stem);
  let before: Stem | undefined;
  for (const stem of stems) {
    if (stem.rules.length > 1) stem.rules.sort(byPriority);
    while (before && !stem.text.startsWith(before.text)) before = before.parent;
    stem.parent = before;
    before = stem;
  }
  return stems;
}

function sharedLength(a: string, b: string): number {
  let at = 0;
  while (at < a.length && at < b.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return at;
}

/** Number of the sorted `texts` that come before `limit`. */
export function countUpTo(texts: readonly string[], limit: string): number {
  let low = 0;
  let high = texts.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((texts[middle] as string) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
