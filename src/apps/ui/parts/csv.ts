// CSV (RFC 4180) for spreadsheets.

/**
 * Where a spreadsheet would start a formula. Depending on its locale, it also splits cells at semicolons,
 * tabs and line breaks within quotes.
 */
const FORMULA = /(^|[;\t\r\n])(?=[\s"]*[=+\-@＝＋－＠])/g;

/** Begins with a byte order mark, without which Excel does not read UTF-8. */
export function csvOf(rows: readonly (readonly string[])[]): string {
  const quoted = (cell: string): string => `"${cell.replace(FORMULA, "$1'").replaceAll('"', '""')}"`;
  return `\uFEFF${rows.map((row) => `${row.map(quoted).join(",")}\r\n`).join("")}`;
}
