// Compares Coffer's own signature padding with OpenSSL's, and OpenSSL's OAEP with a model of RFC 8017 §7.1.
import assert from "node:assert/strict";
import {
  constants,
  generateKeyPairSync,
  privateEncrypt,
  publicDecrypt,
  publicEncrypt,
  sign,
  verify,
} from "node:crypto";
import { test } from "node:test";
import { concatBytes } from "#lib/base/bytes.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { HASH_NAMES } from "#lib/crypto/hash-function.ts";
import { decryptOaep } from "#lib/crypto/rsa/oaep.ts";
import { type RsaScheme, signRsa, verifyRsa } from "#lib/crypto/rsa/signature.ts";
import { flipped, REFERENCE_HASHES, tampered } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

const BYTES = 256;
const pair = generateKeyPairSync("rsa", { modulusLength: 8 * BYTES });
const key = AsymmetricKey.ofPair(pair);
const raw = { key: pair.privateKey, padding: constants.RSA_NO_PADDING };
const message = seededRandom(1).bytes(50);

for (const hash of HASH_NAMES) {
  const digest = REFERENCE_HASHES[hash](message);
  const algorithm = hash.replace("sha2-", "sha");
  const longestSalt = BYTES - digest.length - 2;
  for (const [padding, saltLength] of [
    ["pkcs1v15", 0],
    ["pss", 0],
    ["pss", digest.length],
    ["pss", longestSalt],
  ] as const) {
    test(`${padding} with ${hash} and ${saltLength} salt bytes agrees with OpenSSL`, async () => {
      const scheme: RsaScheme = { padding, hash, saltLength, isDigest: true };
      const verdicts = (signature: Uint8Array, used = scheme): boolean[] => [
        verifyRsa(key, digest, signature, used),
        verifyRsa(key, message, signature, { ...used, isDigest: false }),
      ];
      const options = {
        key: pair.privateKey,
        ...(padding === "pss" && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength }),
      };
      assert.ok(verify(algorithm, message, options, await signRsa(key, digest, scheme)));
      const signature = sign(algorithm, message, options);
      assert.deepEqual(verdicts(signature), [true, true]);
      assert.deepEqual(verdicts(signature, { ...scheme, padding: "pss", saltLength: 1 }), [false, false]);

      // Signing a damaged encoding reaches each padding check. A damaged first byte could exceed the modulus.
      const encodings = flipped(
        publicDecrypt(raw, signature),
        hash === "sha2-256" && saltLength <= 32 ? 1 : 64,
      ).slice(1);
      const forged = encodings.map((encoding) => privateEncrypt(raw, encoding));
      for (const wrong of [...forged, ...tampered(signature, 64), new Uint8Array(BYTES).fill(0xff)])
        assert.deepEqual(verdicts(wrong), [false, false]);
    });
  }
}

test("a PSS signature without its leading zero is invalid", async () => {
  const scheme: RsaScheme = { padding: "pss", hash: "sha2-256", saltLength: "hash", isDigest: false };
  // With this modulus size, at least one in 16 signatures starts with zero.
  const short = AsymmetricKey.ofPair(generateKeyPairSync("rsa", { modulusLength: 1028 }));
  let signature = await signRsa(short, message, scheme);
  while (signature[0] !== 0) signature = await signRsa(short, message, scheme);
  assert.ok(verifyRsa(short, message, signature, scheme));
  assert.ok(!verifyRsa(short, message, signature.subarray(1), scheme));
});

for (const [name, reference] of [
  ["sha1", "sha1"],
  ["sha224", "sha2-224"],
  ["sha256", "sha2-256"],
  ["sha384", "sha2-384"],
  ["sha512", "sha2-512"],
] as const) {
  test(`OAEP with ${name} decrypts only well-formed padding`, async () => {
    const hash = REFERENCE_HASHES[reference];
    const random = seededRandom(2);
    const masked = (bytes: Uint8Array, seed: Uint8Array): Uint8Array => {
      const mask = concatBytes(
        ...Array.from({ length: 16 }, (_, at) => hash(Uint8Array.of(...seed, 0, 0, 0, at))),
      );
      return bytes.map((byte, at) => byte ^ (mask[at] ?? 0));
    };
    const room = BYTES - 2 * hash.outputLen - 2;
    const encrypt = (text: Uint8Array, { first = 0, separator = 1, label = "" } = {}): Uint8Array => {
      const seed = random.bytes(hash.outputLen);
      const zeros = new Uint8Array(room - text.length);
      const block = masked(Uint8Array.of(...hash(Buffer.from(label)), ...zeros, separator, ...text), seed);
      return publicEncrypt(raw, Uint8Array.of(first, ...masked(seed, block), ...block));
    };

    for (const text of [0, 1, 32, room].map(random.bytes))
      assert.equal((await decryptOaep(key, encrypt(text), name))?.toHex(), text.toHex());
    const malformed = [{ first: 1 }, { separator: 2 }, { label: "x" }].map((fault) =>
      encrypt(message, fault),
    );
    for (const wrong of [...malformed, ...tampered(encrypt(message), 64)])
      assert.equal(await decryptOaep(key, wrong, name), undefined);
  });
}
