// Creation, import and export of asymmetric keys, the same for all their types.
import { EMPTY_BYTES } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey, generateKeyBytes, type KeyKind } from "#lib/crypto/asymmetric-key.ts";
import { RsaSizeError } from "#lib/crypto/rsa/key-size.ts";
import { isSlowPrivateKey } from "#lib/crypto/slow-private-key.ts";
import type { BackupMaterial } from "../backup/backup-format.ts";
import type { KeyMaterial, KeyVersion } from "../keys/key-settings.ts";
import type { MaterialRules } from "./key-type.ts";
import { managedKeyIdIn } from "./managed-secret.ts";

type KnownKind = Exclude<KeyKind, { type: "other" }>;

const opened = new WeakMap<KeyVersion, AsymmetricKey>();

/** The parsed key of a version, cached as long as the version. */
export function keyOf(version: KeyVersion): AsymmetricKey {
  let key = opened.get(version);
  if (!key) {
    key = keyOfMaterial(version);
    opened.set(version, key);
  }
  return key;
}

export function keyOfMaterial(material: KeyMaterial): AsymmetricKey {
  const { secret, publicKey } = material;
  return isPrivate(material) ? AsymmetricKey.ofSecret(secret) : AsymmetricKey.ofPublic(publicKey);
}

/** False when only the public key was imported, and for managed keys. */
export function isPrivate(material: KeyMaterial): boolean {
  return material.secret.length > 0 && managedKeyIdIn(material) === undefined;
}

/** @throws VaultError invalid_request when the private half is not here */
export function requirePrivate(version: KeyVersion, purpose: string): AsymmetricKey {
  if (isPrivate(version)) return keyOf(version);
  throwInvalid(`requested version for ${purpose} does not contain a private part`);
}

/** The differences between the types. */
type Forms = Pick<MaterialRules, "exportSecret" | "exportPublic" | "toBackup"> & {
  /** @throws RangeError, or an error of OpenSSL */
  ofBackup(backup: BackupMaterial): AsymmetricKey;
};

export function asymmetricMaterial(kind: KnownKind, { ofBackup, ...forms }: Forms): MaterialRules {
  return {
    make: ({ work }) => work.make((rsa) => generateKeyBytes(kind, rsa)),
    fromSecret(bytes) {
      if (isSlowPrivateKey(bytes))
        throwInvalid(`expected a key of ${describe(kind)}, got DSA or Diffie-Hellman`);
      return checked(kind, "private", () => AsymmetricKey.ofSecret(bytes)).toBytes();
    },
    fromPublicPem(pem) {
      const { publicKey } = checked(kind, "public", () => AsymmetricKey.ofPublicPem(pem)).toBytes();
      return { secret: EMPTY_BYTES, publicKey };
    },
    toImport: ({ secret }) => secret,
    fromBackup: (backup) => checked(kind, "private", () => ofBackup(backup)).toBytes(),
    ...forms,
  };
}

function checked(wanted: KnownKind, half: string, parse: () => AsymmetricKey): AsymmetricKey {
  const key = parsed(half, parse);
  const { kind } = key;
  if (kind.type === wanted.type && describe(kind) === describe(wanted)) return key;
  throwInvalid(`expected a key of ${describe(wanted)}, got ${describe(kind)}`);
}

function parsed(half: string, parse: () => AsymmetricKey): AsymmetricKey {
  try {
    return parse();
  } catch (error) {
    if (error instanceof RsaSizeError) throw error;
    const form = half === "private" ? "PKCS #8 DER" : "PEM";
    throwInvalid(`error parsing ${half} key: expected ${form}`);
  }
}

function describe(kind: KeyKind): string {
  switch (kind.type) {
    case "rsa":
      return `RSA with ${kind.bits} bits`;
    case "ec":
      return `the curve ${kind.curve}`;
    case "ed25519":
      return "Ed25519";
    case "mldsa":
      return `ML-DSA-${kind.set}`;
    case "other":
      return "another type";
  }
}
