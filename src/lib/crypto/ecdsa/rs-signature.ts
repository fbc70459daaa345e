// An ECDSA signature's two numbers as bytes: DER, strictly (RFC 3279 §2.2.3), or r ‖ s (RFC 7515 A.3).
import { concatBytes, sameBytes } from "#lib/base/bytes.ts";
import { bigOf, bytesOf } from "../modular.ts";
import { integer, sequence } from "../x509/write-der.ts";

export interface RsSignature {
  r: bigint;
  s: bigint;
}

export function encodeDer({ r, s }: RsSignature): Uint8Array {
  return sequence(derInteger(r), derInteger(s));
}

function derInteger(value: bigint): Uint8Array {
  return integer(bytesOf(value, Math.ceil(value.toString(16).length / 2)));
}

/** `undefined` for bytes that `encodeDer` would not have written. */
export function decodeDer(bytes: Uint8Array): RsSignature | undefined {
  const isLong = bytes[1] === 0x81;
  const rAt = isLong ? 3 : 2;
  const rLength = bytes[rAt + 1] ?? 0;
  const sAt = rAt + 2 + rLength;
  const signature = { r: bigOf(bytes.subarray(rAt + 2, sAt)), s: bigOf(bytes.subarray(sAt + 2)) };
  return sameBytes(encodeDer(signature), bytes) ? signature : undefined;
}

export function encodeFixed({ r, s }: RsSignature, bytes: number): Uint8Array {
  return concatBytes(bytesOf(r, bytes), bytesOf(s, bytes));
}

export function decodeFixed(bytes: Uint8Array, length: number): RsSignature | undefined {
  if (bytes.length !== 2 * length) return undefined;
  return { r: bigOf(bytes.subarray(0, length)), s: bigOf(bytes.subarray(length)) };
}
