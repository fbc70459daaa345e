// RSA PKCS #1 v1.5 encryption (RFC 8017 §7.2), for legacy clients and hardware. For invalid padding OpenSSL
// returns pseudorandom bytes (implicit rejection): an error would be a padding oracle (§7.2.2).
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

/** `undefined` if the ciphertext has the wrong length for this key. */
export function decryptPkcs1(key: AsymmetricKey, ciphertext: Uint8Array): Uint8Array | undefined {
  if (ciphertext.length !== modulusBits(key) / 8) return undefined;
  return privateDecrypt({ key: key.privateHalf, padding }, ciphertext);
}
