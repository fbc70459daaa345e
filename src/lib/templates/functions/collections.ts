// consul-template's functions for lists and maps.
import { containsText } from "#lib/base/text-search.ts";
import { FunctionError, SafeError } from "../function-error.ts";
import { quote } from "../text/quoted.ts";
import { integerOf, kindOf, textOf, typeName } from "../values/kinds.ts";
import { compareKeys } from "../values/order.ts";
import { anyDict, Count, Dict, List, type Value } from "../values/value.ts";
import { define, defineOpen, type Functions } from "./define.ts";
import { mergeInto } from "./merge.ts";
import { parseInt64 } from "./parsing.ts";

/** Numbers are equal only if they have the same kind, strings only if they have the same type. */
function isIn(container: Value, value: Value): boolean {
  const text = textOf(container);
  const isNothing = value === undefined || value === null;
  const holdsTexts = container instanceof List && container.items.some((item) => kindOf(item) === "string");
  if (isNothing && (text !== undefined || holdsTexts)) {
    throw new SafeError("there is nothing to look for: reflect: call of reflect.Value.Type on zero Value");
  }
  if (text !== undefined)
    return typeName(container) === typeName(value) && containsText(text, textOf(value) ?? "");
  return container instanceof List && container.items.some((item) => isAlike(item, value));
}

function isAlike(item: Value, value: Value): boolean {
  const kind = kindOf(item);
  if (kind !== kindOf(value)) return false;
  if (kind === "string") return typeName(item) === typeName(value) && textOf(item) === textOf(value);
  return kind === "int" ? integerOf(item) === integerOf(value) : kind === "float" && item === value;
}

const hasAll = (values: List, container: Value): boolean =>
  values.items.every((value) => isIn(container, value));
const hasAny = (values: List, container: Value): boolean =>
  values.items.some((value) => isIn(container, value));

function explodeMap(source: Dict): Dict {
  const tree = anyDict();
  const keys = [...source.entries.keys()].sort(compareKeys);
  for (const key of keys) {
    const path = String(key).split("/");
    const name = path.pop() ?? "";
    const branch = path.reduce((parent, part) => branchOf(parent, part, String(key)), tree);
    if (name !== "") branch.entries.set(name, source.entries.get(key));
  }
  return tree;
}

function branchOf(parent: Dict, name: string, key: string): Dict {
  const known = parent.entries.get(name);
  if (known instanceof Dict) return known;
  if (parent.entries.has(name)) {
    throw new FunctionError(
      `explodeMap: not a map: ${quote(key)}: ${quote(name)} already has value`,
      "a key is both a value and a map",
    );
  }
  const branch = anyDict();
  parent.entries.set(name, branch);
  return branch;
}

function boundOf(value: Value): bigint {
  // Numbers in secrets are strings.
  const text = textOf(value);
  const integer = integerOf(value) ?? (text === undefined ? undefined : parseInt64(text).value);
  if (integer === undefined) throw new SafeError(`loop: bad argument type: ${typeName(value)}`);
  return integer;
}

export const COLLECTION_FUNCTIONS: Functions = {
  in: define(["any", "any"], isIn),
  contains: define(["any", "any"], (value, container) => isIn(container, value)),
  containsAll: define(["anys", "any"], hasAll),
  containsAny: define(["anys", "any"], hasAny),
  containsNone: define(["anys", "any"], (values, container) => !hasAny(values, container)),
  containsNotAll: define(["anys", "any"], (values, container) => !hasAll(values, container)),
  explodeMap: define(["map"], explodeMap),
  mergeMap: define(["map", "map"], (target, source) => mergeInto(target, source, false)),
  mergeMapWithOverride: define(["map", "map"], (target, source) => mergeInto(target, source, true)),
  loop: defineOpen([], "any", (...bounds) => {
    if (bounds.length !== 1 && bounds.length !== 2) {
      throw new SafeError(`loop: wrong number of arguments, expected 1 or 2, but got ${bounds.length}`);
    }
    return new Count(bounds.length === 1 ? 0n : boundOf(bounds[0]), boundOf(bounds.at(-1)));
  }),
};
