// The rules of several policies, by path. Each policy is compiled once, and a table only refers to its rules.
// It has rules of its own only for the paths that occur in more than one policy.
import type { FoldedDeny } from "./deny-index.ts";
import { type Grant, mergeGrants } from "./grant.ts";
import type { UnresolvedControl, UnresolvedDeny } from "./unresolved-deny.ts";
import {
  byStem,
  compareTexts,
  hasWildcardSegment,
  type WildcardRule,
  wildcardRule,
} from "./wildcard-rules.ts";

export interface AclRules {
  readonly exact: ReadonlyMap<string, Grant>;
  readonly wildcards: readonly WildcardRule[];
  readonly unresolvedDenies: readonly UnresolvedDeny[];
  readonly unresolvedControls: readonly UnresolvedControl[];
}

/** As rendered for the caller, without a final `*`. */
export interface RulePath {
  readonly text: string;
  readonly isPrefix: boolean;
}

export interface ExactRule {
  readonly text: string;
  readonly grant: Grant;
  /** The names of the policies that have this path. */
  readonly policies: readonly string[];
}

/** The rules of one policy, one per path. */
export interface PolicyRules extends Omit<AclRules, "exact"> {
  readonly exact: ReadonlyMap<string, ExactRule>;
  /** Those of `exact` and `wildcards` that deny. */
  readonly denies: readonly FoldedDeny[];
}

/** A map is faster than a sorted array, but five times as large. */
const MAX_MAPPED_RULES = 64;
const NONE: readonly never[] = [];
const NO_GRANT: Grant = { capabilities: 0, constraints: undefined };

export class RuleTable {
  /** Sorted with `byStem`. */
  readonly wildcards: readonly WildcardRule[];
  readonly unresolvedDenies: readonly UnresolvedDeny[];
  readonly unresolvedControls: readonly UnresolvedControl[];
  /** The rules that belong to no single policy. */
  readonly merged: ExactRule[] = [];
  readonly #policies: readonly PolicyRules[];
  /** All exact rules if they are few, and otherwise those of the policy that has the most. */
  readonly #mostExact: PolicyRules["exact"];
  /** Sorted with `byLength`. They take precedence, since they include the merged rules. */
  readonly #otherExact: readonly ExactRule[];
  #listed: WeakRef<AclRules> | undefined;

  /** @param policies in the order of the caller's policies, on which merging depends */
  constructor(policies: readonly PolicyRules[]) {
    this.#policies = policies;
    this.unresolvedDenies = joined(policies.map((one) => one.unresolvedDenies));
    this.unresolvedControls = joined(policies.map((one) => one.unresolvedControls));
    this.wildcards = this.#onePerPath(joined(policies.map((one) => one.wildcards)), byStem);
    const size = policies.reduce((most, { exact }) => Math.max(most, exact.size), 0);
    const largest = policies.findIndex(({ exact }) => exact.size === size);
    this.#mostExact = policies[largest]?.exact ?? new Map();
    const lists = policies.map(({ exact }, at) => (at === largest ? NONE : [...exact.values()]));
    const overlapping = new Set<ExactRule>();
    for (const { text } of joined(lists)) {
      const rule = this.#mostExact.get(text);
      if (rule) overlapping.add(rule);
    }
    if (overlapping.size > 0) lists[largest] = [...overlapping];
    this.#otherExact = this.#onePerPath(joined(lists), (a, b) => byLength(a, b.text));
    if (this.#otherExact.length === 0 || size + this.#otherExact.length > MAX_MAPPED_RULES) return;
    this.#mostExact = new Map(
      [...this.#mostExact.values(), ...this.#otherExact].map((rule) => [rule.text, rule]),
    );
    this.#otherExact = NONE;
  }

  exact(path: string): ExactRule | undefined {
    const rule = this.#mostExact.get(path);
    if (rule && this.merged.length === 0) return rule;
    return search(this.#otherExact, path, byLength) ?? rule;
  }

  get denies(): readonly FoldedDeny[] {
    return joined(this.#policies.map((one) => one.denies));
  }

  policiesWith(path: RulePath): readonly string[] {
    return this.at(path)?.policies ?? NONE;
  }

  at({ text, isPrefix }: RulePath): ExactRule | undefined {
    return isPrefix || hasWildcardSegment(text)
      ? search(this.wildcards, wildcardRule(text, isPrefix, NO_GRANT), byStem)
      : this.exact(text);
  }

  /** Each rule path has its own grant object. */
  pathOf(grant: Grant): RulePath | undefined {
    const hasGrant = (rule: ExactRule): boolean => rule.grant === grant;
    const wildcard = this.wildcards.find(hasGrant);
    const rule = wildcard ?? this.#otherExact.find(hasGrant) ?? this.#mostExact.values().find(hasGrant);
    return rule && { text: rule.text, isPrefix: wildcard?.isPrefix ?? false };
  }

  /** In the order of the policies' texts, with prefixes first. Cached weakly, since it is a large copy. */
  get listed(): AclRules {
    const known = this.#listed?.deref();
    if (known) return known;
    const mergedTexts = new Set(this.merged.map(({ text }) => text));
    const exact = new Map<string, Grant>();
    const [prefixes, others] = [new Set<WildcardRule>(), new Set<WildcardRule>()];
    for (const policy of this.#policies) {
      for (const rule of policy.exact.values())
        exact.set(rule.text, ((mergedTexts.has(rule.text) && this.exact(rule.text)) || rule).grant);
      for (const rule of policy.wildcards) {
        const merged = mergedTexts.has(rule.text) && search(this.wildcards, rule, byStem);
        (rule.isPrefix ? prefixes : others).add(merged || rule);
      }
    }
    const { unresolvedDenies, unresolvedControls } = this;
    const listed = { exact, wildcards: [...prefixes, ...others], unresolvedDenies, unresolvedControls };
    this.#listed = new WeakRef(listed);
    return listed;
  }

  /** Sorts the rules, and merges those that compare as equal. */
  #onePerPath<T extends ExactRule>(rules: readonly T[], compare: (a: T, b: T) => number): readonly T[] {
    if (rules.length === 0) return NONE;
    const sorted = rules.toSorted(compare);
    let count = 0;
    for (let start = 0, end = 1; start < sorted.length; start = end++) {
      const first = sorted[start] as T;
      while (sorted[end]?.text === first.text && compare(first, sorted[end] as T) === 0) end++;
      sorted[count++] = end - start === 1 ? first : this.#merge(sorted.slice(start, end));
    }
    return count === sorted.length ? sorted : sorted.slice(0, count);
  }

  #merge<T extends ExactRule>(rules: readonly T[]): T {
    const grant = mergeGrants(rules.map((one) => one.grant));
    const policies = [...new Set(joined(rules.map((one) => one.policies)))];
    const rule = { ...(rules[0] as T), grant, policies };
    this.merged.push(rule);
    return rule;
  }
}

/** Several times as fast as `flat`. */
function joined<T>(lists: readonly (readonly T[])[]): readonly T[] {
  const all = ([] as T[]).concat(...lists);
  return all.length > 0 ? all : NONE;
}

/** Most comparisons then read no text. */
function byLength({ text }: ExactRule, path: string): number {
  return text.length - path.length || compareTexts(text, path);
}

function search<T, Key>(
  sorted: readonly T[],
  key: Key,
  compare: (item: T, key: Key) => number,
): T | undefined {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const order = compare(sorted[middle] as T, key);
    if (order === 0) return sorted[middle];
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  return undefined;
}
