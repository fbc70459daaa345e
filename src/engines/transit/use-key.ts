// Encryption and decryption with a key, shared by several paths.
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { JsonBytes } from "#sdk/framework/json/json-bytes.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import type { Cipher, EncryptionPadding, TransitWork } from "./key-types/key-type.ts";
import { existingVersion, versionToUse } from "./keys/new-key.ts";
import type { TransitKey } from "./keys/transit-key.ts";
import { requireReadable, type VersionedBytes, type VersionedText, versionPrefix } from "./versioned-text.ts";

/** The same message for every invalid ciphertext. */
const BAD_CIPHERTEXT = "invalid ciphertext";

export interface KeyAccess {
  readonly key: TransitKey;
  readonly cachedStorage: ReadStorageView;
  readonly work: TransitWork;
}

export interface EncryptOptions {
  readonly context: Uint8Array;
  readonly associatedData: Uint8Array;
  /** 0: the newest. */
  readonly keyVersion: number;
  readonly padding?: EncryptionPadding | undefined;
}

export function encrypt(access: KeyAccess, plaintext: Uint8Array, options: EncryptOptions): VersionedBytes {
  const { key, cachedStorage, work } = access;
  const cipher = requireCipher(key, "encryption");
  const { context, associatedData, keyVersion, padding } = options;
  requireAssociatedData(key, cipher, associatedData);
  requirePadding(key, cipher, padding);
  const version = versionToUse(cachedStorage, key, keyVersion, "encryption");
  const use = { settings: key.settings, version, context, work, padding };
  const bytes = cipher.encrypt(use, plaintext, associatedData);
  return { version: version.number, bytes };
}

export const ciphertextResponse = {
  show: ({ version, bytes }: VersionedBytes) => ({
    ciphertext: versionPrefix(version) + bytes.toBase64(),
    key_version: version,
  }),
  write(out: JsonBytes, { version, bytes }: VersionedBytes): void {
    out.literal('"ciphertext":').base64(bytes, versionPrefix(version)).literal(`,"key_version":${version}`);
  },
};

/** @throws VaultError invalid_request with the same message for every invalid ciphertext */
export function decrypt(
  access: KeyAccess,
  ciphertext: VersionedText,
  { context, associatedData, padding }: Omit<EncryptOptions, "keyVersion">,
): MaybePromise<Uint8Array> {
  const { key, cachedStorage, work } = access;
  const cipher = requireCipher(key, "decryption");
  requireAssociatedData(key, cipher, associatedData);
  requirePadding(key, cipher, padding);
  const { version: number, bytes } = requireReadable(key, ciphertext, BAD_CIPHERTEXT);
  const version = existingVersion(cachedStorage, key, number);
  const use = { settings: key.settings, version, context, work, padding };
  const plaintext = cipher.decrypt(use, bytes, associatedData);
  return andThen(plaintext, (opened) => {
    if (!opened) throwInvalid(BAD_CIPHERTEXT);
    return opened;
  });
}

/** @throws VaultError invalid_request for a type of key that cannot encrypt */
function requireCipher({ type }: TransitKey, purpose: "encryption" | "decryption"): Cipher {
  if (type.cipher) return type.cipher;
  throwInvalid(`message ${purpose} not supported for key type ${type.name}`);
}

function requireAssociatedData({ type }: TransitKey, cipher: Cipher, data: Uint8Array): void {
  if (data.length === 0 || cipher.takesAssociatedData) return;
  throwInvalid(`associated_data provided for non-AEAD cipher suite ${type.name}`);
}

function requirePadding({ type }: TransitKey, cipher: Cipher, padding: EncryptionPadding | undefined): void {
  if (padding === undefined || cipher.takesPadding) return;
  throwInvalid(`unsupported key type ${type.name} for padding scheme`);
}
