// JSON that keeps its numbers: those that a double cannot hold stay text.

/** A number as it was written. `parseJson` creates it, and `stringifyJson` prints it unchanged. */
export interface RawNumber {
  readonly rawJSON: string;
}

export type Json = string | number | boolean | null | RawNumber | readonly Json[] | JsonObject;

export interface JsonObject {
  readonly [name: string]: Json;
}

// ECMAScript's "JSON.parse source text access", which TypeScript's library does not declare yet.
interface SourceTextJson {
  parse(text: string, reviver: (key: string, value: unknown, context: { source?: string }) => unknown): Json;
  rawJSON(text: string): RawNumber;
  isRawJSON(value: unknown): value is RawNumber;
}
const sourceText = JSON as unknown as SourceTextJson;

/** Matches every number that may print differently as a double, and some text in strings. */
const MAY_CHANGE = /(?:^|[:,[])\s*(?:-|\d{16}|\d+[.eE])/;

/** @throws SyntaxError when `text` is not JSON. RangeError is possible when it is nested very deeply */
export function parseJson(text: string): Json {
  // A reviver makes parsing several times slower.
  if (!MAY_CHANGE.test(text)) return JSON.parse(text) as Json;
  return sourceText.parse(text, (_key, value, context) => {
    if (typeof value !== "number" || context.source === undefined) return value;
    return String(value) === context.source ? value : sourceText.rawJSON(context.source);
  });
}

export function stringifyJson(value: Json, indent?: number): string {
  return JSON.stringify(value, undefined, indent);
}

export function isRawNumber(value: unknown): value is RawNumber {
  return sourceText.isRawJSON(value);
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !isRawNumber(value);
}

/** The objects of a list; none for anything else. */
export function objectsIn(value: unknown): JsonObject[] {
  return Array.isArray(value) ? value.filter(isJsonObject) : [];
}

/** The members of a list as text; none for anything else. */
export function textsOf(value: unknown): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}

export function textOf(value: unknown): string {
  return typeof value === "string" ? value : "";
}

/** The object itself, or an empty one for anything else. */
export function objectOf(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

/** For a name that a user chose, which may also be an inherited property, such as `constructor`. */
export function ownMember(object: JsonObject | undefined, name: string): Json | undefined {
  return object && Object.hasOwn(object, name) ? object[name] : undefined;
}

/** The nearest double of a JSON number of either form; `undefined` for anything else. */
export function numberOf(value: Json | undefined): number | undefined {
  if (typeof value === "number") return value;
  return isRawNumber(value) ? Number(value.rawJSON) : undefined;
}

/** An object without the members that are `undefined`. */
export function definedMembers(members: Readonly<Record<string, Json | undefined>>): JsonObject {
  return Object.fromEntries(
    Object.entries(members).filter((member): member is [string, Json] => member[1] !== undefined),
  );
}
