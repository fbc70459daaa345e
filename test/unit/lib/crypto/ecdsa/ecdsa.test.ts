import assert from "node:assert/strict";
import { test } from "node:test";
import { p256, p384, p521 } from "@noble/curves/nist.js";
import { bytesToNumberBE, numberToVarBytesBE } from "@noble/curves/utils.js";
import { ecOfNumbers } from "#lib/crypto/ecdsa/ec-numbers.ts";
import { type EcdsaScheme, signEcdsa, verifyEcdsa } from "#lib/crypto/ecdsa/ecdsa.ts";
import { REFERENCE_HASHES, tampered } from "#test/crypto-inputs.ts";
import { seededRandom } from "#test/seeded-random.ts";

const element = (tag: number, content: number[]): number[] => [
  tag,
  ...(content.length > 127 ? [0x81] : []),
  content.length,
  ...content,
];
const sequence = (...parts: number[][]): Uint8Array => Uint8Array.from(element(0x30, parts.flat()));

function integer(value: bigint): number[] {
  const bytes = [...numberToVarBytesBE(value)];
  return element(2, (bytes[0] ?? 0) > 127 ? [0, ...bytes] : bytes);
}

for (const [curve, reference] of [
  ["P-256", p256],
  ["P-384", p384],
  ["P-521", p521],
] as const) {
  const random = seededRandom(1);
  const secret = random.bytes(reference.Point.Fn.BYTES).with(0, 1);
  const { x, y } = reference.Point.fromBytes(reference.getPublicKey(secret)).toAffine();
  const key = ecOfNumbers(curve, { x, y, d: bytesToNumberBE(secret) });
  const message = random.bytes(50);

  /** OpenSSL verifies messages, while digests take Coffer's own decoder. Both must agree. */
  async function accepts(
    signature: Uint8Array,
    encoding: EcdsaScheme["encoding"],
    hash: keyof typeof REFERENCE_HASHES = "sha2-256",
  ): Promise<boolean> {
    const verdict = await verifyEcdsa(key, message, signature, { hash, encoding });
    const digest = REFERENCE_HASHES[hash](message);
    assert.equal(
      await verifyEcdsa(key, digest, signature, { hash: "none", encoding }),
      verdict,
      signature.toHex(),
    );
    return verdict;
  }

  for (const [encoding, format] of [
    ["der", "der"],
    ["ieee-p1363", "compact"],
  ] as const) {
    const options = { prehash: false, lowS: false, format };

    test(`${curve} signatures as ${encoding} agree with noble in both directions`, async () => {
      for (const hash of ["sha2-224", "sha3-384", "sha2-512"] as const) {
        const digest = REFERENCE_HASHES[hash](message);
        assert.ok(await accepts(reference.sign(digest, secret, options), encoding, hash));
        const ours = await signEcdsa(key, message, { hash, encoding });
        assert.ok(reference.verify(ours, digest, reference.getPublicKey(secret), options));
        assert.ok(await accepts(await signEcdsa(key, digest, { hash: "none", encoding }), encoding, hash));
      }
    });

    test(`tampered ${curve} signatures as ${encoding} are rejected`, async () => {
      const signature = reference.sign(REFERENCE_HASHES["sha2-256"](message), secret, options);
      for (const wrong of tampered(signature, 40)) assert.ok(!(await accepts(wrong, encoding)));
    });
  }

  test(`${curve} accepts only strict DER with r and s in range`, async () => {
    const signature = reference.sign(REFERENCE_HASHES["sha2-256"](message), secret, { prehash: false });
    const { r, s } = reference.Signature.fromBytes(signature);
    const order = reference.Point.Fn.ORDER;
    const [first, second] = [integer(r), integer(s)];
    assert.ok(await accepts(sequence(first, second), "der"));
    assert.ok(await accepts(sequence(first, integer(order - s)), "der"));
    const content = [...first, ...second];
    const invalid = [
      ...[0n, order, r + order].map((wrong) => sequence(integer(wrong), second)),
      ...[0n, order, s + order].map((wrong) => sequence(first, integer(wrong))),
      sequence(integer(0n), integer(0n)),
      sequence(first),
      sequence(first, second, [5, 0]),
      sequence(first, [2, 0]),
      sequence(first.with(0, 3), second),
      sequence(element(2, [0, ...first.slice(2)]), second),
      sequence([2, 0x81, ...first.slice(1)], second),
      // Without its leading zero, a high s is negative.
      sequence(first, element(2, integer(order - s).slice(3))),
      Uint8Array.of(0x30, 0x82, 0, content.length, ...content),
      Uint8Array.of(0x30, 0x80, ...content, 0, 0),
    ];
    for (const wrong of invalid) assert.ok(!(await accepts(wrong, "der")), wrong.toHex());
  });

  test(`a point outside ${curve} is not a key`, () => {
    assert.throws(() => ecOfNumbers(curve, { x, y: y + 1n }), /key|point|curve/i);
  });
}
