// Converts BER (X.690 §8) to DER: some programs write indefinite lengths, terminated by two zeros.
import { derValue } from "./der.ts";
import { writeDer } from "./write-der.ts";

const CONSTRUCTED = 0x20;
const OPEN = 0x80;
/** Signed messages have about ten levels. */
const MAX_DEPTH = 32;

/** The first value, with definite lengths. @throws RangeError for invalid BER */
export function derOf(ber: Uint8Array): Uint8Array {
  return valueAt(ber, 0, 0).der;
}

interface Found {
  readonly der: Uint8Array;
  /** Where the next value begins. */
  readonly end: number;
}

function valueAt(bytes: Uint8Array, start: number, depth: number): Found {
  if (depth > MAX_DEPTH) throw new RangeError("not BER: too many levels");
  const tag = bytes[start] ?? 0;
  const isConstructed = (tag & CONSTRUCTED) !== 0;
  if (isConstructed && bytes[start + 1] === OPEN) {
    const inner = valuesFrom(bytes, start + 2, depth);
    return { der: writeDer(tag, ...inner.parts), end: inner.end + 2 };
  }
  const { content } = derValue(bytes.subarray(start));
  const end = content.byteOffset - bytes.byteOffset + content.length;
  if (!isConstructed) return { der: bytes.subarray(start, end), end };
  return { der: writeDer(tag, ...valuesFrom(content, 0, depth).parts), end };
}

/** Up to the two zeros, or the end of the bytes. */
function valuesFrom(bytes: Uint8Array, start: number, depth: number): { parts: Uint8Array[]; end: number } {
  const parts: Uint8Array[] = [];
  let at = start;
  while (at < bytes.length && !(bytes[at] === 0 && bytes[at + 1] === 0)) {
    const { der, end } = valueAt(bytes, at, depth + 1);
    parts.push(der);
    at = end;
  }
  return { parts, end: at };
}
