import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { decompressed } from "#sdk/vault-format/compression.ts";

const LIMIT = 16 * 1024 * 1024;
const OVER_LIMIT = { message: `a compressed record exceeds the limit of ${LIMIT} bytes` };

test("a gzip record is decompressed up to the limit", () => {
  const record = (bytes: number) => Buffer.concat([Buffer.from("G"), gzipSync(Buffer.alloc(bytes))]);
  assert.equal(decompressed(record(LIMIT)).length, LIMIT);
  assert.throws(() => decompressed(record(LIMIT + 1)), OVER_LIMIT);
});

test("a Snappy record that declares more than the limit is rejected", () => {
  const [header, checksum, declaredSize] = [
    [0, 8, 0, 0],
    [0, 0, 0, 0],
    [0x81, 0x80, 0x80, 0x08],
  ];
  assert.throws(() => decompressed(Uint8Array.of(0x53, ...header, ...checksum, ...declaredSize)), OVER_LIMIT);
});
