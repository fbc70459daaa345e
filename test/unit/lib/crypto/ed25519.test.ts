import assert from "node:assert/strict";
import { test } from "node:test";
import { ed25519 } from "@noble/curves/ed25519.js";
import { bytesToNumberLE, numberToBytesLE } from "@noble/curves/utils.js";
import { ed25519OfPublic, ed25519OfSeed, signEd25519, verifyEd25519 } from "#lib/crypto/ed25519.ts";
import { EDGE_LENGTHS, tampered } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

test("Ed25519 agrees with noble, and rejects tampered or unreduced signatures", () => {
  const random = seededRandom(1);
  for (const length of EDGE_LENGTHS) {
    const [seed, message] = [random.bytes(32), random.bytes(length)];
    const signature = ed25519.sign(message, seed);
    assert.equal(signEd25519(ed25519OfSeed(seed), message).toHex(), signature.toHex());
    const key = ed25519OfPublic(ed25519.getPublicKey(seed));
    assert.ok(verifyEd25519(key, message, signature));
    const unreduced = signature.slice();
    unreduced.set(numberToBytesLE(bytesToNumberLE(signature.slice(32)) + ed25519.Point.Fn.ORDER, 32), 32);
    for (const wrong of [unreduced, ...tampered(signature, 9)])
      assert.ok(!verifyEd25519(key, message, wrong));
    for (const wrong of tampered(message, 64)) assert.ok(!verifyEd25519(key, wrong, signature));
  }
});
