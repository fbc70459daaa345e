// The content of state.bin: all records as they are stored, without their versions, which a restore
// reassigns.
//
// They have the form of Vault's archives, so that its `operator raft snapshot inspect` can count them: each
// record's length as a varint, then a protobuf message with the fields key = 1 and value = 2. The first
// record holds format(1) and logTimeMs(8), the last one the count(8) of those between them. The previous
// format is read as well (content-reader.ts).
import { setUint64At } from "#lib/base/bytes.ts";
import type { RawRecord } from "../state/applied-state.ts";
import { STORED_HEADER_BYTES } from "../state/stored-value.ts";

export const CONTENT_NAME = "coffer-state";
export const CONTENT_FORMAT = 2;

/** Every key of the state has a slash, so this cannot collide. */
export const FIRST_KEY = CONTENT_NAME;
export const LAST_KEY = `${CONTENT_NAME}-end`;
export const KEY_FIELD = 0x0a;
export const VALUE_FIELD = 0x12;

const FIRST_BYTES = 9;
const LAST_BYTES = 8;
export const CONTENT_HEADER_BYTES = frameSize(FIRST_KEY.length, FIRST_BYTES);
export const CONTENT_END_BYTES = frameSize(LAST_KEY.length, LAST_BYTES);

export function encodeContentHeader(logTimeMs: number): Uint8Array {
  const value = new Uint8Array(FIRST_BYTES);
  value[0] = CONTENT_FORMAT;
  setUint64At(value, 1, logTimeMs);
  return frameOf(FIRST_KEY, value);
}

export function encodeContentEnd(records: number): Uint8Array {
  const value = new Uint8Array(LAST_BYTES);
  setUint64At(value, 0, records);
  return frameOf(LAST_KEY, value);
}

/** One record in the form of Vault's archives. */
export function frameOf(key: string, value: Uint8Array): Uint8Array {
  const out = Buffer.allocUnsafe(frameSize(Buffer.byteLength(key), value.length));
  writeFrame(out, 0, key, value);
  return out;
}

export function contentSize(records: readonly RawRecord[]): number {
  let bytes = 0;
  for (const [key, value] of records)
    bytes += frameSize(Buffer.byteLength(key), value.length - STORED_HEADER_BYTES);
  return bytes;
}

export function encodeContentRecords(records: readonly RawRecord[]): Uint8Array {
  const out = Buffer.allocUnsafe(contentSize(records));
  let at = 0;
  for (const [key, stored] of records) at = writeFrame(out, at, key, stored.subarray(STORED_HEADER_BYTES));
  return out;
}

/** @returns the offset after the frame */
function writeFrame(out: Buffer, start: number, key: string, value: Uint8Array): number {
  const keyBytes = Buffer.byteLength(key);
  let at = writeVarint(out, start, messageSize(keyBytes, value.length));
  out[at] = KEY_FIELD;
  at = writeVarint(out, at + 1, keyBytes);
  at += out.write(key, at);
  out[at] = VALUE_FIELD;
  at = writeVarint(out, at + 1, value.length);
  out.set(value, at);
  return at + value.length;
}

function frameSize(keyBytes: number, valueBytes: number): number {
  const message = messageSize(keyBytes, valueBytes);
  return varintSize(message) + message;
}

/** Bytes of a record in an archive, without the length before it. */
export function recordSize(key: string, value: Uint8Array): number {
  return messageSize(Buffer.byteLength(key), value.length);
}

function messageSize(keyBytes: number, valueBytes: number): number {
  return 2 + varintSize(keyBytes) + keyBytes + varintSize(valueBytes) + valueBytes;
}

function varintSize(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes++;
  return bytes;
}

function writeVarint(out: Uint8Array, start: number, value: number): number {
  let at = start;
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) out[at++] = (rest % 0x80) | 0x80;
  out[at++] = rest;
  return at;
}
