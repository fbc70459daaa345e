// Template strings are bytes, as in Go: each character of a "byte text" stands for one byte of UTF-8.
// Lengths, positions, slices and key order thus match Go's, and invalid UTF-8 is preserved.

export interface Rune {
  /** The code point; U+FFFD for an invalid byte. */
  code: number;
  bytes: number;
}

const REPLACEMENT = 0xfffd;
const NOT_ASCII = /[\u0080-\uffff]/;

function isAscii(text: string): boolean {
  return !NOT_ASCII.test(text);
}

/** Ordinary strings represent invalid bytes as lone surrogates, as in Python (PEP 383). */
const ESCAPES = 0xdc00;
const ESCAPED_BYTE = /([\udc80-\udcff])/u;

/** Converts an ordinary string to a byte text. */
export function toBytes(text: string): string {
  if (isAscii(text)) return text;
  if (text.isWellFormed()) return Buffer.from(text, "utf8").toString("latin1");
  return text
    .split(ESCAPED_BYTE)
    .map((part, at) =>
      at % 2 === 0
        ? Buffer.from(part, "utf8").toString("latin1")
        : String.fromCharCode(part.charCodeAt(0) - ESCAPES),
    )
    .join("");
}

/** Converts a byte text to an ordinary string. `toBytes` reverses it, also for invalid UTF-8. */
export function fromBytes(bytes: string): string {
  if (isAscii(bytes)) return bytes;
  const text = Buffer.from(bytes, "latin1").toString("utf8");
  if (!text.includes("\ufffd")) return text;
  let [escaped, at] = ["", 0];
  for (const { code, bytes: length } of runesOf(bytes)) {
    const isInvalid = code === REPLACEMENT && length === 1;
    escaped += String.fromCodePoint(isInvalid ? ESCAPES + bytes.charCodeAt(at) : code);
    at += length;
  }
  return escaped;
}

export function ofBuffer(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1");
}

export function toBuffer(bytes: string): Buffer {
  return Buffer.from(bytes, "latin1");
}

export function ofCode(code: number): string {
  const isCharacter = code >= 0 && code <= 0x10ffff && (code < 0xd800 || code > 0xdfff);
  return toBytes(String.fromCodePoint(isCharacter ? code : REPLACEMENT));
}

/** The character at a byte position (RFC 3629 §4). */
export function runeAt(bytes: string, at: number): Rune {
  const first = bytes.charCodeAt(at);
  if (first < 0x80) return { code: first, bytes: 1 };
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || at + length > bytes.length) return { code: REPLACEMENT, bytes: 1 };
  let code = first & (0x7f >> length);
  for (let next = at + 1; next < at + length; next++) {
    const byte = bytes.charCodeAt(next);
    if ((byte & 0xc0) !== 0x80) return { code: REPLACEMENT, bytes: 1 };
    code = (code << 6) | (byte & 0x3f);
  }
  const isOverlong = code < (length === 4 ? 0x10000 : length === 3 ? 0x800 : 0x80);
  if (isOverlong || code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff))
    return { code: REPLACEMENT, bytes: 1 };
  return { code, bytes: length };
}

export function* runesOf(bytes: string): Generator<Rune> {
  for (let at = 0; at < bytes.length;) {
    const rune = runeAt(bytes, at);
    yield rune;
    at += rune.bytes;
  }
}

export function runeCount(bytes: string): number {
  if (isAscii(bytes)) return bytes.length;
  let count = 0;
  for (const _ of runesOf(bytes)) count++;
  return count;
}

export function firstRunes(bytes: string, count: number): string {
  if (bytes.length <= count) return bytes;
  let at = 0;
  for (let left = count; left > 0 && at < bytes.length; left--) at += runeAt(bytes, at).bytes;
  return bytes.slice(0, at);
}

export function isUtf8(bytes: string): boolean {
  if (isAscii(bytes)) return true;
  for (const rune of runesOf(bytes)) if (rune.bytes === 1 && rune.code === REPLACEMENT) return false;
  return true;
}

export function mapRunes(bytes: string, change: (character: string) => string): string {
  let text = "";
  for (const { code } of runesOf(bytes)) text += change(String.fromCodePoint(code));
  return toBytes(text);
}
