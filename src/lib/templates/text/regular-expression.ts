// Regular expressions in RE2's syntax (https://github.com/google/re2/wiki/Syntax), matched in linear time,
// with the rules of Go's package `regexp` for empty matches and for `$name` in a replacement.

import type { Matcher, RE2JS } from "re2js";
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { compileRegex, RegexBudget, RegexLimitError } from "#lib/base/regex-limits.ts";
import { FunctionError } from "../function-error.ts";
import { re2 } from "../lazy-packages.ts";
import { fromBytes, toBytes } from "./byte-text.ts";

/** Templates use the same few patterns repeatedly. */
const MAX_COMPILED = 100;
const compiled = new BoundedCache<string, Compiled>(MAX_COMPILED);
/** Higher than the server's limit: only the agent and the operator run these, and on whole files. */
const MAX_MATCH_STEPS = 200_000_000;
const REFERENCE = /\$(?:\$|(\w+)|\{(\w+)\}|)/g;

interface Compiled {
  readonly expression: RE2JS;
  readonly budget: RegexBudget;
}

/** Unlike an invalid pattern, this must never count as "no match". */
export class PatternLimitError extends FunctionError {}

interface Match {
  start: number;
  end: number;
}

export class RegularExpression {
  readonly #expression: RE2JS;
  readonly #budget: RegexBudget;

  /** @param pattern a byte text, as all texts here. @throws FunctionError */
  constructor(pattern: string) {
    const { expression, budget } = compile(fromBytes(pattern));
    this.#expression = expression;
    this.#budget = budget;
  }

  matches(text: string): boolean {
    return this.#matcher(fromBytes(text)).find();
  }

  /** @param most matches; below zero for all */
  findAll(text: string, most = -1): string[] {
    const subject = fromBytes(text);
    return this.#matches(subject, most).map(({ start, end }) => toBytes(subject.slice(start, end)));
  }

  replaceAll(text: string, replacement: string): string {
    const template = fromBytes(replacement);
    return this.#replace(text, (matcher) => this.#expand(template, matcher));
  }

  replaceAllLiteral(text: string, replacement: string): string {
    const literal = fromBytes(replacement);
    return this.#replace(text, () => literal);
  }

  /** @param most parts; below zero for all */
  split(text: string, most: number): string[] {
    if (most === 0) return [];
    const subject = fromBytes(text);
    if (this.#expression.pattern() !== "" && subject === "") return [""];
    const parts: string[] = [];
    let begin = 0;
    let end = 0;
    for (const match of this.#matches(subject, most)) {
      if (most > 0 && parts.length === most - 1) break;
      end = match.start;
      if (match.end !== 0) parts.push(subject.slice(begin, end));
      begin = match.end;
    }
    if (end !== subject.length) parts.push(subject.slice(begin));
    return parts.map(toBytes);
  }

  #matcher(subject: string): Matcher {
    try {
      this.#budget.checkMatch(subject.length, MAX_MATCH_STEPS);
    } catch (error) {
      throw functionErrorOf(error);
    }
    return this.#expression.matcher(subject);
  }

  /** Skips an empty match directly after another match. */
  #matches(subject: string, most: number): Match[] {
    const matcher = this.#matcher(subject);
    const found: Match[] = [];
    let previousEnd = -1;
    for (let at = 0; at <= subject.length && (most < 0 || found.length < most);) {
      if (!matcher.find(at)) break;
      const match = { start: matcher.start(), end: matcher.end() };
      const isEmptyHere = match.end === at;
      if (!isEmptyHere || match.start !== previousEnd) found.push(match);
      at = isEmptyHere ? afterCharacter(subject, at) : match.end;
      previousEnd = match.end;
    }
    return found;
  }

  #replace(text: string, replacementOf: (matcher: Matcher) => string): string {
    const subject = fromBytes(text);
    const matcher = this.#matcher(subject);
    let result = "";
    let end = 0;
    for (let at = 0; at <= subject.length && matcher.find(at);) {
      const [start, matchEnd] = [matcher.start(), matcher.end()];
      result += subject.slice(end, start);
      if (matchEnd > end || start === 0) result += replacementOf(matcher);
      end = matchEnd;
      at = Math.max(afterCharacter(subject, at), matchEnd);
    }
    return toBytes(result + subject.slice(end));
  }

  #expand(template: string, matcher: Matcher): string {
    return template.replace(REFERENCE, (_sign, bare?: string, braced?: string) => {
      const name = bare ?? braced;
      if (name === undefined) return "$";
      const index = /^\d+$/.test(name) ? Number(name) : this.#expression.namedGroups()[name];
      const isGroup = index !== undefined && index <= this.#expression.groupCount();
      return isGroup ? (matcher.group(index) ?? "") : "";
    });
  }
}

const afterCharacter = (subject: string, at: number): number =>
  at + ((subject.codePointAt(at) ?? 0) > 0xffff ? 2 : 1);

function compile(pattern: string): Compiled {
  const known = compiled.get(pattern);
  if (known) return known;
  try {
    const budget = new RegexBudget().add(pattern);
    const result = { expression: compileRegex(re2().RE2JS, pattern), budget };
    compiled.set(pattern, result);
    return result;
  } catch (error) {
    throw functionErrorOf(error);
  }
}

function functionErrorOf(error: unknown): FunctionError {
  if (error instanceof RegexLimitError)
    return new PatternLimitError(error.message, "the regular expression exceeds a limit");
  const message = toBytes(error instanceof Error ? error.message : "error parsing regexp");
  return new FunctionError(message, "invalid regular expression");
}

export const quoteMeta = (text: string): string => text.replace(/[\\.+*?()|[\]{}^$]/g, "\\$&");
