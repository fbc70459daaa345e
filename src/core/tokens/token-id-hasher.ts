// The id of a token is never stored: its records are named by a keyed hash of the id. The key is the
// cluster's salt, an encrypted record that each thread caches until the node is sealed.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { encodeBase64Url } from "#lib/base/bytes.ts";
import { hmacSha256, sha256Text } from "#lib/crypto/sha256.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import { vaultTokenId } from "#sdk/vault-format/token-id.ts";
import { clusterKey } from "#storage/key-areas.ts";

import type { StateCache } from "../state/state-cache.ts";

export const TOKEN_SALT_KEY = clusterKey("core", "token-salt");
export const tokenSaltRecord = bytesRecord("token-salt", 1);

/** A cache of computed names, keyed by a plain digest, which costs a third of the keyed one. */
const MAX_KNOWN = 16_384;

export class TokenIdHasher {
  readonly #cache: StateCache;
  readonly #known = new BoundedCache<string, string>(MAX_KNOWN);

  constructor(cache: StateCache) {
    this.#cache = cache;
    cache.onChange("core", () => this.#known.clear());
  }

  /** The stored name of a token id or accessor. @throws VaultError sealed */
  nameOf(id: Uint8Array): string {
    const digest = sha256Text(id);
    const known = this.#known.get(digest);
    if (known) return known;
    const name = encodeBase64Url(hmacSha256(this.#salt(), vaultTokenId(id) ?? id));
    this.#known.set(digest, name);
    return name;
  }

  #salt(): Uint8Array {
    const salt = this.#cache.read(tokenSaltRecord, TOKEN_SALT_KEY).value;
    if (!salt) throw new TypeError("the token salt of this cluster is missing");
    return salt;
  }
}
