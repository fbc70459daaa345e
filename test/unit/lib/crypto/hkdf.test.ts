import assert from "node:assert/strict";
import { test } from "node:test";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { hkdfExpand, hkdfExtract } from "#lib/crypto/hkdf.ts";
import { EDGE_LENGTHS } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

test("HKDF-SHA256 without salt agrees with noble, up to its longest output", () => {
  const random = seededRandom(1);
  for (const length of [...EDGE_LENGTHS, 8160]) {
    const [material, info] = [random.bytes(random.below(100)), random.bytes(length % 64)];
    const expected = hkdf(sha256, material, undefined, info, length);
    assert.equal(hkdfExpand(hkdfExtract(material), info, length).toHex(), expected.toHex());
  }
  assert.throws(() => hkdfExpand(random.bytes(32), random.bytes(0), 8161), RangeError);
});
