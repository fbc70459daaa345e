// sprig's functions for numbers (https://masterminds.github.io/sprig/math.html). Strings become numbers.
import { SafeError } from "../../function-error.ts";
import { printValue } from "../../print/values.ts";
import { parseInteger } from "../../text/number-text.ts";
import { int64, List, type Value } from "../../values/value.ts";
import { nonZero } from "../arithmetic.ts";
import { define, defineOpen, type Functions } from "../define.ts";
import { calculateDecimal, type DecimalOperation } from "./decimal.ts";
import { floatFrom, integerFrom } from "./text-of-value.ts";

const MAX_NUMBERS = 1_000_000;

const pair = (calculate: (a: bigint, b: bigint) => bigint): Functions[string] =>
  define(["any", "any"], (a, b) => int64(calculate(integerFrom(a), integerFrom(b))));

const best = (isBetter: (a: bigint, b: bigint) => boolean): Functions[string] =>
  defineOpen(["any"], "any", (first, ...others) =>
    int64(
      others
        .map(integerFrom)
        .reduce((chosen, value) => (isBetter(value, chosen) ? value : chosen), integerFrom(first)),
    ),
  );

const decimals = (operation: DecimalOperation): Functions[string] =>
  defineOpen(["any"], "any", (first, ...others) => decimalOf(operation, floatFrom(first), others));

function decimalOf(operation: DecimalOperation, first: number, others: readonly Value[]): number {
  return others.map(floatFrom).reduce((result, value) => {
    const next = calculateDecimal(operation, result, value);
    if (next === undefined) throw new SafeError("decimal division by 0");
    return next;
  }, first);
}

function range(start: bigint, stop: bigint, step: bigint): bigint[] {
  const numbers: bigint[] = [];
  if (step === 0n || step > 0n !== stop > start) return numbers;
  if ((stop - start) / step > BigInt(MAX_NUMBERS)) throw new SafeError(`more than ${MAX_NUMBERS} numbers`);
  for (let number = start; step > 0n ? number < stop : number > stop; number += step) numbers.push(number);
  return numbers;
}

/** Includes the end, like the shell's `seq`. */
function sequence(bounds: readonly bigint[]): string {
  const [first = 1n, second = first, third] = bounds;
  if (bounds.length === 0 || bounds.length > 3) return "";
  const [start, end] = bounds.length === 1 ? [1n, first] : [first, third ?? second];
  const direction = end < start ? -1n : 1n;
  const step = third === undefined ? direction : second;
  if (end < start && step > 0n) return "";
  return range(start, end + direction, step).join(" ");
}

function round(value: Value, places: bigint, [roundOn = 0.5]: readonly number[]): number {
  const power = 10 ** Number(places);
  const digits = power * floatFrom(value);
  const fraction = digits - Math.trunc(digits);
  return (fraction >= roundOn ? Math.ceil(digits) : Math.floor(digits)) / power;
}

const FLOATS: Functions = {
  add1f: define(["any"], (value) => decimalOf("add", floatFrom(value), [1n])),
  addf: defineOpen([], "any", (...values) => decimalOf("add", 0, values)),
  subf: decimals("subtract"),
  mulf: decimals("multiply"),
  divf: decimals("divide"),
  maxf: defineOpen(["any"], "any", (...values) => Math.max(...values.map(floatFrom))),
  minf: defineOpen(["any"], "any", (...values) => Math.min(...values.map(floatFrom))),
  ceil: define(["any"], (value) => Math.ceil(floatFrom(value))),
  floor: define(["any"], (value) => Math.floor(floatFrom(value))),
  round: defineOpen(["any", "int"], "float64", (value, places, ...roundOn) => round(value, places, roundOn)),
};

export const SPRIG_NUMBERS: Functions = {
  ...FLOATS,
  add: defineOpen([], "any", (...values) =>
    int64(values.map(integerFrom).reduce((sum, value) => sum + value, 0n)),
  ),
  add1: define(["any"], (value) => int64(integerFrom(value) + 1n)),
  sub: pair((a, b) => a - b),
  mul: defineOpen(["any"], "any", (...values) =>
    int64(values.map(integerFrom).reduce((product, value) => BigInt.asIntN(64, product * value), 1n)),
  ),
  div: pair((a, b) => a / nonZero(b)),
  mod: pair((a, b) => a % nonZero(b)),
  max: best((a, b) => a > b),
  biggest: best((a, b) => a > b),
  min: best((a, b) => a < b),
  int: define(["any"], integerFrom),
  int64: define(["any"], (value) => int64(integerFrom(value))),
  float64: define(["any"], floatFrom),
  atoi: define(["string"], (text) => {
    const number = parseInteger(text);
    return typeof number === "bigint" ? number : 0n;
  }),
  toDecimal: define(["any"], (value) => {
    const digits = printValue(value, "v", {});
    return int64(/^[+-]?[0-7]+$/.test(digits) ? BigInt(Number.parseInt(digits, 8)) : 0n);
  }),
  until: define(["int"], (count) => new List("int", range(0n, count, count < 0n ? -1n : 1n))),
  untilStep: define(["int", "int", "int"], (start, stop, step) => new List("int", range(start, stop, step))),
  seq: defineOpen([], "int", (...bounds) => sequence(bounds)),
};
