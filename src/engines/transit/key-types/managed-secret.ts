// A managed key's version stores the key's ID in place of a secret.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import type { KeyMaterial } from "../keys/key-settings.ts";

/** No PKCS #8 key starts with this. */
const PREFIX = "managed:";

export function managedSecret(id: string): Uint8Array {
  return utf8(PREFIX + id);
}

/** `undefined`: not a managed key. */
export function managedKeyIdIn({ secret }: KeyMaterial): string | undefined {
  if (secret[0] !== PREFIX.charCodeAt(0)) return undefined;
  return utf8Text(secret).slice(PREFIX.length);
}
