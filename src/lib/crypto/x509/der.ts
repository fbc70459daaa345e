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

/** Above what `objectId` writes. Decoding an arc takes time quadratic in its length. */
const MAX_OID_BYTES = 1250;

/** An object identifier with dots (X.690 §8.19). @throws RangeError when it is longer than any in use */
export function oidText(content: Uint8Array): string {
  if (content.length > MAX_OID_BYTES) throw new RangeError("an object identifier is too long");
  const arcs: bigint[] = [];
  let arc = 0n;
  for (const byte of content) {
    arc = (arc << 7n) | BigInt(byte & 0x7f);
    if (byte < 0x80) {
      arcs.push(arc);
      arc = 0n;
    }
  }
  const [joined = 0n, ...rest] = arcs;
  const first = joined < 80n ? joined / 40n : 2n;
  return [first, joined - first * 40n, ...rest].join(".");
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
