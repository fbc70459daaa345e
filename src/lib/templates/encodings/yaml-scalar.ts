// Resolves plain scalars of YAML 1.1 (https://yaml.org/type/) as go-yaml v2 does. The reader needs the value,
// the writer needs to know which strings require quotes.
import { parseFloat64, parseInteger } from "../text/number-text.ts";
import { Integer, type Value } from "../values/value.ts";

export interface Scalar {
  type: "str" | "bool" | "int" | "float" | "null" | "timestamp";
  value: Value;
}

const inCases = (word: string): string[] => [
  word,
  word.charAt(0).toUpperCase() + word.slice(1),
  word.toUpperCase(),
];
const named = (words: readonly string[], scalar: Scalar): [string, Scalar][] =>
  words.flatMap(inCases).map((word) => [word, scalar]);

const WORDS: ReadonlyMap<string, Scalar> = new Map([
  ...named(["y", "yes", "true", "on"], { type: "bool", value: true }),
  ...named(["n", "no", "false", "off"], { type: "bool", value: false }),
  ...named(["", "~", "null"], { type: "null", value: null }),
  ...[".nan", ".NaN", ".NAN"].map((word): [string, Scalar] => [word, { type: "float", value: Number.NaN }]),
  ...[".inf", ".Inf", ".INF"].flatMap((word): [string, Scalar][] => [
    [word, { type: "float", value: Infinity }],
    [`+${word}`, { type: "float", value: Infinity }],
    [`-${word}`, { type: "float", value: -Infinity }],
  ]),
]);
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$/;
const TIMESTAMP =
  /^(\d{4})-(\d{1,2})-(\d{1,2})(?:([Tt ])(\d{1,2}):(\d{1,2}):(\d{1,2})(?:[.,]\d+)?(Z|[+-]\d\d:\d\d)?)?$/;
const BASE_60 = /^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/;

export function resolveScalar(word: string): Scalar {
  return WORDS.get(word) ?? resolveNumber(word) ?? { type: "str", value: word };
}

/** Other YAML 1.1 parsers read such strings as base 60 numbers. */
export const isBase60 = (word: string): boolean => BASE_60.test(word);

function resolveNumber(word: string): Scalar | undefined {
  if (word.startsWith(".")) return floatOf(word);
  if (!/^[-+\d]/.test(word)) return undefined;
  if (isTimestamp(word)) return { type: "timestamp", value: word };
  const plain = word.replaceAll("_", "");
  const integer = parseInteger(plain, { isLiteral: true });
  if (typeof integer === "bigint") return { type: "int", value: integer };
  const unsigned = parseInteger(plain, { isLiteral: true, isUnsigned: true });
  if (typeof unsigned === "bigint") return { type: "int", value: new Integer("uint64", unsigned) };
  return FLOAT.test(plain) ? floatOf(plain) : undefined;
}

function floatOf(word: string): Scalar | undefined {
  const value = parseFloat64(word);
  return typeof value === "number" ? { type: "float", value } : undefined;
}

function isTimestamp(word: string): boolean {
  const [, year, month, day, separator, hour, minute, second, zone] = TIMESTAMP.exec(word) ?? [];
  if (year === undefined) return false;
  if (separator !== undefined && (separator === " ") !== (zone === undefined)) return false;
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day));
  const isDate = date.getUTCMonth() === Number(month) - 1 && date.getUTCDate() === Number(day);
  return isDate && Number(hour ?? 0) < 24 && Number(minute ?? 0) < 60 && Number(second ?? 0) < 60;
}
