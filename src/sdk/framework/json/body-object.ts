// A request body as a JSON object that preserves each value's bytes, so reads return it unchanged.
import type { ByteReader } from "#lib/base/byte-reader.ts";
import { utf8Text } from "#lib/base/bytes.ts";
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

/** Decodes version 1 of these records: count(4), then name(4+n) and value(4+n) of each member. */
export function readMembers(input: ByteReader): RawJson {
  const members = new Map<string, RawJson>();
  for (let left = input.u32(); left > 0; left--) {
    const name = utf8Text(input.raw(input.u32()));
    members.set(name, new RawJson(input.raw(input.u32())));
  }
  return objectOf(members);
}
