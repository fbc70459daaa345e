// Finds a value within a secret by the `property` paths of External Secrets: the part of GJSON's syntax
// without modifiers and multipaths (https://github.com/tidwall/gjson/blob/master/SYNTAX.md).
import { isJsonObject, type Json, type JsonObject, numberOf } from "#lib/client/json-text.ts";
import { matchesPattern } from "../pattern.ts";

/** Longer paths match only literal field names, so that one namespace cannot stall the others. */
const MAX_PATH = 500;
/** A name or query, the following separator, and the rest. */
const STEP = /^(#\((?:[^"]|"(?:[^"\\]|\\.)*")*?\)#?|(?:[^.|\\]|\\.)*)(?:([.|])(.*))?$/s;
const CONDITION =
  /^((?:#\((?:[^")]|"(?:[^"\\]|\\.)*")*\)|(?!#\()[^\\=!<>%"]|\\.)*)(==?|!=|<=?|>=?|!?%)(.*)$/s;

/**
 * @param path dot-separated names, which may contain `*` and `?`, and list indexes; `\.` is a literal dot.
 * `#` is a list's length, `#.name` that field of every item, `#(name=="x")` the first match, and a trailing
 * `#` all matches. A field with the literal name takes precedence
 */
export function fieldAt(fields: JsonObject, path: string): Json | undefined {
  if (Object.hasOwn(fields, path)) return fields[path];
  return path.length > MAX_PATH ? undefined : valueAt(fields, path);
}

function valueAt(value: Json | undefined, path: string): Json | undefined {
  const [, step = "", separator, rest = ""] = STEP.exec(path) ?? [];
  const inside = (found: Json | undefined) =>
    separator === undefined || found === undefined ? found : valueAt(found, rest);
  if (!Array.isArray(value)) return inside(isJsonObject(value) ? memberOf(value, step) : undefined);
  if (!step.startsWith("#")) return inside(/^\d+$/.test(step) ? value[Number(step)] : undefined);
  const query = /^#\((.*)\)(#?)$/s.exec(step);
  if (query?.[2] === "") return inside(value.find((item) => satisfies(item, query[1] ?? "")));
  const items = query ? value.filter((item) => satisfies(item, query[1] ?? "")) : value;
  // After a dot the path applies to each item, after `|` to the list.
  if (separator === ".") return items.map(inside).filter((found) => found !== undefined);
  return query || separator ? inside(items) : items.length;
}

function memberOf(value: JsonObject, step: string): Json | undefined {
  const name = step.replace(/\\(.)/gs, "$1");
  if (Object.hasOwn(value, name)) return value[name];
  if (!/(?<!\\)[*?]/.test(step)) return undefined;
  const found = Object.keys(value).find((one) => isLike(one, step));
  return found === undefined ? undefined : value[found];
}

/** `*` is any text, `?` one character. */
function isLike(text: string, pattern: string): boolean {
  const parts = pattern.match(/\\.|[^\\]/gs) ?? [];
  const wild: Readonly<Record<string, string>> = { "*": ".*", "?": "." };
  const expression = parts.map((one) => wild[one] ?? one.slice(-1).replace(/[^\p{L}\p{N}\s]/u, "\\$&"));
  return matchesPattern(`(?s)^${expression.join("")}$`, text);
}

/** @param condition of a query: `name=="x"`, `=="x"` for the item itself, or just `name`, which must exist */
function satisfies(item: Json, condition: string): boolean {
  const [, path = condition, operator, given = ""] = CONDITION.exec(condition) ?? [];
  const value = path.trim() === "" ? item : valueAt(item, path.trim());
  if (value === undefined || operator === undefined) return value !== undefined;
  const wanted = given.trim().replace(/^"(.*)"$/s, (_whole, text: string) => text.replace(/\\(.)/gs, "$1"));
  if (operator.endsWith("%"))
    return typeof value === "string" && isLike(value, wanted) === (operator === "%");
  const number = numberOf(value);
  if (number !== undefined) return compares(number, operator, Number(wanted));
  return compares(typeof value === "string" ? value : JSON.stringify(value), operator, wanted);
}

function compares<T extends string | number>(a: T, operator: string, b: T): boolean {
  const isEqual = a === b;
  if (operator === "!=") return !isEqual;
  if (operator.endsWith("=") && isEqual) return true;
  return operator.startsWith("<") ? a < b : operator.startsWith(">") && a > b;
}
