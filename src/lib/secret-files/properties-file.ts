// Parses Java properties for every import, and reports the lines that may not mean what Java reads.
import { readProperties, type WrittenProperty } from "#lib/base/properties.ts";
import { isBase64 } from "./env-file.ts";
import { checkLimit, checkLines, LIMITS } from "./limits.ts";
import { type Content, UnreadableFile } from "./secret-file.ts";

const KEY_AND_SEPARATOR = /^(?:[^\s=:\\]|\\.)+[ \t\f]*[=:]/;
/** Java rejects the file, so the text has no defined value. */
const MALFORMED_ESCAPE = /\\u(?![\dA-Fa-f]{4})/;
/** Java drops such a backslash, or reads a control character, as in `C:\temp`. */
const DOUBTFUL_ESCAPE = /\\[^u:=#! ]/;
/** Unlike a line of a key or certificate, this can be displayed. */
const PLAIN_KEY = /^(?:[a-z]+|[A-Za-z]+(?:[._-][A-Za-z]+\d?)+)$/;
/** Fits the longest key in `\uXXXX` escapes. A whole line could overflow the stack of the pattern. */
const MAX_KEY_TEXT = 7 * LIMITS.path.max;

interface PropertiesFile {
  readonly values: Record<string, string>;
  /** The comments above keys. */
  readonly comments: Record<string, string>;
  /** Lines whose value is replaced by a later line. */
  readonly replaced: readonly number[];
  /** Lines with a backslash that Java removes, but that may be meant as part of the value. */
  readonly escaped: readonly number[];
  /** Lines whose value includes quotes, a comment or a trailing space, unlike in a `.env` file. */
  readonly literal: readonly number[];
  /** Lines that may be the rest of a multiline value. */
  readonly stray: readonly number[];
  /** Comments such as `;old=1`, which Java reads as properties. */
  readonly disabled: readonly number[];
}

/** @param semicolon what a `;` at the start of a line begins @throws UnreadableFile */
export function scanProperties(
  text: string,
  kind: Content = "secrets",
  semicolon: "key" | "comment" = "key",
): PropertiesFile {
  checkLines(text);
  const found = new Map<string, Pick<WrittenProperty, "value" | "comment" | "line">>();
  const [replaced, escaped, stray]: [number[], number[], number[]] = [[], [], []];
  const literal: number[] = [];
  const disabled: number[] = [];
  const isComment = (content: string, line: number): boolean => {
    if (semicolon === "key" || !content.startsWith(";")) return false;
    if (/[=:]/.test(content)) disabled.push(line);
    return true;
  };
  let previous = "";
  for (const property of readProperties(text, isComment)) {
    const { key, value, comment, line, content } = property;
    checkLimit(key.length, LIMITS.path);
    if (!KEY_AND_SEPARATOR.test(content.slice(0, MAX_KEY_TEXT)) || isBase64(previous, content.trim())) {
      if (kind === "secrets" && !PLAIN_KEY.test(key))
        throw new UnreadableFile("not valid", `line ${line} must have the form key=value`);
      stray.push(line);
    }
    if (MALFORMED_ESCAPE.test(content.replaceAll("\\\\", "  ")))
      throw new UnreadableFile("not valid", `line ${line} has \\u without four hexadecimal digits`);
    if (hasDoubtfulBackslash(property)) escaped.push(line);
    if (/^["']|\s#|\s$/.test(value)) literal.push(line);
    const earlier = found.get(key);
    if (earlier && earlier.value !== value) replaced.push(earlier.line);
    found.set(key, { value, comment, line });
    previous = content;
  }
  const values = Object.fromEntries([...found].map(([key, { value }]) => [key, value]));
  const comments = Object.fromEntries(
    [...found].flatMap(([key, { comment }]) => (comment ? [[key, comment]] : [])),
  );
  return { values, comments, replaced, escaped, literal, stray, disabled };
}

function hasDoubtfulBackslash({ lines, content }: WrittenProperty): boolean {
  // After a lone backslash, Java may read a comment where `readProperties` reads a key.
  if (lines[0]?.trim() === "\\") return true;
  // `dir=C:\` loses its backslash and takes in the next property.
  const isAccident = (next: string): boolean => /^(?:$|[#!]|[\w.[\]-]+[ \t]*=)/.test(next);
  const endsFile = lines.length === 1 && lines[0]?.endsWith("\\") === true && !content.endsWith("\\");
  return (
    endsFile || lines.slice(1).some(isAccident) || DOUBTFUL_ESCAPE.test(content.replaceAll("\\\\", "  "))
  );
}
