// Determines the delimiter and the header row of a CSV file, or reports which option must decide.

import { isCertainHeader, isSecretColumn, isSettingName, mayBeHeader } from "./columns.ts";
import { csvRows, type Dialect, type Row } from "./csv.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { AmbiguousFile, type ReadOptions, UnreadableFile, type Warning } from "./secret-file.ts";

export interface Table {
  readonly warnings: readonly Warning[];
  /** Titles and comments above the table. */
  readonly preamble: readonly Row[];
  readonly firstLine: number;
  readonly header: readonly string[] | undefined;
  /** None has a value beyond `width`. */
  readonly rows: readonly Row[];
  readonly width: number;
}

interface Sample {
  readonly delimiter: string;
  /** The first rows of the table, as they would be with this delimiter. */
  readonly rows: readonly Row[];
  /** Below a lone `Password`, a delimiter may be part of a password. */
  readonly mayBeOneColumn: boolean;
}

const DELIMITERS = [",", ";", "\t", "|"];
/** The number of rows in which the start of the table is looked for. */
const SAMPLE_ROWS = 50;
const KEEPASS_HEADER = '"Account","Login Name","Password","Web Site","Comments"';
/** Excel names the delimiter in a separate line. */
export const DELIMITER_LINE = /^sep=([^\w\s"]|\t)(?=\r?\n)/;

export function parseTable(source: string, options: ReadOptions): Table {
  const [line = "", declared] = DELIMITER_LINE.exec(source) ?? [];
  const text = source.slice(line.length);
  const usesBackslashes = text.startsWith(KEEPASS_HEADER);
  const delimiter = options.delimiter ?? declared ?? detectDelimiter(text, usesBackslashes);
  const written = [...csvRows(text, { delimiter, usesBackslashes })];
  const start = startOf(written);
  const isPadded = options.delimiter === undefined && hasPadding(written.slice(start));
  const all = isPadded ? [...csvRows(text, { delimiter, usesBackslashes, isPadded })] : written;
  const first = all[start];
  if (!first) throw new UnreadableFile("unknown");
  // The quote may be part of a password, or start a value with other escapes, such as `"ab\"cd"`.
  const misquoted = all.slice(start).find((row) => row.isMisquoted);
  if (misquoted) throw new UnreadableFile("needs quotes", `line ${misquoted.line}`);
  const header =
    (options.header ?? hasHeader(all.slice(start, start + SAMPLE_ROWS))) ? first.cells : undefined;
  for (const name of header ?? []) checkLimit(name.length, LIMITS.column);
  const rows = all.slice(header ? start + 1 : start);
  const width = first.cells.length;
  const used = header ? namedWidth(header) : width;
  // RoboForm's last column continues in further cells.
  if (!/^rf_?fields/i.test(header?.at(-1) ?? "")) rejectExtraCells(rows, width, used);
  const warnings: Warning[] = isPadded ? [{ line: first.line, about: "padding" }] : [];
  const preamble = all.slice(0, start);
  return { preamble, firstLine: first.line, header: header?.slice(0, used), rows, width: used, warnings };
}

/** An unquoted value that contains the delimiter shifts the cells after it. */
function rejectExtraCells(rows: readonly Row[], width: number, used: number): void {
  // Some exporters end every row with a delimiter. In only some rows, it may be the end of a password.
  const shortest =
    rows.length > 1 ? rows.reduce((least, { cells }) => Math.min(least, cells.length), Infinity) : 0;
  const tooLong = rows
    .filter(({ isQuoted }) => !isQuoted || used === 2)
    .find(
      ({ cells }) =>
        cells.length > Math.max(width, shortest) || cells.slice(used).some((cell) => cell !== ""),
    );
  if (tooLong) throw new UnreadableFile("needs quotes", `line ${tooLong.line}`);
}

/**
 * CSV does not mark its header, and a wrong guess would lose a secret or make it a key name. @throws
 * AmbiguousFile
 */
function hasHeader(rows: readonly Row[]): boolean {
  const [first = [], ...below] = rows.map(({ cells }) => cells);
  if (isCertainHeader(first)) return true;
  // Variables with their values, unless both cells may be column names, as in `DB_HOST,DB_PASSWORD`.
  const isVariable = ([name = ""]: readonly string[]): boolean => isSettingName(name) && name.includes("_");
  if (first.length === 2 && [first, ...below].every(isVariable) && !isVariable(first.slice(1))) return false;
  throw new AmbiguousFile("header", [true, false]);
}

function hasPadding([first, ...others]: readonly Row[]): boolean {
  return first?.isPadded === true && others.some((row) => row.isPadded);
}

/** Without the empty columns that delimiters at the end of every row add. */
function namedWidth(header: readonly string[]): number {
  return Math.max(2, header.findLastIndex((cell) => cell !== "") + 1);
}

/** The index of the first row after titles and comments; -1 if there is none. */
function startOf(rows: readonly Row[]): number {
  return rows.findIndex(({ cells }, at) => {
    if (cells.length < 2 || (/^#(?!$)/.test(cells[0] ?? "") && !mayBeHeader(cells))) return false;
    if (cells.filter((cell) => cell !== "").length > 1) return true;
    // Spreadsheets pad a title to the width of the table. With two columns, it may be an empty value.
    return cells.length === 2 && !mayBeHeader(rows[at + 1]?.cells ?? []);
  });
}

function sampleOf(text: string, dialect: Dialect): Sample {
  const rows: Row[] = [];
  for (const row of csvRows(text, dialect)) if (rows.push(row) === SAMPLE_ROWS) break;
  const start = startOf(rows);
  const hasSecretTitle = rows
    .slice(0, start)
    .some(({ cells: [title = "", ...others] }) => others.length === 0 && isSecretColumn(title));
  return {
    delimiter: dialect.delimiter,
    rows: start < 0 ? [] : rows.slice(start),
    mayBeOneColumn: hasSecretTitle && !mayBeHeader(rows[start]?.cells ?? []),
  };
}

function firstLineOf({ rows }: Sample): number {
  return rows[0]?.line ?? 0;
}

/** Whether the line continues a quoted cell, such as a note that holds a table of its own. */
function continuesCell({ rows }: Sample, line: number): boolean {
  return rows.some((row) => row.line < line && line < row.line + row.cells.join("").split("\n").length);
}

/** Whether `best` may fit only because values of the other table contain its delimiter. */
function isRival(other: Sample, best: Sample): boolean {
  // Titles, notes and tokens often contain pipes, so even a header with pipes proves little.
  const isPipes = best.delimiter === "|";
  if (isPipes && firstLineOf(other) <= firstLineOf(best)) return true;
  const first = best.rows[0]?.cells ?? [];
  // A comma in a name is only punctuation if a space follows, other rows have none and the table is regular.
  const isRegular =
    firstLineOf(best) <= firstLineOf(other) && best.rows.every(({ cells }) => cells.length === first.length);
  const lacksDelimiter = ({ cells }: Row): boolean => cells.length === 1 && !cells[0]?.startsWith("#");
  const mayBePunctuation = !isPipes && isRegular && other.rows.some(lacksDelimiter);
  const names = !isPipes && mayBeHeader(first) ? first : best.rows.map(({ cells }) => cells[0] ?? "");
  return names.some((name) =>
    (mayBePunctuation ? name.replaceAll(`${other.delimiter} `, "") : name).includes(other.delimiter),
  );
}

/** Judges each delimiter by the table that it yields, since values may contain any of them. */
function detectDelimiter(text: string, usesBackslashes: boolean): string {
  const all = DELIMITERS.map((delimiter) => sampleOf(text, { delimiter, usesBackslashes })).filter(
    ({ rows }) => rows.length > 0,
  );
  const samples = all.filter((one) => !all.some((other) => continuesCell(other, firstLineOf(one))));
  const firstLine = Math.min(...samples.map(firstLineOf));
  const quoted = samples.find(({ rows: [first] }) => first?.isQuoted && first.line === firstLine);
  if (quoted) return quoted.delimiter;
  const tests: readonly ((rows: readonly Row[]) => boolean)[] = [
    ([first]) => mayBeHeader(first?.cells ?? []),
    (rows) =>
      rows[0]?.line === firstLine &&
      rows.every(({ cells }) => cells.length === rows[0]?.cells.length && !/[="]/.test(cells[0] ?? "")),
    () => true,
  ];
  const best = tests.map((fits) => samples.filter(({ rows }) => fits(rows))).find((fit) => fit.length > 0);
  const choices = samples.filter((one) => best?.some((fit) => fit === one || isRival(one, fit)));
  const [delimiter, ...others] = choices.map((one) => one.delimiter);
  if (delimiter === undefined) throw new UnreadableFile("unknown");
  if (others.length > 0 || choices[0]?.mayBeOneColumn)
    throw new AmbiguousFile("delimiter", [delimiter, ...others]);
  return delimiter;
}
