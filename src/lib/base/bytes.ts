// Bytes and their text forms. Decoders are strict: JavaScript's own ignore invalid characters.

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/**
 * V8 keeps arrays up to this size on its heap until their ArrayBuffer is accessed. The garbage collector
 * copies them, and the old bytes cannot be wiped.
 */
export const MAX_HEAP_BYTES = 64;

export const EMPTY_BYTES: Uint8Array = new Uint8Array(0);

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** @throws TypeError when `bytes` are not valid UTF-8 */
export function utf8Text(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const whole = new Uint8Array(length);
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}

/** Not constant-time: for public data only (`lib/crypto/equal.ts` compares secrets). */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Padded standard base64, else `undefined`. Like Go, skips line breaks and ignores trailing bits. */
export function decodeBase64(text: string): Uint8Array | undefined {
  if (/[ \t\f]/.test(text) || text.replace(/[\r\n]+/g, "").length % 4 !== 0) return undefined;
  try {
    return Uint8Array.fromBase64(text, { lastChunkHandling: "loose" });
  } catch {
    return undefined;
  }
}

/** base64url without padding; `undefined` when `text` is anything else. */
export function decodeBase64Url(text: string): Uint8Array | undefined {
  if (/[=\s]/.test(text)) return undefined;
  try {
    return Uint8Array.fromBase64(text, { alphabet: "base64url", lastChunkHandling: "loose" });
  } catch {
    return undefined;
  }
}

export function encodeBase64(bytes: Uint8Array): string {
  return bytes.toBase64();
}

export function encodeBase64Url(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

/** Hexadecimal of either case; `undefined` when `text` is anything else. */
export function decodeHex(text: string): Uint8Array | undefined {
  try {
    return Uint8Array.fromHex(text);
  } catch {
    return undefined;
  }
}

export function encodeHex(bytes: Uint8Array): string {
  return bytes.toHex();
}

/** Big-endian, a safe integer. */
export function setUint64At(bytes: Uint8Array, at: number, value: number): void {
  setUint32At(bytes, at, Math.floor(value / 0x1_0000_0000));
  setUint32At(bytes, at + 4, value);
}

/** Writes the lower 32 bits, big-endian. Avoids a DataView, like `uint32At`. */
export function setUint32At(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

/** Big-endian. Bytes beyond the end count as zero. A DataView for one number costs ten times as much. */
export function uint32At(bytes: Uint8Array, at: number): number {
  const high = ((bytes[at] ?? 0) << 8) | (bytes[at + 1] ?? 0);
  const low = ((bytes[at + 2] ?? 0) << 8) | (bytes[at + 3] ?? 0);
  return high * 0x1_0000 + low;
}
