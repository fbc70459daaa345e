// Limits for regular expressions in RE2 syntax that a caller supplies. Compiling and matching cannot be
// interrupted, so their cost is estimated from the text of the pattern first.

export class RegexLimitError extends Error {
  /** Such as "4096 characters in a regular expression". */
  readonly limit: string;

  constructor(limit: string) {
    super(`exceeds the limit of ${limit}`);
    this.name = "RegexLimitError";
    this.limit = limit;
  }
}

const LIMITS = {
  length: [4096, "characters"],
  size: [10_000, "instructions (with repeats expanded)"],
  unicodeClasses: [64, "Unicode classes"],
  folded: [2 ** 18, "case-insensitive code points"],
} as const;
const MAX_MATCH_STEPS = 1_000_000;

/** Counts the cost of patterns that are compiled and matched together, such as those of one filter. */
export class RegexBudget {
  readonly #used = { length: 0, size: 0, unicodeClasses: 0, folded: 0 };

  /** An upper estimate of the instructions that the patterns compile to. */
  get size(): number {
    return this.#used.size;
  }

  /** Call before compiling. @throws RegexLimitError */
  add(pattern: string): this {
    this.#charge("length", pattern.length);
    const tokens = tokensOf(pattern);
    const sum = (weight: Weight): number => tokens.reduce((total, token) => total + weight(token), 0);
    const { unicodeClasses, folded } = WEIGHTS;
    this.#charge("size", expandedSize(tokens) + 2);
    this.#charge("unicodeClasses", sum(unicodeClasses));
    if (tokens.some((token) => /^\(\?[a-zA-Z]*i/.test(token))) this.#charge("folded", sum(folded));
    return this;
  }

  /** Call before matching. Each instruction may run for each character. @throws RegexLimitError */
  checkMatch(textLength: number, maxSteps = MAX_MATCH_STEPS): void {
    if (textLength * this.size <= maxSteps) return;
    throw new RegexLimitError(`${maxSteps} steps (string length times instructions) in a regular expression`);
  }

  #charge(kind: keyof typeof LIMITS, amount: number): void {
    const [max, unit] = LIMITS[kind];
    this.#used[kind] += amount;
    // Huge repeat counts can produce NaN.
    if (!(this.#used[kind] <= max)) throw new RegexLimitError(`${max} ${unit} in a regular expression`);
  }
}

/**
 * Compiles a pattern that a budget has admitted. A prefix that always matches avoids re2js's one-pass
 * optimization for `^…`, which takes cubic time (seconds for 1,000 characters).
 */
export function compileRegex<T>(engine: { compile(pattern: string): T }, pattern: string): T {
  const tokens = tokensOf(pattern).filter((token) => !NO_OPERAND.test(token));
  // The prefix would make a leading repeat valid.
  const isInvalid = /^(?:[*+?]|\{(?:0|[1-9]\d*)(?:,(?:0|[1-9]\d*)?)?\})$/.test(tokens[0] ?? "");
  if (isInvalid || !tokens.some((token) => token === "^" || token === "\\A")) return engine.compile(pattern);
  try {
    return engine.compile(`(?:\\b|\\B)${pattern}`);
  } catch {
    // Reports the syntax error without the prefix.
    return engine.compile(pattern);
  }
}

const CHARACTER = String.raw`\\x\{[\da-fA-F]*\}|\\x[\da-fA-F]{2}|\\[0-7]{1,3}|\\.|.`;
const NAMED_CLASS = String.raw`\\[pP](?:\{[\w^]*\}|.)|\\[dDsSwW]`;
const CLASS_ITEM = String.raw`\[:\^?\w+:\]|${NAMED_CLASS}|(${CHARACTER})(?:-(?!\])(${CHARACTER}))?`;
const CLASS_ITEMS = new RegExp(CLASS_ITEM, "gsu");
/** A character class's closing bracket is optional, so that this expression never backtracks. */
const TOKENS = new RegExp(
  [
    String.raw`\\Q.*?(?:\\E|$)`,
    String.raw`\[\^?(?:${CLASS_ITEM})?(?:(?!\])(?:${CLASS_ITEM}))*\]?`,
    String.raw`\(\?[a-zA-Z-]*[:)]`,
    String.raw`\{\d+(?:,\d*)?\}`,
    NAMED_CLASS,
    CHARACTER,
  ].join("|"),
  "gsu",
);

/** Flags and an empty quotation. A repeat after them applies to what precedes them. */
const NO_OPERAND = /^\(.*\)$|^\\Q\\E$/;

function tokensOf(pattern: string): readonly string[] {
  return pattern.match(TOKENS) ?? [];
}

type Weight = (token: string) => number;

const LAST_FOLDED = 0x1e943;

const WEIGHTS: Record<"unicodeClasses" | "folded", Weight> = {
  unicodeClasses: (token) => token.match(/\\[pP]/g)?.length ?? 0,
  /** The parser folds a range one code point at a time. */
  folded(token) {
    if (!token.startsWith("[")) return 0;
    let count = 0;
    for (const [, low, high] of token.slice(token[1] === "^" ? 2 : 1).matchAll(CLASS_ITEMS))
      if (low && high) count += Math.max(Math.min(codePointOf(high), LAST_FOLDED) - codePointOf(low), 0);
    return count;
  },
};

/** Other escapes than `\x` stand for small code points. */
function codePointOf(character: string): number {
  if (!character.startsWith("\\x")) return character.codePointAt(0) ?? 0;
  return Number.parseInt(character.replace(/[\\x{}]/g, ""), 16) || 0;
}

function sizeOf(token: string): number {
  if (token.startsWith("\\Q")) return token.length;
  return token === "*" || token === "|" ? 2 : 1;
}

/** Counted repeats copy what they repeat, so nested ones multiply. */
function expandedSize(tokens: readonly string[]): number {
  const outer: number[] = [];
  let total = 0;
  /** The size of what a repeat would apply to. */
  let last = 0;
  for (const token of tokens) {
    if (NO_OPERAND.test(token)) continue;
    if (token.startsWith("(")) {
      outer.push(total);
      total = 0;
    } else if (token === ")") {
      last = total + 3;
      total = (outer.pop() ?? 0) + last;
    } else if (/^\{\d/.test(token)) {
      const [min = 0, max = min] = token.slice(1, -1).split(",").map(Number);
      const repeated = last * Math.max(min, max, 1) + Math.max(max - min, 2);
      total += repeated - last;
      last = repeated;
    } else {
      const size = sizeOf(token);
      last = size + ("*+?".includes(token) ? last : 0);
      total += size;
    }
  }
  return outer.reduce((sum, one) => sum + one, total);
}
