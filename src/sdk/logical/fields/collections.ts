import { utf8 } from "#lib/base/bytes.ts";
import { limitInternationalHosts } from "#lib/base/international-hosts.ts";
import { type JsonObject, type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Field, givesAnyRight } from "./field.ts";
import { fieldOf } from "./scalars.ts";

const isText = (value: JsonValue): value is string | number | boolean =>
  typeof value === "string" || typeof value === "number" || typeof value === "boolean";

/** Includes line breaks, because lists are often read from files with one item per line. */
const SEPARATOR = /[,\r\n]/;
const SEPARATORS = [",", "\r", "\n"];

/** Splits a string into trimmed, nonempty items. */
export function itemsIn(text: string): string[] {
  return trimmed(text.split(SEPARATOR));
}

function collection<T>(field: (description: string) => Field<T>): (description: string) => Field<T> {
  return (description) => ({ ...field(description), isCollection: true });
}

/** A list of strings, or one string split by `itemsIn`. Items are trimmed and empty ones dropped. */
export const textList = collection(listOf({ ofText: itemsIn, ofItem: (item) => item.split(/[\r\n]/) }));

/** A list whose items are parsed as URLs. */
export function urlList(description: string): Field<readonly string[]> {
  const list = textList(description);
  return {
    ...list,
    parse(parameter) {
      const urls = list.parse(parameter);
      limitInternationalHosts(urls ?? []);
      return urls;
    },
  };
}

/** Splits only between blocks, since the text around a certificate may contain commas. */
const BETWEEN_BLOCKS = /(?<=-----)\s*,\s*(?=-----BEGIN )/;

/** A list of PEM blocks or other multiline keys, or one comma-separated string. */
export const pemList = listOf({
  ofText: (text) => text.split(text.includes("-----BEGIN ") ? BETWEEN_BLOCKS : ","),
  ofItem: (item) => [item],
});

function listOf({ ofText, ofItem }: Record<"ofText" | "ofItem", (text: string) => readonly string[]>) {
  return fieldOf<readonly string[]>("array", "a list of strings or a comma-separated string", (value) => {
    if (value === null) return [];
    requireFewItems(value);
    if (Array.isArray(value))
      return value.every(isText) ? trimmed(value.flatMap((item) => ofItem(String(item)))) : undefined;
    return isText(value) ? trimmed(ofText(String(value))) : undefined;
  });
}

const MAX_SEPARATORS = 20_000;

/** Splitting gets around the limits on JSON, so the separators are counted first. @throws VaultError */
function requireFewItems(value: JsonValue): void {
  let count = 0;
  for (const item of Array.isArray(value) ? value : [value]) {
    if (typeof item !== "string") continue;
    for (const separator of SEPARATORS) {
      for (let at = item.indexOf(separator); at >= 0; at = item.indexOf(separator, at + 1)) {
        if (++count > MAX_SEPARATORS)
          throwInvalid(`a list parameter exceeds the limit of ${MAX_SEPARATORS} commas and line breaks`);
      }
    }
  }
}

function trimmed(texts: readonly string[]): string[] {
  return texts.map((text) => text.trim()).filter((text) => text !== "");
}

/** Also splits list items at commas: a form or CLI may send `["a,b"]` for two names. */
export function nameList(description: string): Field<readonly string[]> {
  const list = textList(description);
  return {
    ...list,
    parse(parameter) {
      const names = list.parse(parameter);
      return names?.flatMap(itemsIn);
    },
  };
}

/** Policies used as a constraint or query. Fields that assign them use `givenPolicies` or `anyPolicies`. */
export function policyNames(description: string): Field<readonly string[]> {
  return { ...nameList(description), isCaseless: true };
}

/** Policies that the record assigns to later logins (core/model/given-policies.ts). */
export function givenPolicies(readsBelow: string, description: string): Field<readonly string[]> {
  return { ...policyNames(description), grantsAccess: "own", readsBelow };
}

/** The same for records that Vault also has: a writer may assign any policy except `root`. */
export function anyPolicies(description: string): Field<readonly string[]> {
  return givesAnyRight(policyNames(description));
}

/** A list of strings or one string, never split or trimmed (as for SQL statements). Drops empty ones. */
export const wholeTexts = collection(
  fieldOf<readonly string[]>("array", "a list of strings", (value) => {
    const items = Array.isArray(value) ? value : value === null ? [] : [value];
    return items.every(isText) ? items.map(String).filter((text) => text.trim() !== "") : undefined;
  }),
);

const integers = fieldOf<readonly number[]>("array", "a list of integers", (value) => {
  if (value === null) return [];
  requireFewItems(value);
  const items: JsonValue[] = typeof value === "string" ? itemsIn(value) : [value].flat();
  const numbers = items.filter((item) => !isBlank(item)).map(integerOf);
  return numbers.every((number) => number !== undefined) ? numbers : undefined;
});

function isBlank(value: JsonValue): boolean {
  return typeof value === "string" && value.trim() === "";
}

export function integerList(description: string): Field<readonly number[]> {
  return { ...integers(description), listsNumbers: true };
}

function integerOf(value: JsonValue): number | undefined {
  const isDigits = typeof value === "string" && /^[+-]?\d{1,16}$/.test(value.trim());
  const number = typeof value === "number" || isDigits ? Number(value) : Number.NaN;
  return Number.isSafeInteger(number) ? number : undefined;
}

/** A string map, a list of `name=value`, or one string with a pair on each line. */
export const textMap = collection(
  fieldOf<Readonly<Record<string, string>>>(
    "object",
    "a map of strings or a list of name=value pairs",
    (sent) => {
      const value = unpacked(sent);
      if (value === null) return {};
      if (Array.isArray(value)) return mapOfPairs(value);
      if (typeof value === "string") return value === "" ? {} : mapOfPairs(pairsIn(value));
      return typeof value === "object" ? mapOfMembers(value as JsonObject) : undefined;
    },
  ),
);

/** The CLI sends only strings, so an object may arrive as one: `extensions='{"permit-pty": ""}'`. */
function unpacked(value: JsonValue, begins = /^\s*\{/): JsonValue {
  if (typeof value !== "string" || !begins.test(value)) return value;
  let parsed: JsonValue;
  try {
    parsed = new RawJson(utf8(value)).parse();
  } catch {
    return value;
  }
  requireFewEntries(Object.keys(parsed ?? {}).length);
  return parsed;
}

/** A map or list in one string gets around the limits on JSON. @throws VaultError */
function requireFewEntries(count: number): void {
  if (count > MAX_SEPARATORS)
    throwInvalid(`a parameter sent as one string exceeds the limit of ${MAX_SEPARATORS} entries`);
}

function pairsIn(text: string): readonly string[] {
  const lines = trimmed(text.split(/[\r\n]/));
  // Unless every line is a pair, the text is one pair with a multiline value.
  if (!lines.every((line) => /^[^=\s]+\s*=/.test(line))) return [text];
  requireFewEntries(lines.length);
  return lines;
}

function mapOfPairs(pairs: readonly JsonValue[]): Record<string, string> | undefined {
  const map: Record<string, string> = Object.create(null);
  for (const pair of pairs) {
    const cut = typeof pair === "string" ? pair.indexOf("=") : -1;
    if (typeof pair !== "string" || cut < 0) return undefined;
    map[pair.slice(0, cut).trim()] = pair.slice(cut + 1).trim();
  }
  return map;
}

function mapOfMembers(members: JsonObject): Record<string, string> | undefined {
  const map: Record<string, string> = Object.create(null);
  for (const [name, value] of Object.entries(members)) {
    if (value === undefined || !isText(value)) return undefined;
    map[name] = String(value);
  }
  return map;
}

export const object = collection(
  fieldOf("object", "an object", (sent) => {
    const value = unpacked(sent);
    // PHP encodes an empty map as an empty list.
    if (value === null || (Array.isArray(value) && value.length === 0)) return {};
    return isObject(value) ? value : undefined;
  }),
);

function isObject(value: JsonValue): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof RawJson);
}

/** A list of JSON objects, or a single one. The CLI sends the list as a string. */
export const objects = fieldOf<readonly JsonObject[]>("array", "a list of objects", (sent) => {
  const value = unpacked(sent, /^\s*\[/);
  if (value === null || value === "") return [];
  const items = Array.isArray(value) ? value.map((item) => unpacked(item)) : [unpacked(value)];
  return items.every(isObject) ? items : undefined;
});
