// Decodes Snappy's framing format (google/snappy, framing_format.txt): each chunk has a type, a 3-byte
// length, and content that starts with a 4-byte checksum. The barrier has authenticated the record, so the
// checksum is not verified.
import { concatBytes, uint32At } from "#lib/base/bytes.ts";

const COMPRESSED = 0x00;
const PLAIN = 0x01;
const CHECKSUM_BYTES = 4;

/** @throws RangeError for damaged content, and for more than `maxBytes` */
export function unsnapStream(stream: Uint8Array, maxBytes: number): Uint8Array {
  const parts: Uint8Array[] = [];
  let bytes = 0;
  for (let at = 0; at + 4 <= stream.length;) {
    const size = littleEndian(stream, at + 1, 3);
    const chunk = stream.subarray(at + 4 + CHECKSUM_BYTES, at + 4 + size);
    if (stream[at] === COMPRESSED || stream[at] === PLAIN) {
      bytes += stream[at] === PLAIN ? chunk.length : varint(chunk)[0];
      if (bytes > maxBytes)
        throw new RangeError(`a compressed record exceeds the limit of ${maxBytes} bytes`);
      parts.push(stream[at] === PLAIN ? chunk : unsnap(chunk));
    }
    at += 4 + size;
  }
  return concatBytes(...parts);
}

/** A block (format_description.txt): literals, and copies of what was written before. */
function unsnap(block: Uint8Array): Uint8Array {
  const [size, start] = varint(block);
  const out = new Uint8Array(size);
  let written = 0;
  for (let at = start; at < block.length;) {
    const tag = block[at++] ?? 0;
    if ((tag & 3) === 0) {
      const extra = Math.max(0, (tag >> 2) - 59);
      const length = (extra === 0 ? tag >> 2 : littleEndian(block, at, extra)) + 1;
      out.set(block.subarray(at + extra, at + extra + length), written);
      at += extra + length;
      written += length;
      continue;
    }
    const { length, offset, next } = copyOf(block, at, tag);
    if (offset === 0 || offset > written) throw new RangeError("a compressed record is damaged");
    // Byte by byte: a copy may overlap what it writes.
    for (let count = 0; count < length; count++, written++) out[written] = out[written - offset] ?? 0;
    at = next;
  }
  if (written !== size) throw new RangeError("a compressed record is damaged");
  return out;
}

function copyOf(
  block: Uint8Array,
  at: number,
  tag: number,
): { length: number; offset: number; next: number } {
  if ((tag & 3) === 1)
    return { length: ((tag >> 2) & 7) + 4, offset: ((tag >> 5) << 8) | (block[at] ?? 0), next: at + 1 };
  const width = (tag & 3) === 2 ? 2 : 4;
  return { length: (tag >> 2) + 1, offset: littleEndian(block, at, width), next: at + width };
}

function varint(bytes: Uint8Array): [value: number, next: number] {
  let value = 0;
  for (let at = 0; at < 5; at++) {
    const byte = bytes[at] ?? 0;
    value += (byte & 127) * 2 ** (7 * at);
    if (byte < 128) return [value, at + 1];
  }
  throw new RangeError("a compressed record is damaged");
}

function littleEndian(bytes: Uint8Array, at: number, width: number): number {
  const padded = new Uint8Array(4);
  for (let index = 0; index < width; index++) padded[3 - index] = bytes[at + index] ?? 0;
  return uint32At(padded, 0);
}
