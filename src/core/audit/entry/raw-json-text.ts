// Rewrites JSON on one line, with each string and number by the device's rule. It works on bytes: numbers
// keep their digits, repeated names stay, and no secret becomes a JavaScript string.
import { assert } from "#lib/base/assert.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { MetadataJson, type RawJson } from "#lib/base/json/raw-json.ts";
import { isTimestampBytes } from "./timestamp.ts";
import type { DataRules } from "./value-text.ts";

const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const BACKSLASH = 0x5c;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const SPACE = 0x20;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;
const LONG_BYTES = 4096;

interface Frame {
  isObject: boolean;
  /** Whether values directly in the parent container are written in plain text. */
  isClearOutside: boolean;
}

export class RawJsonText {
  readonly #bytes: Uint8Array;
  readonly #rules: DataRules;
  readonly #keepsNumbers: boolean;
  readonly #frames: Frame[] = [];
  #text = "";
  /** Start of the bytes up to `#at` that are copied unchanged. */
  #copyFrom = 0;
  #at = 0;
  #isClear: boolean;
  #expectsName = false;

  /** @param isClear the value belongs to a name that the mount exempts */
  constructor(json: RawJson, rules: DataRules, isClear: boolean) {
    const { bytes } = json;
    // A Buffer searches many times faster than a Uint8Array.
    this.#bytes =
      bytes.length > LONG_BYTES ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) : bytes;
    this.#rules = rules;
    this.#keepsNumbers = json instanceof MetadataJson;
    this.#isClear = isClear;
  }

  text(): string {
    this.advance(this.#bytes.length);
    return this.#text;
  }

  /** Removes and returns the text so far. */
  take(): string {
    const text = this.#text;
    this.#text = "";
    return text;
  }

  /** Processes about this many bytes ahead of `text`. @returns whether more remain */
  advance(bytes: number): boolean {
    const end = Math.min(this.#at + bytes, this.#bytes.length);
    while (this.#at < end) this.#step(this.#bytes[this.#at] ?? 0);
    this.#flush(this.#at);
    return this.#at < this.#bytes.length;
  }

  #step(byte: number): void {
    if (byte === QUOTE) this.#string();
    else if (byte <= SPACE) this.#skip();
    else if (byte === MINUS || (byte >= ZERO && byte <= NINE)) this.#number();
    else {
      this.#structure(byte);
      this.#at++;
    }
  }

  #structure(byte: number): void {
    if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
      const isObject = byte === OPEN_OBJECT;
      this.#frames.push({ isObject, isClearOutside: this.#isClear });
      this.#expectsName = isObject;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) {
      this.#isClear = this.#frames.pop()?.isClearOutside === true;
      this.#expectsName = false;
    } else if (byte === COMMA) this.#expectsName = this.#frames.at(-1)?.isObject === true;
    else if (byte === COLON) this.#expectsName = false;
  }

  /** Removes whitespace between tokens, since a line break would end the entry. */
  #skip(): void {
    this.#flush(this.#at);
    this.#copyFrom = ++this.#at;
  }

  #number(): void {
    const start = this.#at;
    while (!endsNumber(this.#bytes[this.#at] ?? SPACE)) this.#at++;
    if (this.#isClear || this.#keepsNumbers) return;
    this.#flush(start);
    this.#text += this.#rules.values.ofNumber(this.#bytes.subarray(start, this.#at));
    this.#copyFrom = this.#at;
  }

  #string(): void {
    const start = this.#at;
    const end = this.#closingQuote(start);
    this.#at = end + 1;
    if (this.#expectsName) this.#enterName(start + 1, end);
    else if (!this.#isClear) this.#value(start, end);
  }

  #enterName(start: number, end: number): void {
    const { clearKeys } = this.#rules;
    if (clearKeys.size > 0) this.#isClear = clearKeys.has(this.#decoded(start, end));
  }

  #value(start: number, end: number): void {
    const content = this.#bytes.subarray(start + 1, end);
    if (isTimestampBytes(content)) return;
    this.#flush(start);
    const { values } = this.#rules;
    const isEscaped = content.includes(BACKSLASH);
    this.#text += isEscaped ? values.ofText(this.#decoded(start + 1, end)) : values.ofBytes(content);
    this.#copyFrom = end + 1;
  }

  #closingQuote(start: number): number {
    for (let from = start + 1; ;) {
      const end = this.#bytes.indexOf(QUOTE, from);
      assert(end > start, "audited JSON must be valid");
      let first = end;
      while (this.#bytes[first - 1] === BACKSLASH) first--;
      if ((end - first) % 2 === 0) return end;
      from = end + 1;
    }
  }

  #decoded(start: number, end: number): string {
    return JSON.parse(utf8Text(this.#bytes.subarray(start - 1, end + 1))) as string;
  }

  #flush(end: number): void {
    if (end > this.#copyFrom) this.#text += utf8Text(this.#bytes.subarray(this.#copyFrom, end));
    this.#copyFrom = end;
  }
}

function endsNumber(byte: number): boolean {
  return byte <= SPACE || byte === COMMA || byte === CLOSE_LIST || byte === CLOSE_OBJECT;
}
