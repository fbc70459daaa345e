// The forms in which programs exchange RSA keys: PKCS #1 (RFC 8017 appendix A.1), PKCS #8 (RFC 5208) and
// SubjectPublicKeyInfo (RFC 5280 §4.1.2.7).
import { createPublicKey } from "node:crypto";
import { AsymmetricKey } from "../asymmetric-key.ts";
import { parsePrivateKey } from "../parse-private-key.ts";
import { isSlowPrivateKey } from "../slow-private-key.ts";

export type RsaForm = "pkcs1" | "pkcs8" | "spki";
export type KeyHalf = "private" | "public";

/** DER. `undefined`: this half has no such form. */
export function writeRsa(key: AsymmetricKey, half: KeyHalf, type: RsaForm): Uint8Array | undefined {
  if (half === "private")
    return type === "spki" ? undefined : key.privateHalf.export({ format: "der", type });
  return type === "pkcs8" ? undefined : key.publicHalf.export({ format: "der", type });
}

/** `undefined` if the bytes are not this half of an RSA key in this form. */
export function readRsa(der: Uint8Array, half: KeyHalf, type: RsaForm): AsymmetricKey | undefined {
  if (isSlowPrivateKey(der)) return undefined;
  const source = { key: Buffer.from(der), format: "der" } as const;
  try {
    const key =
      half === "private"
        ? AsymmetricKey.ofSecret(
            parsePrivateKey({ ...source, type: type as "pkcs1" }).export({ format: "der", type: "pkcs8" }),
          )
        : AsymmetricKey.ofPublic(
            createPublicKey({ ...source, type: type as "pkcs1" }).export({ format: "der", type: "spki" }),
          );
    return key.kind.type === "rsa" ? key : undefined;
  } catch {
    return undefined;
  }
}
