// A position in a string with its line and column; the parsers of HCL and JSON both use it.
import { HclError, type HclPosition } from "./ast.ts";

export class Cursor {
  readonly text: string;
  readonly #source: string;
  #offset = 0;
  #line = 1;
  #lineStart = 0;
  /** Cached, so that one very long line costs no more than many short ones. */
  #nextNewline: number;

  constructor(text: string, source: string) {
    this.text = text;
    this.#source = source;
    this.#nextNewline = newlineFrom(text, 0);
  }

  get offset(): number {
    return this.#offset;
  }

  get atEnd(): boolean {
    return this.#offset >= this.text.length;
  }

  /** The UTF-16 unit here, or at distance `ahead`; NaN beyond the end. */
  code(ahead = 0): number {
    return this.text.charCodeAt(this.#offset + ahead);
  }

  /** Moves forward, counting the lines passed. */
  moveTo(offset: number): void {
    while (this.#nextNewline < offset) {
      this.#line++;
      this.#lineStart = this.#nextNewline + 1;
      this.#nextNewline = newlineFrom(this.text, this.#lineStart);
    }
    this.#offset = offset;
  }

  skip(length: number): void {
    this.moveTo(this.#offset + length);
  }

  skipBlanks(): void {
    let offset = this.#offset;
    let code = this.text.charCodeAt(offset);
    while (code === 0x20 || code === 0x0a || code === 0x09 || code === 0x0d) {
      offset++;
      code = this.text.charCodeAt(offset);
    }
    this.moveTo(offset);
  }

  skipLine(): void {
    this.#offset = Math.min(this.#nextNewline, this.text.length);
  }

  /** Moves past the match of a sticky expression here; `undefined` when it does not match. */
  take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#offset;
    const found = pattern.exec(this.text)?.[0];
    if (found !== undefined) this.skip(found.length);
    return found;
  }

  position(): HclPosition {
    return { source: this.#source, line: this.#line, column: this.#offset - this.#lineStart + 1 };
  }

  /** An error here, or further on at `offset`. */
  error(reason: string, offset = this.#offset): HclError {
    this.moveTo(offset);
    return new HclError("syntax", this.position(), reason + adviceOn(this.text[this.#offset]));
  }
}

/** Names typographic characters that editors and web pages substitute for plain ones. */
function adviceOn(character: string | undefined): string {
  if (character === undefined) return "";
  if ("“”„‟‘’‚".includes(character)) return ': found a typographic quote; use "';
  if (character === "'") return ': found a single quote; use "';
  return character === "\u00a0" ? ": found a no-break space; use a regular space" : "";
}

function newlineFrom(text: string, offset: number): number {
  const found = text.indexOf("\n", offset);
  return found === -1 ? Number.POSITIVE_INFINITY : found;
}
