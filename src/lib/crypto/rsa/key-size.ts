// OpenSSL parses RSA keys of any size, but cannot use a number above 16,384 bits. Node takes quadratic time
// to describe a long exponent. A long modulus leaves an OpenSSL error that closes a TLS connection.
import type { KeyObject } from "node:crypto";
import { derValue, derValues } from "../x509/der.ts";

export const MAX_RSA_NUMBER_BITS = 16_384;
const MAX_BYTES = MAX_RSA_NUMBER_BITS / 8;

/** Reads the DER, because exporting a JWK leaves the same error. @throws RangeError for a larger RSA key */
export function requireUsableSize(publicKey: KeyObject): KeyObject {
  if (!publicKey.asymmetricKeyType?.startsWith("rsa")) return publicKey;
  const [, bits] = derValues(derValue(publicKey.export({ format: "der", type: "spki" })).content);
  // A bit string starts with its count of unused bits.
  const numbers = bits ? [...derValues(derValue(bits.content.subarray(1)).content)] : [];
  if (numbers.some(({ content }) => content.length > MAX_BYTES + (content[0] === 0 ? 1 : 0)))
    throw new RangeError(`an RSA key can have at most ${MAX_RSA_NUMBER_BITS} bits`);
  return publicKey;
}
