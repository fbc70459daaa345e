// HKDF with HMAC-SHA256 (RFC 5869) in its two steps: a key that is often derived from is extracted once.
// Node's own function takes at most 1024 bytes of info; a context may be longer.
import { concatBytes } from "#lib/base/bytes.ts";
import { DIGEST_BYTES, hmacSha256 } from "./sha256.ts";

const NO_SALT = new Uint8Array(DIGEST_BYTES);

/** The pseudo-random key of `material`, without salt. */
export function hkdfExtract(material: Uint8Array): Uint8Array {
  return hmacSha256(NO_SALT, material);
}

/** HMAC-SHA256 of `message` under a key that is derived from `secret` for one purpose, which `info` names. */
export function hmacOfDerivedKey(
  secret: Uint8Array,
  info: Uint8Array,
  message: Uint8Array | string,
): Uint8Array {
  const key = hkdfExpand(hkdfExtract(secret), info, DIGEST_BYTES);
  try {
    return hmacSha256(key, message);
  } finally {
    key.fill(0);
  }
}

/** @param length at most 255 × 32 bytes */
export function hkdfExpand(pseudoRandomKey: Uint8Array, info: Uint8Array, length: number): Uint8Array {
  if (length > 255 * DIGEST_BYTES) throw new RangeError("HKDF-SHA256 gives at most 8160 bytes");
  let block = hmacSha256(pseudoRandomKey, concatBytes(info, Uint8Array.of(1)));
  if (length <= DIGEST_BYTES) return block.subarray(0, length);
  const whole = new Uint8Array(Math.ceil(length / DIGEST_BYTES) * DIGEST_BYTES);
  whole.set(block);
  for (let round = 2; (round - 1) * DIGEST_BYTES < length; round++) {
    block = hmacSha256(pseudoRandomKey, concatBytes(block, info, Uint8Array.of(round)));
    whole.set(block, (round - 1) * DIGEST_BYTES);
  }
  return whole.subarray(0, length);
}
