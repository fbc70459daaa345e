// Reads Java properties as one secret.
import { readProperties } from "#lib/base/properties.ts";
import { isBase64 } from "./env-file.ts";
import { FoundItems } from "./found-items.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { type SecretFile, UnreadableFile } from "./secret-file.ts";

const BLANKS = /^[ \t\f]+/;
/** An odd number of trailing backslashes continues the line. */
const CONTINUED = /(?<!\\)(?:\\\\)*\\$/;
const KEY_AND_SEPARATOR = /^(?:[^\s=:\\]|\\.)+[ \t\f]*[=:]/;
/** Java rejects the file, so the text has no defined value. */
const MALFORMED_ESCAPE = /\\u(?![\dA-Fa-f]{4})/;

export function readPropertiesFile(text: string, title: string): SecretFile {
  const found = new FoundItems("Java properties");
  const values = new Map<string, { value: string; line: number }>();
  let previous = "";
  for (const { content, line } of logicalLines(text)) {
    // Java takes any line for a key, which would display the rest of a multiline value.
    if (!KEY_AND_SEPARATOR.test(content.slice(0, LIMITS.path.max)) || isBase64(previous, content.trim()))
      throw new UnreadableFile("not valid", `line ${line} must have the form key=value`);
    if (MALFORMED_ESCAPE.test(content.replaceAll("\\\\", "  ")))
      throw new UnreadableFile("not valid", `line ${line} has \\u without four hexadecimal digits`);
    for (const { key, value } of readProperties(content)) {
      const earlier = values.get(key);
      if (earlier && earlier.value !== value) found.leaveOut(`line ${earlier.line}`, "set again later");
      values.set(key, { value, line });
    }
    previous = content;
  }
  if (values.size > 0)
    found.addSecret(title, Object.fromEntries([...values].map(([key, { value }]) => [key, value])));
  return found.file;
}

/** Joins continued lines, and skips comments and empty lines. */
function* logicalLines(text: string): Generator<{ content: string; line: number }> {
  const lines = text.split("\n", LIMITS.values.max + 1);
  checkLimit(lines.length, LIMITS.values);
  for (let at = 0; at < lines.length; at++) {
    const line = at + 1;
    let [start, last] = ["", (lines[at] ?? "").replace(BLANKS, "")];
    if (/^(?:[#!]|$)/.test(last)) continue;
    while (CONTINUED.test(last))
      [start, last] = [start + last.slice(0, -1), (lines[++at] ?? "").replace(BLANKS, "")];
    yield { content: start + last, line };
  }
}
