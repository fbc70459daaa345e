import type { JsonText } from "./json-text.ts";

/** The bytes come from Node's pool: an allocation for each response would double the cost. */
export function pooledJson(text: JsonText): Uint8Array {
  const pieces = text.pieces();
  let length = 0;
  for (const piece of pieces) length += typeof piece === "string" ? Buffer.byteLength(piece) : piece.length;
  const whole = Buffer.allocUnsafe(length);
  let at = 0;
  for (const piece of pieces) {
    if (typeof piece === "string") at += whole.write(piece, at);
    else {
      whole.set(piece, at);
      at += piece.length;
    }
  }
  return whole;
}
