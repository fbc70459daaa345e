// The type name, kind and truth value of a value, as in Go's reflection.
import { Count, Dict, Integer, JsonNumber, List, Struct, type Value } from "./value.ts";

export type Kind =
  "invalid" | "bool" | "int" | "uint" | "float" | "string" | "slice" | "map" | "struct" | "ptr" | "chan";

export function kindOf(value: Value): Kind {
  if (value === undefined || value === null) return "invalid";
  if (typeof value === "object") return kindOfObject(value);
  return PRIMITIVES[typeof value as keyof typeof PRIMITIVES];
}

const PRIMITIVES = { string: "string", boolean: "bool", number: "float", bigint: "int" } as const;

function kindOfObject(value: Integer | JsonNumber | List | Dict | Struct | Count): Kind {
  if (value instanceof Integer) return value.isUnsigned ? "uint" : "int";
  if (value instanceof JsonNumber) return "string";
  if (value instanceof List) return "slice";
  if (value instanceof Dict) return "map";
  if (value instanceof Count) return "chan";
  return value.isPointer ? "ptr" : "struct";
}

/** As Go's `%T` prints it. */
export function typeName(value: Value): string {
  if (value === undefined || value === null) return "<nil>";
  if (typeof value === "object") return typeNameOfObject(value);
  return { string: "string", boolean: "bool", number: "float64", bigint: "int" }[
    typeof value as "string" | "boolean" | "number" | "bigint"
  ];
}

/** The type name without the pointer. */
export const pointedTypeName = (value: Value): string => typeName(value).replace(/^\*/, "");

function typeNameOfObject(value: Integer | JsonNumber | List | Dict | Struct | Count): string {
  if (value instanceof Integer) return value.type;
  if (value instanceof JsonNumber) return "json.Number";
  if (value instanceof List) return `[]${value.itemType}`;
  if (value instanceof Dict) return `map[${value.keyType}]${value.valueType}`;
  if (value instanceof Count) return "<-chan int64";
  return (value.isPointer ? "*" : "") + value.typeName;
}

/** The text of a value that is a string in Go, including JSON numbers. */
export function textOf(value: Value): string | undefined {
  if (value instanceof JsonNumber) return value.text;
  return typeof value === "string" ? value : undefined;
}

/** The number of a value that is an integer in Go. */
export function integerOf(value: Value): bigint | undefined {
  if (value instanceof Integer) return value.value;
  return typeof value === "bigint" ? value : undefined;
}

/** The condition of `if`: false for zero, empty and nil values. */
export function isTrue(value: Value): boolean {
  if (typeof value !== "object" || value === null) return Boolean(value) || Number.isNaN(value);
  if (value instanceof Integer) return value.value !== 0n;
  if (value instanceof JsonNumber) return value.text !== "";
  if (value instanceof List) return value.items.length > 0;
  if (value instanceof Dict) return value.entries.size > 0;
  return !(value instanceof Struct && value.isNil);
}

/** The value of a missing map key. */
export function zeroOf(type: string): Value {
  if (type === "string") return "";
  if (type === "int") return 0n;
  if (type.startsWith("[]")) return new List(type.slice(2), [], true);
  return null;
}
