// Encodes certificates and keys in the requested format.
import { encodeBase64 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import { longText } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";

export const formatFields = {
  format: longText("pem (default), der in base64, or pem_bundle: key, certificate and chain in one value."),
  private_key_format: text('Private key format: "der" (default), encoded according to format, or pkcs8.'),
};

type Format = "pem" | "der" | "pem_bundle";

export interface ResponseFormat {
  readonly format: Format;
  readonly isPkcs8: boolean;
}

export function formatOf(fields: FieldValues<typeof formatFields>): ResponseFormat {
  const format = fields.format || "pem";
  if (format !== "pem" && format !== "der" && format !== "pem_bundle")
    return throwInvalid("format must be pem, der or pem_bundle");
  const { private_key_format: keyFormat = "" } = fields;
  if (!["", "der", "pem", "pkcs8"].includes(keyFormat))
    throwInvalid("private_key_format must be der or pkcs8");
  return { format, isPkcs8: keyFormat === "pkcs8" };
}

export function certificateText(der: Uint8Array, { format }: Pick<ResponseFormat, "format">): string {
  return format === "der" ? encodeBase64(der) : pemOf("CERTIFICATE", der);
}

/** Caches CA certificates, which appear in many responses. */
const knownTexts = new WeakMap<Uint8Array, string>();

function caText(der: Uint8Array, format: ResponseFormat): string {
  if (format.format === "der") return certificateText(der, format);
  const known = knownTexts.get(der) ?? certificateText(der, format);
  knownTexts.set(der, known);
  return known;
}

/** PKCS #1 or SEC 1 where the key has such a form, as in Vault. */
export function privateKeyText(key: AsymmetricKey, { format, isPkcs8 }: ResponseFormat): string {
  const type = shapeOf(key)?.type;
  const isTraditional = !isPkcs8 && (type === "rsa" || type === "ec");
  const pem = isTraditional ? key.traditionalPem().trim() : pemOf("PRIVATE KEY", key.toBytes().secret);
  if (format !== "der") return pem;
  const [block] = pemBlocks(pem);
  return block ? encodeBase64(block.der) : pem;
}

export interface Issued {
  /** DER, like the chain. */
  readonly certificate: Uint8Array;
  readonly issuingCa: Uint8Array;
  /** The issuer first. */
  readonly chain: readonly Uint8Array[];
  /** Absent: the client has it. */
  readonly key?: AsymmetricKey | undefined;
}

/** The response fields that depend on the format. */
export function issuedResponse(
  { certificate, issuingCa, chain, key }: Issued,
  format: ResponseFormat,
): JsonObject {
  const own = certificateText(certificate, format);
  const ca = chain.map((der) => caText(der, format));
  const privateKey = key && privateKeyText(key, format);
  // The chain of a new CA begins with itself.
  const bundle = [...new Set([...(privateKey ? [privateKey] : []), own, ...ca])].join("\n");
  return {
    certificate: format.format === "pem_bundle" ? bundle : own,
    issuing_ca: caText(issuingCa, format),
    ...(ca.length > 0 && { ca_chain: ca }),
    ...(key && { private_key: privateKey, private_key_type: shapeOf(key)?.type }),
  };
}
