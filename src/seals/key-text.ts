// Parses a key or key share that an operator enters, with Vault's formats and error messages.
import { decodeBase64, decodeHex } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

/** The smallest AES key, for shares of old clusters; and today's 32 bytes with a share's coordinate. */
const MIN_BYTES = 16;
const MAX_BYTES = 33;
// Go's decoder skips line breaks, which pasted keys contain, but no other white space.
const LINE_ENDS = /[\r\n]+/g;
const BASE64_ONLY = /^[A-Za-z0-9+/]*={0,2}$/;

/**
 * Decodes hex of a valid key length, or else standard base64.
 * @throws VaultError invalid_request if it is absent, malformed, too short or too long
 */
export function decodeKeyText(text: string | undefined): Secret {
  if (!text) throwInvalid("'key' must be specified in request body as JSON, or 'reset' set to true");
  const bytes = decodeKeyBytes(text);
  if (bytes.length < MIN_BYTES) throwInvalid(`invalid key: key is shorter than minimum ${MIN_BYTES} bytes`);
  if (bytes.length > MAX_BYTES) throwInvalid(`invalid key: key is longer than maximum ${MAX_BYTES} bytes`);
  return new Secret(bytes);
}

/** Accepts any length. @throws VaultError invalid_request unless it is hex or base64 */
export function decodeKeyBytes(text: string): Uint8Array {
  const bytes = decodeKeyHex(text) ?? decodeKeyBase64(text);
  if (bytes) return bytes;
  const advice = text.includes(":") ? ": omit the label before the colon" : "";
  return throwInvalid(`'key' must be a valid hex or base64 string${advice}`);
}

function decodeKeyHex(text: string): Uint8Array | undefined {
  const bytes = decodeHex(text);
  return bytes && bytes.length >= MIN_BYTES && bytes.length <= MAX_BYTES ? bytes : undefined;
}

function decodeKeyBase64(text: string): Uint8Array | undefined {
  const joined = text.replace(LINE_ENDS, "");
  return BASE64_ONLY.test(joined) ? decodeBase64(joined) : undefined;
}
