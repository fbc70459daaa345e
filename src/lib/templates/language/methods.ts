// The methods that a template can call on a value, such as `.Data.port.Int64`.
import { SafeError } from "../function-error.ts";
import { type NumberFault, parseFloat64, parseInteger } from "../text/number-text.ts";
import {
  int64,
  JsonNumber,
  NamedInteger,
  Struct,
  type TemplateFunction,
  type Value,
} from "../values/value.ts";

const NUMBER_METHODS = new Map<string, (text: string) => Value>([
  ["String", (text) => text],
  ["Int64", (text) => int64(parsed("Int", parseInteger(text)))],
  ["Float64", (text) => parsed("Float", parseFloat64(text))],
]);

export function methodOf(value: Value, name: string): TemplateFunction | undefined {
  if (value instanceof Struct) return value.methods.get(name);
  if (value instanceof NamedInteger && name === "String") return { parameters: [], call: () => value.name };
  if (!(value instanceof JsonNumber)) return undefined;
  const convert = NUMBER_METHODS.get(name);
  return convert && { parameters: [], call: () => convert(value.text) };
}

/** Never quotes the number, because the error of a call without arguments is always shown in full. */
function parsed<T extends bigint | number>(type: string, value: T | NumberFault): T {
  if (typeof value !== "string") return value;
  throw new SafeError(`strconv.Parse${type}: parsing "[redacted]": ${value}`);
}
