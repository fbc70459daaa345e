import { utf8 } from "#lib/base/bytes.ts";
import { PgpKey, pgpKeyOfFile } from "#lib/crypto/pgp-key.ts";
import { newKeeper } from "#test/pgp-keeper.ts";

/** The holder of a PGP key, in the form that the API takes. */
export async function aHolder() {
  const { publicKey, decrypt } = await newKeeper();
  const key = pgpKeyOfFile(utf8(publicKey));
  return { key, fingerprint: (await PgpKey.parse(key)).fingerprint, decrypt };
}
