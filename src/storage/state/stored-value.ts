// Layout of a value in the state store: layout(1) version(7) element(16) value. `element` is the record's
// share of the set hash, stored so that replacing the record needs no second hashing.
import { assert } from "#lib/base/assert.ts";
import { sameBytes, setUint32At, setUint64At, uint32At } from "#lib/base/bytes.ts";
import { sha256Prefix } from "#lib/crypto/sha256.ts";
import { UnknownFormatError } from "../entry-payload.ts";
import type { StoredValue } from "../kv-store.ts";
import { StateDamageError } from "../storage-errors.ts";

const LAYOUT = 1;
export const ELEMENT_BYTES = 16;
export const STORED_HEADER_BYTES = 8 + ELEMENT_BYTES;

const encoder = new TextEncoder();
let scratch = new Uint8Array(4096);

/** The first half of SHA-256 over version(8) keyLength(4) key value. */
export function elementOf(key: string, version: number, value: Uint8Array): Uint8Array {
  const needed = 12 + key.length * 3 + value.length;
  if (scratch.length < needed) scratch = new Uint8Array(needed * 2);
  const { written } = encoder.encodeInto(key, scratch.subarray(12));
  setUint64At(scratch, 0, version);
  setUint32At(scratch, 8, written);
  scratch.set(value, 12 + written);
  return sha256Prefix(scratch.subarray(0, 12 + written + value.length), ELEMENT_BYTES);
}

/** @param bytes receives the record, and has exactly its size */
export function encodeStored(
  version: number,
  element: Uint8Array,
  value: Uint8Array,
  bytes: Uint8Array = new Uint8Array(STORED_HEADER_BYTES + value.length),
): Uint8Array {
  assert(Number.isSafeInteger(version) && version >= 0, "a version is a safe integer");
  setUint64At(bytes, 0, version);
  bytes[0] = LAYOUT;
  bytes.set(element, 8);
  bytes.set(value, STORED_HEADER_BYTES);
  return bytes;
}

/** Shares memory with `bytes`. @throws UnknownFormatError, InvariantError when the record is truncated */
export function decodeStored(bytes: Uint8Array): StoredValue {
  return { version: storedVersion(bytes), value: bytes.subarray(STORED_HEADER_BYTES) };
}

export function storedVersion(bytes: Uint8Array): number {
  assert(bytes.length >= STORED_HEADER_BYTES, "a stored record has a whole header");
  if (bytes[0] !== LAYOUT) throw new UnknownFormatError("a stored record", bytes[0] ?? 0);
  return (uint32At(bytes, 0) & 0x00ff_ffff) * 0x1_0000_0000 + uint32At(bytes, 4);
}

export function storedElement(bytes: Uint8Array): Uint8Array {
  assert(bytes.length >= STORED_HEADER_BYTES, "a stored record has a whole header");
  return bytes.subarray(8, STORED_HEADER_BYTES);
}

/**
 * The element of a whole record, which shares memory with `bytes`; `undefined`: cut or changed.
 * @throws UnknownFormatError
 */
export function verifiedElement(key: string, bytes: Uint8Array): Uint8Array | undefined {
  if (bytes.length < STORED_HEADER_BYTES) return undefined;
  const element = storedElement(bytes);
  const { version, value } = decodeStored(bytes);
  return sameBytes(element, elementOf(key, version, value)) ? element : undefined;
}

/** For a state that this version could open: an unknown layout is then a changed byte. */
export function isIntact(key: string, bytes: Uint8Array): boolean {
  return bytes[0] === LAYOUT && verifiedElement(key, bytes) !== undefined;
}

/** As `verifiedElement`, for a record of this node's store. @throws StateDamageError, UnknownFormatError */
export function wholeElement(key: string, bytes: Uint8Array): Uint8Array {
  const element = verifiedElement(key, bytes);
  if (element === undefined) throw new StateDamageError(`the record ${key} does not match its own hash`);
  return element;
}

/** Decodes one of the state machine's own records. @throws StateDamageError, and errors of `decode` */
export function decodeRecord<T>(key: string, bytes: Uint8Array, decode: (bytes: Uint8Array) => T): T {
  try {
    return decode(bytes);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new StateDamageError(`the record ${key} cannot be read: ${error.message}`);
  }
}
