// A role limits which certificates may be issued. It is stored as the API shows it.

import type { JsonValue } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Policy } from "#lib/crypto/x509/extensions.ts";
import { firstValues } from "#sdk/framework/setting.ts";
import { StoredFolder } from "#sdk/framework/stored-folder.ts";
import { nameList, textList } from "#sdk/logical/fields/collections.ts";
import { allowing, type Field, type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { choice, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, jsonOf, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord, type RecordKind } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { KEY_BITS_HELP } from "../keys/key-shape.ts";

// Certificate policies are OIDs, or objects with a user notice or CPS URL.
const OID = /^[0-2](?:\.\d{1,39}){1,64}$/;

export const roleSettings = {
  ttl: seconds("Default TTL of certificates."),
  max_ttl: narrowing(seconds("Maximum TTL of certificates.")),
  not_before_duration: withDefault(
    "30s",
    seconds("Backdate certificates by this duration to allow for clock skew."),
  ),
  not_before: text("Fixed start time of all certificates, like 2030-01-31T00:00:00Z."),
  not_before_bound: narrowing(
    choice(
      ["permit", "duration", "forbid"],
      "Start times that requests may set: permit, duration (default) or forbid. duration allows up to not_before_duration earlier.",
    ),
  ),
  not_after: text("Fixed expiration time of all certificates, like 2030-12-31T23:59:59Z."),
  not_after_bound: narrowing(
    text(
      "Expiration times that requests may set: permit (default; within max_ttl, or else the mount's maximum), " +
        "ttl-limited, forbid, or a latest time.",
    ),
  ),
  allow_any_name: narrowing(boolean("Issue certificates for every name, regardless of allowed_domains.")),
  allow_localhost: narrowing(boolean("Allow localhost and localdomain; default true.")),
  allow_bare_domains: narrowing(boolean("Allow the allowed_domains themselves.")),
  allow_subdomains: narrowing(boolean("Allow subdomains of allowed_domains.")),
  allow_glob_domains: narrowing(boolean('Allow glob patterns like "ftp*.example.com" in allowed_domains.')),
  allow_wildcard_certificates: narrowing(boolean("Allow wildcard names like *.example.com; default true.")),
  allow_globs_in_identity_templates: boolean(
    'Allow "*" in identity template values, where it acts as a glob.',
  ),
  allow_ip_sans: narrowing(boolean("Allow IP SANs; default true.")),
  enforce_hostnames: narrowing(boolean("Allow only valid host names; default true.")),
  allowed_domains: allowing(nameList("Allowed domains for host names and email addresses.")),
  allowed_domains_template: boolean("allowed_domains contains identity templates."),
  allowed_ip_sans_cidr: narrowing(textList("CIDRs of allowed IP SANs; empty allows all.")),
  allowed_uri_sans: allowing(textList('Allowed URI SANs; "*" is a wildcard.')),
  allowed_uri_sans_template: boolean("allowed_uri_sans contains identity templates."),
  allowed_other_sans: allowing(
    textList('Allowed other SANs, like 1.2.3.4;UTF8:*.example.com; "*" allows all.'),
  ),
  allowed_serial_numbers: allowing(textList("Allowed values of the subject's serialNumber.")),
  serial_number_source: text(
    "Source of the subject's serialNumber: json-csr (default: the parameter, else the CSR) or json (the parameter only).",
  ),
  allowed_user_ids: allowing(textList("Allowed user IDs of the subject.")),
  require_cn: narrowing(boolean("Require a common name; default true.")),
  require_csr: narrowing(boolean("Only sign CSRs; deny requests to issue a certificate with a new key.")),
  cn_validations: textList("Allowed types of common names: email, hostname, or disabled for any."),
  use_csr_common_name: boolean("Take the common name from the CSR; default true."),
  use_csr_sans: boolean("Take the SANs from the CSR; default true."),
  server_flag: boolean("Allow server authentication; default true."),
  client_flag: boolean("Allow client authentication; default true."),
  code_signing_flag: boolean("Allow code signing."),
  email_protection_flag: boolean("Allow email protection."),
  key_usage: textList(
    "Key usage; default DigitalSignature, KeyAgreement, KeyEncipherment. An empty list sets no usage.",
  ),
  ext_key_usage: textList("Additional extended key usages, such as TimeStamping."),
  ext_key_usage_oids: textList("Additional extended key usages, as OIDs."),
  basic_constraints_valid_for_non_ca: boolean("Add basic constraints that mark certificates as not a CA."),
  policy_identifiers: policyList("Certificate policies: OIDs, or objects with oid, notice and cps."),
  key_type: choice(
    ["rsa", "ec", "ed25519", "mldsa", "any"],
    "Type of keys: rsa (default), ec, ed25519, mldsa, or any for CSRs.",
  ),
  key_bits: integer(`Size of keys: ${KEY_BITS_HELP}`),
  signature_bits: integer("Signature hash size: 256, 384, 512, or 0 to choose by key."),
  use_pss: boolean("Use PSS signatures with RSA issuers."),
  country: textList("Country of all subjects."),
  organization: textList("Organization of all subjects."),
  ou: textList("Organizational unit of all subjects."),
  locality: textList("Locality of all subjects."),
  province: textList("Province of all subjects."),
  street_address: textList("Street address of all subjects."),
  postal_code: textList("Postal code of all subjects."),
  generate_lease: boolean("Create a lease for each certificate. Revoking the lease revokes the certificate."),
  no_store: boolean("Do not store certificates. They are not listed, and revoking one requires its PEM."),
  issuer_ref: text("ID or name of the issuer; default: the mount's default issuer."),
};

export type Role = Required<FieldValues<typeof roleSettings>>;

export const DEFAULT_ROLE: Role = firstValues(roleSettings, {
  not_before_duration: 30,
  not_before_bound: "duration",
  not_after_bound: "permit",
  allow_localhost: true,
  allow_wildcard_certificates: true,
  allow_ip_sans: true,
  enforce_hostnames: true,
  serial_number_source: "json-csr",
  require_cn: true,
  cn_validations: ["email", "hostname"],
  use_csr_common_name: true,
  use_csr_sans: true,
  server_flag: true,
  client_flag: true,
  key_usage: ["DigitalSignature", "KeyAgreement", "KeyEncipherment"],
  key_type: "rsa",
  issuer_ref: "default",
});

const storedRole = jsonRecord<Role & { choseBackdating?: true }>("pki-role", 2, {
  defaults: DEFAULT_ROLE,
  oldest: 1,
});

/** Earlier releases stored `not_before_bound=permit` by default, so it counts only with a mark. */
export const roleRecord: RecordKind<Role> = {
  ...storedRole,
  encode: (role) =>
    storedRole.encode(role.not_before_bound === "permit" ? { ...role, choseBackdating: true } : role),
  decode(bytes) {
    const { choseBackdating, ...role } = storedRole.decode(bytes);
    const isFormerDefault = role.not_before_bound === "permit" && !choseBackdating;
    return isFormerDefault ? { ...role, not_before_bound: "duration" } : role;
  },
};

export const storedRoles = new StoredFolder("role/", roleRecord);

/** Marks the roles that an import created. A mark inside a role would prevent its exact recovery. */
export const importedRoles = new StoredFolder(
  "imported-role/",
  jsonRecord<Record<string, never>>("pki-imported-role", 1),
);

export function requireRole(cachedStorage: ReadStorageView, name: string): Role {
  return (
    storedRoles.find(cachedStorage, name) ?? throwInvalid("unknown role: write it to roles/<name> first")
  );
}

/** For callers who may choose any name: CA creation and sign-verbatim. */
export const FREE_ROLE: Role = {
  ...DEFAULT_ROLE,
  allow_any_name: true,
  enforce_hostnames: false,
  allowed_uri_sans: ["*"],
  allowed_other_sans: ["*"],
  allowed_serial_numbers: ["*"],
  allowed_user_ids: ["*"],
  cn_validations: ["disabled"],
  key_type: "any",
  key_bits: 0,
};

/** A list of OIDs, JSON strings or objects, or the whole list as one JSON string. */
function policyList(description: string): Field<readonly string[]> {
  const plain = textList(description);
  return {
    ...plain,
    parse(parameter) {
      const value = jsonOf(parameter);
      const list = typeof value === "string" && value.trimStart().startsWith("[") ? parsed(value) : value;
      if (!Array.isArray(list)) return plain.parse(parameter);
      const items: readonly JsonValue[] = list;
      return items.map((item) => (typeof item === "string" ? item : JSON.stringify(item)));
    },
  };
}

function parsed(text: string): JsonValue {
  try {
    return JSON.parse(text) as JsonValue;
  } catch {
    return text;
  }
}

export function policiesOf(identifiers: readonly string[]): Policy[] {
  return identifiers.map((text) => {
    const value = text.startsWith("{") ? parsed(text) : { oid: text };
    const policy = typeof value === "object" && value !== null ? (value as unknown as Policy) : { oid: "" };
    const { oid, notice, cps } = policy;
    const isRight =
      OID.test(String(oid)) && [notice, cps].every((one) => one === undefined || typeof one === "string");
    return isRight
      ? { oid, notice, cps }
      : throwInvalid(
          'policy_identifiers must contain OIDs or objects like {"oid": "1.3.6.1.4.1.7.8", "cps": "https://…"}',
        );
  });
}
