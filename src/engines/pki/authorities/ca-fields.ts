// Parameters of paths that create CAs, and the pseudo role that they imply.

import { throwInvalid } from "#lib/base/vault-error.ts";
import { derValue } from "#lib/crypto/x509/der.ts";
import type { KeyUsage, NameLimits } from "#lib/crypto/x509/extensions.ts";
import { addressBytes } from "#lib/crypto/x509/ip-address.ts";
import { parseCidrs } from "#sdk/framework/bound-cidrs.ts";
import { managedKeyFields } from "#sdk/framework/managed-key-fields.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { CaConstraints } from "../certificates/build-certificate.ts";
import { formatFields } from "../certificates/response.ts";
import { subjectFields } from "../certificates/subject.ts";
import { validityFields } from "../certificates/validity.ts";
import { keyShapeFields } from "../keys/key-shape.ts";
import { nameFields } from "../names/requested-names.ts";
import { extendedUsagesOf, keyUsagesOf, requireKnownUsages } from "../roles/key-usages.ts";
import { FREE_ROLE, type Role } from "../roles/role.ts";

export const caFields = {
  ...nameFields,
  ...subjectFields,
  ...validityFields,
  ...formatFields,
  not_before_duration: withDefault(
    "30s",
    seconds("Backdate the certificate by this duration to allow for clock skew."),
  ),
  signature_bits: integer("Signature hash size: 256, 384, 512, or 0 to choose by key."),
  use_pss: boolean("Use PSS signatures with an RSA key."),
};

// Name constraints (RFC 5280 §4.2.1.10).
const limitFields = {
  permitted_dns_domains: narrowing(textList("Permitted DNS domains of certificates issued under this CA.")),
  excluded_dns_domains: narrowing(textList("Excluded DNS domains.")),
  permitted_ip_ranges: narrowing(textList("Permitted IP ranges, like 10.0.0.0/8.")),
  excluded_ip_ranges: narrowing(textList("Excluded IP ranges.")),
  permitted_email_addresses: narrowing(
    textList(
      "Permitted email addresses: ann@example.org, all of example.org, or .example.org for its subdomains.",
    ),
  ),
  excluded_email_addresses: narrowing(textList("Excluded email addresses, in the same format.")),
  permitted_uri_domains: narrowing(
    textList("Permitted hosts of URIs: example.org, or .example.org for its subdomains."),
  ),
  excluded_uri_domains: narrowing(textList("Excluded hosts of URIs, in the same format.")),
};
type Values = FieldValues<typeof limitFields>;

/** For certificates only: for a CSR, the parent CA decides these. */
export const constraintFields = {
  issuer_name: text("Name of the new issuer."),
  max_path_length: narrowing(integer("Maximum number of CAs below this one; -1 for no limit (default).")),
  ...limitFields,
  key_usage: textList("Key usage; default CertSign and CRLSign."),
  ext_key_usage: textList("Restrict certificates issued under this CA to these extended key usages."),
  ext_key_usage_oids: textList("The same, as OIDs."),
};

/** For paths that generate or select a key. */
export const newKeyFields = {
  exported: text(
    "internal: the key is not returned. exported: it is returned once. existing: use key_ref. kms: a managed key.",
  ),
  ...keyShapeFields,
  key_name: text("Name of the new key."),
  key_ref: text('With type existing: key ID, key name or "default".'),
  ...managedKeyFields,
};

export function caRole(fields: FieldValues<typeof caFields>): Role {
  return {
    ...FREE_ROLE,
    require_cn: false,
    country: fields.country ?? [],
    organization: fields.organization ?? [],
    ou: fields.ou ?? [],
    locality: fields.locality ?? [],
    province: fields.province ?? [],
    street_address: fields.street_address ?? [],
    postal_code: fields.postal_code ?? [],
    // The caller sets the duration too.
    not_before_bound: "permit",
    not_before_duration: fields.not_before_duration ?? FREE_ROLE.not_before_duration,
    signature_bits: fields.signature_bits ?? 0,
    use_pss: fields.use_pss ?? false,
  };
}

/** RFC 5280 §4.1.2.6: a CA is found by its name, so it must have one, though not a common name. */
export function requireSubject(subject: Uint8Array): void {
  if (derValue(subject).content.length === 0)
    throwInvalid("a CA requires a name: set common_name or organization");
}

export const NO_PATH_WARNING = "max_path_length is 0: this CA cannot have intermediates";

const CA_USAGES: readonly KeyUsage[] = ["certsign", "crlsign"];
const MAX_CONSTRAINTS = 2000;
const MAX_PATH_LENGTH = 100;

export function constraintsOf(fields: FieldValues<typeof constraintFields>): CaConstraints {
  const { max_path_length: length = -1 } = fields;
  if (length < -1 || length > MAX_PATH_LENGTH)
    throwInvalid(`max_path_length must be from -1 to ${MAX_PATH_LENGTH}`);
  return {
    permitted: limitsOf("permitted", fields),
    excluded: limitsOf("excluded", fields),
    ...(length >= 0 && { maxPathLength: length }),
  };
}

export function caUsages(fields: FieldValues<typeof constraintFields>): {
  keyUsages: readonly KeyUsage[];
  extendedUsages: readonly string[];
} {
  requireKnownUsages(fields);
  const named = keyUsagesOf(fields.key_usage ?? []);
  return {
    keyUsages: [...new Set([...CA_USAGES, ...named])],
    extendedUsages: extendedUsagesOf(fields.ext_key_usage ?? [], fields.ext_key_usage_oids ?? []),
  };
}

/** @throws VaultError invalid_request, naming the field */
function limitsOf(kind: "permitted" | "excluded", fields: Values): NameLimits {
  const texts = (field: keyof Values) => requireNames(field, fields[field] ?? []);
  const networks = `${kind}_ip_ranges` as const;
  return {
    domains: texts(`${kind}_dns_domains`),
    emails: texts(`${kind}_email_addresses`),
    uriDomains: texts(`${kind}_uri_domains`),
    networks: parseCidrs(networks, fields[networks] ?? []).map((network) => networkBytes(networks, network)),
  };
}

function requireNames(field: string, names: readonly string[]): readonly string[] {
  const given = names.filter((name) => name !== "");
  if (given.length > MAX_CONSTRAINTS) throwInvalid(`${field} exceeds the limit of ${MAX_CONSTRAINTS} names`);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is refused
  const isRight = !given.some((name) => /[\x00-\x20\x7f-\uffff]/.test(name));
  return isRight
    ? given
    : throwInvalid(`${field} must contain names like example.org, or .example.org for its subdomains`);
}

/** The network's address, then its mask. */
function networkBytes(field: string, network: string): Uint8Array {
  const [text = "", bits] = network.split("/");
  const address = addressBytes(text);
  // An IPv4 address that is written as IPv6 has four bytes, but a prefix for sixteen.
  if (!address || (address.length === 4 && text.includes(":")))
    return throwInvalid(`${field} must contain networks like 10.0.0.0/8 or fd00::/8`);
  const length = Number(bits ?? address.length * 8);
  const mask = address.map((_, at) => 0xff << (8 - Math.min(8, Math.max(0, length - 8 * at))));
  return Uint8Array.of(...address.map((byte, at) => byte & (mask[at] ?? 0)), ...mask);
}
