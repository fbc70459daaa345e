import assert from "node:assert/strict";
import { test } from "node:test";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { decodePayload, encodePayload, UnknownFormatError } from "#storage/entry-payload.ts";
import { MAX_KEY_BYTES } from "#storage/kv-store.ts";

const id = { origin: 1, sequence: 2, sentAtMs: 3 };
const writes = [{ key: "a", value: utf8("value") }];

test("an entry keeps its events and its request, and a part of a later version is ignored", () => {
  const [events, request] = [utf8("events"), utf8("request")];
  const bytes = concatBytes(encodePayload(id, writes, events, request), Uint8Array.of(99, 0, 0, 0, 1, 7));
  assert.deepEqual(decodePayload(bytes), { logTimeMs: 0, id, writes, events, request });
});

for (const [field, at] of Object.entries({ version: 0, kind: 1, operation: 36 }))
  test(`an entry with an unknown ${field} is rejected`, () => {
    assert.throws(() => decodePayload(encodePayload(id, writes).with(at, 99)), UnknownFormatError);
  });

test("an entry holds the longest key, and rejects more writes than it can count", () => {
  const longest = [{ key: "k".repeat(MAX_KEY_BYTES), value: undefined }];
  assert.deepEqual(decodePayload(encodePayload(id, longest)).writes, longest);
  assert.throws(() => encodePayload(id, Array(65_536).fill(writes[0])), /at most 65535 writes/);
});
