// Reads the DER (X.690 §10) of certificates and CRLs. @peculiar/x509 takes milliseconds per certificate,
// which would delay every login, and rejects long CRLs.

export interface DerValue {
  /** The identifier octet: class, constructed or not, number. */
  readonly tag: number;
  /** Shares memory with what was read. */
  readonly content: Uint8Array;
}

const LONG_FORM = 0x80;
const HIGH_TAG_NUMBER = 0x1f;
/** A length of four bytes is more than any request holds. */
const MAX_LENGTH_BYTES = 4;

/** Yields consecutive values. @throws RangeError for invalid DER */
export function* derValues(bytes: Uint8Array): Generator<DerValue, undefined> {
  let at = 0;
  while (at < bytes.length) {
    const tag = byteAt(bytes, at++);
    if ((tag & HIGH_TAG_NUMBER) === HIGH_TAG_NUMBER) throw new RangeError("not DER: a tag of several bytes");
    let length = byteAt(bytes, at++);
    if (length >= LONG_FORM) {
      const count = length - LONG_FORM;
      if (count === 0 || count > MAX_LENGTH_BYTES)
        throw new RangeError("not DER: indefinite or oversized length");
      length = 0;
      for (let byte = 0; byte < count; byte++) length = length * 256 + byteAt(bytes, at++);
    }
    if (at + length > bytes.length) throw new RangeError("not DER: cut off");
    yield { tag, content: bytes.subarray(at, at + length) };
    at += length;
  }
}

/** The first value. @throws RangeError */
export function derValue(bytes: Uint8Array): DerValue {
  const { value } = derValues(bytes).next();
  if (!value) throw new RangeError("not DER: empty");
  return value;
}

function byteAt(bytes: Uint8Array, at: number): number {
  const byte = bytes[at];
  if (byte === undefined) throw new RangeError("not DER: cut off");
  return byte;
}

/** Above what `objectId` writes. Printing an arc takes time quadratic in its length. */
const MAX_OID_BYTES = 1250;

/** An object identifier with dots (X.690 §8.19). @throws RangeError when it is longer than any in use */
export function oidText(content: Uint8Array): string {
  if (content.length > MAX_OID_BYTES) throw new RangeError("an object identifier is too long");
  const arcs: (number | bigint)[] = [];
  for (let start = 0, at = 0; at < content.length; at++) {
    if (byteAt(content, at) >= 0x80) continue;
    arcs.push(arcOf(content, start, at + 1));
    start = at + 1;
  }
  const joined = BigInt(arcs[0] ?? 0);
  const first = joined < 80n ? joined / 40n : 2n;
  arcs[0] = joined - first * 40n;
  return `${first}.${arcs.join(".")}`;
}

/** Seven bits each, so that the value fits a number. */
const MAX_NUMBER_BYTES = 7;

/** Splits a long arc in halves: shifting a bigint for each byte would take quadratic time. */
function arcOf(content: Uint8Array, start: number, end: number): number | bigint {
  if (end - start > MAX_NUMBER_BYTES) {
    const middle = (start + end) >> 1;
    const high = BigInt(arcOf(content, start, middle)) << BigInt(7 * (end - middle));
    return high | BigInt(arcOf(content, middle, end));
  }
  let arc = 0;
  for (let at = start; at < end; at++) arc = arc * 128 + (byteAt(content, at) & 0x7f);
  return arc;
}

const DECODERS: Readonly<Record<number, string>> = {
  12: "utf-8", // UTF8String
  18: "latin1", // NumericString
  19: "latin1", // PrintableString
  20: "latin1", // TeletexString, as commonly written
  22: "latin1", // IA5String
  26: "latin1", // VisibleString
  30: "utf-16be", // BMPString
};

/** `undefined` if the value is not a string. */
export function derText({ tag, content }: DerValue): string | undefined {
  const encoding = DECODERS[tag];
  return encoding === undefined ? undefined : new TextDecoder(encoding).decode(content);
}
