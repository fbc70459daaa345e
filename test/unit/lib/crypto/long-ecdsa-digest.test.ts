import assert from "node:assert/strict";
import { test } from "node:test";
import { signEcdsaDigest, verifyEcdsaDigest } from "#lib/crypto/ecdsa/digest-signature.ts";
import { makeKey } from "#lib/crypto/x509/new-key.ts";

for (const bits of [256, 521] as const)
  test(`a P-${bits} signature of a very long digest verifies`, async () => {
    const key = await makeKey({ type: "ec", bits });
    const digest = Uint8Array.from({ length: 9000 }, (_, at) => at);
    assert.ok(await verifyEcdsaDigest(key, digest, signEcdsaDigest(key, digest)));
  });
