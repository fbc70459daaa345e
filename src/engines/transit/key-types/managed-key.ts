// HSM keys: a version stores the public key and a reference to the private one.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { curveOf } from "#lib/crypto/ecdsa/digest-signature.ts";
import { verifyEcdsa } from "#lib/crypto/ecdsa/ecdsa.ts";
import { decodeDer, encodeFixed } from "#lib/crypto/ecdsa/rs-signature.ts";
import { describeHash, digestOf } from "#lib/crypto/hash-function.ts";
import { encryptOaep, longestOaepMessage } from "#lib/crypto/rsa/oaep.ts";
import { modulusBits } from "#lib/crypto/rsa/rsa-numbers.ts";
import { verifyRsa } from "#lib/crypto/rsa/signature.ts";
import { rejectChangedKey } from "#sdk/framework/managed-key-fields.ts";
import type { ManagedKey } from "#sdk/logical/managed-keys.ts";
import { keyOf, keyOfMaterial } from "./asymmetric-material.ts";
import { ecdsaSchemeOf } from "./ecdsa.ts";
import type { Cipher, KeyType, KeyUse, MaterialRules, SignatureScheme, Signer } from "./key-type.ts";
import { managedKeyIdIn, managedSecret } from "./managed-secret.ts";

const MANAGED_KEY_TYPE = "managed_key";

const stays = () => throwInvalid("a managed key cannot leave its HSM");

const material: MaterialRules = {
  async make({ work, managedKey }) {
    const managed = work.managedKey(managedKey);
    const publicHalf = AsymmetricKey.ofPublicJwk(await managed.publicJwk());
    return { secret: managedSecret(managed.id), publicKey: publicHalf.publicDer() };
  },
  fromSecret: stays,
  exportSecret: stays,
  exportPublic: (version) => keyOfMaterial(version).publicPem(),
  toImport: stays,
  toBackup: stays,
  fromBackup: stays,
};

const cipher: Cipher = {
  takesAssociatedData: false,
  canConverge: false,
  encrypt(use, plaintext) {
    const managed = managedKeyOf(use);
    if (managed.scheme !== "oaep") throwInvalid(`the managed key ${managed.name} is for signatures`);
    const key = keyOf(use.version);
    const capacity = longestOaepMessage(key);
    if (plaintext.length > capacity)
      throwInvalid(`plaintext is too long for the key: at most ${capacity} bytes`);
    return encryptOaep(key, plaintext);
  },
  decrypt: (use, sealed) => managedKeyOf(use).decrypt(sealed),
};

/** The key's mechanism determines the padding. */
const signer: Signer = {
  async sign(use, input, scheme) {
    const { hash, isDigest, marshaling, saltLength } = scheme;
    const managed = managedKeyOf(use);
    const isRsa = managed.scheme === "pss" || managed.scheme === "pkcs1v15";
    if (isRsa && (scheme.namedPadding ?? managed.scheme) !== managed.scheme)
      throwInvalid(
        `signature_algorithm: the mechanism of the managed key ${managed.name} requires ${managed.scheme}`,
      );
    const isSalted = managed.scheme === "pss" && hash !== "none";
    if (isSalted && typeof saltLength === "number" && saltLength !== describeHash(hash).bytes)
      throwInvalid(
        `salt_length: a managed key signs only with the hash's length, ${describeHash(hash).bytes}`,
      );
    if (isRsa && isDigest) requireRsaDigest(use, input, hash);
    const digest = isDigest || hash === "none" ? input : digestOf(hash, input);
    const signature = await managed.sign(digest, hash);
    const numbers = managed.scheme === "ecdsa" && marshaling === "jws" ? decodeDer(signature) : undefined;
    if (!(await verify(use, input, signature, { ...scheme, marshaling: "asn1", saltLength: "hash" })))
      rejectChangedKey(managed);
    return numbers ? encodeFixed(numbers, curveOf(keyOf(use.version)).bytes) : signature;
  },
  verify,
};

/** RFC 8017 §9.2. */
const MIN_PADDING_BYTES = 11;

/** The HSM would return a generic error, or a signature that does not verify. */
function requireRsaDigest({ version }: KeyUse, input: Uint8Array, hash: SignatureScheme["hash"]): void {
  if (hash === "none") {
    const capacity = Math.ceil(modulusBits(keyOf(version)) / 8) - MIN_PADDING_BYTES;
    if (input.length > capacity) throwInvalid(`input is too long for the key: at most ${capacity} bytes`);
    return;
  }
  const { bytes } = describeHash(hash);
  if (input.length !== bytes) throwInvalid(`prehashed input must be a ${hash} digest of ${bytes} bytes`);
}

function verify(use: KeyUse, input: Uint8Array, signature: Uint8Array, scheme: SignatureScheme) {
  const key = keyOf(use.version);
  if (key.kind.type === "ec") return verifyEcdsa(key, input, signature, ecdsaSchemeOf(scheme));
  const ofMechanism = managedKeyOf(use).scheme === "pss" ? "pss" : "pkcs1v15";
  const padding = scheme.namedPadding ?? ofMechanism;
  if (padding !== "pss" && padding !== "pkcs1v15")
    throwInvalid("invalid signature algorithm: expected pss or pkcs1v15");
  return verifyRsa(key, input, signature, { ...scheme, padding });
}

function managedKeyOf({ version, work }: KeyUse): ManagedKey {
  return work.managedKey({ id: managedKeyIdIn(version) });
}

export function managedKey(backupNumber: number): KeyType {
  return {
    name: MANAGED_KEY_TYPE,
    backupNumber,
    versionName: MANAGED_KEY_TYPE,
    material,
    cipher,
    signer,
    canDerive: false,
    isManaged: true,
  };
}
