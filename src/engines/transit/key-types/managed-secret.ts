// What a version of a managed key has in the place of a secret: the id under which the private half is found.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { KeyMaterial } from "../keys/key-settings.ts";

/** No PKCS #8 begins so. */
const PREFIX = "managed:";

export function managedSecret(id: string): Uint8Array {
  return utf8(PREFIX + id);
}

/** `undefined`: the secret is one. */
export function managedKeyIdIn({ secret }: KeyMaterial): string | undefined {
  if (secret[0] !== PREFIX.charCodeAt(0)) return undefined;
  return utf8Text(secret).slice(PREFIX.length);
}
