// Types and sizes of keys: as requests name them, and as roles allow them.
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { hasWeakNumbers } from "#lib/crypto/x509/new-key.ts";
import {
  type KeyShape,
  SIGNATURE_BITS,
  type SignatureBits,
  type SignatureChoice,
  shapeOf,
} from "#lib/crypto/x509/signer.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { integer } from "#sdk/logical/fields/scalars.ts";

const SIZES = {
  rsa: [2048, 3072, 4096, 8192],
  ec: [256, 224, 384, 521],
  ed25519: [256],
  mldsa: [44, 65, 87],
} as const;
type KeyType = keyof typeof SIZES;

export const KEY_BITS_HELP =
  "2048 (default), 3072, 4096, 8192 for rsa; 224, 256 (default), 384, 521 for ec; 44 (default), 65, 87 for mldsa.";

export const keyShapeFields = {
  key_type: choice(Object.keys(SIZES), "Type of the key: rsa (default), ec, ed25519 or mldsa."),
  key_bits: integer(`Size of the key: ${KEY_BITS_HELP}`),
};

/** @param type "" for rsa; `ml-dsa-65` for mldsa with 65. @param bits 0 for the usual size. */
export function newKeyShape(type: string, bits: number): KeyShape {
  const set = SIZES.mldsa.find((one) => type === `ml-dsa-${one}`);
  if (set && bits !== 0 && bits !== set) throwInvalid(`key_bits must be ${set} for key_type ${type}`);
  if (set) return { type: "mldsa", bits: set };
  const known = type === "" ? "rsa" : type;
  if (!isKeyType(known)) return throwInvalid("key_type must be rsa, ec, ed25519 or mldsa");
  // Ed25519 has only one size.
  if (bits === 0 || known === "ed25519") return { type: known, bits: SIZES[known][0] };
  if ((SIZES[known] as readonly number[]).includes(bits)) return { type: known, bits };
  return throwInvalid(
    `key_bits must be one of ${SIZES[known].toSorted((a, b) => a - b).join(", ")} for key_type ${known}`,
  );
}

/** A managed key has its own type and size. @param type "" for any @param bits 0 for any @returns `key` */
export function requireShape(key: AsymmetricKey, type: string, bits: number): AsymmetricKey {
  const shape = shapeOf(key);
  if (shape && ((type || shape.type) !== shape.type || (bits || shape.bits) !== shape.bits))
    throwInvalid(`the managed key has key_type ${shape.type} and key_bits ${shape.bits}`);
  return key;
}

function isKeyType(type: string): type is KeyType {
  return Object.hasOwn(SIZES, type);
}

/** @returns `undefined` for 0, the key's default */
export function signatureBits(bits = 0): SignatureBits | undefined {
  if (bits === 0) return undefined;
  return (
    SIGNATURE_BITS.find((known) => known === bits) ??
    throwInvalid("signature_bits must be 0, 256, 384 or 512")
  );
}

/** The signature algorithm that a role or a CEL program selects. */
export function signatureChoice({
  signature_bits: bits,
  use_pss: isPss = false,
}: {
  readonly signature_bits?: number;
  readonly use_pss?: boolean;
}): SignatureChoice {
  return { bits: signatureBits(bits), isPss };
}

const LEAST_BITS = { rsa: 2048, ec: 224, ed25519: 256, mldsa: 44 } as const;

/** @throws VaultError invalid_request, naming the rule */
export function requireAllowedKey(role: Required<KeyValues>, key: AsymmetricKey): void {
  const shape =
    shapeOf(key) ?? throwInvalid("csr: its key must be of type rsa, ec (P-224 to P-521), ed25519 or mldsa");
  const { type, bits } = shape;
  if (role.key_type !== "any" && role.key_type !== type)
    throwInvalid(`csr: its key is of type ${type}, but the role has key_type = ${role.key_type}`);
  const least = role.key_type === "any" ? LEAST_BITS[type] : Math.max(role.key_bits, LEAST_BITS[type]);
  if (bits < least) {
    const rule = least === role.key_bits ? "the role has key_bits" : `the minimum for ${type} is`;
    const size = type === "mldsa" ? `parameter set ${bits}` : `${bits} bits`;
    throwInvalid(`csr: its key has ${size}, but ${rule} = ${least}`);
  }
  if (hasWeakNumbers(key)) throwInvalid("csr: its RSA key is unsafe: invalid exponent or modulus");
}

interface KeyValues {
  readonly key_type?: string;
  readonly key_bits?: number;
}

/** The key that `issue` generates. With key_type "any", the request chooses. */
export function keyForRole(
  role: Required<KeyValues>,
  fields: KeyValues,
  warn: (warning: string) => void,
): KeyShape {
  if (role.key_type === "any") {
    if (!fields.key_type)
      throwInvalid("key_type is missing: the role has key_type = any, so the request must choose");
    return newKeyShape(fields.key_type ?? "", fields.key_bits ?? 0);
  }
  if (fields.key_type || fields.key_bits)
    warn(`key_type and key_bits are ignored: the role has key_type = ${role.key_type}`);
  return newKeyShape(role.key_type, role.key_bits);
}
