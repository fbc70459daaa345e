// Generates certificate keys. Only RSA is slow enough to be worth another thread.
import { generateKeyPairSync } from "node:crypto";
import { AsymmetricKey, generateMlDsa, ML_DSA_PARAMETER_SETS } from "../asymmetric-key.ts";
import { generateRsaOnPool, type RsaGenerator } from "../rsa-generation.ts";
import { type KeyShape, noteShape } from "./signer.ts";

const CURVES: Readonly<Record<number, string>> = {
  224: "secp224r1",
  256: "prime256v1",
  384: "secp384r1",
  521: "secp521r1",
};

/** @throws RangeError for a curve or parameter set that is not known */
export async function makeKey(
  shape: KeyShape,
  generateRsa: RsaGenerator = generateRsaOnPool,
): Promise<AsymmetricKey> {
  const { type, bits } = shape;
  if (type === "rsa") return AsymmetricKey.ofSecret(await generateRsa(bits));
  if (type === "ed25519") return AsymmetricKey.ofPair(generateKeyPairSync("ed25519"));
  if (type === "mldsa") {
    const set = ML_DSA_PARAMETER_SETS.find((one) => one === bits);
    if (!set) throw new RangeError("not an ML-DSA parameter set");
    return generateMlDsa(set);
  }
  const namedCurve = CURVES[bits];
  if (!namedCurve) throw new RangeError("not a size of an elliptic curve");
  const common = AsymmetricKey.ofCurve(namedCurve);
  return common ? noteShape(common, shape) : AsymmetricKey.ofPair(generateKeyPairSync("ec", { namedCurve }));
}

/** Whether an RSA key's exponent or modulus is so weak that signatures can be forged. */
export function hasWeakNumbers(key: AsymmetricKey): boolean {
  if (key.kind.type !== "rsa") return false;
  const { n, e } = key.publicJwk();
  if (n === undefined || e === undefined) return false;
  const isEven = (text: string) => ((Buffer.from(text, "base64url").at(-1) ?? 0) & 1) === 0;
  const exponent = Buffer.from(e, "base64url");
  return isEven(n) || isEven(e) || (exponent.length === 1 && (exponent[0] ?? 0) < 3);
}
