// RSA keys: signatures by PSS and PKCS #1 v1.5, encryption by OAEP with SHA-256 or by PKCS #1 v1.5.
import { pemOf } from "#lib/base/pem.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { decryptOaep, encryptOaep, longestOaepMessage } from "#lib/crypto/rsa/oaep.ts";
import { decryptPkcs1, encryptPkcs1, longestPkcs1Message } from "#lib/crypto/rsa/pkcs1-encryption.ts";
import {
  rsaNumbersOf,
  rsaOfNumbers,
  rsaOfPublicNumbers,
  rsaPublicNumbersOf,
} from "#lib/crypto/rsa/rsa-numbers.ts";
import { fitsSalt, type RsaScheme, signRsa, verifyRsa } from "#lib/crypto/rsa/signature.ts";
import type { BackupMaterial } from "../backup/backup-format.ts";
import type { KeyMaterial } from "../keys/key-settings.ts";
import { asymmetricMaterial, keyOf, keyOfMaterial, requirePrivate } from "./asymmetric-material.ts";
import type { Cipher, KeyType, SignatureScheme, Signer } from "./key-type.ts";

export function rsa({ name, backupNumber }: { name: string; backupNumber: number }, bits: number): KeyType {
  const material = asymmetricMaterial(
    { type: "rsa", bits },
    {
      exportSecret: (version) => keyOfMaterial(version).traditionalPem(),
      // Not parsed, so that one stored version above the size limit does not make the whole key unreadable.
      exportPublic: ({ publicKey }) => `${pemOf("PUBLIC KEY", publicKey)}\n`,
      toBackup,
      ofBackup,
    },
  );
  return { name, backupNumber, versionName: name, material, cipher, signer, canDerive: false };
}

function toBackup(material: KeyMaterial): BackupMaterial {
  const key = keyOfMaterial(material);
  return key.isPrivate ? { rsa: rsaNumbersOf(key) } : { rsaPublic: rsaPublicNumbersOf(key) };
}

function ofBackup({ rsa: numbers, rsaPublic }: BackupMaterial): AsymmetricKey {
  return numbers ? rsaOfNumbers(numbers) : rsaOfPublicNumbers(rsaPublic ?? { n: 0n, e: 0n });
}

const cipher: Cipher = {
  takesAssociatedData: false,
  canConverge: false,
  takesPadding: true,
  encrypt({ version, padding }, plaintext) {
    const key = keyOf(version);
    const isOaep = padding !== "pkcs1v15";
    const capacity = isOaep ? longestOaepMessage(key) : longestPkcs1Message(key);
    if (plaintext.length <= capacity)
      return isOaep ? encryptOaep(key, plaintext) : encryptPkcs1(key, plaintext);
    throwInvalid(`plaintext is too long for the key: at most ${capacity} bytes`);
  },
  decrypt({ version, work, padding }, sealed) {
    const key = requirePrivate(version, "decryption");
    return work.use(async () =>
      padding === "pkcs1v15" ? decryptPkcs1(key, sealed) : await decryptOaep(key, sealed),
    );
  },
};

const signer: Signer = {
  sign({ version, work }, input, scheme) {
    const key = requirePrivate(version, "signing");
    requireSalt(key, scheme);
    return work.use(() => signRsa(key, input, schemeOf(scheme)).catch(rejectUnfitKey));
  },
  verify: ({ version }, input, signature, scheme) =>
    verifyRsa(keyOf(version), input, signature, schemeOf(scheme)),
};

function schemeOf({ padding, hash, saltLength, isDigest }: SignatureScheme): RsaScheme {
  return { padding, hash, saltLength, isDigest };
}

function requireSalt(key: AsymmetricKey, { padding, hash, saltLength }: SignatureScheme): void {
  if (padding !== "pss" || hash === "none" || typeof saltLength === "string") return;
  if (fitsSalt(key, hash, saltLength)) return;
  throwInvalid(`requested salt length ${saltLength} is invalid`);
}

/** A RangeError means that the input does not fit the key. */
function rejectUnfitKey(error: unknown): never {
  throw error instanceof RangeError ? new VaultError("invalid_request", error.message) : error;
}
