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

const NO_LINKS = new Int32Array();

export class WildcardIndex {
  readonly #rules: readonly WildcardRule[];
  /**
   * For each rule, twice the position of its parent, plus 1 if the previous rule has the same stem. The
   * parent is the last rule of the longest other stem with which its own begins, or -1. These are numbers
   * instead of objects because each set of policies has its own.
   */
  readonly #links: Int32Array;
  /** The rules that grant something; built when first needed. */
  #open: readonly WildcardRule[] | undefined;
  readonly #shared: WildcardIndex | undefined;
  #byText: ReadonlyMap<string, readonly WildcardRule[]> | undefined;

  /**
   * @param rules sorted with `byStem`
   * @param shared its rules also apply, except those that `rules` replace by having the same path
   */
  constructor(rules: readonly WildcardRule[], shared?: WildcardIndex) {
    this.#shared = shared;
    this.#rules = rules;
    this.#links = rules.length > 0 ? new Int32Array(rules.length) : NO_LINKS;
    for (let at = 0; at < rules.length; at++) {
      const { stem } = this.#rule(at);
      let parent = at - 1;
      if (at > 0 && this.#rule(parent).stem === stem) this.#links[at] = 2 * this.#parent(parent) + 1;
      else {
        while (parent >= 0 && !stem.startsWith(this.#rule(parent).stem)) parent = this.#parent(parent);
        this.#links[at] = 2 * parent;
      }
    }
  }

  /** The matching rule of highest priority. */
  find(path: string): WildcardRule | undefined {
    const own = this.#findOwn(path);
    const shared = this.#shared?.find(path);
    return shared && (!own || byPriority(shared, own) < 0) ? shared : own;
  }

  /** All matching rules, by falling priority. */
  findAll(path: string): WildcardRule[] {
    return this.#allAbove(path).filter((rule) => matchesAfterStem(rule, path));
  }

  #findOwn(path: string): WildcardRule | undefined {
    for (let at = this.#first(path); at >= 0; at = this.#next(at))
      if (matchesAfterStem(this.#rule(at), path)) return this.#rule(at);
    return undefined;
  }

  /** Whether a rule of the shared index is still in effect. */
  readonly keeps = ({ text, isPrefix }: WildcardRule): boolean => {
    this.#byText ??= Map.groupBy(this.#rules, (rule) => rule.text);
    return !this.#byText.get(text)?.some((own) => own.isPrefix === isPrefix);
  };

  /** Whether a granting rule may apply to some path that begins with `prefix`. */
  reachesBelow(prefix: string): boolean {
    const shared = this.#shared;
    if (this.#startsBelow(prefix, () => true)) return true;
    if (shared ? shared.#startsBelow(prefix, this.keeps) : false) return true;
    for (const rule of this.#allAbove(prefix)) {
      // This rule matches everything below the prefix, so later rules cannot apply there.
      if (rule.pieces.length === 0) return isOpen(rule);
      if (isOpen(rule) && reachesBelow(rule, prefix)) return true;
    }
    return false;
  }

  /** Whether the stem of a granting rule begins with `prefix`. */
  #startsBelow(prefix: string, applies: (rule: WildcardRule) => boolean): boolean {
    this.#open ??= this.#rules.filter(isOpen);
    for (let at = countUpTo(this.#open, prefix, ({ stem }) => stem); ; at++) {
      const rule = this.#open[at];
      if (!rule?.stem.startsWith(prefix)) return false;
      if (applies(rule)) return true;
    }
  }

  /** `#rulesAbove` with the shared rules, by falling priority. */
  #allAbove(prefix: string): WildcardRule[] {
    const own = this.#rulesAbove(prefix);
    const inherited = this.#shared ? this.#shared.#rulesAbove(prefix).filter(this.keeps) : [];
    return inherited.length > 0 ? own.concat(inherited).sort(byPriority) : own;
  }

  /** The rules with whose stem `prefix` begins. */
  #rulesAbove(prefix: string): WildcardRule[] {
    const rules: WildcardRule[] = [];
    for (let at = this.#first(prefix); at >= 0; at = this.#next(at)) rules.push(this.#rule(at));
    return rules;
  }

  /** The position of the highest-priority rule with whose stem `path` begins; -1: none. */
  #first(path: string): number {
    let low = 0;
    let high = this.#rules.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#rule(middle).stem <= path) low = middle + 1;
      else high = middle;
    }
    // Every stem with which `path` begins is also a prefix of the greatest stem that is not above `path`.
    let at = low - 1;
    if (at < 0 || path.startsWith(this.#rule(at).stem)) return at;
    const shared = sharedLength(this.#rule(at).stem, path);
    while (at >= 0 && this.#rule(at).stem.length > shared) at = this.#parent(at);
    return at;
  }

  /** The position of the next rule by priority. */
  #next(at: number): number {
    return (this.#links[at] as number) & 1 ? at - 1 : this.#parent(at);
  }

  #parent(at: number): number {
    return (this.#links[at] as number) >> 1;
  }

  #rule(at: number): WildcardRule {
    return this.#rules[at] as WildcardRule;
  }
}

function isOpen({ grant }: WildcardRule): boolean {
  return grantsSomething(grant.capabilities);
}

function sharedLength(a: string, b: string): number {
  let at = 0;
  while (at < a.length && at < b.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return at;
}

/** Number of the sorted `items` whose text comes before `limit`. */
export function countUpTo<T>(items: readonly T[], limit: string, textOf: (item: T) => string): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (textOf(items[middle] as T) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
