import assert from "node:assert/strict";
import { test } from "node:test";
import { Keyring } from "#core/barrier/keyring.ts";
import { MAX_HEAP_BYTES } from "#lib/base/bytes.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";

const first = new Keyring([{ term: 1, installedAtMs: 1_700_000_000_000, key: new Uint8Array(32).fill(7) }]);

test("a keyring is read back with every term, and the newest encrypts", () => {
  const keyring = first.withNewTerm(new Uint8Array(32).fill(9), 1_800_000_000_000);
  const read = Keyring.decode(keyring.encode());
  assert.deepEqual(read, keyring);
  assert.equal(read.active.term, 2);
});

test("however few its keys, they are written where wiping reaches all there is of them", () => {
  assert.ok(first.encode().buffer.byteLength > MAX_HEAP_BYTES);
});

test("a layout that this program does not know is rejected by name", () => {
  const encoded = first.encode();
  encoded[0] = 9;
  assert.throws(() => Keyring.decode(encoded), UnknownFormatError);
});
