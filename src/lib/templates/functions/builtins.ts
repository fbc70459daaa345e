// The built-in functions of Go's text/template (https://pkg.go.dev/text/template, "Functions").
import { FunctionError, SafeError } from "../function-error.ts";
import { printf } from "../print/printf.ts";
import { printAll, printLine } from "../print/values.ts";
import { ofCode, runeAt } from "../text/byte-text.ts";
import { isPrintable } from "../text/letters.ts";
import { integerOf, isTrue, kindOf, pointedTypeName, textOf, typeName, zeroOf } from "../values/kinds.ts";
import {
  ANY,
  Count,
  Dict,
  Integer,
  JsonNumber,
  type Key,
  List,
  Struct,
  type Value,
} from "../values/value.ts";
import { COMPARISONS } from "./comparison.ts";
import { define, defineOpen, type Functions } from "./define.ts";

const HTML: Readonly<Record<string, string>> = {
  "\0": "\xef\xbf\xbd",
  '"': "&#34;",
  "'": "&#39;",
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
};
const SCRIPT_ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", "'": "\\'", '"': '\\"' };

function textOfAll(values: readonly Value[]): string {
  return printAll(values.map((value) => (value === undefined || value === null ? "<no value>" : value)));
}

function escapeScript(text: string): string {
  return text.replace(/[^ !#-%(-;?-[\]-~]+/g, (signs) => {
    let escaped = "";
    for (let at = 0; at < signs.length;) {
      const { code, bytes } = runeAt(signs, at);
      const isKept = code >= 0x80 && isPrintable(code);
      const escaping =
        SCRIPT_ESCAPES[signs.charAt(at)] ?? `\\u${code.toString(16).toUpperCase().padStart(4, "0")}`;
      escaped += isKept ? ofCode(code) : escaping;
      at += bytes;
    }
    return escaped;
  });
}

function escapeQuery(text: string): string {
  return text.replace(/[^\w.~-]/g, (byte) =>
    byte === " " ? "+" : `%${byte.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`,
  );
}

function lengthOf(value: Value): bigint {
  const text = textOf(value);
  if (text !== undefined) return BigInt(text.length);
  if (value instanceof List) return BigInt(value.items.length);
  if (value instanceof Dict) return BigInt(value.entries.size);
  if (value instanceof Count) return 0n;
  if (kindOf(value) === "invalid" || (value instanceof Struct && value.isNil))
    throw new SafeError("len of nil pointer");
  throw new SafeError(`len of type ${pointedTypeName(value)}`);
}

function positionOf(index: Value, length: number): number {
  const position = integerOf(index);
  if (position === undefined) {
    const isNothing = index === undefined || index === null;
    throw new SafeError(`cannot index slice/array with ${isNothing ? "nil" : `type ${typeName(index)}`}`);
  }
  if (position < 0n || position > BigInt(length))
    throw new FunctionError(`index out of range: ${position}`, "index out of range");
  return Number(position);
}

function itemAt(container: Value, index: Value): Value {
  if (container === undefined || container === null) throw new SafeError("index of nil pointer");
  if (container instanceof Dict) return entryOf(container, index);
  const sequence = container instanceof List ? container.items : textOf(container);
  if (sequence === undefined) throw new SafeError(`can't index item of type ${pointedTypeName(container)}`);
  const position = positionOf(index, sequence.length);
  if (position === sequence.length) {
    throw new SafeError(`reflect: ${typeof sequence === "string" ? "string" : "slice"} index out of range`);
  }
  return typeof sequence === "string"
    ? new Integer("uint8", BigInt(sequence.charCodeAt(position)))
    : (sequence[position] ?? null);
}

function entryOf(dict: Dict, index: Value): Value {
  const isFitting = dict.keyType === ANY || typeName(index) === dict.keyType;
  if (!isFitting) {
    const isNothing = index === undefined || index === null;
    const given = isNothing
      ? "value is nil; should be of type"
      : `value has type ${typeName(index)}; should be`;
    throw new SafeError(`${given} ${dict.keyType}`);
  }
  const key = (index ?? null) as Key;
  return dict.entries.has(key) ? (dict.entries.get(key) ?? null) : zeroOf(dict.valueType);
}

function sliceOf(value: Value, ...indexes: Value[]): Value {
  if (value === undefined || value === null) throw new SafeError("slice of untyped nil");
  if (indexes.length > 3) throw new SafeError(`too many slice indexes: ${indexes.length}`);
  const text = textOf(value);
  if (text !== undefined && indexes.length === 3) throw new SafeError("cannot 3-index slice a string");
  const sequence = value instanceof List ? value.items : text;
  if (sequence === undefined) throw new SafeError(`can't slice item of type ${pointedTypeName(value)}`);
  const [start = 0, end = sequence.length, most = end] = indexes.map((index) =>
    positionOf(index, sequence.length),
  );
  if (start > end) throw new FunctionError(`invalid slice index: ${start} > ${end}`, "invalid slice index");
  if (end > most) throw new FunctionError(`invalid slice index: ${end} > ${most}`, "invalid slice index");
  const part = sequence.slice(start, end);
  if (value instanceof List) return new List(value.itemType, part as Value[]);
  return value instanceof JsonNumber ? new JsonNumber(part as string) : (part as string);
}

export const BUILTINS: Functions = {
  ...COMPARISONS,
  // The evaluator short-circuits these two.
  and: defineOpen(["value"], "value", (...values) => values.find((value) => !isTrue(value)) ?? values.at(-1)),
  or: defineOpen(["value"], "value", (...values) => values.find(isTrue) ?? values.at(-1)),
  not: define(["value"], (value) => !isTrue(value)),
  len: define(["value"], lengthOf),
  index: defineOpen(["value"], "value", (container, ...indexes) => {
    if (container === undefined || container === null) throw new SafeError("index of untyped nil");
    return indexes.reduce(itemAt, container);
  }),
  slice: defineOpen(["value"], "value", sliceOf),
  call: defineOpen(["value"], "value", (called) => {
    const isNothing = called === undefined || called === null;
    throw new SafeError(isNothing ? "call of nil" : `non-function of type ${typeName(called)}`);
  }),
  print: defineOpen([], "any", (...values) => printAll(values)),
  printf: defineOpen(["string"], "any", (format, ...values) => printf(format, values)),
  println: defineOpen([], "any", (...values) => printLine(values)),
  html: defineOpen([], "any", (...values) =>
    textOfAll(values).replace(/["'&<>\0]/g, (sign) => HTML[sign] ?? sign),
  ),
  js: defineOpen([], "any", (...values) => escapeScript(textOfAll(values))),
  urlquery: defineOpen([], "any", (...values) => escapeQuery(textOfAll(values))),
};
