import assert from "node:assert/strict";
import { createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { test } from "node:test";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { readEllipticPublicDer } from "#lib/crypto/elliptic-key-der.ts";

function pemOrNothing(read: () => KeyObject): string | undefined {
  try {
    return read().export({ format: "pem", type: "spki" });
  } catch {
    return undefined;
  }
}

for (const namedCurve of ["P-256", "P-384", "P-521"]) {
  const { publicKey } = generateKeyPairSync("ec", { namedCurve });
  const der = publicKey.export({ format: "der", type: "spki" });

  test(`a ${namedCurve} public key is read without a decoder, and keeps its encoding`, () => {
    assert.ok(readEllipticPublicDer(der)?.equals(publicKey));
    const key = AsymmetricKey.ofPublic(der);
    assert.deepEqual(key.kind, { type: "ec", curve: namedCurve });
    assert.deepEqual([Buffer.from(key.publicDer()), key.toBytes().publicKey], [der, der]);
  });

  test(`a ${namedCurve} public key with a changed byte gets the result of OpenSSL's decoder`, () => {
    for (const [at, byte] of der.entries()) {
      const key = Buffer.from(der).fill(byte ^ 2, at, at + 1);
      assert.equal(
        pemOrNothing(() => AsymmetricKey.ofPublic(key).publicHalf),
        pemOrNothing(() => createPublicKey({ key, format: "der", type: "spki" })),
        `byte ${at} of ${der.toHex()}`,
      );
    }
  });
}
