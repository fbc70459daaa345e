import { encodeHex } from "#lib/base/bytes.ts";
import { secureRandom } from "#lib/crypto/secure-random.ts";

/**
 * A name for the file that will replace `path`; create it with the flag "wx". It is unique, because an
 * overlapping run would keep writing to a shared file after it is renamed.
 */
export function temporaryPath(path: string): string {
  return `${path}.${encodeHex(secureRandom.bytes(4))}.part`;
}
