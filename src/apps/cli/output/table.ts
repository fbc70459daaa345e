// Tables as Vault prints them: four spaces between columns, none at line ends, `n/a` for an empty cell. On a
// narrow terminal cells wrap between words, and a table of many columns becomes a list of records.
import { widthOf, wrapWords } from "#lib/base/wrap-words.ts";
import { escapeControls } from "./text.ts";

type Rows = readonly (readonly string[])[];

export interface TableOptions {
  /** Columns of the terminal. Without them, as for a pipe, each row is one line. */
  readonly width?: number | undefined;
  readonly styleName?: (text: string) => string;
  readonly styleRow?: (text: string, row: readonly string[]) => string;
}

const BETWEEN = "    ";

/** @param rows the first one is the heading; it is underlined */
export function table(
  rows: Rows,
  { width, styleName = (text) => text, styleRow = (text) => text }: TableOptions = {},
): string {
  const [heading = [], ...body] = rows;
  const all = [heading, heading.map((name) => "-".repeat(name.length)), ...body].map(shownCells);
  const widths = fittingWidths(all, width);
  if (widths === undefined) return records(heading, body, { width, styleName });
  const [names = "", ...lines] = all.map((row) => styleRow(rowText(row, widths, width !== undefined), row));
  return styleName(names) + lines.join("");
}

/** A table without a heading. */
export function columns(rows: Rows): string {
  const cells = rows.map(shownCells);
  const widths = naturalWidths(cells);
  return cells.map((row) => rowText(row, widths, false)).join("");
}

function shownCells(row: readonly string[]): string[] {
  return row.map((cell) => (cell === "" ? "n/a" : escapeControls(cell)));
}

function naturalWidths(rows: Rows, measure = widthOf): number[] {
  const widths: number[] = [];
  for (const row of rows) {
    for (let at = 0; at < row.length; at++) widths[at] = Math.max(widths[at] ?? 0, measure(row[at] ?? ""));
  }
  return widths;
}

/** Narrows the widest columns first. @returns `undefined` if the longest words do not fit side by side */
function fittingWidths(rows: Rows, width: number | undefined): number[] | undefined {
  if (width === undefined) return naturalWidths(rows);
  const widths = naturalWidths(rows, (cell) => Math.max(...cell.split("\n").map(widthOf)));
  const least = naturalWidths(rows, (cell) => Math.max(...cell.split(/\s+/).map(widthOf)));
  // A long value, such as a token, may exceed the width, so that it can be copied in one piece.
  if (widths.length <= 2) least[widths.length - 1] = 1;
  const available = width - BETWEEN.length * (widths.length - 1);
  if (sum(least) > available) return undefined;
  while (sum(widths) > available) {
    const spare = widths.map((natural, index) => (natural > (least[index] ?? 0) ? natural : 0));
    const widest = spare.indexOf(Math.max(...spare));
    widths[widest] = (widths[widest] ?? 0) - 1;
  }
  return widths;
}

function rowText(row: readonly string[], widths: readonly number[], wraps: boolean): string {
  if (!wraps) return lineText(row, widths);
  // Multi-line text is not wrapped.
  const cells = row.map((cell, index) =>
    cell.includes("\n") ? [cell] : wrapWords(cell, widths[index] ?? 0),
  );
  const height = Math.max(...cells.map((lines) => lines.length));
  const lineAt = (at: number): string[] => cells.map((lines) => lines[at] ?? "");
  return Array.from({ length: height }, (_, at) => lineText(lineAt(at), widths)).join("");
}

function lineText(cells: readonly string[], widths: readonly number[]): string {
  const last = cells.length - 1;
  const shown = cells.map((cell, index) => (index === last ? cell : padded(cell, widths[index] ?? 0)));
  return `${shown.join(BETWEEN).trimEnd()}\n`;
}

/** One line per cell and an empty line between rows. Empty cells are omitted, since wide tables have many. */
function records(
  heading: readonly string[],
  body: Rows,
  options: Required<Pick<TableOptions, "styleName">> & TableOptions,
): string {
  const nameWidth = Math.max(...heading.map(widthOf));
  const valueWidth = Math.max(1, (options.width ?? 0) - nameWidth - BETWEEN.length);
  const texts = body.map((row) =>
    row
      .flatMap((cell, index) => {
        if (cell === "") return [];
        const [first = "", ...more] = wrapWords(escapeControls(cell), valueWidth);
        const name = options.styleName(padded(heading[index] ?? "", nameWidth));
        return [
          `${name}${BETWEEN}${first}\n`,
          ...more.map((line) => `${" ".repeat(nameWidth)}${BETWEEN}${line}\n`),
        ];
      })
      .join(""),
  );
  return texts.join("\n");
}

function padded(text: string, width: number): string {
  return text + " ".repeat(Math.max(0, width - widthOf(text)));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
