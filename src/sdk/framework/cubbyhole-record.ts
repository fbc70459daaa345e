// A secret in a token's cubbyhole, written by the token or by response wrapping.

import { ByteReader } from "#lib/base/byte-reader.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { readMembers } from "#migrations/records/secret-members.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import { objectOf } from "./json/body-object.ts";

/** A JSON object as text. */
export const cubbyholeRecord = bytesCodec<RawJson>(
  "cubbyhole-value",
  2,
  {
    encode: (out, data) => out.raw(data.bytes),
    decode: (content) => new RawJson(content),
  },
  { 1: (content) => objectOf(readMembers(new ByteReader(content))) },
);
