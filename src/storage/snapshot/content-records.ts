// Single records of state.bin, in both formats that archives have (state-content.ts).
import { ByteReader } from "#lib/base/byte-reader.ts";
import { sameBytes, utf8, utf8Text } from "#lib/base/bytes.ts";
import { ArchiveError } from "../storage-errors.ts";
import { FIRST_KEY, KEY_FIELD, LAST_KEY, VALUE_FIELD } from "./state-content.ts";

/** Larger than any entry of the log may be. */
const MAX_VALUE_BYTES = 64 * 1024 * 1024;

export type Piece =
  | { readonly kind: "start"; readonly end: number; readonly format: number; readonly logTimeMs: number }
  | { readonly kind: "record"; readonly end: number; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: "end"; readonly end: number; readonly records: number }
  /** This many bytes are needed to continue. */
  | { readonly kind: "cut"; readonly needed: number };

export type ReadPiece = (bytes: Uint8Array, at: number) => Piece;

/**
 * Format 1, big-endian: "COFFER STATE\n" format(1) logTimeMs(8), then per record key(2+n) value(4+n), then a
 * key of length 0 and the count(8).
 */
const MAGIC = utf8("COFFER STATE\n");
const HEADER_BYTES = MAGIC.length + 9;
const END_BYTES = 10;

export function formatOf(bytes: Uint8Array): ReadPiece {
  return sameBytes(bytes.subarray(0, MAGIC.length), MAGIC) ? startOfFirstFormat : readFrame;
}

/** Bytes needed to detect the format. */
export const FORMAT_BYTES = MAGIC.length;

function startOfFirstFormat(bytes: Uint8Array, at: number): Piece {
  if (bytes.length - at < HEADER_BYTES) return { kind: "cut", needed: HEADER_BYTES };
  const input = new ByteReader(bytes, at + MAGIC.length);
  return { kind: "start", format: input.u8(), logTimeMs: input.u64(), end: at + HEADER_BYTES };
}

export function readFirstFormat(bytes: Uint8Array, at: number): Piece {
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, bytes.length - at);
  if (view.byteLength < 2) return { kind: "cut", needed: 2 };
  const keyLength = view.getUint16(0);
  if (keyLength === 0) {
    if (view.byteLength < END_BYTES) return { kind: "cut", needed: END_BYTES };
    return { kind: "end", records: new ByteReader(bytes, at + 2).u64(), end: at + END_BYTES };
  }
  if (view.byteLength < 6 + keyLength) return { kind: "cut", needed: 6 + keyLength };
  const valueLength = view.getUint32(2 + keyLength);
  requirePossible(valueLength);
  const length = 6 + keyLength + valueLength;
  if (view.byteLength < length) return { kind: "cut", needed: length };
  const end = at + length;
  const key = keyOf(bytes.subarray(at + 2, at + 2 + keyLength));
  return { kind: "record", key, value: bytes.subarray(end - valueLength, end), end };
}

/** Reads a record of format 2. */
export function readFrame(bytes: Uint8Array, at: number): Piece {
  const length = varintAt(bytes, at);
  if (!length) return { kind: "cut", needed: bytes.length - at + 1 };
  requirePossible(length.value);
  const end = length.end + length.value;
  if (bytes.length < end) return { kind: "cut", needed: end - at };
  const key = fieldAt(bytes, length.end, KEY_FIELD, end);
  const value = fieldAt(bytes, key.end, VALUE_FIELD, end);
  if (value.end !== end) throw new ArchiveError("state.bin contains an invalid record");
  return pieceOf(keyOf(key.bytes), value.bytes, end);
}

function pieceOf(key: string, value: Uint8Array, end: number): Piece {
  if (key === FIRST_KEY) {
    const input = new ByteReader(value);
    return { kind: "start", format: input.u8(), logTimeMs: input.u64(), end };
  }
  if (key === LAST_KEY) return { kind: "end", records: new ByteReader(value).u64(), end };
  return { kind: "record", key, value, end };
}

function fieldAt(
  bytes: Uint8Array,
  at: number,
  field: number,
  end: number,
): { bytes: Uint8Array; end: number } {
  const length = bytes[at] === field ? varintAt(bytes, at + 1) : undefined;
  const stop = length === undefined ? Number.POSITIVE_INFINITY : length.end + length.value;
  if (length === undefined || stop > end) throw new ArchiveError("state.bin is not a Coffer state file");
  return { bytes: bytes.subarray(length.end, stop), end: stop };
}

/** `undefined`: it is truncated. */
function varintAt(bytes: Uint8Array, start: number): { value: number; end: number } | undefined {
  let value = 0;
  let unit = 1;
  for (let at = start; at < bytes.length; at++, unit *= 0x80) {
    const byte = bytes[at] ?? 0;
    value += (byte & 0x7f) * unit;
    if (byte < 0x80) return { value, end: at + 1 };
    if (unit > MAX_VALUE_BYTES) throw new ArchiveError("state.bin is not a Coffer state file");
  }
  return undefined;
}

function requirePossible(bytes: number): void {
  if (bytes > MAX_VALUE_BYTES) throw new ArchiveError("state.bin contains an invalid record");
}

function keyOf(bytes: Uint8Array): string {
  try {
    return utf8Text(bytes);
  } catch {
    throw new ArchiveError("state.bin contains an invalid key");
  }
}
