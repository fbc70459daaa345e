// `scratch`: stores values during a rendering.
import { FunctionError } from "../function-error.ts";
import { quote } from "../text/quoted.ts";
import { sortedEntries } from "../values/order.ts";
import { anyDict, anyList, Dict, List, Struct, type Value } from "../values/value.ts";
import { define, type Functions } from "./define.ts";

/** Each rendering gets a separate scratch store. */
export function scratchFunction(): Functions {
  const values = new Map<string, Value>();
  const scratch = new Struct("template.Scratch", {}, { isPointer: true, methods: methodsOf(values) });
  return { scratch: define([], () => scratch) };
}

function methodsOf(values: Map<string, Value>): Functions {
  const set = (key: string, value: Value): string => {
    values.set(key, value);
    return "";
  };
  const mapOf = (key: string): Dict => {
    const known = values.get(key) ?? anyDict();
    if (!values.has(key)) values.set(key, known);
    if (known instanceof Dict && known.valueType === "interface {}" && known.keyType === "string")
      return known;
    throw new FunctionError(`${quote(key)} is not a map`, "the value is not a map");
  };
  return {
    Key: define(["string"], (key) => values.has(key)),
    Get: define(["string"], (key) => values.get(key) ?? null),
    Set: define(["string", "any"], set),
    SetX: define(["string", "any"], (key, value) => (values.has(key) ? "" : set(key, value))),
    MapSet: define(["string", "string", "any"], (key, name, value) => {
      mapOf(key).entries.set(name, value);
      return "";
    }),
    MapSetX: define(["string", "string", "any"], (key, name, value) => {
      const { entries } = mapOf(key);
      if (!entries.has(name)) entries.set(name, value);
      return "";
    }),
    MapValues: define(["string"], (key) => {
      const known = values.get(key);
      if (!(known instanceof Dict)) return new List("interface {}", [], true);
      return anyList(sortedEntries(known).map(([, value]) => value));
    }),
  };
}
