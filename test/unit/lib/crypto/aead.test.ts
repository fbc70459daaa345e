import assert from "node:assert/strict";
import { test } from "node:test";
import { gcm } from "@noble/ciphers/aes.js";
import { chacha20poly1305, xchacha20poly1305 } from "@noble/ciphers/chacha.js";
import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { aeadKeyBytes, openAead, sealAead } from "#lib/crypto/aead.ts";
import { EDGE_LENGTHS, tampered } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

const hex = (text: string): Uint8Array => Uint8Array.fromHex(text);

for (const [cipher, reference, nonceBytes] of [
  ["aes-128-gcm", gcm, 12],
  ["aes-256-gcm", gcm, 12],
  ["chacha20-poly1305", chacha20poly1305, 12],
  ["xchacha20-poly1305", xchacha20poly1305, 24],
] as const) {
  test(`${cipher} agrees with noble in both directions, and rejects tampered input`, () => {
    const random = seededRandom(1);
    for (const length of EDGE_LENGTHS) {
      const key = { cipher, bytes: random.bytes(aeadKeyBytes(cipher)) };
      const [message, nonce, data] = [
        random.bytes(length),
        random.bytes(nonceBytes),
        random.bytes(length % 32),
      ];
      const theirs = concatBytes(nonce, reference(key.bytes, nonce, data).encrypt(message));
      assert.equal(openAead(key, theirs, data)?.toHex(), message.toHex());
      const ours = sealAead(key, message, data);
      assert.deepEqual(
        reference(key.bytes, ours.slice(0, nonceBytes), data).decrypt(ours.slice(nonceBytes)),
        message,
      );
      for (const wrong of tampered(theirs, 3)) assert.equal(openAead(key, wrong, data), undefined);
      for (const wrong of tampered(data, 3)) assert.equal(openAead(key, theirs, wrong), undefined);
    }
  });
}

test("ChaCha20-Poly1305 decrypts the example of RFC 8439 §2.8.2", () => {
  const key = "808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9f";
  const sealed =
    "d31a8d34648e60db7b86afbc53ef7ec2a4aded51296e08fea9e2b5a736ee62d63dbea45e8ca9671282fafb69da92728b" +
    "1a71de0a9e060b2905d6a5b67ecd3b3692ddbd7f2d778b8c9803aee328091b58fab324e4fad675945585808b4831d7bc" +
    "3ff4def08e4b7a9de576d26586cec64b61161ae10b594f09e26a7e902ecbd0600691";
  const opened = openAead(
    { cipher: "chacha20-poly1305", bytes: hex(key) },
    hex(`070000004041424344454647${sealed}`),
    hex("50515253c0c1c2c3c4c5c6c7"),
  );
  const said = "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, ";
  assert.equal(Buffer.from(opened ?? EMPTY_BYTES).toString(), `${said}sunscreen would be it.`);
});

test("XChaCha20-Poly1305 decrypts the vector of draft-irtf-cfrg-xchacha-03, A.3.1", () => {
  const sealed =
    "bd6d179d3e83d43b9576579493c0e939572a1700252bfaccbed2902c21396cbb731c7f1b0b4aa6440bf3a82f4eda7e39" +
    "ae64c6708c54c216cb96b72e1213b4522f8c9ba40db5d945b11b69b982c1bb9e3f3fac2bc369488f76b2383565d3fff9" +
    "21f9664c97637da9768812f615c68b13b52ec0875924c1c7987947deafd8780acf49";
  const key = { cipher: "xchacha20-poly1305", bytes: hex(rising(0x80, 32)) } as const;
  const associatedData = hex("50515253c0c1c2c3c4c5c6c7");
  const opened = openAead(key, hex(rising(0x40, 24) + sealed), associatedData);
  const said = "Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future, ";
  assert.equal(Buffer.from(opened ?? EMPTY_BYTES).toString(), `${said}sunscreen would be it.`);
  assert.equal(openAead(key, hex(rising(0x41, 24) + sealed), associatedData), undefined);
});

/** `count` bytes, each one above the one before it. */
const rising = (first: number, count: number): string =>
  Uint8Array.from({ length: count }, (_, at) => first + at).toHex();
