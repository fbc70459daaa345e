// Password signatures for MariaDB's `ed25519` login. The secret scalar comes from the SHA-512 of a password
// of any length, whereas RFC 8032 §5.1.5 and OpenSSL require a 32-byte seed.
import { ed25519 } from "@noble/curves/ed25519.js";
import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { digestOf } from "./hash-function.ts";

const { Point } = ed25519;
const ORDER = Point.CURVE().n;
const SCALAR_BYTES = 32;

export function signWithPassword(password: string, message: Uint8Array): Uint8Array {
  const digest = digestOf("sha2-512", utf8(password));
  const secret = clamped(digest.subarray(0, SCALAR_BYTES));
  const once = scalarOf(concatBytes(digest.subarray(SCALAR_BYTES), message));
  const commitment = Point.BASE.multiply(once).toBytes();
  const challenge = scalarOf(concatBytes(commitment, Point.BASE.multiply(secret).toBytes(), message));
  return concatBytes(commitment, littleEndian((once + challenge * secret) % ORDER));
}

function clamped(bytes: Uint8Array): bigint {
  const bits = (numberOf(bytes) & ((1n << 254n) - 8n)) | (1n << 254n);
  return bits % ORDER;
}

function scalarOf(message: Uint8Array): bigint {
  return numberOf(digestOf("sha2-512", message)) % ORDER;
}

function numberOf(bytes: Uint8Array): bigint {
  return BigInt(`0x${new Uint8Array(bytes).reverse().toHex()}`);
}

function littleEndian(number: bigint): Uint8Array {
  return Uint8Array.fromHex(number.toString(16).padStart(2 * SCALAR_BYTES, "0")).reverse();
}
