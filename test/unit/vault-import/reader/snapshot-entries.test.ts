// Entries of a Vault's snapshot, in parts of any size.
import assert from "node:assert/strict";
import { test } from "node:test";
import { EntryReader, type VaultEntry } from "#vault-import/reader/snapshot-entries.ts";
import { encodeEntry } from "#vault-import/reader/write-entry.ts";

test("entries are whole, wherever the content is cut", () => {
  const entries = [0, 1, 200, 70_000].map((size, at) => ({
    key: `core/${at}`,
    value: Buffer.alloc(size, at),
  }));
  const content = Buffer.concat(entries.map(encodeEntry));
  for (const length of [1, 2, 3, 127, 4096, content.length]) {
    const reader = new EntryReader();
    const found: VaultEntry[] = [];
    for (let at = 0; at < content.length; at += length)
      found.push(...reader.take(content.subarray(at, at + length)));
    reader.end();
    assert.deepEqual(
      found.map(({ key, value }) => [key, Buffer.from(value)]),
      entries.map(({ key, value }) => [key, value]),
    );
  }
  const cut = new EntryReader();
  cut.take(content.subarray(0, -1));
  assert.throws(() => cut.end(), /ends in the middle of an entry/);
});

test("a very large entry is copied once, not with every part that arrives", (t) => {
  const content = encodeEntry({ key: "core/large", value: new Uint8Array(1 << 20) });
  const reader = new EntryReader();
  const copy = t.mock.method(Buffer, "concat");
  for (let at = 0; at < content.length; at += 1024) reader.take(content.subarray(at, at + 1024));
  reader.end();
  assert.ok(copy.mock.callCount() <= 2, `${copy.mock.callCount()} copies`);
});
