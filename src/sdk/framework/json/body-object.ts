import { JsonText } from "#lib/base/json/json-text.ts";
import { quotedName } from "#lib/base/json/quoted.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import type { Parameter } from "#sdk/logical/request.ts";

/** Members keep their order. Form and query values become JSON strings. */
export function objectOf(parameters: ReadonlyMap<string, Parameter>): RawJson {
  const text = new JsonText();
  let separator = "{";
  for (const [name, value] of parameters) {
    text.literal(separator + quotedName(name)).value(value);
    separator = ",";
  }
  return new RawJson(text.literal(separator === "{" ? "{}" : "}").bytes());
}
