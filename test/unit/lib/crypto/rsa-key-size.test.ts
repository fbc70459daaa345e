import assert from "node:assert/strict";
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  type X509Certificate,
} from "node:crypto";
import { test } from "node:test";
import { SignJWT } from "jose";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { plainJwk } from "#lib/crypto/jws.ts";
import { readRsa } from "#lib/crypto/rsa/key-forms.ts";
import { rsaOfNumbers } from "#lib/crypto/rsa/rsa-numbers.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { parsePublicKeys, requirePublicKeys, signedClaims } from "#sdk/framework/jwt/key-set.ts";

function jwkOf(modulusBytes: number, exponentBytes: number): Record<string, string> {
  const number = (bytes: number): string => Buffer.alloc(bytes, 0xff).toString("base64url");
  return { kty: "RSA", n: number(modulusBytes), e: number(exponentBytes) };
}

const longExponent = (): KeyObject => createPublicKey({ format: "jwk", key: jwkOf(256, 2049) });
const pem = (): string => String(longExponent().export({ format: "pem", type: "spki" }));

test("accepts a modulus of 16,384 bits", () =>
  assert.deepEqual(AsymmetricKey.ofPublicJwk(jwkOf(2048, 3)).kind, { type: "rsa", bits: 16_384 }));

test("rejects a longer modulus", () => assert.equal(plainJwk(jwkOf(2049, 3)), undefined));

test("rejects a long exponent in a JWK", () => assert.equal(plainJwk(jwkOf(256, 2049)), undefined));

test("rejects a long exponent in DER", () =>
  assert.equal(
    readRsa(longExponent().export({ format: "der", type: "pkcs1" }), "public", "pkcs1"),
    undefined,
  ));

test("rejects a long exponent in PEM", () =>
  assert.throws(() => AsymmetricKey.ofPublicPem(pem()), /16384 bits/));

test("rejects a long exponent in a JWT validation key", () =>
  assert.throws(() => requirePublicKeys("pem_keys", [pem()], assert.fail), /pem_keys: .* 16384 bits/));

test("verifies a JWT with the other keys of a stored configuration", async () => {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const stored = [pem(), String(publicKey.export({ format: "pem", type: "spki" }))];
  const token = await new SignJWT({ sub: "app" }).setProtectedHeader({ alg: "EdDSA" }).sign(privateKey);
  assert.deepEqual(await signedClaims(token, parsePublicKeys("pem_keys", stored)), { sub: "app" });
});

test("rejects long primes", () => {
  const [p, q] = [2n ** 9000n + 1n, 2n ** 9000n + 3n];
  assert.throws(() => rsaOfNumbers({ n: p * q, e: 1n, d: 1n, p, q }), /16384 bits/);
});

test("does not describe a certificate's key with a long exponent", (t) => {
  const publicKey = longExponent();
  const details = t.mock.getter(
    Object.getPrototypeOf(Object.getPrototypeOf(publicKey)),
    "asymmetricKeyDetails",
  );
  const key = AsymmetricKey.ofCertificate({ publicKey } as X509Certificate);
  key.publicDer();
  assert.deepEqual([key.kind, shapeOf(key), details.mock.callCount()], [{ type: "other" }, undefined, 0]);
});

test("reads a private key after an invalid public key has left an OpenSSL error", () => {
  const secret = generateKeyPairSync("ed25519").privateKey.export({ format: "der", type: "pkcs8" });
  const pointAtInfinity = Uint8Array.fromHex("3019301306072a8648ce3d020106082a8648ce3d03010703020000");
  assert.throws(() => AsymmetricKey.ofPublic(pointAtInfinity).publicJwk());
  assert.ok(AsymmetricKey.ofSecret(secret).isPrivate);
});

// With Node 26.10, the error remains and closes the next TLS connection that the thread reads.
test("an invalid public key leaves no OpenSSL error behind", () => {
  const secret = generateKeyPairSync("ed25519").privateKey.export({ format: "pem", type: "pkcs8" });
  const pointAtInfinity = Uint8Array.fromHex("3019301306072a8648ce3d020106082a8648ce3d03010703020000");
  assert.throws(() => AsymmetricKey.ofPublic(pointAtInfinity).publicJwk());
  assert.doesNotThrow(() => createPrivateKey(secret));
});
