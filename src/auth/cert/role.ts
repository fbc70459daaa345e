// Roles: trusted certificates, their constraints, and token settings.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { type Certificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import {
  describeTokens,
  NEW_ROLE_TOKENS,
  OLD_TOKEN_FIELDS,
  type RoleTokens,
  TOKEN_FIELDS,
} from "#sdk/framework/token-settings.ts";
import { textList, urlList } from "#sdk/logical/fields/collections.ts";
import { type FieldValues, holdingPem, narrowing, oldNameOf } from "#sdk/logical/fields/field.ts";
import { apiOnly, withDefault } from "#sdk/logical/fields/form.ts";
import { boolean, integer, seconds, text } from "#sdk/logical/fields/scalars.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";

/** A client's certificate must meet every list that is not empty. */
export const CONSTRAINT_FIELDS = {
  allowed_names: narrowing(
    apiOnly(textList("Deprecated: allowed common names, DNS names or email addresses; * matches any text.")),
  ),
  allowed_common_names: narrowing(textList("Allowed common names; * matches any text.")),
  allowed_dns_sans: narrowing(textList("Allowed DNS names; * matches any text.")),
  allowed_email_sans: narrowing(textList("Allowed email addresses; * matches any text.")),
  allowed_uri_sans: narrowing(textList("Allowed URIs; * matches any text.")),
  allowed_organizations: narrowing(textList("Allowed organizations; * matches any text.")),
  allowed_organizational_units: narrowing(textList("Allowed organizational units; * matches any text.")),
  required_extensions: narrowing(
    textList("Required extensions, as oid:text or hex:oid:bytes; * matches any text."),
  ),
};

/** The others apply only if the first is true. */
export const OCSP_FIELDS = {
  ocsp_enabled: narrowing(boolean("Check the certificate with OCSP at each login and renewal.")),
  ocsp_ca_certificates: holdingPem(text("PEM of additional CAs that sign OCSP responses.")),
  ocsp_servers_override: urlList("OCSP servers to use instead of those in certificates."),
  ocsp_fail_open: boolean("Allow logins if no OCSP server responds."),
  ocsp_query_all_servers: boolean("All OCSP servers must agree."),
  ocsp_max_retries: withDefault(4, integer("Number of retries if an OCSP server does not respond.")),
  ocsp_this_update_max_age: narrowing(
    seconds("Maximum age of OCSP responses; 0 uses only their nextUpdate time."),
  ),
};

export type OcspSettings = Required<FieldValues<typeof OCSP_FIELDS>>;

export const OCSP_DEFAULTS: OcspSettings = {
  ocsp_enabled: false,
  ocsp_ca_certificates: "",
  ocsp_servers_override: [],
  ocsp_fail_open: false,
  ocsp_query_all_servers: false,
  ocsp_max_retries: 4,
  ocsp_this_update_max_age: 0,
};

export const roleNameField = text("Name of the role, case-insensitive.");

const { num_uses: _neverTaken, ...oldTokenFields } = OLD_TOKEN_FIELDS;

export const roleFields = {
  name: roleNameField,
  certificate: holdingPem(text("PEM of the trusted CAs, or of a single trusted certificate.")),
  display_name: text("Part of the display name of tokens. Default: the name of the role."),
  allowed_metadata_extensions: textList(
    "OIDs of extensions whose values are added to the metadata of tokens.",
  ),
  ...CONSTRAINT_FIELDS,
  require_cn: narrowing(boolean("Deny certificates without a common name.")),
  ...OCSP_FIELDS,
  lease: oldNameOf("token_ttl", integer),
  ...oldTokenFields,
  ...TOKEN_FIELDS,
};

export type Constraints = Readonly<Record<keyof typeof CONSTRAINT_FIELDS, readonly string[]>>;

export interface Role extends RoleTokens {
  /** PEM. */
  certificate: string;
  displayName: string;
  constraints: Constraints;
  requiresCommonName?: true;
  metadataExtensions: readonly string[];
  ocsp: OcspSettings;
}

export const roleRecord = jsonRecord<Role>("cert-role", 4, {
  oldest: 1,
  defaults: { constraints: { allowed_organizations: [] }, ocsp: OCSP_DEFAULTS, ...NEW_ROLE_TOKENS },
});
export const ROLES = "role/";

/** @param name lower-case */
export function readRole(cachedStorage: ReadStorageView, name: string): Role | undefined {
  return cachedStorage.read(roleRecord, ROLES + name);
}

export function describeRole(role: Role): JsonObject {
  const { certificate, displayName, constraints, metadataExtensions, ocsp } = role;
  return {
    certificate,
    display_name: displayName,
    ...constraints,
    ...(role.requiresCommonName && { require_cn: true }),
    allowed_metadata_extensions: metadataExtensions,
    ...ocsp,
    ...describeTokens(role),
  };
}

/** Threads share a role's record until it changes, so its certificates are read once. */
const certificates = new WeakMap<Role, readonly Certificate[]>();

export function certificatesOf(role: Role): readonly Certificate[] {
  const known = certificates.get(role);
  if (known) return known;
  const read = readCertificates(role.certificate).filter((one) => one !== undefined);
  certificates.set(role, read);
  return read;
}
