// Base32 (RFC 4648 §6), in which authenticators exchange keys.
const ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/** Omits padding, as `otpauth://` URLs do. */
export function encodeBase32(bytes: Uint8Array): string {
  let text = "";
  let bits = 0;
  let count = 0;
  for (const byte of bytes) {
    bits = (bits << 8) | byte;
    for (count += 8; count >= 5; count -= 5) text += ALPHABET[(bits >>> (count - 5)) & 31];
    bits &= 31;
  }
  return count > 0 ? text + ALPHABET[(bits << (5 - count)) & 31] : text;
}

/** Tolerates either case, missing padding, spaces and hyphens. `undefined` for invalid input. */
export function decodeBase32(text: string): Uint8Array | undefined {
  const letters = text
    .replace(/[\s-]+/g, "")
    .replace(/(?<!=)=+$/, "")
    .toUpperCase();
  const rest = letters.length % 8;
  if (!/^[A-Z2-7]*$/.test(letters) || rest === 1 || rest === 3 || rest === 6) return undefined;
  const bytes = new Uint8Array(Math.floor((letters.length * 5) / 8));
  let bits = 0;
  let count = 0;
  let at = 0;
  for (const letter of letters) {
    bits = ((bits << 5) | ALPHABET.indexOf(letter)) & 0xfff;
    count += 5;
    if (count < 8) continue;
    count -= 8;
    bytes[at++] = bits >>> count;
  }
  return bytes;
}
