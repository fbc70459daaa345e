// Private keys of the mount: those of its issuers, and of intermediates that wait for their certificate.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { decodeBase64, encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { digestOf } from "#lib/crypto/hash-function.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { RsaSizeError } from "#lib/crypto/rsa/key-size.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { catalogueOf, type Named, requireFreeName, resolve, writeCatalogue } from "../issuers/catalog.ts";

export interface StoredKey {
  readonly id: string;
  /** PKCS #8 in base64; "" for a managed key. */
  readonly secret: string;
  /** A managed key's ID, and its public key in base64. */
  readonly managed?: { readonly id: string; readonly publicKey: string };
}

const FOLDER = "key/";
const keyRecord = jsonRecord<StoredKey>("pki-key", 1);

const opened = new WeakMap<StoredKey, AsymmetricKey>();

export function openKey(stored: StoredKey): AsymmetricKey {
  const known = opened.get(stored);
  if (known) return known;
  const { secret, managed } = stored;
  const der =
    decodeBase64(managed?.publicKey ?? secret) ??
    throwInvalid("a stored key is corrupt: delete and import it again");
  const key = managed ? AsymmetricKey.ofManaged(der, managed.id) : AsymmetricKey.ofSecret(der);
  opened.set(stored, key);
  return key;
}

export function keyById(cachedStorage: ReadStorageView, id: string): StoredKey | undefined {
  return cachedStorage.read(keyRecord, FOLDER + id);
}

/** @param reference `default`, an id or a name */
export function findKey(cachedStorage: ReadStorageView, reference: string): StoredKey | undefined {
  const { keys, defaultKey } = catalogueOf(cachedStorage);
  const id = resolve(keys, defaultKey, reference);
  return id === undefined ? undefined : keyById(cachedStorage, id);
}

export function requireKey(cachedStorage: ReadStorageView, reference: string): StoredKey {
  return findKey(cachedStorage, reference) ?? throwInvalid("key_ref names no key of this mount");
}

/** Finds a key that the mount has already. @param key the private or the public one */
export function entryOfKey(cachedStorage: ReadStorageView, key: AsymmetricKey): Named | undefined {
  const wanted = encodeBase64(key.publicDer());
  return catalogueOf(cachedStorage).keys.find(({ id }) => publicKeyOf(cachedStorage, id) === wanted);
}

/** Call before `entryOfKey` or `addKey`: parsing 1,000 uncached keys in one go would block the thread. */
export async function loadKeys(cachedStorage: ReadStorageView): Promise<void> {
  await mapInSlices(catalogueOf(cachedStorage).keys, ({ id }) => publicKeyOf(cachedStorage, id));
}

const MAX_PUBLIC_KEYS = 10_000;
/** By digest, because a transaction decodes the records that it wrote again on every read. */
const publicKeys = new BoundedCache<string, string>(MAX_PUBLIC_KEYS);

function publicKeyOf(cachedStorage: ReadStorageView, id: string): string | undefined {
  const stored = keyById(cachedStorage, id);
  if (!stored) return undefined;
  const digest = encodeBase64(digestOf("sha2-256", utf8(stored.managed?.publicKey ?? stored.secret)));
  const publicKey = publicKeys.get(digest) ?? readPublicKey(stored);
  publicKeys.set(digest, publicKey);
  return publicKey;
}

/** "" for an unusable key, such as an oversized one, so that it does not block the mount's other keys. */
function readPublicKey(stored: StoredKey): string {
  try {
    return encodeBase64(openKey(stored).publicDer());
  } catch {
    return "";
  }
}

/** `undefined`: the text holds no private key, or one with a passphrase. */
export function readPrivateKey(pem: string): AsymmetricKey | undefined {
  try {
    return AsymmetricKey.ofSecretPem(pem);
  } catch {
    return undefined;
  }
}

/** For a key from a client. @throws VaultError with `fault`, or with the limit that the key exceeds */
export function requirePrivateKey(pem: string, fault: string): AsymmetricKey {
  try {
    return AsymmetricKey.ofSecretPem(pem);
  } catch (error) {
    if (error instanceof RsaSizeError) throw error;
    return throwInvalid(fault);
  }
}

export interface KeyEntry {
  readonly id: string;
  readonly name: string;
  readonly isNew: boolean;
}

/** Stores a key, unless the mount has it already. @throws VaultError for a name that is taken */
export function addKey(
  cachedStorage: StorageView,
  { key, name }: { readonly key: AsymmetricKey; readonly name: string },
): KeyEntry {
  return storeKey(cachedStorage, key, name, randomUuid());
}

/** Like `addKey`, for an import, which keeps the ID. */
export function storeKey(cachedStorage: StorageView, key: AsymmetricKey, name: string, id: string): KeyEntry {
  if (!shapeOf(key)) throwInvalid("keys must be of type rsa, ec (P-224 to P-521), ed25519 or mldsa");
  const catalogue = catalogueOf(cachedStorage);
  const known = entryOfKey(cachedStorage, key);
  if (known) {
    followManagedKey(cachedStorage, known.id, key);
    return { ...known, isNew: false };
  }
  requireFreeName("key_name", catalogue.keys, { id, name });
  const { managedKeyId } = key;
  cachedStorage.write(keyRecord, FOLDER + id, {
    id,
    secret: encodeBase64(key.toBytes().secret),
    ...(managedKeyId !== undefined && {
      managed: { id: managedKeyId, publicKey: encodeBase64(key.publicDer()) },
    }),
  });
  const defaultKey = catalogue.defaultKey || id;
  writeCatalogue(cachedStorage, { ...catalogue, keys: [...catalogue.keys, { id, name }], defaultKey });
  return { id, name, isNew: true };
}

/** Adding the same HSM key through another managed key repairs a reference to one that was deleted. */
function followManagedKey(cachedStorage: StorageView, id: string, { managedKeyId }: AsymmetricKey): void {
  const stored = keyById(cachedStorage, id);
  if (!stored?.managed || managedKeyId === undefined || stored.managed.id === managedKeyId) return;
  cachedStorage.write(keyRecord, FOLDER + id, {
    ...stored,
    managed: { ...stored.managed, id: managedKeyId },
  });
}

/** @returns whether it was the default key */
export function deleteKey(cachedStorage: StorageView, id: string): boolean {
  const catalogue = catalogueOf(cachedStorage);
  const wasDefault = catalogue.defaultKey === id;
  cachedStorage.delete(FOLDER + id);
  writeCatalogue(cachedStorage, {
    ...catalogue,
    keys: catalogue.keys.filter((key) => key.id !== id),
    defaultKey: wasDefault ? "" : catalogue.defaultKey,
  });
  return wasDefault;
}
