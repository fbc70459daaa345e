// Writes a map as a `.env` file, joining nested keys with `_`: `database` → `url` becomes `DATABASE_URL`.
import { dotenvValue } from "#lib/base/dotenv.ts";
import { FunctionError, SafeError } from "../function-error.ts";
import { PLAIN } from "../print/flags.ts";
import { printValue } from "../print/values.ts";
import { toUpper } from "../text/letters.ts";
import { quote } from "../text/quoted.ts";
import { typeName } from "../values/kinds.ts";
import { sortedEntries } from "../values/order.ts";
import { Dict, List, type Value } from "../values/value.ts";
import { writeJson } from "./json-writer.ts";

/** @returns a byte text without a line end. @throws FunctionError if two values have one name */
export function writeDotenv(value: Value): string {
  if (!(value instanceof Dict)) throw new SafeError(`expected a map, not ${typeName(value)}`);
  const lines = new Map<string, string>();
  for (const [name, item] of flattened(value, "")) {
    if (lines.has(name))
      throw new FunctionError(`two values have the name ${quote(name)}`, "two values have the same name");
    lines.set(name, `${name}=${dotenvValue(textOfItem(item))}`);
  }
  return [...lines.values()].join("\n");
}

function* flattened(dict: Dict, prefix: string): Generator<[string, Value]> {
  for (const [key, item] of sortedEntries(dict)) {
    const name = prefix + nameOf(String(key));
    if (item instanceof Dict) yield* flattened(item, `${name}_`);
    else yield [/^\d/.test(name) ? `_${name}` : name, item];
  }
}

/** Names of variables are made of letters, digits and `_` (POSIX, 8.1). */
const nameOf = (key: string): string => toUpper(key).replace(/\W/g, "_");

function textOfItem(item: Value): string {
  if (item === undefined || item === null) return "";
  return item instanceof List ? writeJson(item, { keepsHtml: true }) : printValue(item, "v", PLAIN);
}
