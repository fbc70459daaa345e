// XChaCha20-Poly1305 (draft-irtf-cfrg-xchacha-03) on top of OpenSSL's ChaCha20-Poly1305: the first 128 bits
// of the 192-bit nonce derive a subkey, and the rest form the short nonce.
import { hchacha } from "@noble/ciphers/chacha.js";

export const LONG_NONCE_BYTES = 24;
const HASHED_BYTES = 16;
const SIGMA = wordsOf(new TextEncoder().encode("expand 32-byte k"));

/** Derives the ChaCha20 subkey and nonce. */
export function shortened(key: Uint8Array, nonce: Uint8Array): { key: Uint8Array; nonce: Uint8Array } {
  const words = new Uint32Array(8);
  hchacha(SIGMA, wordsOf(key), wordsOf(nonce.subarray(0, HASHED_BYTES)), words);
  const short = new Uint8Array(12);
  short.set(nonce.subarray(HASHED_BYTES), 4);
  return { key: new Uint8Array(words.buffer), nonce: short };
}

function wordsOf(bytes: Uint8Array): Uint32Array {
  return new Uint32Array(new Uint8Array(bytes).buffer);
}
