// Formats any value by any verb of `printf`, with Go's error text if they do not match.
import { integerOf, typeName } from "../values/kinds.ts";
import { sortedEntries } from "../values/order.ts";
import {
  ANY,
  Count,
  Dict,
  Integer,
  JsonNumber,
  List,
  NamedInteger,
  Struct,
  type Value,
} from "../values/value.ts";
import { type Flags, PLAIN, pad } from "./flags.ts";
import { printFloat, printInteger } from "./numbers.ts";
import { printText } from "./texts.ts";

const NOTHING = "<nil>";
/** Go prints memory addresses. JavaScript has none, so this is a fixed one. */
const ADDRESS = "0xc000010000";

export function printValue(value: Value, verb: string, flags: Flags): string {
  if (value === undefined || value === null)
    return verb === "v" || verb === "T" ? pad(NOTHING, flags) : `%!${verb}(${NOTHING})`;
  if (verb === "T") return printText(typeName(value), "s", flags) ?? "";
  // %w is for errors, which do not exist in templates.
  if (verb === "w") return rejection(value, verb, flags);
  if (verb === "p") return isReference(value) ? ADDRESS : rejection(value, verb, flags);
  if (value instanceof Struct && value.isPointer && !value.isNil && value.text === undefined) {
    return `&${printFields(value, verb, flags)}`;
  }
  return printPart(value, verb, flags);
}

const isReference = (value: Value): boolean =>
  value instanceof List ||
  value instanceof Dict ||
  value instanceof Count ||
  (value instanceof Struct && value.isPointer);

function rejection(value: Value, verb: string, flags: Flags): string {
  return `%!${verb}(${typeName(value)}=${printValue(value, "v", flags)})`;
}

/** A nested value, or a top-level value without special rules. */
function printPart(value: Value, verb: string, flags: Flags): string {
  if (value === undefined || value === null) return flags.sharpV ? `${ANY}(nil)` : NOTHING;
  if (value instanceof List) return printList(value, verb, flags);
  if (value instanceof Dict) return printDict(value, verb, flags);
  if (value instanceof Struct) return printStruct(value, verb, flags);
  if (value instanceof Count) return ADDRESS;
  return printScalar(value, verb, flags) ?? rejection(value, verb, flags);
}

function printScalar(
  value: string | boolean | number | bigint | Integer | JsonNumber,
  verb: string,
  flags: Flags,
): string | undefined {
  if (typeof value === "string") return printText(value, verb, flags);
  if (value instanceof JsonNumber) return printText(value.text, verb, flags);
  if (typeof value === "number") return printFloat(value, verb, flags);
  if (typeof value === "boolean") return verb === "v" || verb === "t" ? pad(String(value), flags) : undefined;
  const name =
    value instanceof NamedInteger && !flags.sharpV ? printText(value.name, verb, flags) : undefined;
  if (name !== undefined) return name;
  return printInteger(integerOf(value) ?? 0n, verb, flags, value instanceof Integer && value.isUnsigned);
}

function printList(list: List, verb: string, flags: Flags): string {
  if (list.itemType === "uint8" && ["s", "q", "x", "X"].includes(verb)) {
    return (
      printText(String.fromCharCode(...list.items.map((byte) => Number(integerOf(byte)))), verb, flags) ?? ""
    );
  }
  if (flags.sharpV && list.isNil) return `${typeName(list)}(nil)`;
  const items = list.items.map((item) => printPart(item, verb, flags));
  return flags.sharpV ? `${typeName(list)}{${items.join(", ")}}` : `[${items.join(" ")}]`;
}

function printDict(dict: Dict, verb: string, flags: Flags): string {
  if (flags.sharpV && dict.isNil) return `${typeName(dict)}(nil)`;
  const pairs = sortedEntries(dict).map(
    ([key, item]) => `${printPart(key, verb, flags)}:${printPart(item, verb, flags)}`,
  );
  return flags.sharpV ? `${typeName(dict)}{${pairs.join(", ")}}` : `map[${pairs.join(" ")}]`;
}

function printStruct(struct: Struct, verb: string, flags: Flags): string {
  if (struct.isNil) return pad(NOTHING, flags);
  if (struct.text !== undefined && !flags.sharpV)
    return printText(struct.text, verb, flags) ?? rejection(struct.text, verb, flags);
  return struct.isPointer ? ADDRESS : printFields(struct, verb, flags);
}

function printFields(struct: Struct, verb: string, flags: Flags): string {
  const isNamed = flags.plusV || flags.sharpV;
  const fields = [...struct.fields].map(
    ([name, field]) => (isNamed ? `${name}:` : "") + printPart(field, verb, flags),
  );
  return `${flags.sharpV ? struct.typeName : ""}{${fields.join(flags.sharpV ? ", " : " ")}}`;
}

/** Like `fmt.Sprint`: adds a space between two values if neither is a string. */
export function printAll(values: readonly Value[]): string {
  let text = "";
  let wasText = true;
  for (const value of values) {
    const isText = typeof value === "string" || value instanceof JsonNumber;
    if (!isText && !wasText) text += " ";
    text += printValue(value, "v", PLAIN);
    wasText = isText;
  }
  return text;
}

export function printLine(values: readonly Value[]): string {
  return `${values.map((value) => printValue(value, "v", PLAIN)).join(" ")}\n`;
}
