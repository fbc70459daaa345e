import assert from "node:assert/strict";
import { test } from "node:test";
import { hmac } from "@noble/hashes/hmac.js";
import { digestOf, HASH_NAMES, hmacOf } from "#lib/crypto/hash-function.ts";
import { EDGE_LENGTHS, REFERENCE_HASHES } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

for (const name of HASH_NAMES) {
  test(`${name} and its HMAC agree with noble`, () => {
    const random = seededRandom(1);
    for (const length of EDGE_LENGTHS) {
      const [key, message] = [random.bytes(length), random.bytes(random.below(300))];
      assert.equal(digestOf(name, key).toHex(), REFERENCE_HASHES[name](key).toHex());
      assert.equal(hmacOf(name, key, message).toHex(), hmac(REFERENCE_HASHES[name], key, message).toHex());
    }
  });
}
