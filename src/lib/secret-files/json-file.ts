// Parses JSON within the limits, and without ever quoting it in an error.
import { closingQuote } from "#lib/base/json/raw-json.ts";
import { isRecord, type Json } from "./json-parts.ts";
import { checkLimit, LIMITS } from "./limits.ts";
import { UnreadableFile } from "./secret-file.ts";

export function parseJson(text: string): Json {
  const duplicateLine = lineOfDuplicateKey(text);
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    throw new UnreadableFile("not valid", /\((line \d+ column \d+)\)$/.exec(String(error))?.[1]);
  }
  if (duplicateLine !== undefined) throw new UnreadableFile("duplicate key", `line ${duplicateLine}`);
  if (!isRecord(data)) throw new UnreadableFile("list");
  return data;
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
