// Replaces the library's functions that differ from OpenBao's. Most of them accept invalid input, so a
// program would allow what it denies on OpenBao.
import {
  type CelFunc,
  type CelMap,
  CelScalar,
  celEnv,
  celFunc,
  celMap,
  celMethod,
  isCelError,
  listType,
  objectType,
} from "@bufbuild/cel";
import { strings } from "@bufbuild/cel/ext";
import { type Duration, DurationSchema, TimestampSchema } from "@bufbuild/protobuf/wkt";
import { parseRfc3339 } from "#lib/base/rfc3339.ts";

const { DOUBLE, DYN, INT, STRING, UINT } = CelScalar;
const TIMESTAMP = objectType(TimestampSchema);
const DURATION = objectType(DurationSchema);
const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i;
const library = celEnv({ funcs: strings }).funcs;

// The library treats a key whose value is null as absent, and has no hook for `has()`.
Object.getPrototypeOf(celMap(new Map())).has = function has(this: CelMap, key: string): boolean {
  return this.get(key) !== undefined;
};

function callLibrary(name: string, target: string | undefined, args: (string | bigint)[]): never {
  const result = library.find(name)?.call(0, target, args);
  if (isCelError(result)) throw new Error(result.message);
  return result as never;
}

function conversion(name: string, type: CelFunc["result"], isValid: (text: string) => boolean): CelFunc {
  return celFunc(name, [STRING], type, (text) => {
    if (!isValid(text)) throw new Error(`the string is not a valid ${name}`);
    return callLibrary(name, undefined, [text]);
  });
}

/** The last part holds the remainder. A negative limit means no limit. */
function split(this: string, separator: string, limit = -1n): string[] {
  const parts = separator === "" ? [...this] : this.split(separator);
  if (limit < 0n || limit >= parts.length) return parts;
  const last = Number(limit) - 1;
  return last < 0 ? [] : [...parts.slice(0, last), parts.slice(last).join(separator)];
}

/** A negative limit means no limit. */
function replace(this: string, part: string, replacement: string, limit: bigint): string {
  return callLibrary("replace", this, limit < 0n ? [part, replacement] : [part, replacement, limit]);
}

function nanosecondsOf({ seconds, nanos }: Duration): bigint {
  return seconds * 1_000_000_000n + BigInt(nanos);
}

/** Arithmetic between an int and a double, which fails in standard CEL. */
export const MIXED_ARITHMETIC = Object.entries<(a: number, b: number) => number>({
  "_+_": (a, b) => a + b,
  "_-_": (a, b) => a - b,
  "_*_": (a, b) => a * b,
  "_/_": (a, b) => a / b,
}).flatMap(([operator, apply]) => [
  celFunc(operator, [INT, DOUBLE], DOUBLE, (a, b) => apply(Number(a), b)),
  celFunc(operator, [DOUBLE, INT], DOUBLE, (a, b) => apply(a, Number(b))),
]);

export const STANDARD_FUNCTIONS: readonly CelFunc[] = [
  ...strings,
  conversion("int", INT, (text) => /^[+-]?\d+$/.test(text)),
  conversion("uint", UINT, (text) => /^\d+$/.test(text)),
  conversion("double", DOUBLE, (text) => DECIMAL.test(text) && Number.isFinite(Number(text))),
  conversion("duration", DURATION, (text) => !/^[+-]?$/.test(text)),
  conversion("timestamp", TIMESTAMP, (text) => parseRfc3339(text) !== undefined),
  // The library expects milliseconds.
  celFunc("timestamp", [INT], TIMESTAMP, (seconds) => callLibrary("timestamp", undefined, [seconds * 1000n])),
  // The library returns seconds, and only the fraction of a second.
  celFunc("int", [DURATION], INT, ({ message }) =>
    callLibrary("int", undefined, [`${nanosecondsOf(message)}`]),
  ),
  celMethod("getMilliseconds", DURATION, [], INT, function () {
    return nanosecondsOf(this.message) / 1_000_000n;
  }),
  celMethod("split", STRING, [STRING], listType(DYN), split),
  celMethod("split", STRING, [STRING, INT], listType(DYN), split),
  celMethod("replace", STRING, [STRING, STRING, INT], STRING, replace),
];
