// Formats HCL: two spaces per level, one item per line, and aligned = signs on adjacent lines. Keeps
// comments, values and the order of items.
import { HclError } from "#lib/base/hcl/ast.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { withLineFeeds } from "#lib/base/text-file.ts";
import { parseJson, stringifyJson } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { checkPolicy } from "./check-policy.ts";

interface Line {
  readonly depth: number;
  readonly blankBefore: boolean;
  /** The key of a one-line assignment, whose = is aligned with its neighbors. */
  readonly key: string | undefined;
  text: string;
  comment: string;
}

/** @throws CliError with line and column if `text` is not a policy */
export function formatPolicy(text: string): string {
  try {
    checkPolicy(parseHcl(text));
    return formatHcl(text);
  } catch (error) {
    if (error instanceof HclError) throw new CliError(`Failed to parse policy: ${error.message}`, 1, error);
    throw error;
  }
}

/** @throws HclError when `text` is not HCL */
export function formatHcl(text: string): string {
  const unix = withLineFeeds(text.replace(/^\uFEFF/, ""));
  parseHcl(unix);
  if (/^\s*\{/.test(unix)) return `${stringifyJson(parseJson(unix), 2)}\n`;
  const lines = new Formatter(hclPieces(unix)).lines();
  return lines.length === 0 ? "" : `${lines.map((line, index) => render(line, lines, index)).join("\n")}\n`;
}

class Formatter {
  readonly #pieces: readonly HclPiece[];
  readonly #lines: Line[] = [];
  #at = 0;
  #depth = 0;

  constructor(pieces: readonly HclPiece[]) {
    this.#pieces = pieces;
  }

  lines(): Line[] {
    while (this.#at < this.#pieces.length) this.#item();
    return this.#lines;
  }

  #item(): void {
    const piece = this.#take();
    if (piece.kind === "comment") this.#comment(piece);
    else if (piece.text === "}") this.#close(piece);
    else if (piece.text !== ",") this.#keyed(piece);
  }

  #close(piece: HclPiece): void {
    this.#depth--;
    const last = this.#lines.at(-1);
    if (last?.text.endsWith("{") && last.comment === "") last.text += "}";
    else
      this.#lines.push({
        depth: this.#depth,
        blankBefore: false,
        key: undefined,
        text: piece.text,
        comment: "",
      });
  }

  #comment(piece: HclPiece): void {
    const last = this.#lines.at(-1);
    if (piece.linesBefore === 0 && last !== undefined && last.comment === "") last.comment = ` ${piece.text}`;
    else this.#line(piece.text, piece);
  }

  /** `keys {` or `key = value`. */
  #keyed(first: HclPiece): void {
    const keys = [first.text];
    let next = this.#take();
    while (next.text !== "{" && next.text !== "=" && this.#at < this.#pieces.length) {
      keys.push(next.text);
      next = this.#take();
    }
    if (next.text === "{") {
      this.#open(`${keys.join(" ")} {`, first);
      return;
    }
    const value = this.#take();
    if (value.text === "{") this.#open(`${keys.join(" ")} = {`, first);
    else this.#line(value.text === "[" ? this.#list(this.#depth) : value.text, first, keys.join(" "));
  }

  #open(text: string, first: HclPiece): void {
    this.#line(text, first);
    this.#depth++;
  }

  /** Stays on one line if it was, else has one element per line. */
  #list(depth: number): string {
    const elements: { text: string; isComment: boolean }[] = [];
    let spread = false;
    for (let piece = this.#take(); piece.text !== "]"; piece = this.#take()) {
      spread ||= piece.linesBefore > 0 || piece.kind === "comment";
      if (piece.text === ",") continue;
      const text =
        piece.text === "[" ? this.#list(depth + 1) : piece.text === "{" ? this.#inlineObject() : piece.text;
      elements.push({ text, isComment: piece.kind === "comment" });
      if (this.#at >= this.#pieces.length) break;
    }
    if (!spread) return `[${elements.map(({ text }) => text).join(", ")}]`;
    const indent = "  ".repeat(depth + 1);
    const lines = elements.map(({ text, isComment }) => `${indent}${text}${isComment ? "" : ","}`);
    return ["[", ...lines, `${"  ".repeat(depth)}]`].join("\n");
  }

  /** An object inside a list stays on its line. */
  #inlineObject(): string {
    const parts: string[] = [];
    for (let depth = 1; depth > 0 && this.#at < this.#pieces.length;) {
      const piece = this.#take();
      if (piece.text === "{") depth++;
      if (piece.text === "}") depth--;
      if (depth > 0) parts.push(piece.text);
    }
    return `{ ${parts.join(" ").replaceAll(" ,", ",")} }`;
  }

  /** Blocks are separated by blank lines. */
  #line(text: string, piece: HclPiece, key?: string): void {
    const last = this.#lines.at(-1);
    const follows = last !== undefined && !last.text.endsWith("{");
    const isApart = last?.text.endsWith("}") || (text.endsWith("{") && last?.key !== undefined);
    const blankBefore = follows && (piece.linesBefore > 1 || isApart === true);
    this.#lines.push({ depth: this.#depth, blankBefore, key, text, comment: "" });
  }

  #take(): HclPiece {
    return this.#pieces[this.#at++] ?? { kind: "punctuation", text: "", linesBefore: 0 };
  }
}

function render(line: Line, lines: readonly Line[], index: number): string {
  const indent = "  ".repeat(line.depth);
  const before = line.blankBefore ? "\n" : "";
  if (line.key === undefined) return `${before}${indent}${line.text}${line.comment}`;
  const width = Math.max(...neighbors(lines, index).map(({ key = "" }) => key.length));
  return `${before}${indent}${line.key.padEnd(width)} = ${line.text}${line.comment}`;
}

/** The assignments directly before and after this one. */
function neighbors(lines: readonly Line[], index: number): Line[] {
  const isPart = (at: number) => lines[at]?.key !== undefined && !lines[at].text.includes("\n");
  if (!isPart(index)) return [lines[index]].filter((line) => line !== undefined);
  let from = index;
  while (from > 0 && isPart(from - 1) && lines[from]?.blankBefore === false) from--;
  let to = index;
  while (isPart(to + 1) && lines[to + 1]?.blankBefore === false) to++;
  return lines.slice(from, to + 1);
}

type HclPieceKind = "comment" | "string" | "heredoc" | "word" | "punctuation";

/** A token of the text. Unlike the parser's, they include comments. */
interface HclPiece {
  readonly kind: HclPieceKind;
  /** As written, but without spaces at the end of a comment. */
  readonly text: string;
  /** Newlines since the previous token. */
  readonly linesBefore: number;
}

const PATTERNS: readonly (readonly [HclPieceKind, RegExp])[] = [
  ["comment", /#[^\n]*|\/\/[^\n]*|\/\*[\s\S]*?\*\//y],
  ["heredoc", /<<-?([\p{L}\p{Nd}_.-]+)[^\n]*\n(?:[^\n]*\n)*?[ \t]*\1(?=\s|$)/uy],
  ["string", /"(?:\\[\s\S]|\$\{[^}]*\}|[^"\\])*"/y],
  ["punctuation", /[{}[\],=]/y],
  ["word", /[^\s{}[\],="#]+/y],
];

/** @param text already parsed without an error, with unix line ends */
function hclPieces(text: string): HclPiece[] {
  const pieces: HclPiece[] = [];
  let offset = 0;
  let linesBefore = 0;
  while (offset < text.length) {
    const blank = /\s*/y;
    blank.lastIndex = offset;
    const skipped = blank.exec(text)?.[0] ?? "";
    linesBefore = skipped.split("\n").length - 1;
    offset += skipped.length;
    if (offset >= text.length) break;
    const piece = pieceAt(text, offset);
    pieces.push({ kind: piece.kind, text: piece.text.trimEnd(), linesBefore });
    offset += piece.text.length;
  }
  return pieces;
}

function pieceAt(text: string, offset: number): { kind: HclPieceKind; text: string } {
  for (const [kind, pattern] of PATTERNS) {
    pattern.lastIndex = offset;
    const found = pattern.exec(text)?.[0];
    if (found !== undefined && found !== "") return { kind, text: found };
  }
  return { kind: "word", text: text[offset] ?? "" };
}
