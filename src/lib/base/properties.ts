// Reads and writes the format of java.util.Properties.

interface Property {
  readonly key: string;
  readonly value: string;
  /** The comment lines above it, without their markers. */
  readonly comment: string;
}

const ESCAPES: Readonly<Record<string, string>> = { t: "\t", n: "\n", r: "\r", f: "\f" };
const BLANKS = /^[ \t\f]+/;

/** A property with the text that defines it. */
export interface WrittenProperty extends Property {
  /** Number of its first line. */
  readonly line: number;
  /** Its lines as written, with their indentation and final backslashes. */
  readonly lines: readonly string[];
  /** Those lines joined, with the escapes not yet decoded. */
  readonly content: string;
}

/**
 * Yields repeated keys too. Java uses the last one.
 * @param isComment selects comment lines besides Java's. It gets no continuation lines
 */
export function* readProperties(
  text: string,
  isComment?: (text: string, line: number) => boolean,
): Generator<WrittenProperty> {
  let comments: string[] = [];
  const all = text.replace(/^\ufeff/, "").split(/\r\n|\r|\n/);
  for (let at = 0; at < all.length; at++) {
    const first = (all[at] ?? "").replace(BLANKS, "");
    if (first === "") comments = [];
    else if (/^[#!]/.test(first) || isComment?.(first, at + 1)) comments.push(first.slice(1).trim());
    else {
      const start = at;
      while (isContinued(all[at] ?? "")) at++;
      const lines = all.slice(start, at + 1);
      const content = lines
        .map((one) => (isContinued(one) ? one.slice(0, -1) : one).replace(BLANKS, ""))
        .join("");
      const [key, value] = splitLine(content);
      yield { key, value, comment: comments.join("\n"), line: start + 1, lines, content };
      comments = [];
    }
  }
}

/** An odd number of trailing backslashes continues the line. */
function isContinued(line: string): boolean {
  let count = 0;
  while (line[line.length - 1 - count] === "\\") count++;
  return count % 2 === 1;
}

/** The key ends at the first `=`, `:` or blank that has no backslash before it. */
function splitLine(line: string): [key: string, value: string] {
  let end = 0;
  while (end < line.length && !/[=: \t\f]/.test(line.charAt(end))) end += line[end] === "\\" ? 2 : 1;
  const rest = line.slice(end).replace(/^[ \t\f]*[=:]?[ \t\f]*/, "");
  return [unescaped(line.slice(0, end)), unescaped(rest)];
}

function unescaped(text: string): string {
  return text.replace(/\\(?:u([\dA-Fa-f]{4})|(.?))/gs, (_all, code: string | undefined, letter = "") =>
    code === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(code, 16)),
  );
}

export function writeProperties(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(
      ([key, value]) =>
        `${escaped(key).replace(/[ =:#!]/g, "\\$&")}=${escaped(value).replace(/^ /, "\\ ")}\n`,
    )
    .join("");
}

const SIGNS: Readonly<Record<string, string>> = {
  "\t": "\\t",
  "\n": "\\n",
  "\r": "\\r",
  "\f": "\\f",
  "\\": "\\\\",
};

function escaped(text: string): string {
  return text.replace(/[\t\n\r\f\\]/g, (sign) => SIGNS[sign] ?? sign);
}
