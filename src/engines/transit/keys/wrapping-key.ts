// The mount's RSA key for wrapping imported keys (BYOK), created on first use.
import { ByteReader } from "#lib/base/byte-reader.ts";
import { concatBytes, EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { unwrapKey, wrapKey } from "#lib/crypto/aes-key-wrap.ts";
import { AsymmetricKey, generateKeyBytes } from "#lib/crypto/asymmetric-key.ts";
import { decryptOaep, encryptOaep, type OaepHash } from "#lib/crypto/rsa/oaep.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { KeyWork } from "#sdk/logical/mount-context.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import type { KeyMaterial } from "./key-settings.ts";

const BITS = 4096;
/** Its path below the mount's settings. */
const wrappingKeyPath = "config/wrapping-key";
const EPHEMERAL_BYTES = 32;

const wrappingKeyRecord = bytesCodec<KeyMaterial>("transit-wrapping-key", 1, {
  encode(out, { secret, publicKey }) {
    out.u16(secret.length).raw(secret).u16(publicKey.length).raw(publicKey);
  },
  decode(content) {
    const input = new ByteReader(content);
    return { secret: input.raw(input.u16()), publicKey: input.raw(input.u16()) };
  },
});

/** PEM of the public key. */
export async function showWrappingKey(cachedStorage: StorageView, work: KeyWork): Promise<string> {
  let material = cachedStorage.read(wrappingKeyRecord, wrappingKeyPath);
  if (!material) {
    material = await work.make((rsa) => generateKeyBytes({ type: "rsa", bits: BITS }, rsa));
    cachedStorage.write(wrappingKeyRecord, wrappingKeyPath, material);
  }
  return AsymmetricKey.ofPublic(material.publicKey).publicPem();
}

interface WrappedKey {
  /** An AES key encrypted by RSA-OAEP, then the imported key wrapped with that (RFC 5649). */
  bytes: Uint8Array;
  hash: OaepHash;
}

/** @throws VaultError invalid_request with the same message for every invalid input */
export async function unwrapImported(
  cachedStorage: ReadStorageView,
  work: KeyWork,
  { bytes, hash }: WrappedKey,
): Promise<Uint8Array> {
  const material = cachedStorage.read(wrappingKeyRecord, wrappingKeyPath);
  const ephemeral =
    material && (await unwrapEphemeral(material, work, { bytes: bytes.subarray(0, BITS / 8), hash }));
  const key = unwrapKey(ephemeral ?? EMPTY_BYTES, bytes.subarray(BITS / 8));
  ephemeral?.fill(0);
  if (key) return key;
  throwInvalid("the ciphertext is not a key wrapped for this mount's wrapping key");
}

function unwrapEphemeral(
  { secret }: KeyMaterial,
  work: KeyWork,
  { bytes, hash }: WrappedKey,
): Promise<Uint8Array | undefined> {
  return work.use(() => decryptOaep(AsymmetricKey.ofSecret(secret), bytes, hash));
}

/** Wraps a key for the owner of the private key of `wrapping`. */
export function wrapForExport(wrapping: AsymmetricKey, key: Uint8Array, hash: OaepHash): Uint8Array {
  const ephemeral = randomBytes(EPHEMERAL_BYTES);
  const wrapped = concatBytes(encryptOaep(wrapping, ephemeral, hash), wrapKey(ephemeral, key));
  ephemeral.fill(0);
  return wrapped;
}
