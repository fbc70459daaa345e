import { throwInvalid } from "#lib/base/vault-error.ts";
import { HASH_NAMES, type HashName, isHashName } from "#lib/crypto/hash-function.ts";
import { apiOnly, choice } from "#sdk/logical/fields/form.ts";
import { boolean, text } from "#sdk/logical/fields/scalars.ts";
import type { SignatureScheme } from "../key-types/key-type.ts";
import type { TransitKey } from "../keys/transit-key.ts";

const DEFAULT_HASH = "sha2-256";
const KNOWN = `one of ${HASH_NAMES.join(", ")}`;

const hashFields = {
  urlalgorithm: text("Hash function, in the path. Overrides the parameters."),
  hash_algorithm: text(`Hash function; default ${DEFAULT_HASH}.`),
  algorithm: apiOnly(text("Deprecated name of hash_algorithm.")),
};

export const schemeFields = {
  ...hashFields,
  signature_algorithm: choice(["pss", "pkcs1v15"], 'For RSA: "pss" (default) or "pkcs1v15".'),
  marshaling_algorithm: choice(
    ["asn1", "jws"],
    '"asn1" (default), or "jws" for the JSON Web Signature format.',
  ),
  salt_length: text('For PSS: "auto" (default), "hash", or a number of bytes.'),
  prehashed: boolean("The input is already hashed."),
};

/** A parameter of each item. */
export const signatureContextField = text("Context of Ed25519ctx and Ed25519ph, which are not supported.");

interface Values {
  readonly urlalgorithm?: string;
  readonly hash_algorithm?: string;
  readonly algorithm?: string;
  readonly signature_algorithm?: string;
  readonly marshaling_algorithm?: string;
  readonly salt_length?: string;
  readonly prehashed?: boolean;
}

export function schemeOf(values: Values, { type }: Pick<TransitKey, "type">): SignatureScheme {
  if (type.isMlDsa) requirePureMlDsa(values);
  const scheme: SignatureScheme = {
    hash: hashOf(values),
    padding: paddingOf(values, type.name.startsWith("rsa-")),
    namedPadding: values.signature_algorithm || undefined,
    saltLength: saltLengthOf(values.salt_length ?? "auto"),
    marshaling: oneOf(values.marshaling_algorithm, ["asn1", "jws"], "marshaling type"),
    isDigest: values.prehashed ?? false,
  };
  if (scheme.hash === "none" && !type.isMlDsa && !(scheme.isDigest && scheme.padding === "pkcs1v15"))
    throwInvalid("hash_algorithm=none requires both prehashed=true and signature_algorithm=pkcs1v15");
  return scheme;
}

/** Accepts the default values, which generated clients send with every request. */
function requirePureMlDsa(values: Values): void {
  const hash = values.urlalgorithm || values.hash_algorithm || values.algorithm || DEFAULT_HASH;
  const option =
    (hash !== DEFAULT_HASH && hash !== "none" && "hash_algorithm") ||
    (values.prehashed && "prehashed") ||
    ((values.signature_algorithm || "pss") !== "pss" && "signature_algorithm") ||
    ((values.salt_length ?? "auto") !== "auto" && "salt_length");
  if (option) throwInvalid(`${option} is not supported for ML-DSA keys, which sign the whole input`);
}

/** Clients also send a signature algorithm for non-RSA keys, with arbitrary values. */
function paddingOf({ signature_algorithm: given }: Values, isRsa: boolean): SignatureScheme["padding"] {
  if (!isRsa) return given === "pkcs1v15" ? given : "pss";
  return oneOf(given || undefined, ["pss", "pkcs1v15"], "signature algorithm");
}

function hashOf({ urlalgorithm, hash_algorithm, algorithm }: Values): HashName | "none" {
  const name = urlalgorithm || hash_algorithm || algorithm || DEFAULT_HASH;
  return isHashName(name) || name === "none"
    ? name
    : throwInvalid(`invalid hash algorithm: expected ${KNOWN}`);
}

/** For HMAC, which has no older parameter names. */
export function hmacHashOf({ urlalgorithm, algorithm, hash_algorithm }: Values): HashName {
  const name = urlalgorithm || algorithm || hash_algorithm || DEFAULT_HASH;
  return isHashName(name) ? name : throwInvalid(`unsupported algorithm: expected ${KNOWN}`);
}

function oneOf<T extends string>(value: string | undefined, known: readonly [T, ...T[]], what: string): T {
  if (value === undefined) return known[0];
  return (
    known.find((name) => name === value) ?? throwInvalid(`invalid ${what}: expected ${known.join(" or ")}`)
  );
}

function saltLengthOf(value: string): SignatureScheme["saltLength"] {
  if (value === "auto" || value === "hash") return value;
  const isNumber = /^-?\d{1,9}$/.test(value);
  if (!isNumber) throwInvalid("salt length neither 'auto', 'hash', nor an int");
  // The name that Go gives this option, which clients use.
  return value === "-1" ? "hash" : Number(value);
}
