import type { ByteReader } from "#lib/base/byte-reader.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";

/** Version 1 of KV and cubbyhole values: count(4), then name(4+n) and value(4+n) of each member. */
export function readMembers(input: ByteReader): Map<string, RawJson> {
  const members = new Map<string, RawJson>();
  for (let left = input.u32(); left > 0; left--) {
    const name = utf8Text(input.raw(input.u32()));
    members.set(name, new RawJson(input.raw(input.u32())));
  }
  return members;
}
