// A QR code as a PNG picture (https://www.w3.org/TR/png-3/) of one bit per pixel.
import { crc32, deflateSync } from "node:zlib";
import encodeQr from "qr";
import { concatBytes, setUint32At, utf8 } from "#lib/base/bytes.ts";

const SIGNATURE = Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a);
/** Bytes that fit into the largest QR code with medium correction (ISO/IEC 18004, table 7). */
const MAX_TEXT_BYTES = 2331;
/** White modules around the code. The standard asks for four. */
const BORDER = 4;

export type QrFault = "text too long" | { smallestPixels: number };

/** A square picture with sides of `pixels`. */
export function qrPng(text: string, pixels: number): Uint8Array | QrFault {
  if (utf8(text).length > MAX_TEXT_BYTES) return "text too long";
  const modules = encodeQr(text, "raw", { ecc: "medium", border: BORDER });
  const scale = Math.floor(pixels / modules.length);
  if (scale === 0) return { smallestPixels: modules.length };
  return png(pixels, bitmap(modules, pixels, scale));
}

/** Rows of the picture, each after a byte that says "not filtered". White is 1. */
function bitmap(modules: readonly (readonly boolean[])[], pixels: number, scale: number): Uint8Array {
  const rowBytes = 1 + Math.ceil(pixels / 8);
  const rows = new Uint8Array(rowBytes * pixels).fill(0xff);
  const margin = Math.floor((pixels - modules.length * scale) / 2);
  for (let y = 0; y < pixels; y++) {
    const row = rows.subarray(y * rowBytes, (y + 1) * rowBytes);
    row[0] = 0;
    const line = modules[Math.floor((y - margin) / scale)] ?? [];
    for (let x = 0; x < pixels; x++) {
      if (line[Math.floor((x - margin) / scale)]) setBlack(row, x);
    }
  }
  return rows;
}

function setBlack(row: Uint8Array, x: number): void {
  const at = 1 + (x >> 3);
  row[at] = (row[at] ?? 0) & ~(0x80 >> (x & 7));
}

function png(pixels: number, rows: Uint8Array): Uint8Array {
  const header = new Uint8Array(13);
  setUint32At(header, 0, pixels);
  setUint32At(header, 4, pixels);
  header[8] = 1;
  return concatBytes(SIGNATURE, chunk("IHDR", header), chunk("IDAT", deflateSync(rows)), chunk("IEND"));
}

function chunk(type: string, content = new Uint8Array(0)): Uint8Array {
  const typed = concatBytes(utf8(type), content);
  const framed = new Uint8Array(typed.length + 8);
  setUint32At(framed, 0, content.length);
  framed.set(typed, 4);
  setUint32At(framed, typed.length + 4, crc32(typed));
  return framed;
}
