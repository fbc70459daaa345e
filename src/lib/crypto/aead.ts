// Authenticated encryption for engines' own keys: AES-GCM (NIST SP 800-38D) and ChaCha20-Poly1305 (RFC 8439),
// always `nonce(12) ‖ ciphertext ‖ tag(16)`, and XChaCha20-Poly1305 with a nonce of 24 bytes. No caller ever
// chooses a nonce: it is random, or derived from the message itself (CVE-2023-4680). Keys are plain bytes: a
// KeyObject makes none of this faster (measured).
import { type CipherGCM, createCipheriv, createDecipheriv, type DecipherGCM } from "node:crypto";
import { hchacha } from "@noble/ciphers/chacha.js";
import { NONCE_BYTES, OVERHEAD_BYTES, openWith, TAG_BYTES } from "./aes-gcm.ts";
import { fillRandom } from "./secure-random.ts";
import { hmacSha256 } from "./sha256.ts";

const LONG_NONCE_BYTES = 24;
const HASHED_BYTES = 16;
const SIGMA = wordsOf(new TextEncoder().encode("expand 32-byte k"));

/** XChaCha20 (draft-irtf-cfrg-xchacha-03): 128 bits of the nonce derive a subkey, and 64 remain a nonce. */
function shortened(key: Uint8Array, nonce: Uint8Array): { key: Uint8Array; nonce: Uint8Array } {
  const words = new Uint32Array(8);
  hchacha(SIGMA, wordsOf(key), wordsOf(nonce.subarray(0, HASHED_BYTES)), words);
  const short = new Uint8Array(12);
  short.set(nonce.subarray(HASHED_BYTES), 4);
  return { key: new Uint8Array(words.buffer), nonce: short };
}

function wordsOf(bytes: Uint8Array): Uint32Array {
  return new Uint32Array(new Uint8Array(bytes).buffer);
}

const OPTIONS = { authTagLength: TAG_BYTES } as const;

const KEY_BYTES = {
  "aes-128-gcm": 16,
  "aes-256-gcm": 32,
  "chacha20-poly1305": 32,
  "xchacha20-poly1305": 32,
} as const;
export type AeadCipher = keyof typeof KEY_BYTES;

/** Reused, since creating a view per message costs a fifth of its encryption time (measured). */
const nonce = new Uint8Array(new ArrayBuffer(NONCE_BYTES));
const longNonce = new Uint8Array(new ArrayBuffer(LONG_NONCE_BYTES));
const nonceOf = ({ cipher }: AeadKey) => (cipher === "xchacha20-poly1305" ? longNonce : nonce);

export interface AeadKey {
  cipher: AeadCipher;
  bytes: Uint8Array;
}

export function aeadKeyBytes(cipher: AeadCipher): number {
  return KEY_BYTES[cipher];
}

/** Encrypts under a random nonce. */
export function sealAead(key: AeadKey, plaintext: Uint8Array, associatedData: Uint8Array): Uint8Array {
  fillRandom(nonceOf(key));
  return encrypt(key, plaintext, associatedData);
}

/** An encryption key and the key that derives nonces from messages. */
export interface ConvergentKey extends AeadKey {
  nonceKey: Uint8Array;
}

/**
 * Convergent encryption (Vault's version 3): the nonce is a prefix of the message's HMAC-SHA256, so only
 * equal messages share one.
 */
export function sealConvergent(
  key: ConvergentKey,
  plaintext: Uint8Array,
  associatedData: Uint8Array,
): Uint8Array {
  const unique = nonceOf(key);
  unique.set(hmacSha256(key.nonceKey, plaintext).subarray(0, unique.length));
  return encrypt(key, plaintext, associatedData);
}

/** Decrypts `nonce ‖ ciphertext ‖ tag`; `undefined` when it was not encrypted with the same key and data. */
export function openAead(
  key: AeadKey,
  sealed: Uint8Array,
  associatedData: Uint8Array,
): Uint8Array | undefined {
  if (key.cipher === "xchacha20-poly1305") return openLong(key, sealed, associatedData);
  if (sealed.length < OVERHEAD_BYTES) return undefined;
  return openWith(decipherOf(key, sealed.subarray(0, NONCE_BYTES)), sealed, associatedData);
}

/** The inner ChaCha20 output starts with the derived short nonce. */
function sealLong(key: AeadKey, plaintext: Uint8Array, associatedData: Uint8Array): Uint8Array {
  const short = shortened(key.bytes, longNonce);
  nonce.set(short.nonce);
  const inner = encrypt({ cipher: "chacha20-poly1305", bytes: short.key }, plaintext, associatedData);
  const sealed = new Uint8Array(inner.length + LONG_NONCE_BYTES - NONCE_BYTES);
  sealed.set(longNonce);
  sealed.set(inner.subarray(NONCE_BYTES), LONG_NONCE_BYTES);
  return sealed;
}

function openLong(key: AeadKey, sealed: Uint8Array, associatedData: Uint8Array): Uint8Array | undefined {
  if (sealed.length < LONG_NONCE_BYTES + TAG_BYTES) return undefined;
  const short = shortened(key.bytes, sealed.subarray(0, LONG_NONCE_BYTES));
  const inner = sealed.slice(LONG_NONCE_BYTES - NONCE_BYTES);
  inner.set(short.nonce);
  return openAead({ cipher: "chacha20-poly1305", bytes: short.key }, inner, associatedData);
}

/** The caller must first fill the shared `nonce` or `longNonce` buffer. */
function encrypt(key: AeadKey, plaintext: Uint8Array, associatedData: Uint8Array): Uint8Array {
  if (key.cipher === "xchacha20-poly1305") return sealLong(key, plaintext, associatedData);
  const cipher = cipherOf(key);
  if (associatedData.length > 0) cipher.setAAD(associatedData);
  const ciphertext = cipher.update(plaintext);
  cipher.final();
  const tagAt = NONCE_BYTES + ciphertext.length;
  const sealed = new Uint8Array(tagAt + TAG_BYTES);
  sealed.set(nonce);
  sealed.set(ciphertext, NONCE_BYTES);
  sealed.set(cipher.getAuthTag(), tagAt);
  return sealed;
}

// Node's types have an overload per cipher; all three behave like GCM.
function cipherOf({ cipher, bytes }: AeadKey): CipherGCM {
  return createCipheriv(cipher as "aes-256-gcm", bytes, nonce, OPTIONS);
}

function decipherOf({ cipher, bytes }: AeadKey, itsNonce: Uint8Array): DecipherGCM {
  return createDecipheriv(cipher as "aes-256-gcm", bytes, itsNonce, OPTIONS);
}
