// Decrypts what a Vault has stored. Its records have the layout of Coffer's, with the entry's key as
// associated data; those of the first version have none.
import { decodeBase64, EMPTY_BYTES, uint32At, utf8Text } from "#lib/base/bytes.ts";
import { open } from "#lib/crypto/aes-gcm.ts";

export const KEYRING = "core/keyring";
const HEADER_BYTES = 5;
const WITHOUT_PATH = 1;
const encoder = new TextEncoder();

interface StoredKeyring {
  readonly Keys: readonly { readonly Term: number; readonly Value: string }[];
  readonly RotationConfig?: VaultRotation;
}

/** Vault's automatic barrier key rotation settings. */
export interface VaultRotation {
  readonly Disabled?: boolean;
  readonly MaxOperations?: number;
  /** Nanoseconds. */
  readonly Interval?: number;
}

export class VaultBarrier {
  readonly rotation: VaultRotation;
  readonly #keys: ReadonlyMap<number, Uint8Array>;

  private constructor(keys: ReadonlyMap<number, Uint8Array>, rotation: VaultRotation = {}) {
    this.#keys = keys;
    this.rotation = rotation;
  }

  /** `undefined`: wrong root key. @param prefix of the namespace that is read, or "" */
  static unlock(rootKey: Uint8Array, keyring: Uint8Array, prefix = ""): VaultBarrier | undefined {
    const text = decrypt(rootKey, prefix + KEYRING, keyring);
    if (!text) return undefined;
    const { Keys, RotationConfig } = JSON.parse(utf8Text(text)) as StoredKeyring;
    return new VaultBarrier(
      new Map(Keys.map(({ Term, Value }) => [Term, decodeBase64(Value) ?? EMPTY_BYTES])),
      RotationConfig,
    );
  }

  static ofKeys(keys: ReadonlyMap<number, Uint8Array>): VaultBarrier {
    return new VaultBarrier(keys);
  }

  /** By key term. Wiped with the barrier. */
  get keys(): ReadonlyMap<number, Uint8Array> {
    return this.#keys;
  }

  /** `undefined`: damaged, or not encrypted at all. */
  open(key: string, record: Uint8Array): Uint8Array | undefined {
    const term = record.length > HEADER_BYTES ? uint32At(record, 0) : 0;
    const secret = this.#keys.get(term);
    return secret && decrypt(secret, key, record);
  }

  /** Call when the import finishes. */
  wipe(): void {
    for (const key of this.#keys.values()) key.fill(0);
  }
}

function decrypt(secret: Uint8Array, key: string, record: Uint8Array): Uint8Array | undefined {
  const associated = record[4] === WITHOUT_PATH ? EMPTY_BYTES : encoder.encode(key);
  return open(secret, record.subarray(HEADER_BYTES), associated);
}
