import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { test } from "node:test";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";

test("keys of elliptic curves are written as OpenSSL writes them", () => {
  for (const namedCurve of ["secp224r1", "prime256v1", "secp384r1", "secp521r1"]) {
    // Some numbers begin with zeros, which must not be dropped.
    for (let turn = 0; turn < 40; turn++) {
      const pair = generateKeyPairSync("ec", { namedCurve });
      const key = AsymmetricKey.ofPair(pair);
      assert.deepEqual(
        Buffer.from(key.publicDer()),
        pair.publicKey.export({ format: "der", type: "spki" }),
        namedCurve,
      );
      assert.equal(key.traditionalPem(), pair.privateKey.export({ format: "pem", type: "sec1" }), namedCurve);
    }
  }
});
