// Writes YAML and keeps track of the column, which decides where lines are folded and whether a list under a
// key is indented. The layout is libyaml's, which go-yaml v2 follows: two spaces a level, lines of 80.
import { hasBreak, isUnprintable, linesOf, type YamlStyle } from "./yaml-style.ts";

const BEST_WIDTH = 80;
const ESCAPES: Readonly<Record<string, string>> = {
  "\0": "0",
  "\x07": "a",
  "\b": "b",
  "\t": "t",
  "\n": "n",
  "\v": "v",
  "\f": "f",
  "\r": "r",
  "\x1b": "e",
  '"': '"',
  "\\": "\\",
  "\u0085": "N",
  "\u00a0": "_",
  "\u2028": "L",
  "\u2029": "P",
};

export class YamlEmitter {
  readonly #pieces: string[] = [];
  #column = 0;
  /** Whether the last character was a space or a line break. */
  #isAfterSpace = true;
  /** Whether this line has only indentation and indicators so far. */
  #isIndentation = true;

  get text(): string {
    return this.#pieces.join("");
  }

  get isIndentation(): boolean {
    return this.#isIndentation;
  }

  #put(text: string): void {
    this.#pieces.push(text);
    this.#column += text.length;
  }

  #break(sign = "\n"): void {
    this.#pieces.push(sign);
    this.#column = 0;
  }

  /** Starts a new line unless the column is already correct. */
  indent(indent: number): void {
    const isPast = this.#column > indent || (this.#column === indent && !this.#isAfterSpace);
    if (!this.#isIndentation || isPast) this.#break();
    if (this.#column < indent) this.#put(" ".repeat(indent - this.#column));
    this.#isAfterSpace = true;
    this.#isIndentation = true;
  }

  /** Writes an indicator. After `-`, `?` and `:` the same line can continue with nested structure. */
  sign(sign: string, options: { needsSpace: boolean; keepsIndentation?: boolean }): void {
    if (options.needsSpace && !this.#isAfterSpace) this.#put(" ");
    this.#put(sign);
    this.#isAfterSpace = false;
    this.#isIndentation &&= options.keepsIndentation ?? false;
  }

  /** @param indent of lines that follow the first. @param isKey stays on one line */
  scalar(text: string, style: YamlStyle, { indent, isKey }: { indent: number; isKey: boolean }): void {
    if (style === "literal") {
      this.#literal(text, indent);
      return;
    }
    const characters = [...text];
    if (style === "plain") {
      if (!this.#isAfterSpace) this.#put(" ");
      const fits = isKey || this.#column + text.length <= BEST_WIDTH;
      if (fits) this.#put(text);
      else this.#flowing(characters, { indent, isKey, isQuoted: false });
    } else if (style === "single") {
      this.sign("'", { needsSpace: true });
      this.#flowing(characters, { indent, isKey, isQuoted: true });
      this.#put("'");
    } else {
      this.sign('"', { needsSpace: true });
      this.#escaped(characters, { indent, isKey });
      this.#put('"');
    }
    this.#isAfterSpace = false;
    this.#isIndentation = false;
  }

  #folds(isKey: boolean, wasSpace: boolean): boolean {
    return !isKey && !wasSpace && this.#column > BEST_WIDTH;
  }

  #flowing(
    characters: readonly string[],
    options: { indent: number; isKey: boolean; isQuoted: boolean },
  ): void {
    const { indent, isKey, isQuoted } = options;
    let wasSpace = false;
    let wasBreak = false;
    for (const [index, character] of characters.entries()) {
      if (character === " ") {
        const isInner = !isQuoted || (index > 0 && index < characters.length - 1);
        if (isInner && this.#folds(isKey, wasSpace) && characters[index + 1] !== " ") this.indent(indent);
        else this.#put(" ");
        wasSpace = true;
      } else if (hasBreak(character)) {
        if (!wasBreak && character === "\n") this.#break();
        this.#break(character);
        this.#isIndentation = true;
        wasBreak = true;
      } else {
        if (wasBreak) this.indent(indent);
        this.#put(character === "'" && isQuoted ? "''" : character);
        this.#isIndentation = false;
        wasSpace = false;
        wasBreak = false;
      }
    }
  }

  #escaped(characters: readonly string[], { indent, isKey }: { indent: number; isKey: boolean }): void {
    let wasSpace = false;
    // go-yaml escapes all of a string that begins with a byte order mark.
    const escapesAll = characters[0] === "\ufeff";
    for (const [index, character] of characters.entries()) {
      if (character === " " && !escapesAll) {
        const isInner = index > 0 && index < characters.length - 1;
        if (isInner && this.#folds(isKey, wasSpace)) {
          this.indent(indent);
          if (characters[index + 1] === " ") this.#put("\\");
        } else this.#put(" ");
        wasSpace = true;
      } else {
        const isPlain =
          !escapesAll &&
          !isUnprintable(character) &&
          !hasBreak(character) &&
          character !== '"' &&
          character !== "\\";
        this.#put(isPlain ? character : `\\${ESCAPES[character] ?? codeOf(character)}`);
        wasSpace = false;
      }
    }
  }

  #literal(text: string, indent: number): void {
    this.sign("|", { needsSpace: true });
    if (text.startsWith(" ") || hasBreak(text.charAt(0))) this.#put("2");
    this.#put(chomping(text));
    this.#break();
    this.#isIndentation = true;
    this.#isAfterSpace = true;
    for (const line of linesOf(text)) {
      const hasLineBreak = hasBreak(line.slice(-1));
      const content = hasLineBreak ? line.slice(0, -1) : line;
      if (content !== "") {
        this.indent(indent);
        this.#put(content);
      }
      if (hasLineBreak) this.#break(line.slice(-1));
      this.#isIndentation = hasLineBreak;
    }
  }
}

/** The chomping indicator: `-` for no line break at the end of the text, `+` for several. */
function chomping(text: string): string {
  if (!hasBreak(text.slice(-1))) return "-";
  return text.length === 1 || hasBreak(text.charAt(text.length - 2)) ? "+" : "";
}

function codeOf(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  const [sign, digits] =
    code <= 0xff ? (["x", 2] as const) : code <= 0xffff ? (["u", 4] as const) : (["U", 8] as const);
  return sign + code.toString(16).toUpperCase().padStart(digits, "0");
}
