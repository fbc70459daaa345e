// ECDSA over a precomputed digest (FIPS 186-5 §6.4), which node:crypto does not support. OpenSSL multiplies
// points in constant time, through ECDH. The rest is arithmetic modulo the group order, in which the private
// key and the nonce are always blinded by fresh random numbers.
import { createECDH } from "node:crypto";
import { concatBytes } from "#lib/base/bytes.ts";
import { type AsymmetricKey, opensslCurve } from "../asymmetric-key.ts";
import { bigOf, inverse, mod } from "../modular.ts";
import { randomBytes } from "../secure-random.ts";
import { CURVES, type Curve, pointOf } from "./curve-point.ts";
import { encodeFixed, type RsSignature } from "./rs-signature.ts";

export function curveOf(key: AsymmetricKey): Curve {
  const { kind } = key;
  if (kind.type !== "ec") throw new TypeError("ECDSA needs a key of one of NIST's curves");
  return CURVES[kind.curve];
}

/** The digest's leftmost bits, as many as the order has (§6.4.1 step 2). */
function numberOf(digest: Uint8Array, { order, orderBits }: Curve): bigint {
  const surplus = digest.length * 8 - orderBits;
  return mod(surplus > 0 ? bigOf(digest) >> BigInt(surplus) : bigOf(digest), order);
}

export function signEcdsaDigest(key: AsymmetricKey, digest: Uint8Array): RsSignature {
  const curve = curveOf(key);
  const e = numberOf(digest, curve);
  for (;;) {
    const signature = tryToSign(curve, secretOf(key), e);
    if (signature) return signature;
  }
}

/** s = k⁻¹ (e + r d), with k and d never alone: (b k)⁻¹ (b e + b r (d − t) + b r t). */
function tryToSign(curve: Curve, d: bigint, e: bigint): RsSignature | undefined {
  const { order: n } = curve;
  const nonce = createECDH(opensslCurve(curve.name));
  const r = mod(pointOf(nonce.generateKeys()).x, n);
  const blind = randomScalar(curve);
  const shift = randomScalar(curve);
  const k = bigOf(nonce.getPrivateKey());
  const factor = mod(blind * r, n);
  const sum = mod(blind * e, n) + mod(factor * mod(d - shift, n), n) + mod(factor * shift, n);
  const s = mod(inverse(mod(blind * k, n), n) * sum, n);
  return r === 0n || s === 0n ? undefined : { r, s };
}

/** Between 1 and the order − 1; the bias of taking 64 bits more than needed is below 2⁻⁶⁴. */
function randomScalar({ order, bytes }: Curve): bigint {
  return mod(bigOf(randomBytes(bytes + 8)), order - 1n) + 1n;
}

/** The number inside an ECPrivateKey: SEQUENCE { INTEGER 1, OCTET STRING, … } (RFC 5915 §3). */
function secretOf(key: AsymmetricKey): bigint {
  const der = key.privateHalf.export({ format: "der", type: "sec1" });
  const lengthAt = der.indexOf(0x04, 4) + 1;
  const length = der[lengthAt] ?? 0;
  const secret = bigOf(der.subarray(lengthAt + 1, lengthAt + 1 + length));
  der.fill(0);
  return secret;
}

/** Uses the library's arithmetic: nothing here is secret. */
export async function verifyEcdsaDigest(
  key: AsymmetricKey,
  digest: Uint8Array,
  signature: RsSignature,
): Promise<boolean> {
  const { name, bytes, order } = curveOf(key);
  if (signature.r >= order || signature.s >= order) return false;
  const { p256, p384, p521 } = await import("@noble/curves/nist.js");
  const curve = { "P-256": p256, "P-384": p384, "P-521": p521 }[name];
  // OpenSSL signs with any s, not only with the lower of the two that fit.
  const options = { prehash: false, lowS: false };
  // Only the leftmost bits count, and the library rejects very long input.
  return curve.verify(encodeFixed(signature, bytes), digest.subarray(0, bytes), publicPoint(key), options);
}

function publicPoint(key: AsymmetricKey): Uint8Array {
  const { x, y } = key.publicHalf.export({ format: "jwk" });
  const decode = (text: string | undefined) => Buffer.from(text ?? "", "base64url");
  return concatBytes(Uint8Array.of(4), decode(x), decode(y));
}
