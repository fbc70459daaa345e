import { parseBoolean } from "#lib/base/boolean-text.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { type JsonValue, RawJson } from "#lib/base/json/raw-json.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Parameter } from "../request.ts";
import type { Field } from "./field.ts";

/** The JSON value of a parameter; query parameters are strings. */
export function jsonOf(parameter: Parameter): JsonValue {
  return parameter instanceof RawJson ? parameter.parse() : parameter;
}

/** Defines a field type by a function that parses its JSON value. */
export function fieldOf<T>(
  type: Field<T>["type"],
  expected: string,
  read: (value: JsonValue) => T | undefined,
): (description: string) => Field<T> {
  return (description) => ({ type, description, expected, parse: (parameter) => read(jsonOf(parameter)) });
}

/** Numbers and booleans are converted. */
export const text = fieldOf("string", "a string", (value) => {
  if (typeof value === "string") return value;
  if (typeof value === "number" || typeof value === "boolean") return String(value);
  return value === null ? "" : undefined;
});

/** A comma-separated string that is stored unsplit. */
export function commaText(description: string): Field<string> {
  return { ...text(description), hasCommas: true };
}

/** A string that never appears in messages. */
export function secretText(description: string): Field<string> {
  return { ...text(description), sensitive: true };
}

export const integer = fieldOf("integer", "an integer", (value) => {
  if (typeof value === "boolean") return value ? 1 : 0;
  if (value === null || value === "") return 0;
  if (typeof value === "string" && !/^[+-]?\d{1,16}$/.test(value)) return undefined;
  const whole = Number(value);
  return Number.isSafeInteger(whole) && typeof value !== "object" ? whole : undefined;
});

/** A decimal number, or a numeric string. */
export const number = fieldOf("number", "a number", (value) => {
  if (value === null || value === "") return 0;
  if (typeof value === "string" && !/^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(value)) return undefined;
  const parsed = Number(value);
  const isNumber = typeof value !== "object" && typeof value !== "boolean" && Number.isFinite(parsed);
  return isNumber ? parsed : undefined;
});

/** Accepts what Go's strconv.ParseBool accepts, numbers and null. */
export const boolean = fieldOf("boolean", "a boolean", booleanOf);

/** A boolean that is true if omitted. Without this, a form would show it as off. */
export function defaultTrue(description: string): Field<boolean> {
  return { ...boolean(description), byDefault: true };
}

export function booleanOf(value: JsonValue): boolean | undefined {
  if (typeof value === "boolean") return value;
  if (typeof value === "number") return value !== 0;
  if (value === null || value === "") return false;
  return typeof value === "string" ? parseBoolean(value) : undefined;
}

/** Seconds, from an integer, a numeric string, a Go duration or whole days. */
export const seconds = fieldOf("duration", 'a duration in seconds or like "1h30m"', (value) => {
  if (value === null) return 0;
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const parsed = parseDurationSeconds(value);
  return typeof parsed === "number" ? parsed : undefined;
});

/** A Vault parameter that Coffer ignores. @param what starts its description */
export function ignored(what: string): Field<undefined> {
  return {
    type: "any",
    description: `${what}; has no effect.`,
    expected: "a value",
    parse: () => undefined,
    isIgnored: true,
  };
}

/**
 * A parameter of Vault or OpenBao that Coffer lacks, and whose loss could widen access or change a result.
 * @param reason says what to do instead @param inEffect the value that Coffer's behavior amounts to
 */
export function unsupported(reason: string, inEffect: boolean | string = ""): Field<true> {
  const isFlag = typeof inEffect === "boolean";
  return {
    type: "any",
    description: `Not supported${inEffect === "" ? "" : `, except for ${inEffect}`}: ${reason}.`,
    expected: `${inEffect === "" ? "no value" : inEffect}, because ${reason}`,
    parse(parameter) {
      const value = jsonOf(parameter);
      // Some clients send every parameter that they know.
      const isUnset = value === null || value === "" || (Array.isArray(value) && value.length === 0);
      return isUnset || (isFlag ? booleanOf(value) : value) === inEffect ? true : undefined;
    },
    isIgnored: true,
    unsupportedReason: reason,
  };
}

/** Any JSON, kept as the bytes of the request. */
export function json(description: string): Field<RawJson> {
  return {
    type: "any",
    description,
    expected: "JSON",
    parse: (parameter) => (parameter instanceof RawJson ? parameter : undefined),
  };
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/**
 * Secret text, copied from the request's bytes into a Secret without becoming a string. Each run of a handler
 * gets a new copy, so it may wipe it.
 */
export function secret(description: string): Field<Secret> {
  const asText = text(description);
  return {
    ...asText,
    sensitive: true,
    parse(parameter) {
      const bytes = parameter instanceof RawJson ? plainContent(parameter.bytes) : undefined;
      if (bytes) return new Secret(bytes);
      const value = asText.parse(parameter);
      return value === undefined ? undefined : Secret.ofText(value);
    },
  };
}

/** A copy of the text between the quotes; `undefined` when it contains escapes. */
function plainContent(json: Uint8Array): Uint8Array | undefined {
  const isPlain = json.length >= 2 && json[0] === QUOTE && !json.includes(BACKSLASH);
  return isPlain ? new Uint8Array(json.subarray(1, -1)) : undefined;
}
