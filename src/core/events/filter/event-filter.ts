// Filter expressions in the language of hashicorp/go-bexpr, over the fields of an event:
//   data_path == "secret/data/app" and operation != "data-delete"
//   "prod" in data_path or not (event_type matches "^kv-v2/data-")

import { compileRegex, RegexBudget, RegexLimitError } from "#lib/base/regex-limits.ts";
import { containsText } from "#lib/base/text-search.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

export type EventFields = (name: string) => string | undefined;
export type EventFilter = (fields: EventFields) => boolean;

export interface CompiledFilter {
  readonly selects: EventFilter;
  /** A filter with regular expressions can be slow, and throws a VaultError if an event exceeds its limit. */
  readonly hasPatterns: boolean;
}

const MAX_NESTED = 32;
/** Compiles a regular expression in RE2 syntax. */
type CompilePattern = (pattern: string) => (text: string) => boolean;

/** The library for regular expressions is only loaded for filters with one. @throws VaultError */
export async function compileFilter(text: string): Promise<CompiledFilter> {
  const tokens = tokensOf(text);
  const hasPatterns = tokens.some(({ kind, value }) => kind === "word" && value === "matches");
  const compile = hasPatterns ? await patternCompiler() : () => throwInvalid("filter: no pattern");
  return { selects: new FilterParser(tokens, compile).parse(), hasPatterns };
}

async function patternCompiler(): Promise<CompilePattern> {
  const { RE2JS } = await import("re2js");
  const budget = new RegexBudget();
  return (pattern) => {
    withinLimits(() => budget.add(pattern));
    try {
      const compiled = compileRegex(RE2JS, pattern);
      return (text) => {
        withinLimits(() => budget.checkMatch(text.length));
        return compiled.matcher(text).find();
      };
    } catch {
      throwInvalid("filter: invalid regular expression after matches");
    }
  };
}

function withinLimits(check: () => void): void {
  try {
    check();
  } catch (error) {
    if (error instanceof RegexLimitError) throwInvalid(`filter: ${error.message}`);
    throw error;
  }
}

class FilterParser {
  readonly #tokens: readonly Token[];
  readonly #compile: CompilePattern;
  #at = 0;
  #depth = 0;

  constructor(tokens: readonly Token[], compile: CompilePattern) {
    this.#tokens = tokens;
    this.#compile = compile;
  }

  parse(): EventFilter {
    const filter = this.#either();
    const rest = this.#tokens[this.#at];
    if (rest) throwInvalid(`filter: unexpected ${JSON.stringify(rest.value)}`);
    return filter;
  }

  #either(): EventFilter {
    const parts = [this.#both()];
    while (this.#takes("or")) parts.push(this.#both());
    return parts.length === 1 && parts[0] ? parts[0] : (fields) => parts.some((part) => part(fields));
  }

  #both(): EventFilter {
    const parts = [this.#negated()];
    while (this.#takes("and")) parts.push(this.#negated());
    return parts.length === 1 && parts[0] ? parts[0] : (fields) => parts.every((part) => part(fields));
  }

  #negated(): EventFilter {
    if (++this.#depth > MAX_NESTED) throwInvalid(`filter: nested deeper than ${MAX_NESTED} levels`);
    try {
      if (this.#takes("not")) {
        const inner = this.#negated();
        return (fields) => !inner(fields);
      }
      if (!this.#takes("(")) return this.#comparison();
      const inner = this.#either();
      if (!this.#takes(")")) throwInvalid("filter: missing closing parenthesis");
      return inner;
    } finally {
      this.#depth--;
    }
  }

  #comparison(): EventFilter {
    const left = this.#operand();
    if (this.#takes("is")) {
      const isExpected = !this.#takes("not");
      if (!this.#takes("empty")) throwInvalid('filter: expected "empty" after "is"');
      return (fields) => (fieldOf(left, fields) === "") === isExpected;
    }
    const isExpected = !this.#takes("not");
    const compare = this.#operator(left, isExpected);
    return (fields) => compare(fields) === isExpected;
  }

  #operator(left: Token, isPlain: boolean): EventFilter {
    if (isPlain && this.#takes("==")) return equals(left, this.#operand());
    if (isPlain && this.#takes("!=")) {
      const same = equals(left, this.#operand());
      return (fields) => !same(fields);
    }
    if (this.#takes("in")) {
      const right = this.#operand();
      return (fields) => containsText(fieldOf(right, fields), left.value);
    }
    if (this.#takes("contains")) {
      const right = this.#operand();
      return (fields) => containsText(fieldOf(left, fields), right.value);
    }
    if (!this.#takes("matches"))
      throwInvalid(`filter: expected an operator after ${JSON.stringify(left.value)}`);
    const test = this.#compile(this.#operand().value);
    return (fields) => test(fieldOf(left, fields));
  }

  #operand(): Token {
    const token = this.#tokens[this.#at++];
    if (!token || token.kind === "sign") throwInvalid("filter: a field or value is missing");
    return token;
  }

  #takes(word: string): boolean {
    const token = this.#tokens[this.#at];
    if (token?.kind === "text" || token?.value !== word) return false;
    this.#at++;
    return true;
  }
}

function equals(left: Token, right: Token): EventFilter {
  return (fields) => fieldOf(left, fields) === right.value;
}

/** A field that the event does not have is empty. */
function fieldOf({ value }: Token, fields: EventFields): string {
  return fields(value) ?? "";
}

interface Token {
  /** `text` was quoted, so it is never a keyword or a selector. */
  readonly kind: "word" | "text" | "sign";
  readonly value: string;
}

const MAX_CHARACTERS = 4096;
const PIECE = /\s*(?:("(?:[^"\\]|\\.)*")|`([^`]*)`|(==|!=|[()])|([^\s()"`=!]+))/y;

function tokensOf(filter: string): Token[] {
  if (filter.length > MAX_CHARACTERS) throwInvalid(`filter: longer than ${MAX_CHARACTERS} characters`);
  const source = filter.trimEnd();
  const tokens: Token[] = [];
  PIECE.lastIndex = 0;
  while (PIECE.lastIndex < source.length) {
    const at = PIECE.lastIndex;
    const match = PIECE.exec(source);
    if (!match) {
      const rest = source.slice(at).trimStart();
      const advice = rest.startsWith("=") ? ": write == to compare" : "";
      throwInvalid(`filter: unexpected character at position ${source.length - rest.length + 1}${advice}`);
    }
    tokens.push(tokenOf(match, at));
  }
  return tokens;
}

function tokenOf([, quoted, raw, sign, word = ""]: RegExpExecArray, at: number): Token {
  if (quoted !== undefined) return { kind: "text", value: unquoted(quoted, at) };
  if (raw !== undefined) return { kind: "text", value: raw };
  return sign === undefined ? { kind: "word", value: word } : { kind: "sign", value: sign };
}

function unquoted(quoted: string, at: number): string {
  try {
    return JSON.parse(quoted) as string;
  } catch {
    throwInvalid(`filter: invalid escape in the string at position ${at + 1}`);
  }
}
