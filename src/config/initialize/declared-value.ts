// The values of a declared request: literals, and `{ eval_source = … }` objects that are evaluated later.
import type { HclItem, HclObject, HclValue } from "#lib/base/hcl/ast.ts";
import { toTexts, unfit } from "#lib/base/hcl/convert-hcl.ts";
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { quotedName } from "#lib/base/json/quoted.ts";

/** OpenBao names the types as Go does. */
const TYPES = {
  string: "string",
  int: "int",
  float64: "float64",
  bool: "bool",
  "[]string": "[]string",
  map: "map",
  "map[string]any": "map",
  "map[string]interface{}": "map",
  any: "any",
  "interface{}": "any",
} as const;

export type ValueType = (typeof TYPES)[keyof typeof TYPES];

export type ValueSource =
  | { readonly kind: "env"; readonly name: string; readonly isRequired: boolean }
  | { readonly kind: "file"; readonly path: string }
  /** `of` is the name of an earlier request: `<initialize block>.<request block>`. */
  | { readonly kind: "request" | "response"; readonly of: string; readonly selector: readonly string[] };

export type DeclaredValue =
  | { readonly kind: "literal"; readonly value: string | number | boolean | null }
  | { readonly kind: "list"; readonly values: readonly DeclaredValue[] }
  | { readonly kind: "map"; readonly members: readonly (readonly [string, DeclaredValue])[] }
  | { readonly kind: "evaluated"; readonly source: ValueSource; readonly type: ValueType };

/** @param earlier the names of the requests that the value may refer to @throws HclError */
export function toDeclaredValue(value: HclValue, earlier: ReadonlySet<string>): DeclaredValue {
  switch (value.kind) {
    case "null":
      return { kind: "literal", value: null };
    case "list":
      return { kind: "list", values: value.values.map((inner) => toDeclaredValue(inner, earlier)) };
    case "object":
      return isEvaluated(value) ? toEvaluated(value, earlier) : toMap(value, earlier);
    default:
      if (typeof value.value === "number" && Math.abs(value.value) > Number.MAX_SAFE_INTEGER)
        throw unfit(value, `has a number above ${Number.MAX_SAFE_INTEGER}: put it in quotes`);
      return { kind: "literal", value: value.value };
  }
}

export function sourcesOf(value: DeclaredValue): ValueSource[] {
  switch (value.kind) {
    case "literal":
      return [];
    case "list":
      return value.values.flatMap(sourcesOf);
    case "map":
      return value.members.flatMap(([, inner]) => sourcesOf(inner));
    case "evaluated":
      return [value.source];
  }
}

function isEvaluated({ items }: HclObject): boolean {
  return items.some(({ keys: [{ name }] }) => name === "eval_source" || name === "eval_type");
}

function toMap({ items }: HclObject, earlier: ReadonlySet<string>): DeclaredValue {
  const members = new Map<string, DeclaredValue>();
  for (const item of items) {
    const [{ name }] = item.keys;
    if (members.has(name)) throw unfit(item.value, `has the key ${quotedName(name)} twice`);
    members.set(name, toDeclaredValue(labeledValue(item), earlier));
  }
  return { kind: "map", members: [...members] };
}

/** `a "b" { … }` means `a = { b = { … } }`. */
function labeledValue(item: HclItem): HclValue {
  const [, label, ...others] = item.keys;
  if (label === undefined) return item.value;
  return { kind: "object", items: [{ ...item, keys: [label, ...others] }], position: label.position };
}

function toEvaluated(object: HclObject, earlier: ReadonlySet<string>): DeclaredValue {
  const reader = new HclReader(object);
  const typeName = required(reader, "eval_type");
  if (!Object.hasOwn(TYPES, typeName))
    throw unfit(object, "eval_type must be string, int, float64, bool, []string, map or any");
  const source = toSource(reader, earlier);
  const [unknown] = reader.unread();
  if (unknown)
    throw unfit(unknown.value, `the ${source.kind} source has no key ${quotedName(unknown.keys[0].name)}`);
  return { kind: "evaluated", source, type: TYPES[typeName as keyof typeof TYPES] };
}

function toSource(reader: HclReader, earlier: ReadonlySet<string>): ValueSource {
  const kind = required(reader, "eval_source");
  if (kind === "env")
    return { kind, name: required(reader, "env_var"), isRequired: reader.flag("require_present") ?? false };
  if (kind === "file") return { kind, path: required(reader, "path") };
  if (kind !== "request" && kind !== "response")
    throw unfit(reader.object, "eval_source must be env, file, request or response");
  const of = `${required(reader, "initialize_name")}.${required(reader, `${kind}_name`)}`;
  if (!earlier.has(of))
    throw unfit(reader.object, `initialize_name and ${kind}_name must name an earlier request`);
  const selector = reader.value("field_selector");
  if (selector?.kind === "string") return { kind, of, selector: [selector.value] };
  return { kind, of, selector: selector ? toTexts(selector) : [] };
}

function required(reader: HclReader, key: string): string {
  const text = reader.text(key);
  if (!text) throw unfit(reader.object, `${key} is required`);
  return text;
}
