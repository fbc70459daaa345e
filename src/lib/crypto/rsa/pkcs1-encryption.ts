// RSA encryption by PKCS #1 v1.5 (RFC 8017 §7.2), for programs and hardware that know no other. OpenSSL
// answers a ciphertext with invalid padding by random bytes that depend on it: an error would let an attacker
// decrypt step by step (§7.2.2).
import { constants, privateDecrypt, publicEncrypt } from "node:crypto";
import type { AsymmetricKey } from "../asymmetric-key.ts";
import { modulusBits } from "./rsa-numbers.ts";

const OVERHEAD_BYTES = 11;
const padding = constants.RSA_PKCS1_PADDING;

export function longestPkcs1Message(key: AsymmetricKey): number {
  return modulusBits(key) / 8 - OVERHEAD_BYTES;
}

/** @throws when the message is longer than `longestPkcs1Message` */
export function encryptPkcs1(key: AsymmetricKey, message: Uint8Array): Uint8Array {
  return publicEncrypt({ key: key.publicHalf, padding }, message);
}

/** `undefined`: the ciphertext has another length than those of this key. */
export function decryptPkcs1(key: AsymmetricKey, ciphertext: Uint8Array): Uint8Array | undefined {
  if (ciphertext.length !== modulusBits(key) / 8) return undefined;
  return privateDecrypt({ key: key.privateHalf, padding }, ciphertext);
}
