// Encrypts everything that the core stores. Each encryption checks the seal epoch before and after, because
// another thread may seal the node and zero the key while it is in use.
import { VaultError } from "#lib/base/vault-error.ts";
import type { KvReader, StoredValue } from "#storage/kv-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { KeyMemory } from "./key-memory.ts";
import { KEYRING_KEY, Keyring } from "./keyring.ts";
import { openUpgrade, ROOT_KEY_UPGRADE_KEY, upgradesOf } from "./root-key-upgrade.ts";
import { DamagedRecordError, openRecord, recordTerm, sealRecord } from "./sealed-record.ts";

/** The term of records that are encrypted with the root key itself. */
export const ROOT_KEY_TERM = 0;

export interface BarrierOptions {
  keys: KeyMemory;
  status: NodeStatus;
  store: Pick<KvReader, "get">;
  /** Called for every encryption, because the count triggers key rotation. */
  onEncrypted?: () => void;
  /** Called with the path of a record that does not decrypt. */
  onDamaged?: ((path: string) => void) | undefined;
}

export class Barrier {
  readonly #keys: KeyMemory;
  readonly #status: NodeStatus;
  readonly #store: Pick<KvReader, "get">;
  readonly #onEncrypted: () => void;
  readonly #onDamaged: BarrierOptions["onDamaged"];

  constructor(options: BarrierOptions) {
    this.#keys = options.keys;
    this.#status = options.status;
    this.#store = options.store;
    this.#onDamaged = options.onDamaged;
    this.#onEncrypted = options.onEncrypted ?? (() => {});
  }

  get epoch(): number {
    return this.#status.get("sealEpoch");
  }

  get isSealed(): boolean {
    return this.#status.get("unsealed") === 0;
  }

  /** @throws VaultError sealed */
  encrypt(path: string, plaintext: Uint8Array): Uint8Array {
    const term = this.#keys.activeTerm;
    const key = term === ROOT_KEY_TERM ? undefined : this.#keys.keyOf(term);
    return this.#seal(path, plaintext, term, key);
  }

  /** Only for the keyring. @throws VaultError sealed */
  encryptUnderRootKey(path: string, plaintext: Uint8Array): Uint8Array {
    return this.#seal(path, plaintext, ROOT_KEY_TERM, this.#keys.rootKey);
  }

  /** For data that must stay readable under an older or diverged keyring. @throws VaultError sealed */
  encryptUnderFirstKey(path: string, plaintext: Uint8Array): Uint8Array {
    const term = this.#keys.firstTerm;
    return this.#seal(path, plaintext, term, this.#keys.keyOf(term));
  }

  /** Like `withRootKey` for the keyring's oldest key, which no rotation or rekey changes. */
  withFirstKey<T>(use: (key: Uint8Array) => T): T {
    return this.withRootKey(() => {
      const key = this.#keys.keyOf(this.#keys.firstTerm);
      if (!key) throw sealed();
      return use(key);
    });
  }

  #seal(path: string, plaintext: Uint8Array, term: number, key: Uint8Array | undefined): Uint8Array {
    const epoch = this.#epochUnsealed();
    if (!key) throw sealed();
    const record = sealRecord({ term, key }, path, plaintext);
    if (this.epoch !== epoch) {
      record.fill(0);
      throw sealed();
    }
    this.#onEncrypted();
    return record;
  }

  /** `use` must not retain the root key. @throws VaultError sealed, also if that happens during the call */
  withRootKey<T>(use: (rootKey: Uint8Array) => T): T {
    const epoch = this.#epochUnsealed();
    const result = use(this.#keys.rootKey);
    if (this.epoch !== epoch) throw sealed();
    return result;
  }

  /** @throws VaultError sealed; DamagedRecordError */
  decrypt(path: string, record: Uint8Array): Uint8Array {
    const epoch = this.#epochUnsealed();
    const key = this.#keyFor(path, record);
    const plaintext = openRecord(key, path, record) ?? this.#openUnderNextRootKey(path, record);
    if (plaintext) return plaintext;
    if (this.epoch !== epoch) throw sealed();
    throw this.#damaged(path, "message authentication failed");
  }

  /**
   * Decrypts client input. @returns undefined if this barrier did not encrypt it @throws VaultError sealed
   */
  tryDecrypt(purpose: string, record: Uint8Array): Uint8Array | undefined {
    this.#epochUnsealed();
    const term = recordTerm(record);
    const key = term === undefined || term === ROOT_KEY_TERM ? undefined : this.#keys.keyOf(term);
    return key && openRecord(key, purpose, record);
  }

  /** The root key has changed since this thread last checked its keys. */
  #openUnderNextRootKey(path: string, record: Uint8Array): Uint8Array | undefined {
    if (recordTerm(record) !== ROOT_KEY_TERM || this.isSealed) return undefined;
    this.reloadKeyring();
    return openRecord(this.#keys.rootKey, path, record);
  }

  /**
   * Reloads the keyring after a rotation or a root key change. All threads learn of a change together, so
   * they reload under a lock: otherwise one could use a key that another has just replaced.
   * @throws DamagedRecordError
   */
  reloadKeyring(): void {
    this.#epochUnsealed();
    this.#keys.exclusively(() => {
      for (;;) {
        const { value, version } = this.#storedKeyring();
        if (this.#load(value)) return;
        // The root key cannot have changed again between the two reads.
        if (this.#storedKeyring().version === version)
          throw new DamagedRecordError(KEYRING_KEY, "cannot be decrypted with the root key");
      }
    });
  }

  #storedKeyring(): StoredValue {
    const stored = this.#store.get(KEYRING_KEY);
    if (!stored) throw new DamagedRecordError(KEYRING_KEY, "is missing");
    return stored;
  }

  /** Decrypts the keyring with the root key or one of its successors. @returns false if none fits */
  #load(keyring: Uint8Array): boolean {
    const { rootKey } = this.#keys;
    const bytes = openRecord(rootKey, KEYRING_KEY, keyring);
    if (!bytes)
      return this.#followRootKey(rootKey, upgradesOf(this.#store.get(ROOT_KEY_UPGRADE_KEY)?.value), keyring);
    loadKeyring(this.#keys, rootKey, bytes);
    return true;
  }

  #followRootKey(rootKey: Uint8Array, upgrades: readonly Uint8Array[], keyring: Uint8Array): boolean {
    const [upgrade, ...later] = upgrades;
    if (!upgrade) return false;
    const next = openUpgrade(rootKey, upgrade);
    if (!next) return this.#followRootKey(rootKey, later, keyring);
    try {
      const bytes = openRecord(next, KEYRING_KEY, keyring);
      if (bytes) loadKeyring(this.#keys, next, bytes);
      return bytes !== undefined || this.#followRootKey(next, later, keyring);
    } finally {
      next.fill(0);
    }
  }

  #keyFor(path: string, record: Uint8Array): Uint8Array {
    const term = recordTerm(record);
    if (term === undefined) throw this.#damaged(path, "is not a barrier record");
    if (term === ROOT_KEY_TERM) return this.#keys.rootKey;
    const known = this.#keys.keyOf(term);
    if (known) return known;
    this.reloadKeyring();
    const key = this.#keys.keyOf(term);
    if (!key) throw this.#damaged(path, `was encrypted with unknown key term ${term}`);
    return key;
  }

  #damaged(path: string, why: string): DamagedRecordError {
    this.#onDamaged?.(path);
    return new DamagedRecordError(path, why);
  }

  #epochUnsealed(): number {
    const epoch = this.epoch;
    if (this.isSealed) throw sealed();
    return epoch;
  }
}

/** Copies the keys into shared memory and zeroes `keyringBytes`. */
export function loadKeyring(keys: KeyMemory, rootKey: Uint8Array, keyringBytes: Uint8Array): void {
  const keyring = Keyring.decode(keyringBytes);
  keys.load(rootKey, keyring.terms, keyring.active.term);
  keyringBytes.fill(0);
}

function sealed(): VaultError {
  return new VaultError("sealed", "Vault is sealed");
}
