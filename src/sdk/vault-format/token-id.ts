// The IDs that Vault 1.10 and later give out contain the stored one: `hvs.`, then in base64url a signed
// message of version (1), HMAC (2) and content (3), whose first field is the ID. The HMAC need not be
// checked, since the ID alone is the secret.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { Message } from "./message.ts";

/** Shorter IDs are the stored ones. */
const MIN_SIGNED_LETTERS = 60;
const PREFIX = utf8("hvs.");
/** Only 1 in 200,000 random IDs starts like this, so the others need not be parsed. */
const SIGNED_PREFIX = utf8("hvs.CAE");

/** Extracts the stored ID from a client's token; `undefined`: not in this format. */
export function vaultTokenId(shown: Uint8Array): Uint8Array | undefined {
  if (shown.length < MIN_SIGNED_LETTERS || !startsWith(shown, SIGNED_PREFIX)) return undefined;
  try {
    const signed = new Message(Buffer.from(utf8Text(shown.subarray(PREFIX.length)), "base64url"));
    const id = signed.number(1) === 1 ? signed.message(3)?.bytes(1) : undefined;
    return id && startsWith(id, PREFIX) ? id : undefined;
  } catch {
    // Not a message: a random ID, such as Coffer's own.
    return undefined;
  }
}

function startsWith(id: Uint8Array, prefix: Uint8Array): boolean {
  return prefix.every((byte, at) => id[at] === byte);
}
