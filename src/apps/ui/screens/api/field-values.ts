// Converts between form input and API values.
import { isObject, type JsonObject, parseJson, textOf } from "../../api/json.ts";
import type { ApiField } from "./open-api.ts";

/** Input by field name; a list has one item per line. */
export type Typed = Readonly<Record<string, string>>;

const UNITS = [
  ["d", 86_400],
  ["h", 3600],
  ["m", 60],
] as const;

/** Converts 5400 to "90m". */
export function durationText(seconds: number): string {
  if (seconds === 0) return "";
  // A special value, such as -1 for "disabled".
  if (seconds < 0) return String(seconds);
  const [unit, size] = UNITS.find(([, one]) => seconds % one === 0) ?? ["s", 1];
  return `${seconds / size}${unit}`;
}

/** Multiline values that are sent unchanged, since the server splits them. */
export const STATEMENTS = /_statements$/;

function typedValue({ name, type, isDuration }: ApiField, value: unknown): string {
  if (value === undefined || value === null) return "";
  if (isDuration && typeof value === "number") return durationText(value);
  if (type === "array" && Array.isArray(value)) {
    const isOpen = STATEMENTS.test(name) && value.length > 1;
    return value.map((one) => (isOpen ? textOf(one).replace(/;?\s*$/, ";") : textOf(one))).join("\n");
  }
  if (isObject(value)) return Object.keys(value).length === 0 ? "" : JSON.stringify(value, null, 2);
  return textOf(value);
}

/** Initial input: the stored values, or the defaults. */
export function typedOf(fields: readonly ApiField[], stored: JsonObject | undefined): Typed {
  const known = fields.map((field) => {
    const value = stored ? stored[field.name] : field.byDefault;
    return [field.name, typedValue(field, value)];
  });
  return Object.fromEntries(known);
}

interface Sent {
  readonly fields: readonly ApiField[];
  readonly typed: Typed;
  /** The values when the form was opened. */
  readonly before: Typed;
  /** The stored object. A write may replace all of it, so unchanged fields must be sent, too. */
  readonly stored?: JsonObject | undefined;
}

/** Thrown if the text of a field is not valid JSON. */
export class NotJsonError extends Error {
  readonly field: string;

  constructor(field: string) {
    super(`${field} is no valid JSON`);
    this.name = "NotJsonError";
    this.field = field;
  }
}

/** @throws NotJsonError */
export function bodyOf({ fields, typed, before, stored }: Sent): JsonObject {
  const given = fields.flatMap((field): [string, unknown][] => {
    const [value = "", first = ""] = [typed[field.name], before[field.name]];
    const isSent =
      value !== first || (stored !== undefined && (value !== "" || overridesDefault(field, stored)));
    return isSent ? [[field.name, sentValue(field, value)]] : [];
  });
  return Object.fromEntries(given);
}

/** Whether omitting an empty field would reset its stored value to the default. */
function overridesDefault(field: ApiField, stored: JsonObject): boolean {
  return stored[field.name] !== undefined && typedValue(field, field.byDefault) !== "";
}

/** Write-only secrets that saving would delete. The server reports each as `NAME_set`. */
export function droppedSecrets({ fields, typed, stored }: Omit<Sent, "before">): readonly ApiField[] {
  return fields.filter(({ name }) => stored?.[`${name}_set`] === true && !typed[name]);
}

function sentValue({ name, type, isDuration }: ApiField, value: string): unknown {
  if (type === "boolean") return value === "true";
  if (type === "array") return STATEMENTS.test(name) && value.trim() !== "" ? [value.trim()] : linesOf(value);
  if (value === "" && (isDuration || type === "integer")) return 0;
  if (value === "" && type === "object") return {};
  if (type !== "object" && (type !== "" || !/^[[{]/.test(value))) return value;
  const pairs = linesOf(value).map((line) => /^\s*([^\s={][^={]*?)\s*=(.*)$/.exec(line));
  if (type === "object" && pairs.every((pair) => pair !== null)) {
    return Object.fromEntries(pairs.map(([, name = "", text = ""]) => [name, text.trim()]));
  }
  try {
    return parseJson(value);
  } catch {
    throw new NotJsonError(name);
  }
}

const ITEM = /-----BEGIN[\s\S]*?-----END[^\n]*|[^\n]+/g;

/** One item per line. A PEM block is a single item with all its lines. */
export function linesOf(value: string): readonly string[] {
  return (value.match(ITEM) ?? []).filter((line) => line.trim() !== "");
}

/** Finds the field that an error message of the server refers to. */
export function fieldNamedBy(message: string, fields: readonly ApiField[]): ApiField | undefined {
  const found = fields.flatMap((field) => {
    const at = message.search(new RegExp(`(?<![\\w])${field.name}(?![\\w])`));
    return at < 0 ? [] : [{ field, at }];
  });
  return found.sort((a, b) => a.at - b.at)[0]?.field;
}

/** Responses for database connections have some settings in a nested object, one by another name. */
export function storedIn(data: JsonObject): JsonObject {
  const { connection_details: details, root_credentials_rotate_statements: statements, ...rest } = data;
  if (!isObject(details)) return data;
  return { ...rest, ...details, root_rotation_statements: statements };
}
