// Splits a template into tokens by the rules of Go's text/template (https://pkg.go.dev/text/template).
import { runeAt } from "../text/byte-text.ts";
import { isDigit, isLetter, isPrintable } from "../text/letters.ts";
import { quote } from "../text/quoted.ts";
import { KEYWORDS, type Token, type TokenType } from "./token.ts";

export interface Delimiters {
  left: string;
  right: string;
}

const SPACE = /[ \t\r\n]/;
const SPACES = /[ \t\r\n]*/y;
/** The lookbehind keeps the search linear. */
const TRAILING_SPACES = /(?<![ \t\r\n])[ \t\r\n]+$/;
const SIGNS: Readonly<Record<string, TokenType>> = { "=": "assign", "|": "pipe" };
/** Matches everything that looks like a number. It is validated when its value is read. */
const NUMBER =
  /[+-]?(?:0[xX][\da-fA-F_]*(?:\.[\da-fA-F_]*)?(?:[pP][+-]?[\d_]*)?|0[oO][0-7_]*(?:\.[0-7_]*)?|0[bB][01_]*(?:\.[01_]*)?|[\d_]*(?:\.[\d_]*)?(?:[eE][+-]?[\d_]*)?)i?/y;

export class Lexer {
  readonly #text: string;
  readonly #delimiters: Delimiters;
  #at = 0;
  #line = 1;
  /** Searching from every token would take quadratic time on a long line. */
  #nextNewline: number;
  #isInAction = false;
  #openParentheses = 0;
  #hasFailed = false;

  /** @param text a byte text */
  constructor(text: string, delimiters: Delimiters) {
    this.#text = text;
    this.#delimiters = delimiters;
    this.#nextNewline = text.indexOf("\n");
  }

  next(): Token {
    if (this.#hasFailed) return { type: "end of text", position: this.#at, text: "EOF", line: this.#line };
    return this.#isInAction ? this.#inAction() : this.#outside();
  }

  /** Text up to the next action; comments are skipped. */
  #outside(): Token {
    for (;;) {
      const { left } = this.#delimiters;
      const found = this.#text.indexOf(left, this.#at);
      const end = found < 0 ? this.#text.length : found;
      if (end > this.#at) {
        const text = this.#textBefore(end, found >= 0);
        if (text !== undefined) return text;
      }
      if (found < 0) return this.#token("end of text", this.#at);
      const inner = end + left.length + (this.#trimsLeft(end) ? 2 : 0);
      if (!this.#text.startsWith("/*", inner)) return this.#openAction(inner);
      const failure = this.#skipComment(inner);
      if (failure) return failure;
    }
  }

  /** Without the white space that a following `{{- ` trims. */
  #textBefore(end: number, isBeforeAction: boolean): Token | undefined {
    const text = this.#text.slice(this.#at, end);
    const kept = isBeforeAction && this.#trimsLeft(end) ? text.replace(TRAILING_SPACES, "") : text;
    const token = this.#token("text", this.#at + kept.length);
    this.#moveTo(end);
    return kept === "" ? undefined : token;
  }

  #trimsLeft(delimiter: number): boolean {
    const mark = delimiter + this.#delimiters.left.length;
    return this.#text.charAt(mark) === "-" && SPACE.test(this.#text.charAt(mark + 1));
  }

  #openAction(inner: number): Token {
    const token = this.#token("left delimiter", this.#at + this.#delimiters.left.length);
    this.#moveTo(inner);
    this.#isInAction = true;
    this.#openParentheses = 0;
    return token;
  }

  #skipComment(start: number): Token | undefined {
    this.#moveTo(start);
    const end = this.#text.indexOf("*/", start + 2);
    if (end < 0) return this.#error("unclosed comment");
    const closing = this.#closing(end + 2);
    if (closing === undefined) return this.#error("comment ends before closing delimiter");
    this.#moveTo(closing.after);
    return undefined;
  }

  /** The position after the right delimiter at `at`; undefined if there is none. */
  #closing(at: number): { trims: boolean; after: number } | undefined {
    const { right } = this.#delimiters;
    const trims = SPACE.test(this.#text.charAt(at)) && this.#text.startsWith(`-${right}`, at + 1);
    if (!trims && !this.#text.startsWith(right, at)) return undefined;
    const end = at + right.length + (trims ? 2 : 0);
    return { trims, after: trims ? this.#afterSpaces(end) : end };
  }

  #afterSpaces(at: number): number {
    SPACES.lastIndex = at;
    return at + (SPACES.exec(this.#text)?.[0].length ?? 0);
  }

  #inAction(): Token {
    const closing = this.#closing(this.#at);
    if (closing) return this.#closeAction(closing);
    const character = this.#text.charAt(this.#at);
    if (character === "") return this.#error("unclosed action");
    if (SPACE.test(character)) return this.#space();
    const sign = SIGNS[character];
    if (sign) return this.#token(sign, this.#at + 1);
    switch (character) {
      case ":":
        if (this.#text.charAt(this.#at + 1) !== "=") return this.#error("expected :=");
        return this.#token("declare", this.#at + 2);
      case '"':
        return this.#quoted("string", "quoted string");
      case "'":
        return this.#quoted("character", "character constant");
      case "`":
        return this.#rawString();
      case "(":
      case ")":
        return this.#parenthesis(character);
      default:
        return this.#word(character);
    }
  }

  #closeAction({ trims, after }: { trims: boolean; after: number }): Token {
    if (this.#openParentheses > 0) return this.#error("unclosed left paren");
    if (trims) this.#moveTo(this.#at + 2);
    const token = this.#token("right delimiter", this.#at + this.#delimiters.right.length);
    this.#moveTo(after);
    this.#isInAction = false;
    return token;
  }

  /** The last space of ` -}}` belongs to the delimiter. */
  #space(): Token {
    const end = this.#afterSpaces(this.#at);
    const belongs = this.#closing(end - 1)?.trims === true;
    return this.#token("space", belongs ? end - 1 : end);
  }

  #parenthesis(character: string): Token {
    this.#openParentheses += character === "(" ? 1 : -1;
    if (this.#openParentheses < 0) return this.#error("unexpected right paren");
    return this.#token(character === "(" ? "left parenthesis" : "right parenthesis", this.#at + 1);
  }

  #quoted(type: TokenType, what: string): Token {
    const mark = this.#text.charAt(this.#at);
    for (let at = this.#at + 1; at < this.#text.length; at++) {
      const character = this.#text.charAt(at);
      if (character === mark) return this.#token(type, at + 1);
      if (character === "\\") at++;
      if (this.#text.charAt(at) === "\n") break;
    }
    return this.#error(`unterminated ${what}`);
  }

  #rawString(): Token {
    const end = this.#text.indexOf("`", this.#at + 1);
    return end < 0 ? this.#error("unterminated raw quoted string") : this.#token("raw string", end + 1);
  }

  #word(character: string): Token {
    const next = this.#text.charAt(this.#at + 1);
    if (character === "$") return this.#name("variable", this.#at + 1);
    if (character === "." && next !== "" && !/\d/.test(next)) return this.#fieldOrDot();
    if (/[.+\-\d]/.test(character)) return this.#number();
    const { code } = runeAt(this.#text, this.#at);
    if (isNamePart(code)) return this.#name("identifier", this.#at);
    if (code < 0x80 && isPrintable(code)) return this.#token("sign", this.#at + 1);
    return this.#error(`unrecognized character in action: ${unicodeOf(code)}`);
  }

  #fieldOrDot(): Token {
    return this.#endsName(this.#at + 1) ? this.#token(".", this.#at + 1) : this.#name("field", this.#at + 1);
  }

  #name(type: "variable" | "field" | "identifier", start: number): Token {
    let at = start;
    if (type === "variable" && this.#endsName(at)) return this.#token(type, at);
    while (at < this.#text.length) {
      const rune = runeAt(this.#text, at);
      if (!isNamePart(rune.code)) break;
      at += rune.bytes;
    }
    if (!this.#endsName(at)) return this.#error(`bad character ${unicodeOf(runeAt(this.#text, at).code)}`);
    const name = this.#text.slice(this.#at, at);
    if (type !== "identifier") return this.#token(type, at);
    if (KEYWORDS.has(name)) return this.#token(name as TokenType, at);
    return this.#token(name === "true" || name === "false" ? "boolean" : "identifier", at);
  }

  #endsName(at: number): boolean {
    const character = this.#text.charAt(at);
    if (character === "" || " \t\r\n.,|:)(".includes(character)) return true;
    return this.#text.startsWith(this.#delimiters.right, at);
  }

  #number(): Token {
    const end = this.#afterNumber(this.#at);
    // Complex numbers such as `1+2i` are not supported.
    const isComplex = this.#text.charAt(end - 1) === "i" || /[+-]/.test(this.#text.charAt(end));
    const isFollowed = end < this.#text.length && isNamePart(runeAt(this.#text, end).code);
    if (!isFollowed && !isComplex) return this.#token("number", end);
    const last = isFollowed || !isComplex ? end : this.#afterNumber(end);
    const follower = last < this.#text.length ? runeAt(this.#text, last) : undefined;
    const shown = last + (follower && isNamePart(follower.code) ? follower.bytes : 0);
    return this.#error(`bad number syntax: ${quote(this.#text.slice(this.#at, shown))}`);
  }

  #afterNumber(start: number): number {
    NUMBER.lastIndex = start;
    return start + (NUMBER.exec(this.#text)?.[0].length ?? 0);
  }

  #token(type: TokenType, end: number): Token {
    const token = { type, position: this.#at, text: this.#text.slice(this.#at, end), line: this.#line };
    this.#moveTo(end);
    return token;
  }

  #moveTo(end: number): void {
    while (this.#nextNewline >= 0 && this.#nextNewline < end) {
      this.#line++;
      this.#nextNewline = this.#text.indexOf("\n", this.#nextNewline + 1);
    }
    this.#at = end;
  }

  #error(text: string): Token {
    this.#hasFailed = true;
    return { type: "error", position: this.#at, text, line: this.#line };
  }
}

const isNamePart = (code: number): boolean => code === 0x5f || isLetter(code) || isDigit(code);

function unicodeOf(code: number): string {
  const number = `U+${code.toString(16).toUpperCase().padStart(4, "0")}`;
  return isPrintable(code)
    ? `${number} '${Buffer.from(String.fromCodePoint(code)).toString("latin1")}'`
    : number;
}
