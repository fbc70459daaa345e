// Decodes a 256-bit key from a configuration or a file.
import { decodeBase64, decodeBase64Url, decodeHex } from "#lib/base/bytes.ts";
import { decodeText } from "#lib/base/text-file.ts";

const KEY_BYTES = 32;

/** Decodes 64 hex digits or base64 in either alphabet, ignoring outer white space; else `undefined`. */
export function decodeAesKeyText(text: string): Uint8Array | undefined {
  const key = decodeTrimmed(text.trim());
  return key?.length === KEY_BYTES ? key : undefined;
}

/** Also accepts 32 raw bytes. @returns a copy; `undefined` for other content */
export function decodeAesKeyFile(content: Uint8Array): Uint8Array | undefined {
  return content.length === KEY_BYTES ? content.slice() : decodeAesKeyText(decodeText(content) ?? "");
}

function decodeTrimmed(text: string): Uint8Array | undefined {
  switch (text.length) {
    case 64:
      return decodeHex(text);
    case 44:
      return decodeBase64(text);
    case 43:
      return decodeBase64Url(text);
    default:
      return undefined;
  }
}
