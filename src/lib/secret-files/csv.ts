// Splits CSV (RFC 4180) into rows of cells.
import { checkLimit, LIMITS } from "./limits.ts";

export interface Row {
  readonly line: number;
  readonly cells: readonly string[];
  /** Whether an unquoted cell starts with a space after a delimiter. */
  readonly isPadded: boolean;
  /** Whether a cell has an opening or closing quote that does not enclose it. It is read as unquoted. */
  readonly isMisquoted: boolean;
  /** Whether every cell is quoted, so that none can be a part of another. */
  readonly isQuoted: boolean;
}

export interface Dialect {
  readonly delimiter: string;
  /** KeePass 2 writes `\"` and `\\` in place of `""` and `\`. */
  readonly usesBackslashes: boolean;
  /** Whether spaces between a delimiter and an unquoted cell are dropped. */
  readonly isPadded?: boolean;
}

interface Cell {
  readonly value: string;
  readonly end: number;
}

/** Yields the rows that are not empty. */
export function* csvRows(text: string, dialect: Dialect): Generator<Row> {
  let count = 0;
  // If `\"` was an escape and not the end of a cell, the real closing quote follows in an unquoted one.
  let mayBeOpen = false;
  for (let at = 0, line = 1; at < text.length;) {
    const start = at;
    const cells: string[] = [];
    let isPadded = false;
    let isMisquoted = false;
    let isQuoted = true;
    for (;;) {
      checkLimit(++count, LIMITS.values);
      const quoted = quotedAt(text, at, dialect);
      const { value, end } = quoted ?? plainAt(text, at, dialect);
      isPadded ||= !quoted && cells.length > 0 && value.startsWith(" ");
      isMisquoted ||= !quoted && (/^ *"/.test(value) || (mayBeOpen && value.endsWith('"')));
      if (quoted) mayBeOpen = value.endsWith("\\");
      isQuoted &&= quoted !== undefined;
      cells.push(value);
      at = end;
      if (!text.startsWith(dialect.delimiter, at)) break;
      at += dialect.delimiter.length;
    }
    at += text.startsWith("\r\n", at) ? 2 : 1;
    if (cells.some((cell) => cell.trim() !== "")) yield { line, cells, isPadded, isMisquoted, isQuoted };
    line += text.slice(start, at).split("\n").length - 1;
  }
}

function endsCell(text: string, at: number, { delimiter }: Dialect): boolean {
  return (
    at >= text.length || text[at] === "\n" || text.startsWith("\r\n", at) || text.startsWith(delimiter, at)
  );
}

function plainAt(text: string, start: number, dialect: Dialect): Cell {
  let end = start;
  while (!endsCell(text, end, dialect)) end++;
  const value = text.slice(start, end);
  return { value: dialect.isPadded ? value.replace(/^ +/, "") : value, end };
}

/** @returns undefined unless quotes enclose the whole cell */
function quotedAt(text: string, start: number, dialect: Dialect): Cell | undefined {
  let open = start;
  while (text[open] === " " && !endsCell(text, open, dialect)) open++;
  if (text[open] !== '"') return undefined;
  const escapeStart = dialect.usesBackslashes ? "\\" : '""';
  let close = open + 1;
  for (; close < text.length; close++) {
    if (text.startsWith(escapeStart, close)) close++;
    else if (text[close] === '"') break;
  }
  let end = close + 1;
  while (text[end] === " " && !endsCell(text, end, dialect)) end++;
  if (close >= text.length || !endsCell(text, end, dialect)) return undefined;
  const inner = text.slice(open + 1, close);
  return {
    value: dialect.usesBackslashes ? inner.replace(/\\([\\"])/g, "$1") : inner.replaceAll('""', '"'),
    end,
  };
}
