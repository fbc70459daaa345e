import type { CurveName } from "#lib/crypto/asymmetric-key.ts";
import { ecNumbersOf, ecOfNumbers } from "#lib/crypto/ecdsa/ec-numbers.ts";
import { type EcdsaScheme, signEcdsa, verifyEcdsa } from "#lib/crypto/ecdsa/ecdsa.ts";
import { asymmetricMaterial, keyOf, keyOfMaterial, requirePrivate } from "./asymmetric-material.ts";
import { type KeyType, requireHash, type SignatureScheme, type Signer } from "./key-type.ts";

export function ecdsa(
  { name, backupNumber }: { name: string; backupNumber: number },
  curve: CurveName,
): KeyType {
  const material = asymmetricMaterial(
    { type: "ec", curve },
    {
      exportSecret: (version) => keyOfMaterial(version).traditionalPem().trim(),
      exportPublic: (version) => keyOfMaterial(version).publicPem(),
      toBackup(version) {
        const key = keyOfMaterial(version);
        return { ec: ecNumbersOf(key), publicKey: key.publicPem() };
      },
      ofBackup: ({ ec }) => ecOfNumbers(curve, ec ?? { x: 0n, y: 0n }),
    },
  );
  const signer = signerOf(curve);
  return { name, backupNumber, versionName: curve, material, signer, canDerive: false, canAgree: true };
}

function signerOf(curve: CurveName): Signer {
  // The larger curves take milliseconds, so they run on another thread, a few at a time.
  const isQuick = curve === "P-256";
  return {
    sign({ version, work }, input, scheme) {
      const key = requirePrivate(version, "signing");
      const sign = () => signEcdsa(key, input, ecdsaSchemeOf(scheme));
      return isQuick ? sign() : work.use(async () => sign());
    },
    verify({ version, work }, input, signature, scheme) {
      const verify = () => verifyEcdsa(keyOf(version), input, signature, ecdsaSchemeOf(scheme));
      return isQuick ? verify() : work.use(async () => verify());
    },
  };
}

/** A digest is signed as it is, whatever the hash function. */
export function ecdsaSchemeOf({ hash, marshaling, isDigest }: SignatureScheme): EcdsaScheme {
  const encoding = marshaling === "jws" ? "ieee-p1363" : "der";
  return { hash: isDigest ? "none" : requireHash(hash), encoding };
}
