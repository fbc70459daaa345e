// credential_type and credential_config of a role: passwords, RSA keys, or certificates from its own CA.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { holdsCertificates } from "#lib/crypto/certificate-check.ts";
import { RsaSizeError } from "#lib/crypto/rsa/key-size.ts";
import type { Certificate } from "#lib/crypto/x509/certificate.ts";
import { certificateOfKey } from "../accounts/client-certificate.ts";
import type { CredentialType } from "../plugins/plugin.ts";

export interface CredentialSettings {
  readonly type: CredentialType;
  readonly config: Readonly<Record<string, string>>;
}

const TYPES: readonly CredentialType[] = ["password", "rsa_private_key", "client_certificate"];
const KNOWN: Readonly<Record<CredentialType, readonly string[]>> = {
  password: ["password_policy"],
  rsa_private_key: ["key_bits", "format"],
  client_certificate: [
    "common_name_template",
    "ca_cert",
    "ca_private_key",
    "key_type",
    "key_bits",
    "signature_bits",
  ],
};
const BITS: Readonly<Record<string, readonly string[]>> = {
  rsa: ["2048", "3072", "4096"],
  ec: ["224", "256", "384", "521"],
  ed25519: [],
};

/**
 * Omits the settings that the type does not support.
 * @param required those that the caller sent, which must all be supported
 */
export function credentialSettings(
  type: string,
  sent: Readonly<Record<string, string>>,
  required: Readonly<Record<string, string>> = {},
): CredentialSettings {
  if (!isType(type)) throwInvalid(`invalid credential_type: expected one of ${TYPES.join(", ")}`);
  const known = Object.entries(sent).filter(([name]) => KNOWN[type].includes(name));
  if (!Object.keys(required).every((name) => KNOWN[type].includes(name)))
    throwInvalid(`credential_config: a ${type} only supports ${KNOWN[type].join(", ")}`);
  const config = Object.fromEntries(known);
  if (type === "rsa_private_key") return { type, config: rsaConfig(config) };
  if (type === "client_certificate") return { type, config: certificateConfig(config) };
  return { type, config };
}

const NUMBERS: readonly string[] = ["key_bits", "signature_bits"];

/** As shown in responses, which never contain a key. */
export function describeCredentialConfig({ config }: CredentialSettings): {
  credential_config?: Record<string, string | number>;
} {
  const shown = Object.entries(config)
    .filter(([name]) => name !== "ca_private_key")
    .map(([name, value]) => [name, NUMBERS.includes(name) ? Number(value) : value]);
  return shown.length > 0 ? { credential_config: Object.fromEntries(shown) } : {};
}

function isType(text: string): text is CredentialType {
  return (TYPES as readonly string[]).includes(text);
}

function rejectConfig(reason: string): never {
  throwInvalid(`credential_config validation failed: ${reason}`);
}

function rsaConfig({
  key_bits: bits = "2048",
  format = "pkcs8",
}: Readonly<Record<string, string>>): CredentialSettings["config"] {
  if (!BITS.rsa?.includes(bits)) rejectConfig("invalid key_bits: expected 2048, 3072 or 4096");
  if (format.toLowerCase() !== "pkcs8") rejectConfig("invalid format: expected pkcs8");
  return { key_bits: bits, format: "pkcs8" };
}

function certificateConfig(sent: Readonly<Record<string, string>>): CredentialSettings["config"] {
  const { key_type: type = "", ca_cert: authority = "", ca_private_key: key = "" } = sent;
  const allowed = BITS[type];
  if (!allowed) rejectConfig("invalid key_type: expected rsa, ec or ed25519");
  const bits = sent.key_bits ?? { rsa: "2048", ec: "256" }[type] ?? "";
  if (bits !== "" && !allowed.includes(bits)) rejectConfig("invalid key_bits");
  const signature = sent.signature_bits ?? "256";
  if (!["256", "384", "512"].includes(signature)) rejectConfig("invalid signature_bits");
  if (!sent.common_name_template) rejectConfig("missing required common_name_template");
  if (authority === "") rejectConfig("missing required ca_cert");
  if (key === "") rejectConfig("missing required ca_private_key");
  if (!holdsCertificates(authority)) rejectConfig("ca_cert: expected the PEM of a certificate");
  const certificate = authorityOf(authority, key);
  if (!certificate) rejectConfig("ca_private_key: expected the PEM of the private key of ca_cert");
  if (!certificate.isCa) rejectConfig("the given certificate is not marked for CA use");
  return { ...sent, key_bits: bits, signature_bits: signature };
}

function authorityOf(pem: string, key: string): Certificate | undefined {
  try {
    return certificateOfKey(pem, AsymmetricKey.ofSecretPem(key));
  } catch (error) {
    if (error instanceof RsaSizeError) throw error;
    return undefined;
  }
}
