// OpenSSL parses RSA keys of any size, but cannot use a number above 16,384 bits. Node takes quadratic time
// to describe a long exponent. A long modulus leaves an OpenSSL error that closes a TLS connection.
import { createPublicKey, type KeyObject } from "node:crypto";
import { VaultError } from "#lib/base/vault-error.ts";
import { derValue, derValues } from "../x509/der.ts";

export const MAX_RSA_NUMBER_BITS = 16_384;
const MAX_BYTES = MAX_RSA_NUMBER_BITS / 8;

/** Exporting a key is too slow to repeat for every signature. */
const checked = new WeakMap<KeyObject, boolean>();

/** Call it before you read the `asymmetricKeyDetails` of a key from outside, or export it as a JWK. */
export function hasUsableSize(key: KeyObject): boolean {
  if (!key.asymmetricKeyType?.startsWith("rsa")) return true;
  if (!checked.has(key)) checked.set(key, hasShortNumbers(key));
  return checked.get(key) === true;
}

export const RSA_SIZE_LIMIT = `an RSA key exceeds the limit of ${MAX_RSA_NUMBER_BITS} bits`;

/** Rethrow it where other parse errors get a generic message, so that the client learns the limit. */
export class RsaSizeError extends VaultError {
  constructor() {
    super("invalid_request", RSA_SIZE_LIMIT);
  }
}

/** @throws RsaSizeError */
export function requireUsableSize(key: KeyObject): KeyObject {
  if (!hasUsableSize(key)) throw new RsaSizeError();
  return key;
}

/** Reads the DER, because exporting a JWK leaves the same error. */
function hasShortNumbers(key: KeyObject): boolean {
  const publicKey = key.type === "public" ? key : createPublicKey(key);
  const [, bits] = derValues(derValue(publicKey.export({ format: "der", type: "spki" })).content);
  // A bit string starts with its count of unused bits.
  const numbers = bits ? [...derValues(derValue(bits.content.subarray(1)).content)] : [];
  return numbers.every(({ content }) => content.length <= MAX_BYTES + (content[0] === 0 ? 1 : 0));
}
