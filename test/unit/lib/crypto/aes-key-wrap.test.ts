import assert from "node:assert/strict";
import { test } from "node:test";
import { aeskwp, ecb } from "@noble/ciphers/aes.js";
import { unwrapKey, wrapKey } from "#lib/crypto/aes-key-wrap.ts";
import { EDGE_LENGTHS, tampered } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

test("AES-KWP agrees with noble in both directions, and rejects tampered input", () => {
  const random = seededRandom(1);
  for (const length of EDGE_LENGTHS.slice(1)) {
    const [key, material] = [random.bytes(32), random.bytes(length)];
    const wrapped = aeskwp(key).encrypt(material);
    assert.equal(wrapKey(key, material).toHex(), wrapped.toHex());
    assert.equal(unwrapKey(key, wrapped)?.toHex(), material.toHex());
    for (const wrong of tampered(wrapped, 3)) assert.equal(unwrapKey(key, wrong), undefined);
  }
});

test("AES-KWP rejects a wrong constant, length or padding", () => {
  const key = seededRandom(2).bytes(32);
  const unwrap = (block: string): string | undefined =>
    unwrapKey(key, ecb(key, { disablePadding: true }).encrypt(Uint8Array.fromHex(block)))?.toHex();
  assert.equal(unwrap("a65959a600000001ff00000000000000"), "ff");
  assert.equal(unwrap("a65959a700000001ff00000000000000"), undefined);
  assert.equal(unwrap("a65959a600000009ff00000000000000"), undefined);
  assert.equal(unwrap("a65959a600000001ff00000000000001"), undefined);
});
