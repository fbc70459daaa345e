// sprig's functions for lists (https://masterminds.github.io/sprig/lists.html). Those with the prefix `must`
// are the same: here every function reports errors.
import { SafeError } from "../../function-error.ts";
import { printValue } from "../../print/values.ts";
import { isSame } from "../../values/copy.ts";
import { isTrue } from "../../values/kinds.ts";
import { ANY, anyList, List, type Value } from "../../values/value.ts";
import { camelName, define, defineOpen, type Functions, renamed } from "../define.ts";
import { integerFrom, kindName } from "./text-of-value.ts";

function itemsOf(value: Value, verb: string): Value[] {
  if (value instanceof List) return value.items;
  throw new SafeError(`Cannot ${verb} type ${kindName(value)}`);
}

const isAmong = (items: readonly Value[], value: Value): boolean => items.some((item) => isSame(value, item));
const nothing = (): List => new List(ANY, [], true);

/** Compares only items that are printed alike, since a list may have a hundred thousand. */
function distinct(items: readonly Value[]): Value[] {
  const printedAlike = new Map<string, Value[]>();
  return items.filter((item) => {
    const printed = printValue(item, "v", { sharpV: true });
    const others = printedAlike.get(printed) ?? [];
    if (isAmong(others, item)) return false;
    printedAlike.set(printed, [...others, item]);
    return true;
  });
}

function chunk(size: number, items: readonly Value[]): List {
  if (size <= 0) throw new SafeError("chunk: the size must be above 0");
  const chunks: Value[] = [];
  for (let at = 0; at < items.length; at += size) chunks.push(anyList(items.slice(at, at + size)));
  return new List(`[]${ANY}`, chunks);
}

function sliceOf(list: Value, indexes: readonly Value[]): Value {
  if (!(list instanceof List))
    throw new SafeError(`list should be type of slice or array but ${kindName(list)}`);
  if (list.items.length === 0) return null;
  const [start = 0, end = list.items.length] = indexes.map((index) => Number(integerFrom(index)));
  if (start < 0 || start > end || end > list.items.length)
    throw new SafeError("reflect.Value.Slice: slice index out of bounds");
  return new List(list.itemType, list.items.slice(start, end));
}

const FUNCTIONS: Functions = {
  append: define(["any", "any"], (list, value) => anyList([...itemsOf(list, "push on"), value])),
  push: define(["any", "any"], (list, value) => anyList([...itemsOf(list, "push on"), value])),
  prepend: define(["any", "any"], (list, value) => anyList([value, ...itemsOf(list, "prepend on")])),
  first: define(["any"], (list) => itemsOf(list, "find first on")[0] ?? null),
  last: define(["any"], (list) => itemsOf(list, "find last on").at(-1) ?? null),
  rest: define(["any"], (list) => {
    const items = itemsOf(list, "find rest on");
    return items.length === 0 ? nothing() : anyList(items.slice(1));
  }),
  initial: define(["any"], (list) => {
    const items = itemsOf(list, "find initial on");
    return items.length === 0 ? nothing() : anyList(items.slice(0, -1));
  }),
  reverse: define(["any"], (list) => anyList(itemsOf(list, "find reverse on").toReversed())),
  compact: define(["any"], (list) => anyList(itemsOf(list, "compact on").filter(isTrue))),
  uniq: define(["any"], (list) => anyList(distinct(itemsOf(list, "find uniq on")))),
  without: defineOpen(["any"], "any", (list, ...omitted) =>
    anyList(itemsOf(list, "find without on").filter((item) => !isAmong(omitted, item))),
  ),
  has: define(["any", "any"], (value, list) => list !== null && isAmong(itemsOf(list, "find has on"), value)),
  slice: defineOpen(["any"], "any", (list, ...indexes) => sliceOf(list, indexes)),
  chunk: define(["int", "any"], (size, list) => chunk(Number(size), itemsOf(list, "chunk"))),
};

export const SPRIG_LISTS: Functions = {
  ...FUNCTIONS,
  ...renamed(FUNCTIONS, (name) => camelName("must", name)),
  list: defineOpen([], "any", (...items) => anyList(items)),
  tuple: defineOpen([], "any", (...items) => anyList(items)),
  concat: defineOpen([], "any", (...lists) => {
    const items = lists.flatMap((list) => {
      if (list instanceof List) return list.items;
      throw new SafeError(`Cannot concat type ${kindName(list)} as list`);
    });
    return items.length === 0 ? nothing() : anyList(items);
  }),
};
