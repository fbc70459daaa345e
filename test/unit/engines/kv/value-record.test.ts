import assert from "node:assert/strict";
import { test } from "node:test";
import { valueRecord } from "#engines/kv/v1/kv-v1.ts";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { utf8 } from "#lib/base/bytes.ts";

test("a secret that was written in the first format is read like one of today", () => {
  const bytes = new ByteWriter().text("kv-value/1\n").u8(1).u64(60).u32(2);
  for (const [name, value] of [
    ["ключ", "9007199254740993"],
    ["__proto__", '{"a":1}'],
  ] as const)
    bytes.text32(name).u32(value.length).raw(utf8(value));
  const { leaseSeconds, data } = valueRecord.decode(bytes.finish());
  assert.equal(leaseSeconds, 60);
  assert.deepEqual(data.bytes, utf8('{"ключ":9007199254740993,"__proto__":{"a":1}}'));
  assert.deepEqual(valueRecord.decode(valueRecord.encode({ leaseSeconds, data })), { leaseSeconds, data });
});
