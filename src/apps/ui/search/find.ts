// Searches by words, all of which must match in any order. Matches in names are ranked higher than matches in
// folders.

export type ItemKind =
  "secret" | "engine" | "method" | "policy" | "entity" | "group" | "page" | "action" | "part";

/** Names with a common prefix, as the response has them: there may be a hundred thousand. */
export interface NameGroup {
  readonly kind: ItemKind;
  /** Prefix of each name, such as the mount of a secret. */
  readonly base: string;
  readonly names: readonly string[];
  /** Additional searchable text by name: custom metadata and descriptions. */
  readonly more?: ReadonlyMap<string, string>;
  /** Synonyms by name, in lowercase and each preceded by a space. */
  readonly words?: ReadonlyMap<string, string>;
  /** Like `words`, but a match ranks last: the fields of a form. */
  readonly terms?: ReadonlyMap<string, string>;
  /** The URL below /ui/. */
  toOf(name: string): string;
  /** Fields in which this name differs from others of its kind. */
  ownOf?(name: string): Partial<Item>;
}

export interface Item {
  readonly kind: ItemKind;
  /** The text that is shown. */
  readonly name: string;
  readonly more: string;
  readonly to: string;
  /** Instead of opening `to`. */
  run?(): void;
  /** Whether only the current screen has it. */
  readonly isOfScreen?: true;
}

export interface Found {
  readonly items: readonly Item[];
  readonly count: number;
  /** All matches, which are sufficient for the next search if letters are added. */
  readonly groups: readonly NameGroup[];
  /** Nothing matched exactly, so the items are those with one typo in a word. */
  readonly isSimilar?: true;
}

export const MAX_FOUND = 50;
const NOTHING: Found = { items: [], count: 0, groups: [] };

interface Rank {
  readonly score: number;
  readonly length: number;
}

interface Match extends Rank {
  readonly group: NameGroup;
  readonly name: string;
}

export function find(groups: readonly NameGroup[], typed: string): Found {
  const words = wordsIn(typed);
  if (words.length === 0) return NOTHING;
  const best: Match[] = [];
  const left = groups.map((group) => {
    const matches = matcherOf(group, words);
    const names: string[] = [];
    for (const name of group.names) {
      const lower = name.toLowerCase();
      if (!matches(name, lower)) continue;
      names.push(name);
      const score = scoreOf(lower, words, group.words?.get(name));
      const length = group.base.length + name.length;
      // Only the best matches are kept.
      if (best.length < MAX_FOUND || isBetter({ score, length }, best.at(-1))) {
        keep(best, { group, name, score, length });
      }
    }
    return { ...group, names };
  });
  const count = left.reduce((sum, { names }) => sum + names.length, 0);
  return { items: best.map(itemOf), count, groups: left };
}

/** Like `find`, but searches only the previous matches if letters were added. */
export function incrementalFind(): typeof find {
  let last = { groups: [] as readonly NameGroup[], typed: "", found: NOTHING };
  return (groups, typed) => {
    const isLonger = last.groups === groups && last.typed.trim() !== "" && typed.startsWith(last.typed);
    const found = find(isLonger ? last.found.groups : groups, typed);
    last = { groups, typed, found };
    return found.count === 0 ? findSimilar(groups, typed) : found;
  };
}

/** Shorter words are one typo away from too many names, and longer ones are pasted. */
const TYPO_LENGTHS = { min: 4, max: 40 };

function findSimilar(groups: readonly NameGroup[], typed: string): Found {
  const patterns = wordsIn(typed).map(withOneTypo);
  const best: Match[] = [];
  let count = 0;
  for (const group of patterns.length === 0 ? [] : groups) {
    for (const name of group.names) {
      const whole = group.base + name;
      if (!patterns.every((pattern) => pattern.test(whole))) continue;
      count++;
      keep(best, { group, name, score: 0, length: whole.length });
    }
  }
  return count === 0 ? NOTHING : { items: best.map(itemOf), count, groups: [], isSimilar: true };
}

/**
 * Matches the word with one wrong, missing, extra or swapped letter. Digits tell names apart, so they stay.
 */
function withOneTypo(word: string): RegExp {
  const letters = [...word].map((letter) => letter.replace(/[$()*+.?[\\\]^{|}]/, "\\$&"));
  const isExact = word.length < TYPO_LENGTHS.min || word.length > TYPO_LENGTHS.max || /\d/.test(word);
  if (isExact) return new RegExp(letters.join(""), "i");
  const variants = letters.flatMap((letter, at) => [
    letters.toSpliced(at, 1, ".?"),
    letters.toSpliced(at, 0, "."),
    letters.toSpliced(at, 2, letters[at + 1] ?? "", letter),
  ]);
  return new RegExp(variants.map((variant) => variant.join("")).join("|"), "i");
}

function wordsIn(typed: string): readonly string[] {
  return typed.toLowerCase().split(/\s+/).filter(Boolean);
}

/** A word can match in the base, in the name, across both, or in the additional text. */
function matcherOf(
  { base, more, words: others, terms }: NameGroup,
  words: readonly string[],
): (name: string, lower: string) => boolean {
  const before = base.toLowerCase();
  const rests = words
    .filter((word) => !before.includes(word))
    .map((word) => ({ word, across: word.split("").flatMap((_, at) => restAfter(before, word, at)) }));
  return (name, lower) =>
    rests.every(
      ({ word, across }) =>
        lower.includes(word) ||
        across.some((rest) => lower.startsWith(rest)) ||
        (more?.get(name)?.toLowerCase().includes(word) ?? false) ||
        (others?.get(name)?.includes(word) ?? false) ||
        (terms?.get(name)?.includes(word) ?? false),
    );
}

/** The rest of `word` that must match the name if its first `length` letters match the end of the base. */
function restAfter(base: string, word: string, length: number): readonly string[] {
  return length > 0 && base.endsWith(word.slice(0, length)) ? [word.slice(length)] : [];
}

const WHOLE = 8;
const BEGINS = 4;
const OTHER_WORD = 3;
const WITHIN = 2;

function scoreOf(name: string, words: readonly string[], others = ""): number {
  const end = name.endsWith("/") ? name.length - 1 : name.length;
  const from = name.lastIndexOf("/", end - 1) + 1;
  let score = 0;
  for (const word of words) {
    const at = name.indexOf(word, from);
    if (at === from) score += word.length === end - from ? WHOLE : BEGINS;
    else if (others.includes(` ${word}`)) score += OTHER_WORD;
    else if (at > from) score += WITHIN;
  }
  return score;
}

function isBetter({ score, length }: Rank, other: Rank | undefined): boolean {
  if (!other) return false;
  return score === other.score ? length < other.length : score > other.score;
}

function keep(best: Match[], match: Match): void {
  let at = best.length;
  while (isBetter(match, best[at - 1])) at--;
  best.splice(at, 0, match);
  if (best.length > MAX_FOUND) best.pop();
}

function itemOf({ group, name }: Match): Item {
  const { kind, base, more } = group;
  return {
    kind,
    name: base + name,
    more: more?.get(name) ?? "",
    to: group.toOf(name),
    ...group.ownOf?.(name),
  };
}
