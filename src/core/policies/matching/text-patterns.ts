// Parameter patterns, in which `*` matches any text at either end. A lone `*` is literal, as in Vault. Only
// patterns with `*` at both ends are tried one by one.
import type { MatchBudget } from "#lib/base/match-budget.ts";

/** The fixed cost of one lookup or search. */
const STEPS_TO_FIND = 16;
/** Per character: a search slows down on text that often starts to match. */
const STEPS_TO_SEARCH = 2;

export class TextPatterns {
  readonly #isCaseless: boolean;
  readonly #exact = new Set<string>();
  /** By length. */
  readonly #prefixes = new Map<number, Set<string>>();
  readonly #suffixes = new Map<number, Set<string>>();
  readonly #infixes = new Set<string>();

  constructor(patterns: readonly string[], isCaseless: boolean) {
    this.#isCaseless = isCaseless;
    for (const pattern of patterns) this.#add(isCaseless ? pattern.toLowerCase() : pattern);
  }

  matches(given: string, budget: MatchBudget): boolean {
    const text = this.#isCaseless ? given.toLowerCase() : given;
    if (this.#exact.has(text)) return true;
    for (const [length, prefixes] of this.#prefixes) {
      budget.spend(STEPS_TO_FIND + Math.min(length, text.length));
      if (length <= text.length && prefixes.has(text.slice(0, length))) return true;
    }
    for (const [length, suffixes] of this.#suffixes) {
      budget.spend(STEPS_TO_FIND + Math.min(length, text.length));
      if (length <= text.length && suffixes.has(text.slice(-length))) return true;
    }
    for (const infix of this.#infixes) {
      budget.spend(STEPS_TO_FIND + text.length * STEPS_TO_SEARCH);
      if (text.includes(infix)) return true;
    }
    return false;
  }

  #add(pattern: string): void {
    const isOpenBefore = pattern.length > 1 && pattern.startsWith("*");
    const isOpenAfter = pattern.length > 1 && pattern.endsWith("*");
    if (isOpenBefore && isOpenAfter) this.#infixes.add(pattern.slice(1, -1));
    else if (isOpenBefore) addByLength(this.#suffixes, pattern.slice(1));
    else if (isOpenAfter) addByLength(this.#prefixes, pattern.slice(0, -1));
    else this.#exact.add(pattern);
  }
}

function addByLength(byLength: Map<number, Set<string>>, text: string): void {
  byLength.set(text.length, (byLength.get(text.length) ?? new Set<string>()).add(text));
}
