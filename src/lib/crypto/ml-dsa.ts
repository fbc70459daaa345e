// Pure ML-DSA (FIPS 204) with an empty context string, as X.509 uses it (RFC 9881).
import { createPublicKey, sign, verify } from "node:crypto";
import { promisify } from "node:util";
import { AsymmetricKey, type MlDsaParameterSet } from "./asymmetric-key.ts";
import { parsePrivateKey } from "./parse-private-key.ts";

const signOnPool = promisify<null, Uint8Array, Parameters<typeof sign>[2], Buffer>(sign);
const verifyOnPool = promisify<null, Uint8Array, Parameters<typeof verify>[2], Uint8Array, boolean>(verify);

export function signMlDsa(key: AsymmetricKey, message: Uint8Array): Promise<Uint8Array> {
  return signOnPool(null, message, key.privateHalf);
}

export function verifyMlDsa(
  key: AsymmetricKey,
  message: Uint8Array,
  signature: Uint8Array,
): Promise<boolean> {
  return verifyOnPool(null, message, key.publicHalf, signature);
}

/** @throws OpenSSL's error unless `seed` has 32 bytes */
export function mlDsaOfSeed(set: MlDsaParameterSet, seed: Uint8Array): AsymmetricKey {
  const privateKey = parsePrivateKey({ key: seed, format: "raw-seed", asymmetricKeyType: `ml-dsa-${set}` });
  return AsymmetricKey.ofPair({ privateKey, publicKey: createPublicKey(privateKey) });
}

/** @throws OpenSSL's error unless `bytes` are a raw public key of this parameter set */
export function mlDsaOfPublic(set: MlDsaParameterSet, bytes: Uint8Array): AsymmetricKey {
  const pub = Buffer.from(bytes).toString("base64url");
  return AsymmetricKey.ofPublicJwk({ kty: "AKP", alg: `ML-DSA-${set}`, pub });
}

/** `undefined` for a private key that was read from its expanded form, which lacks the seed. */
export function mlDsaSeed({ privateHalf }: AsymmetricKey): Uint8Array | undefined {
  try {
    return privateHalf.export({ format: "raw-seed" });
  } catch {
    return undefined;
  }
}

export function rawMlDsaPublic({ publicHalf }: AsymmetricKey): Uint8Array {
  return publicHalf.export({ format: "raw-public" });
}
