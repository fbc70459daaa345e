import assert from "node:assert/strict";
import { test } from "node:test";
import { concatBytes } from "#lib/base/bytes.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { encodeContentHeader, FIRST_KEY, frameOf } from "#storage/snapshot/state-content.ts";
import { contentOf, storedRecord } from "#test/snapshot-archive.ts";

test("records are read back at the sizes where a length needs another byte", () => {
  const records = Array.from({ length: 20 }, (_, at) => ({
    key: "a/b",
    value: new Uint8Array(115 + at).fill(at),
  }));
  const content = contentOf(records.map(({ key, value }) => storedRecord(key, value)));
  assert.deepEqual(new ContentReader().take(content), records);
});

const afterHeader = (hex: string): Uint8Array => concatBytes(encodeContentHeader(0), Uint8Array.fromHex(hex));

for (const [name, content, message] of [
  ["format 0", frameOf(FIRST_KEY, new Uint8Array(9)), /has format 0/],
  ["a later format", frameOf(FIRST_KEY, new Uint8Array(9).with(0, 3)), /has format 3/],
  ["no header", frameOf("logical/a", new Uint8Array(9)), /not a Coffer state/],
  ["bytes after a value", afterHeader("060a0161120000"), /invalid record/],
  ["a value longer than its record", afterHeader("050a01611201"), /not a Coffer state/],
  ["a length without an end", afterHeader("8080808080"), /not a Coffer state/],
  ["a record over 64 MiB", afterHeader("81808020"), /invalid record/],
] as const)
  test(`content with ${name} is rejected`, () => {
    assert.throws(() => new ContentReader().take(content), { name: "ArchiveError", message });
  });
