// sprig's functions for defaults, JSON and types (https://masterminds.github.io/sprig/defaults.html).
import { readJson } from "../../encodings/json-reader.ts";
import { writeJson } from "../../encodings/json-writer.ts";
import { FunctionError } from "../../function-error.ts";
import { isSame } from "../../values/copy.ts";
import { isTrue, typeName } from "../../values/kinds.ts";
import type { Value } from "../../values/value.ts";
import { define, defineOpen, type Functions } from "../define.ts";
import { kindName } from "./text-of-value.ts";

/** Functions without `must` return an empty value instead of an error. */
function orElse<T extends Value>(run: () => T, otherwise: T): T {
  try {
    return run();
  } catch (error) {
    if (error instanceof FunctionError) return otherwise;
    throw error;
  }
}

const toJson = (value: Value): string => writeJson(value);
const toPrettyJson = (value: Value): string => writeJson(value, { isPretty: true });
const toRawJson = (value: Value): string => writeJson(value, { keepsHtml: true });

export const SPRIG_VALUES: Functions = {
  default: defineOpen(["any"], "any", (otherwise, given) => (isTrue(given) ? given : otherwise)),
  empty: define(["any"], (value) => !isTrue(value)),
  coalesce: defineOpen([], "any", (...values) => values.find(isTrue) ?? null),
  all: defineOpen([], "any", (...values) => values.every(isTrue)),
  any: defineOpen([], "any", (...values) => values.some(isTrue)),
  ternary: define(["any", "any", "bool"], (yes, no, condition) => (condition ? yes : no)),
  fail: define(["string"], (message) => {
    throw new FunctionError(message);
  }),
  fromJson: define(["string"], (text) => orElse(() => readJson(text), null)),
  mustFromJson: define(["string"], (text) => readJson(text)),
  toJson: define(["any"], (value) => orElse(() => toJson(value), "")),
  mustToJson: define(["any"], toJson),
  toPrettyJson: define(["any"], (value) => orElse(() => toPrettyJson(value), "")),
  mustToPrettyJson: define(["any"], toPrettyJson),
  toRawJson: define(["any"], toRawJson),
  mustToRawJson: define(["any"], toRawJson),
  typeOf: define(["any"], typeName),
  typeIs: define(["string", "any"], (type, value) => typeName(value) === type),
  typeIsLike: define(["string", "any"], (type, value) => [type, `*${type}`].includes(typeName(value))),
  kindOf: define(["any"], kindName),
  kindIs: define(["string", "any"], (kind, value) => kindName(value) === kind),
  deepEqual: define(["any", "any"], isSame),
};
