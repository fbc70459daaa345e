// ML-DSA keys. As in OpenBao, a private key is exported as its seed and a public key as its raw bytes.
import { assert } from "#lib/base/assert.ts";
import { decodeBase64, EMPTY_BYTES, encodeBase64 } from "#lib/base/bytes.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { MlDsaParameterSet } from "#lib/crypto/asymmetric-key.ts";
import {
  mlDsaOfPublic,
  mlDsaOfSeed,
  mlDsaSeed,
  rawMlDsaPublic,
  signMlDsa,
  verifyMlDsa,
} from "#lib/crypto/ml-dsa.ts";
import type { KeyMaterial } from "../keys/key-settings.ts";
import {
  asymmetricMaterial,
  isPrivate,
  keyOf,
  keyOfMaterial,
  requirePrivate,
} from "./asymmetric-material.ts";
import type { KeyType, KeyUse, MaterialRules, Signer } from "./key-type.ts";

/** OpenBao's type and Vault's. A key keeps its spelling, because Terraform compares it with its state. */
export function mlDsa(set: MlDsaParameterSet, backupNumber: number): KeyType[] {
  const shared = {
    backupNumber,
    material: materialOf(set),
    signer,
    canDerive: false,
    isMlDsa: true,
  } as const;
  return [
    { ...shared, name: `mldsa-${set}`, versionName: `mldsa-${set}` },
    { ...shared, name: "ml-dsa", parameterSet: String(set), versionName: `ml-dsa-${set}` },
  ];
}

function materialOf(set: MlDsaParameterSet): MaterialRules {
  const rules = asymmetricMaterial(
    { type: "mldsa", set },
    {
      exportSecret: (version) => encodeBase64(seedOf(version)),
      exportPublic,
      toBackup: (version) => ({
        publicKey: exportPublic(version),
        ...(isPrivate(version) && { key: seedOf(version) }),
      }),
      ofBackup({ key: seed, publicKey = "" }) {
        const publicHalf = mlDsaOfPublic(set, decodeBase64(publicKey) ?? EMPTY_BYTES);
        const key = seed ? mlDsaOfSeed(set, seed) : publicHalf;
        if (!key.matches(publicHalf)) throw new RangeError("the seed does not match the public key");
        return key;
      },
    },
  );
  return {
    ...rules,
    fromSecret(bytes) {
      const material = rules.fromSecret(bytes);
      if (mlDsaSeed(keyOfMaterial(material))) return material;
      return throwInvalid("an ML-DSA private key must include its seed, not only the expanded key");
    },
  };
}

function exportPublic({ publicKey }: KeyMaterial): string {
  return encodeBase64(rawMlDsaPublic(keyOfMaterial({ secret: EMPTY_BYTES, publicKey })));
}

function seedOf(material: KeyMaterial): Uint8Array {
  const seed = mlDsaSeed(keyOfMaterial(material));
  assert(seed, "a stored ML-DSA key has its seed");
  return seed;
}

const signer: Signer = {
  requireScheme(_scheme, signatureContext) {
    if (signatureContext !== "") throwInvalid("signature_context is not supported for ML-DSA keys");
  },
  sign(use, input) {
    const key = requirePrivate(withoutContext(use).version, "signing");
    return use.work.use(() => signMlDsa(key, input));
  },
  verify(use, input, signature) {
    const key = keyOf(withoutContext(use).version);
    return use.work.use(() => verifyMlDsa(key, input, signature));
  },
};

/** A caller could mistake the derivation context for the context string of FIPS 204, and rely on it. */
function withoutContext(use: KeyUse): KeyUse {
  return use.context.length === 0 ? use : throwInvalid("context is not supported for ML-DSA keys");
}
