// Parses JSON (RFC 8259) with Go's error messages, which quote at most one character and never a value.
import { FunctionError, SafeError } from "../function-error.ts";
import { isUtf8, ofCode, runesOf } from "../text/byte-text.ts";
import { quoteRune } from "../text/quoted.ts";
import { anyDict, anyList, JsonNumber, type Value } from "../values/value.ts";

/** Maximum nesting, as in Go. */
const MAX_DEPTH = 10_000;
const SPACES = /[ \t\r\n]*/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
/** A decimal point or exponent without digits. */
const OPEN_NUMBER = /\.|[eE][+-]?/y;
const PLAIN_TEXT = /[ !#-[\]-~\u007f-\u00ff]*/y;
const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
};
const LITERALS: Readonly<Record<string, readonly [string, Value]>> = {
  t: ["true", true],
  f: ["false", false],
  n: ["null", null],
};

/** @param text a byte text. @param keepsNumbers as JsonNumber, for Vault responses. @throws FunctionError */
export function readJson(text: string, keepsNumbers = false): Value {
  return new JsonReader(text, keepsNumbers).document();
}

class JsonReader {
  readonly #text: string;
  readonly #keepsNumbers: boolean;
  #at = 0;
  #depth = 0;

  constructor(text: string, keepsNumbers: boolean) {
    this.#text = text;
    this.#keepsNumbers = keepsNumbers;
  }

  document(): Value {
    const value = this.#value();
    if (this.#next() !== "") this.#fail("after top-level value");
    return value;
  }

  #fail(where: string): never {
    if (this.#at >= this.#text.length) throw new SafeError("unexpected end of JSON input");
    throw new FunctionError(
      `invalid character ${quoteRune(this.#text.charCodeAt(this.#at))} ${where}`,
      "invalid JSON",
    );
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0] ?? "";
    this.#at += found.length;
    return found;
  }

  /** Skips white space and returns the next character without consuming it. */
  #next(): string {
    this.#match(SPACES);
    return this.#text.charAt(this.#at);
  }

  #value(): Value {
    const first = this.#next();
    if (first === "{" || first === "[") return this.#container(first);
    if (first === '"') return this.#string();
    const literal = LITERALS[first];
    if (literal) return this.#literal(...literal);
    return /[-\d]/.test(first) ? this.#number() : this.#fail("looking for beginning of value");
  }

  #container(first: "{" | "["): Value {
    if (++this.#depth > MAX_DEPTH) throw new SafeError("exceeded max depth");
    this.#at++;
    const value = first === "{" ? this.#object() : this.#array();
    this.#depth--;
    return value;
  }

  #object(): Value {
    const entries: [string, Value][] = [];
    if (this.#next() === "}") this.#at++;
    else {
      do {
        if (this.#next() !== '"') this.#fail("looking for beginning of object key string");
        const name = this.#string();
        if (this.#next() !== ":") this.#fail("after object key");
        this.#at++;
        entries.push([name, this.#value()]);
      } while (this.#hasNext("}", "after object key:value pair"));
    }
    return anyDict(entries);
  }

  #array(): Value {
    const items: Value[] = [];
    if (this.#next() === "]") this.#at++;
    else {
      do items.push(this.#value());
      while (this.#hasNext("]", "after array element"));
    }
    return anyList(items);
  }

  #hasNext(end: "}" | "]", where: string): boolean {
    const character = this.#next();
    if (character !== "," && character !== end) this.#fail(where);
    this.#at++;
    return character === ",";
  }

  #literal(word: string, value: Value): Value {
    for (const expected of word) {
      const character = this.#text.charAt(this.#at);
      if (character !== expected) {
        // Go reports a space at the end of the text.
        const shown = quoteRune(character === "" ? 0x20 : character.charCodeAt(0));
        throw new FunctionError(
          `invalid character ${shown} in literal ${word} (expecting '${expected}')`,
          "invalid JSON",
        );
      }
      this.#at++;
    }
    return value;
  }

  #number(): Value {
    const digits = this.#match(NUMBER);
    if (digits === "") {
      this.#at++;
      this.#fail("in numeric literal");
    }
    const open = this.#match(OPEN_NUMBER);
    if (open !== "")
      this.#fail(open === "." ? "after decimal point in numeric literal" : "in exponent of numeric literal");
    if (this.#keepsNumbers) return new JsonNumber(digits);
    const value = Number(digits);
    if (Number.isFinite(value)) return value;
    throw new SafeError("json: cannot unmarshal number into Go value of type float64");
  }

  #string(): string {
    this.#at++;
    let text = "";
    for (;;) {
      text += this.#match(PLAIN_TEXT);
      const character = this.#text.charAt(this.#at);
      if (character !== '"' && character !== "\\") this.#fail("in string literal");
      this.#at++;
      if (character === '"') return isUtf8(text) ? text : withReplacements(text);
      text += this.#escape();
    }
  }

  #escape(): string {
    const sign = this.#text.charAt(this.#at);
    if (sign === "u") return this.#unicode();
    const text = ESCAPES[sign];
    if (text === undefined) return this.#fail("in string escape code");
    this.#at++;
    return text;
  }

  /** A surrogate pair is one character; a lone surrogate becomes U+FFFD. */
  #unicode(): string {
    const unit = this.#hexUnit();
    if (unit < 0xd800 || unit > 0xdbff || !this.#text.startsWith("\\u", this.#at)) return ofCode(unit);
    const start = this.#at;
    this.#at++;
    const second = this.#hexUnit();
    if (second >= 0xdc00 && second <= 0xdfff)
      return ofCode(0x10000 + ((unit - 0xd800) << 10) + second - 0xdc00);
    this.#at = start;
    return ofCode(unit);
  }

  #hexUnit(): number {
    this.#at++;
    for (const end = this.#at + 4; this.#at < end; this.#at++) {
      if (!/[\da-fA-F]/.test(this.#text.charAt(this.#at))) this.#fail("in \\u hexadecimal character escape");
    }
    return Number.parseInt(this.#text.slice(this.#at - 4, this.#at), 16);
  }
}

const withReplacements = (text: string): string =>
  Array.from(runesOf(text), ({ code }) => ofCode(code)).join("");
