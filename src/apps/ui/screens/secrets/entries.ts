// Converts a secret to rows of a form and back. Values that are not strings are shown as JSON, with all
// digits.
import { isObject, type JsonObject, parseJson } from "../../api/json.ts";
import { lineOfRepeatedKey } from "../../api/repeated-key.ts";
import { fill, t } from "../../texts/texts.ts";

export interface Entry {
  readonly id: number;
  readonly name: string;
  readonly value: string;
  readonly isJson: boolean;
}

let lastId = 0;

export function newEntry(name = "", value = ""): Entry {
  lastId += 1;
  return { id: lastId, name, value, isJson: false };
}

export function entriesOf(data: JsonObject): readonly Entry[] {
  return Object.entries(data).map(([name, value]) => {
    const isJson = typeof value !== "string";
    return { ...newEntry(name, isJson ? JSON.stringify(value) : value), isJson };
  });
}

/** @throws Error that names the row */
export function dataOf(entries: readonly Entry[]): JsonObject {
  const data = new Map<string, unknown>();
  for (const { name, value, isJson } of entries) {
    if (name === "" && value === "") continue;
    if (name === "") throw new Error(t.rowWithoutName);
    if (data.has(name)) throw new Error(fill(t.nameTwice, { name }));
    data.set(name, isJson ? jsonOf(name, value) : value);
  }
  return Object.fromEntries(data);
}

/** @throws Error that names the line */
export function requireUniqueKeys(json: string): void {
  const line = lineOfRepeatedKey(json);
  if (line !== undefined) throw new Error(fill(t.fileRepeatsKey, { place: ` (line ${line})` }));
}

function jsonOf(name: string, value: string): unknown {
  requireUniqueKeys(value);
  try {
    return parseJson(value);
  } catch {
    throw new Error(fill(t.notJson, { name }));
  }
}

/** @throws Error that says what is expected */
export function dataOfText(text: string): JsonObject {
  let data: unknown;
  try {
    data = parseJson(text);
  } catch (error) {
    // The browser's message quotes the text, which is secret: only the position is used.
    const [, line, column] = /line (\d+) column (\d+)/.exec((error as Error).message) ?? [];
    throw new Error(line && column ? fill(t.noValidJsonAt, { line, column }) : t.noValidJson);
  }
  if (!isObject(data)) throw new Error(t.noObject);
  return data;
}
