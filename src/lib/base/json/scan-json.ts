// Scans JSON bytes once (RFC 8259), checks syntax and limits without creating any value, and locates the
// members of the top-level object. Iterative: depth uses heap memory, not stack.
import { JsonError, type JsonLimits } from "./json-limits.ts";
import { NUMBER_BYTES, nameText, scanLiteral, scanNumber, scanString } from "./scan-scalar.ts";

/** Position of a member's value in the document. */
export interface MemberSpan {
  name: string;
  start: number;
  end: number;
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
// Estimated allocation of a parser for each value, after OpenBao's estimate.
const VALUE_MEMORY = 16;
const CONTAINER_MEMORY = 64;
/** V8 hashes a longer string by its length alone, so an object with many such names takes quadratic time. */
const LONG_NAME_BYTES = 16_383;
const MAX_LONG_NAMES = 16;

export class JsonScanner {
  readonly #bytes: Uint8Array;
  readonly #limits: JsonLimits;
  /** For each open container: the byte that closes it, and the number of its elements so far. */
  readonly #closers: number[] = [];
  readonly #counts: number[] = [];
  #at = 0;
  #strings = 0;
  #longNames = 0;
  #memory = 0;
  #tokens = 0;

  constructor(bytes: Uint8Array, limits: JsonLimits) {
    this.#bytes = bytes;
    this.#limits = limits;
  }

  /** @returns the members of the top-level object. @throws JsonError */
  members(): MemberSpan[] {
    const spans: MemberSpan[] = [];
    const names = new Set<string>();
    this.#skipSpace();
    if (this.#bytes[this.#at] !== OPEN_OBJECT) throw syntax("expected an object");
    this.#open(CLOSE_OBJECT);
    if (this.#closes()) return this.#finish(spans);
    for (;;) {
      this.#skipSpace();
      const nameStart = this.#at;
      const name = nameText(this.#bytes, nameStart, this.#name());
      this.#skipSpace();
      const start = this.#at;
      this.#value();
      // Go silently uses the last duplicate key, while a policy's parameter check might have used the first.
      if (names.size === names.add(name).size) {
        throw new JsonError("duplicate", "a parameter occurs twice in the request");
      }
      spans.push({ name, start, end: this.#at });
      if (this.#closes()) return this.#finish(spans);
      this.#expect(COMMA);
    }
  }

  #finish(spans: MemberSpan[]): MemberSpan[] {
    this.#skipSpace();
    if (this.#at < this.#bytes.length) throw syntax("unexpected text after the document");
    return spans;
  }

  /** One whole value, however deep. */
  #value(): void {
    const floor = this.#closers.length;
    for (;;) {
      this.#skipSpace();
      if (this.#enters()) continue;
      while (this.#closers.length > floor && this.#closes());
      if (this.#closers.length === floor) return;
      this.#expect(COMMA);
      this.#next();
    }
  }

  /** Consumes a scalar or an empty container (false), or enters a filled one (true). */
  #enters(): boolean {
    const byte = this.#bytes[this.#at];
    if (byte === OPEN_OBJECT) this.#open(CLOSE_OBJECT);
    else if (byte === OPEN_LIST) this.#open(CLOSE_LIST);
    else {
      this.#scalar(byte);
      return false;
    }
    if (this.#closes()) return false;
    this.#next();
    return true;
  }

  #open(closer: number): void {
    this.#at++;
    this.#spend(CONTAINER_MEMORY);
    if (this.#closers.length >= this.#limits.maxDepth) {
      throw new JsonError("shape", `exceeded maximum depth of ${this.#limits.maxDepth}`);
    }
    this.#closers.push(closer);
    this.#counts.push(0);
  }

  /** Whether the innermost container ends here; if so, leaves it. */
  #closes(): boolean {
    this.#skipSpace();
    if (this.#bytes[this.#at] !== this.#closers[this.#closers.length - 1]) return false;
    this.#at++;
    this.#closers.pop();
    this.#counts.pop();
    return true;
  }

  /** Before a value inside a container: counts it, and reads its name in an object. */
  #next(): void {
    if (this.#closers[this.#closers.length - 1] === CLOSE_OBJECT) {
      this.#skipSpace();
      this.#name();
      return;
    }
    if (this.#count() <= this.#limits.maxArrayElements) return;
    this.#skipSpace();
    const most = `more than ${this.#limits.maxArrayElements} elements in an array`;
    if (this.#bytes[this.#at] === QUOTE) throw size(`exceeded maximum number of strings: ${most}`);
    throw size(`exceeded maximum estimated memory limits: ${most}`);
  }

  /** @returns the number of elements of the innermost container, the next one included */
  #count(): number {
    const innermost = this.#counts.length - 1;
    const count = (this.#counts[innermost] ?? 0) + 1;
    this.#counts[innermost] = count;
    return count;
  }

  /** @returns the offset after the name's closing quote */
  #name(): number {
    if (this.#bytes[this.#at] !== QUOTE) throw syntax("expected a member name");
    if (this.#count() > this.#limits.maxObjectEntries) {
      const most = `more than ${this.#limits.maxObjectEntries} members in an object`;
      throw size(`exceeded maximum number of strings: ${most}`);
    }
    const length = this.#string(0);
    if (length > LONG_NAME_BYTES && ++this.#longNames > MAX_LONG_NAMES)
      throw size(`at most ${MAX_LONG_NAMES} names can be longer than ${LONG_NAME_BYTES} bytes`);
    if (length > this.#limits.maxStringBytes) {
      throw new JsonError("shape", `exceeded maximum name length of ${this.#limits.maxStringBytes} bytes`);
    }
    const end = this.#at;
    this.#skipSpace();
    this.#expect(COLON);
    return end;
  }

  #scalar(byte: number | undefined): void {
    if (byte === QUOTE) {
      if (this.#string(VALUE_MEMORY) <= this.#limits.maxStringBytes) return;
      throw size(`exceeded maximum string length of ${this.#limits.maxStringBytes} bytes`);
    }
    this.#spend(VALUE_MEMORY);
    if (byte !== undefined && NUMBER_BYTES[byte]) this.#at = scanNumber(this.#bytes, this.#at);
    else this.#at = scanLiteral(this.#bytes, this.#at);
  }

  /** @returns the number of bytes between the quotes */
  #string(overhead: number): number {
    const end = scanString(this.#bytes, this.#at);
    const length = end - this.#at - 2;
    this.#at = end;
    if (++this.#strings > this.#limits.maxStrings) {
      throw size(`exceeded maximum number of strings: ${this.#limits.maxStrings}`);
    }
    this.#spend(overhead + length);
    return length;
  }

  #spend(memoryBytes: number): void {
    if (++this.#tokens > this.#limits.maxTokens) {
      throw size(`exceeded maximum estimated memory limits: more than ${this.#limits.maxTokens} values`);
    }
    this.#memory += memoryBytes;
    if (this.#memory > this.#limits.maxMemoryBytes) {
      throw size(`exceeded maximum estimated memory limits: ${this.#limits.maxMemoryBytes} bytes`);
    }
  }

  #expect(byte: number): void {
    if (this.#bytes[this.#at] !== byte) throw syntax(`expected '${String.fromCharCode(byte)}'`);
    this.#at++;
  }

  #skipSpace(): void {
    for (;;) {
      const byte = this.#bytes[this.#at];
      if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) return;
      this.#at++;
    }
  }
}

function syntax(what: string): JsonError {
  return new JsonError("syntax", what);
}

function size(what: string): JsonError {
  return new JsonError("size", what);
}
