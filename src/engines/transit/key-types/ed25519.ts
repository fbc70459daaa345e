// Ed25519 keys. A derived key has a key pair for each context, its seed derived from the 64 bytes of the key.
import { decodeBase64, EMPTY_BYTES, encodeBase64 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import {
  ED25519_BYTES,
  ed25519OfPublic,
  ed25519OfSecret,
  ed25519OfSeed,
  rawEd25519Public,
  rawEd25519Secret,
  signEd25519,
  verifyEd25519,
} from "#lib/crypto/ed25519.ts";
import { asymmetricMaterial, keyOf, requirePrivate } from "./asymmetric-material.ts";
import type { KeyType, KeyUse, SignatureScheme, Signer } from "./key-type.ts";
import { derive } from "./symmetric-keys.ts";

export function ed25519({ name, backupNumber }: { name: string; backupNumber: number }): KeyType {
  const material = asymmetricMaterial(
    { type: "ed25519" },
    {
      exportSecret: (version) => encodeBase64(rawEd25519Secret(version)),
      exportPublic: (version) => encodeBase64(rawEd25519Public(version)),
      toBackup(version) {
        const publicKey = encodeBase64(rawEd25519Public(version));
        return version.secret.length > 0 ? { key: rawEd25519Secret(version), publicKey } : { publicKey };
      },
      ofBackup: ({ key, publicKey = "" }) =>
        key ? ed25519OfSecret(key) : ed25519OfPublic(decodeBase64(publicKey) ?? EMPTY_BYTES),
    },
  );
  return { name, backupNumber, versionName: "ed25519", material, signer, canDerive: true };
}

const signer: Signer = {
  requireScheme: requirePure,
  sign: (use, input) => signEd25519(signingKey(use), input),
  verify: (use, input, signature) => verifyEd25519(verifyingKey(use), input, signature),
  derivedPublicKey: (use) => encodeBase64(rawEd25519Public(derivedKey(use).toBytes())),
};

/** Rejects Ed25519ph and Ed25519ctx (RFC 8032): Vault lacks them, and they do not verify as Ed25519. */
function requirePure({ isDigest, hash }: SignatureScheme, signatureContext: string): void {
  const problem =
    (isDigest && "prehashed must be false") ||
    (hash === "sha2-512" && "hash_algorithm must not be set") ||
    (signatureContext !== "" && "signature_context must be empty");
  if (problem) throwInvalid(`only Pure Ed25519 signatures supported, ${problem}`);
}

function signingKey(use: KeyUse): AsymmetricKey {
  return use.settings.derived ? derivedKey(use) : requirePrivate(use.version, "signing");
}

function verifyingKey(use: KeyUse): AsymmetricKey {
  return use.settings.derived ? derivedKey(use) : keyOf(use.version);
}

function derivedKey(use: KeyUse): AsymmetricKey {
  requirePrivate(use.version, "derivation");
  return ed25519OfSeed(derive(use, ED25519_BYTES, rawEd25519Secret));
}
