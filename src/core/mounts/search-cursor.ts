// The cursor of the secret search. It names the last secret that was checked, which the caller may not be
// allowed to see, so it is encrypted, and padded to hide the length of that name.
import type { Barrier } from "#core/barrier/barrier.ts";
import { decodeBase64Url, encodeBase64Url, utf8, utf8Text } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";

export type CursorCipher = Pick<Barrier, "encrypt" | "tryDecrypt">;

const PURPOSE = "search/cursor";
const PADDED_BYTES = 512;
const PADDING = 0;

export function encodeCursor(cipher: CursorCipher, position: string): string {
  const bytes = utf8(position);
  const padded = new Uint8Array(Math.ceil((bytes.length + 1) / PADDED_BYTES) * PADDED_BYTES);
  padded.set(bytes);
  return encodeBase64Url(cipher.encrypt(PURPOSE, padded));
}

/** A position chosen by the caller would let them probe for hidden names. @throws VaultError */
export function decodeCursor(cipher: CursorCipher, cursor: string): string {
  if (cursor === "") return "";
  const record = decodeBase64Url(cursor);
  const padded = record && cipher.tryDecrypt(PURPOSE, record);
  if (!padded) throwInvalid("after: expected the value of `next` from the previous response");
  return utf8Text(padded.subarray(0, padded.indexOf(PADDING)));
}
