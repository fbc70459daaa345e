import { Dict, Integer, JsonNumber, List, Struct, type Value } from "./value.ts";

/** A deep copy. */
export function copyOf(value: Value): Value {
  if (value instanceof List) return new List(value.itemType, value.items.map(copyOf), value.isNil);
  if (!(value instanceof Dict)) return value;
  const entries = new Map([...value.entries].map(([key, item]) => [key, copyOf(item)]));
  return new Dict({ key: value.keyType, value: value.valueType }, entries, value.isNil);
}

/** Go's reflect.DeepEqual: types count. */
export function isSame(a: Value, b: Value): boolean {
  if (a === b || (a === undefined && b === null) || (a === null && b === undefined)) return true;
  if (a instanceof Integer) return b instanceof Integer && a.type === b.type && a.value === b.value;
  if (a instanceof JsonNumber) return b instanceof JsonNumber && a.text === b.text;
  if (a instanceof List) return b instanceof List && isSameList(a, b);
  if (a instanceof Dict) return b instanceof Dict && isSameDict(a, b);
  return a instanceof Struct && b instanceof Struct && a.text !== undefined && a.text === b.text;
}

function isSameList(a: List, b: List): boolean {
  if (a.itemType !== b.itemType || a.isNil !== b.isNil || a.items.length !== b.items.length) return false;
  return a.items.every((item, index) => isSame(item, b.items[index]));
}

function isSameDict(a: Dict, b: Dict): boolean {
  if (a.keyType !== b.keyType || a.valueType !== b.valueType || a.entries.size !== b.entries.size)
    return false;
  return [...a.entries].every(([key, item]) => b.entries.has(key) && isSame(item, b.entries.get(key)));
}
