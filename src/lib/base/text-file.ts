// Decodes text files: UTF-8, or UTF-16 with a byte order mark, with any line ending.

/** Strips the byte order mark. `undefined` for binary data. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/** PowerShell's `>` and Notepad's "Unicode" write UTF-16. */
export function encodingOf(bytes: Uint8Array): string {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return "utf-16le";
  return first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
}

/** The text as UTF-8 without a byte order mark, for secrets that stay bytes. Other bytes stay as they are. */
export function asUtf8(bytes: Uint8Array): Uint8Array {
  const isPlain = encodingOf(bytes) === "utf-8" && bytes[0] !== 0xef;
  const text = isPlain ? undefined : decodeText(bytes);
  return text === undefined ? bytes : new TextEncoder().encode(text);
}

/** The position of the first invalid byte, for messages: " (line 3)". */
export function placeOfFault(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes);
  return ` (line ${text.slice(0, text.indexOf("\ufffd")).split("\n").length})`;
}

/** Normalizes line endings. After a lone carriage return, a `#` comment would never end. */
export function withLineFeeds(text: string): string {
  return text.replace(/\r\n?/g, "\n");
}

/** A passphrase file's content, without the line break that editors add. `undefined` for binary data. */
export function passphraseIn(bytes: Uint8Array): string | undefined {
  return decodeText(bytes)?.replace(/[\r\n]+$/, "");
}
