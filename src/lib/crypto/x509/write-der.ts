// Writes DER (X.690 §10). `der.ts` reads it.
import { concatBytes, utf8 } from "#lib/base/bytes.ts";

export const TAGS = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  null: 0x05,
  oid: 0x06,
  enumerated: 0x0a,
  utf8String: 0x0c,
  printableString: 0x13,
  ia5String: 0x16,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

/** One value: its tag, the length, and `parts` one after another. */
export function writeDer(tag: number, ...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  return concatBytes(headerOf(tag, length), ...parts);
}

/** The first bytes of a value whose content is `length` bytes long. */
function headerOf(tag: number, length: number): Uint8Array {
  if (length < 0x80) return Uint8Array.of(tag, length);
  const bytes: number[] = [];
  for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) bytes.unshift(rest % 256);
  return Uint8Array.of(tag, 0x80 | bytes.length, ...bytes);
}

export function sequence(...parts: readonly Uint8Array[]): Uint8Array {
  return writeDer(TAGS.sequence, ...parts);
}

/** A set of one kind: its members are sorted (§11.6). */
export function setOf(...members: readonly Uint8Array[]): Uint8Array {
  return writeDer(TAGS.set, ...members.toSorted(compareBytes));
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  return Buffer.compare(a, b);
}

/** A number that is not negative. Bytes are big-endian; leading zeros are dropped. */
export function integer(value: number | Uint8Array, tag: number = TAGS.integer): Uint8Array {
  const bytes = typeof value === "number" ? bytesOfNumber(value) : value;
  const first = bytes.findIndex((byte) => byte !== 0);
  const short = first < 0 ? Uint8Array.of(0) : bytes.subarray(first);
  return (short[0] ?? 0) >= 0x80 ? writeDer(tag, Uint8Array.of(0), short) : writeDer(tag, short);
}

function bytesOfNumber(value: number): Uint8Array {
  const text = value.toString(16);
  return Uint8Array.fromHex(text.length % 2 === 0 ? text : `0${text}`);
}

/** Cached, since certificates use the same few dozen OIDs. */
const knownIds = new Map<string, Uint8Array>();
const MAX_KNOWN_IDS = 200;

/** Encodes a dotted OID. @throws RangeError if it is invalid */
export function objectId(text: string): Uint8Array {
  const known = knownIds.get(text);
  if (known) return known;
  const made = newObjectId(text);
  if (knownIds.size < MAX_KNOWN_IDS) knownIds.set(text, made);
  return made;
}

function newObjectId(text: string): Uint8Array {
  const arcs = /^[0-2](?:\.\d{1,39}){1,64}$/.test(text) ? text.split(".").map(BigInt) : [];
  const [first = 3n, second = 0n, ...rest] = arcs;
  if (first > 2n || (first < 2n && second > 39n)) throw new RangeError("not an object identifier");
  return writeDer(TAGS.oid, Uint8Array.from([first * 40n + second, ...rest].flatMap(arcBytes)));
}

/** Seven bits a byte, the highest bit set on all but the last (§8.19.2). */
function arcBytes(arc: bigint): number[] {
  const bytes = [Number(arc & 0x7fn)];
  for (let rest = arc >> 7n; rest > 0n; rest >>= 7n) bytes.unshift(Number(rest & 0x7fn) | 0x80);
  return bytes;
}

export function octetString(...parts: readonly Uint8Array[]): Uint8Array {
  return writeDer(TAGS.octetString, ...parts);
}

export function bitString(bytes: Uint8Array, unusedBits = 0): Uint8Array {
  return writeDer(TAGS.bitString, Uint8Array.of(unusedBits), bytes);
}

/** Named bits (§11.2.2): trailing zeros are dropped. @param bits the numbers of those that are set */
export function namedBits(bits: readonly number[]): Uint8Array {
  if (bits.length === 0) return bitString(new Uint8Array());
  const highest = Math.max(...bits);
  const bytes = new Uint8Array(Math.floor(highest / 8) + 1);
  for (const bit of bits) bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) | (0x80 >> (bit & 7));
  return bitString(bytes, 7 - (highest & 7));
}

export const TRUE = Uint8Array.of(TAGS.boolean, 1, 0xff);
export const NULL = Uint8Array.of(TAGS.null, 0);

export function utf8String(text: string): Uint8Array {
  return writeDer(TAGS.utf8String, utf8(text));
}

export function ia5String(text: string): Uint8Array {
  return writeDer(TAGS.ia5String, utf8(text));
}

/** `[number]` around other values. */
export function explicit(number: number, ...parts: readonly Uint8Array[]): Uint8Array {
  return writeDer(0xa0 | number, ...parts);
}

/** `[number]` in place of a simple type's own tag. */
export function implicit(number: number, content: Uint8Array): Uint8Array {
  return writeDer(0x80 | number, content);
}

const YEAR_2050_MS = Date.UTC(2050, 0, 1);

/** Uses a two-digit year until 2049 (RFC 5280 §4.1.2.5). Drops fractions of a second. */
export function time(ms: number): Uint8Array {
  if (ms >= YEAR_2050_MS || ms < Date.UTC(1950, 0, 1)) return generalizedTime(ms);
  return writeDer(TAGS.utcTime, utf8(digitsOf(ms).slice(2)));
}

export function generalizedTime(ms: number): Uint8Array {
  return writeDer(TAGS.generalizedTime, utf8(digitsOf(ms)));
}

function digitsOf(ms: number): string {
  const text = new Date(ms).toISOString();
  const [year, month, day] = [text.slice(0, 4), text.slice(5, 7), text.slice(8, 10)];
  return `${year}${month}${day}${text.slice(11, 13)}${text.slice(14, 16)}${text.slice(17, 19)}Z`;
}
