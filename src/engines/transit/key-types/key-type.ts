// The capabilities of a key type. `key-types.ts` has one row per type.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Random } from "#lib/base/random.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { HashName } from "#lib/crypto/hash-function.ts";
import type { FindManagedKey, ManagedKeyReference } from "#sdk/logical/managed-keys.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import type { BackupMaterial } from "../backup/backup-format.ts";
import type { KeyMaterial, KeySettings, KeyVersion } from "../keys/key-settings.ts";

export interface KeyType {
  readonly name: string;
  /** Tells apart the types that share Vault's name `ml-dsa`. */
  readonly parameterSet?: string;
  /** Number of the type in Vault's backups. */
  readonly backupNumber: number;
  /** Name of a version in responses; "" for symmetric keys. */
  readonly versionName: string;
  readonly material: MaterialRules;
  readonly cipher?: Cipher;
  readonly signer?: Signer;
  /** Keys can be derived from a key of this type, one for each context. */
  readonly canDerive: boolean;
  /** Two parties can agree on a shared secret. */
  readonly canAgree?: true;
  /** The private key is in an HSM. */
  readonly isManaged?: true;
  readonly isMlDsa?: true;
  /** Size of a symmetric key in bytes, where it is fixed. */
  readonly keyBytes?: number;
  /** Range of sizes in bytes, where the client chooses. */
  readonly sizes?: { readonly min: number; readonly max: number };
}

/** Private key operations, in process or in an HSM. */
export interface TransitWork extends KeyWork {
  managedKey: FindManagedKey;
}

export interface MaterialSource {
  readonly random: Random;
  readonly work: TransitWork;
  /** Size in bytes, where the client chooses. */
  readonly keySize: number;
  readonly managedKey: ManagedKeyReference;
}

export interface MaterialRules {
  make(source: MaterialSource): MaybePromise<KeyMaterial>;
  /** Reads imported key material. @throws VaultError invalid_request if it is not a key of this type */
  fromSecret(bytes: Uint8Array): KeyMaterial;
  fromPublicPem?(pem: string): KeyMaterial;
  exportSecret(material: KeyMaterial): string;
  exportPublic?(material: KeyMaterial): string;
  /** The key in the form that another cluster imports. */
  toImport(material: KeyMaterial): Uint8Array;
  toBackup(material: KeyMaterial): BackupMaterial;
  /** @throws VaultError, RangeError or an error of OpenSSL when it is not a key of this type */
  fromBackup(backup: BackupMaterial): KeyMaterial;
}

export interface KeyUse {
  readonly settings: KeySettings;
  readonly version: KeyVersion;
  /** Context of the derived key; empty where the key is not derived. */
  readonly context: Uint8Array;
  readonly work: TransitWork;
  /** Absent: OAEP, or none. */
  readonly padding?: EncryptionPadding | undefined;
}

export type EncryptionPadding = "oaep" | "pkcs1v15";

export interface Cipher {
  /** Supports associated data (AEAD). */
  readonly takesAssociatedData: boolean;
  /** Supports convergent encryption, by which equal plaintexts give equal ciphertexts. */
  readonly canConverge: boolean;
  /** The caller may choose the padding. */
  readonly takesPadding?: true;
  /** @throws VaultError invalid_request when the message is too long for the key */
  encrypt(use: KeyUse, plaintext: Uint8Array, associatedData: Uint8Array): Uint8Array;
  /** `undefined`: the ciphertext does not match this key, context and data. */
  decrypt(use: KeyUse, sealed: Uint8Array, associatedData: Uint8Array): MaybePromise<Uint8Array | undefined>;
}

/** Options of a signature. Each type of key uses those that apply to it. */
export interface SignatureScheme {
  readonly hash: HashName | "none";
  readonly padding: "pss" | "pkcs1v15";
  /** The request's `signature_algorithm`, which is not validated for managed keys. */
  readonly namedPadding?: string | undefined;
  readonly saltLength: number | "auto" | "hash";
  readonly marshaling: "asn1" | "jws";
  /** The input is already a digest. */
  readonly isDigest: boolean;
}

export interface Signer {
  /** Rejects a scheme that this type does not support. */
  requireScheme?(scheme: SignatureScheme, signatureContext: string): void;
  /** @throws VaultError invalid_request when the input does not fit the scheme */
  sign(use: KeyUse, input: Uint8Array, scheme: SignatureScheme): MaybePromise<Uint8Array>;
  verify(
    use: KeyUse,
    input: Uint8Array,
    signature: Uint8Array,
    scheme: SignatureScheme,
  ): MaybePromise<boolean>;
  /** Base64 of the public key that is derived for a context. */
  derivedPublicKey?(use: KeyUse): string;
}

/** Only PKCS #1 v1.5 signatures support "none". */
export function requireHash(hash: HashName | "none"): HashName {
  if (hash !== "none") return hash;
  throwInvalid("hash_algorithm=none requires both prehashed=true and signature_algorithm=pkcs1v15");
}
