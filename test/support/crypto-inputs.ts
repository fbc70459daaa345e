// Inputs for comparing lib/crypto, which uses OpenSSL, with independent implementations.
import { sha1 } from "@noble/hashes/legacy.js";
import { sha224, sha256, sha384, sha512 } from "@noble/hashes/sha2.js";
import { sha3_224, sha3_256, sha3_384, sha3_512 } from "@noble/hashes/sha3.js";
import { seededRandom } from "./seeded-random.ts";

export const REFERENCE_HASHES = {
  sha1,
  "sha2-224": sha224,
  "sha2-256": sha256,
  "sha2-384": sha384,
  "sha2-512": sha512,
  "sha3-224": sha3_224,
  "sha3-256": sha3_256,
  "sha3-384": sha3_384,
  "sha3-512": sha3_512,
};

/** Around the block and padding boundaries of ciphers and hashes. */
export const EDGE_LENGTHS = [0, 1, 7, 8, 9, 15, 16, 17, 32, 55, 56, 63, 64, 65, 111, 112, 128, 129, 145, 257];

/** Copies with one flipped bit, in the last byte and in every `step`th. */
export function flipped(bytes: Uint8Array, step = 1): Uint8Array[] {
  const random = seededRandom(bytes.length);
  return [...bytes].flatMap((byte, at) =>
    at % step === 0 || at === bytes.length - 1 ? [bytes.with(at, byte ^ (1 << random.below(8)))] : [],
  );
}

/** Flipped, extended and truncated copies. */
export function tampered(bytes: Uint8Array, step = 1): Uint8Array[] {
  const truncated = bytes.length > 0 ? [bytes.slice(1), bytes.slice(0, -1), new Uint8Array()] : [];
  return [...flipped(bytes, step), Uint8Array.of(0, ...bytes), Uint8Array.of(...bytes, 0), ...truncated];
}
