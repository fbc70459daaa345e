// Types and sizes of keys for certificates, as Vault's fields name them.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { KeyShape } from "#lib/crypto/x509/signer.ts";

const SIZES = { ec: [521, 384, 256, 224], rsa: [2048, 3072, 4096] } as const;
type KeyType = keyof typeof SIZES;

export function keyType(type: string): KeyType {
  return type === "ec" || type === "rsa" ? type : throwInvalid("the key type must be ec or rsa");
}

/** @param bits 0: the default */
export function keySizeProblem(type: KeyType, bits: number): string | undefined {
  if (bits === 0 || SIZES[type].some((size) => size === bits)) return undefined;
  return `the size of ${type} keys must be one of ${SIZES[type].toSorted((a, b) => a - b).join(", ")} bits`;
}

/** @param bits 0: the default. @throws VaultError invalid_request for an unsupported size */
export function shapeFor(type: KeyType, bits: number): KeyShape {
  const problem = keySizeProblem(type, bits);
  return problem ? throwInvalid(problem) : { type, bits: bits || SIZES[type][0] };
}
