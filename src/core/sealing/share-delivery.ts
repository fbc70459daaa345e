// Delivers new shares to their holders: plain, or each encrypted to its holder's PGP key. The plaintext is
// the share's hexadecimal text, as in Vault, so the decrypted text can be entered as it is.
import { encodeBase64, encodeHex, utf8 } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { PgpKey, PgpKeyError } from "#lib/crypto/pgp-key.ts";
import { encodeShares, type ShareTexts } from "#seals/shares.ts";

export function readPgpKeys(texts: readonly string[]): Promise<PgpKey[]> {
  return Promise.all(texts.map((text) => readPgpKey(text)));
}

export async function readPgpKey(text: string): Promise<PgpKey> {
  try {
    return await PgpKey.parse(text);
  } catch (error) {
    if (!(error instanceof PgpKeyError)) throw error;
    throwInvalid(`error parsing PGP key: ${error.message}`);
  }
}

/** @param keys empty, or one for each share */
export async function deliverShares(shares: readonly Secret[], keys: readonly PgpKey[]): Promise<ShareTexts> {
  if (keys.length === 0) return encodeShares(shares);
  const messages = await Promise.all(
    shares.map(async (share, at) => {
      const text = utf8(encodeHex(share.reveal()));
      const message = await keys[at]?.encrypt(text);
      text.fill(0);
      if (!message) throw new TypeError("a PGP key is missing for a share");
      return message;
    }),
  );
  return { hex: messages.map(encodeHex), base64: messages.map(encodeBase64) };
}
