// Parses JSON within the limits, and without ever quoting it in an error.
import { closingQuote } from "#lib/base/json/raw-json.ts";
import { isRecord, type Json } from "./json-parts.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { UnreadableFile } from "./secret-file.ts";

export function parseJson(text: string, onDuplicate: "reject" | "last value" = "reject"): Json {
  const duplicateLine = lineOfDuplicateKey(text);
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    throw new UnreadableFile("not valid", /\((line \d+ column \d+)\)$/.exec(String(error))?.[1]);
  }
  if (duplicateLine !== undefined && onDuplicate === "reject")
    throw new UnreadableFile("duplicate key", `line ${duplicateLine}`);
  if (!isRecord(data)) throw new UnreadableFile("list");
  return data;
}

/** Blanks out comments and trailing commas, which .NET and VS Code allow. Positions stay the same. */
export function withoutComments(text: string): string {
  const parts: string[] = [];
  let [copied, comma] = [0, -1];
  // Single quotes and `#` are for `relaxedJsonAsYaml`.
  const token = /\/\/[^\n]*|\/\*|'[^'\n]*'|#.*|\w+|\S/g;
  for (let match = token.exec(text); match; match = token.exec(text)) {
    const { 0: found, index: start } = match;
    if (found === '"') token.lastIndex = closingQuote(text, start) + 1;
    if (found === "/*") token.lastIndex = text.indexOf("*/", start + 2) + 2;
    // The parser reports an unclosed comment.
    if (token.lastIndex <= start + Number(found === "/*")) break;
    if (found === "," || /^\/[/*]/.test(found)) {
      const kept = found === "," ? found : text.slice(start, token.lastIndex).replace(/[^\n]+/g, blanks);
      checkLimit(parts.push(text.slice(copied, start), kept) / 2, LIMITS.values);
      copied = token.lastIndex;
      if (found === ",") comma = parts.length - 1;
      continue;
    }
    if (comma >= 0 && "}]".includes(found)) parts[comma] = " ";
    comma = -1;
  }
  return parts.join("") + text.slice(copied);
}

function blanks(text: string): string {
  return " ".repeat(text.length);
}

/** Checks the limits. @returns the line of the first duplicate key, of which `JSON.parse` drops one */
export function lineOfDuplicateKey(text: string): number | undefined {
  const open: Set<string>[] = [];
  let duplicateAt: number | undefined;
  let [start, end, values] = [0, 0, 0];
  for (let at = 0; at < text.length; at++) {
    const letter = text[at];
    if (letter === '"') {
      [start, end] = [at, closingQuote(text, at)];
      at = end;
    } else if (letter === "{" || letter === "[") checkLimit(open.push(new Set()), LIMITS.depth);
    else if (letter === "}" || letter === "]") open.pop();
    else if (letter === ",") checkLimit(++values, LIMITS.values);
    else if (letter === ":") {
      const key = unescapedKey(text.slice(start, end + 1));
      checkLimit(key.length - 2, LIMITS.path);
      if (open.at(-1)?.has(key)) duplicateAt ??= start;
      open.at(-1)?.add(key);
      start = end;
    }
  }
  return duplicateAt === undefined ? undefined : text.slice(0, duplicateAt).split("\n").length;
}

function unescapedKey(quoted: string): string {
  try {
    return quoted.includes("\\") ? `"${JSON.parse(quoted)}"` : quoted;
  } catch {
    // Parsing the whole file reports the line.
    return quoted;
  }
}

/** Besides double-quoted strings: punctuation, `#` comments, simple single-quoted strings and words. */
const RELAXED_TOKEN = /\s+|[{}[\]:,]|#.*|'[^'\\\n]*'|[\w.$+-]+(?=\s*(?:[:,}\]#]|$))/y;

/**
 * Lets a YAML parser read JSON, also with comments or unquoted keys. Rejects what it would misread, such as
 * the YAML escape in `"C:\app"`.
 * @returns the text with a space after the colon of each key, without which YAML continues an unquoted key
 * @throws UnreadableFile
 */
export function relaxedJsonAsYaml(source: string): string {
  const text = withoutComments(source);
  const open: string[] = [];
  let [yaml, isKey] = ["", false];
  for (let at = 0; at < text.length;) {
    const end = endOfToken(text, at);
    if (end === undefined)
      throw new UnreadableFile("not valid", `line ${text.slice(0, at).split("\n").length}`);
    const token = text.slice(at, end);
    if (token === "{" || token === "[") open.push(token);
    else if (token === "}" || token === "]") open.pop();
    // A colon in a value, as in 12:30, stays as it is.
    yaml += token === ":" && isKey ? ": " : token;
    if (/^[{}[\]:,]$/.test(token)) isKey = (token === "{" || token === ",") && open.at(-1) === "{";
    at = end;
  }
  return yaml;
}

function endOfToken(text: string, start: number): number | undefined {
  if (text[start] !== '"') {
    RELAXED_TOKEN.lastIndex = start;
    return RELAXED_TOKEN.test(text) ? RELAXED_TOKEN.lastIndex : undefined;
  }
  const end = closingQuote(text, start) + 1;
  try {
    JSON.parse(text.slice(start, end).replaceAll("\t", " "));
    return end;
  } catch {
    return undefined;
  }
}
