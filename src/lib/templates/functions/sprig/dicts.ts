// sprig's functions for maps (https://masterminds.github.io/sprig/dicts.html). Keys and values are sorted.
import { SafeError } from "../../function-error.ts";
import { copyOf } from "../../values/copy.ts";
import { sortedEntries } from "../../values/order.ts";
import { anyDict, anyList, Dict, textList, type Value } from "../../values/value.ts";
import { define, defineOpen, type Functions } from "../define.ts";
import { mergeInto } from "../merge.ts";
import { stringOf } from "./text-of-value.ts";

function dictOf(values: readonly Value[]): Dict {
  const dict = anyDict();
  for (let at = 0; at < values.length; at += 2) {
    dict.entries.set(stringOf(values[at]), at + 1 < values.length ? values[at + 1] : "");
  }
  return dict;
}

function filtered(dict: Dict, keeps: (key: string) => boolean): Dict {
  const entries = [...dict.entries].map(([key, value]) => [String(key), value] as const);
  return anyDict(entries.filter(([key]) => keeps(key)));
}

/** The last argument is the map, the one before it the default value. */
function dig(values: readonly Value[]): Value {
  if (values.length < 3) throw new SafeError("dig needs at least three arguments");
  const path = values.slice(0, -2);
  let value: Value = values.at(-1);
  for (const key of path) {
    if (!(value instanceof Dict) || typeof key !== "string") {
      throw new SafeError("dig: the keys must be strings, and all values except the last must be maps");
    }
    if (!value.entries.has(key)) return values.at(-2);
    value = value.entries.get(key);
  }
  return value;
}

const merging = (overwrites: boolean): Functions[string] =>
  defineOpen(["map"], "map", (target, ...sources) =>
    sources.reduce((merged, source) => mergeInto(merged, source, overwrites), target),
  );

export const SPRIG_DICTS: Functions = {
  dict: defineOpen([], "any", (...values) => dictOf(values)),
  get: define(["map", "string"], (dict, key) => (dict.entries.has(key) ? dict.entries.get(key) : "")),
  set: define(["map", "string", "any"], (dict, key, value) => {
    dict.entries.set(key, value);
    return dict;
  }),
  unset: define(["map", "string"], (dict, key) => {
    dict.entries.delete(key);
    return dict;
  }),
  hasKey: define(["map", "string"], (dict, key) => dict.entries.has(key)),
  pluck: defineOpen(["string"], "map", (key, ...dicts) =>
    anyList(dicts.filter((dict) => dict.entries.has(key)).map((dict) => dict.entries.get(key))),
  ),
  keys: defineOpen([], "map", (...dicts) =>
    textList(dicts.flatMap((dict) => sortedEntries(dict).map(([key]) => String(key)))),
  ),
  values: define(["map"], (dict) => anyList(sortedEntries(dict).map(([, value]) => value))),
  pick: defineOpen(["map"], "string", (dict, ...keys) => filtered(dict, (key) => keys.includes(key))),
  omit: defineOpen(["map"], "string", (dict, ...keys) => filtered(dict, (key) => !keys.includes(key))),
  merge: merging(false),
  mustMerge: merging(false),
  mergeOverwrite: merging(true),
  mustMergeOverwrite: merging(true),
  dig: defineOpen([], "any", (...values) => dig(values)),
  deepCopy: define(["any"], copyOf),
  mustDeepCopy: define(["any"], copyOf),
};
