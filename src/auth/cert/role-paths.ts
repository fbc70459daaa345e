import { pemBlocks } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { holdsCertificates } from "#lib/crypto/certificate-check.ts";
import { readCertificates } from "#lib/crypto/x509/certificate.ts";
import { requireCertificateSize } from "#lib/crypto/x509/submitted-certificates.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { withSent } from "#sdk/framework/setting.ts";
import { describeTokens, NEW_ROLE_TOKENS, tokensAfter } from "#sdk/framework/token-settings.ts";
import { isWebAddress } from "#sdk/framework/web-address.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { Cert } from "./cert.ts";
import { ocspAddress } from "./ocsp-statuses.ts";
import {
  CONSTRAINT_FIELDS,
  type Constraints,
  describeRole,
  OCSP_DEFAULTS,
  type OCSP_FIELDS,
  type OcspSettings,
  ROLES,
  type Role,
  readRole,
  roleFields,
  type roleNameField,
  roleRecord,
} from "./role.ts";

export const rolesPath = namesPath<Cert>({
  pattern: "certs",
  summary: "Names of all roles.",
  list: ({ cachedStorage, fields }) => cachedStorage.list(ROLES, fields),
});

export const rolePath = definePath<Cert>()(roleFields, {
  pattern: "certs/:name",
  keepsOmitted: true,
  takesBounds: true,
  caseless: ["name"],
  summary: "Manage a role, which defines the certificates that can log in.",
  defaults: { ...OCSP_DEFAULTS, ...describeTokens(NEW_ROLE_TOKENS) },
  operations: {
    read: reads(showRole, { summary: "Read a role." }),
    update: writes(saveRole, { summary: "Create or update a role. Omitted settings are kept." }),
    delete: writes(deleteRole, { summary: "Delete a role. Its tokens stay valid, but cannot be renewed." }),
  },
});

function showRole(
  _cert: Cert,
  { cachedStorage, fields }: ReadCall<{ name: typeof roleNameField }>,
): Response | undefined {
  const role = readRole(cachedStorage, fields.name ?? "");
  return role && { data: describeRole(role) };
}

function saveRole(_cert: Cert, call: WriteCall<typeof roleFields>): undefined {
  const { cachedStorage, fields } = call;
  const { name = "", lease, ttl = lease, ...others } = fields;
  const given = { ...others, ...(ttl !== undefined && { ttl }) };
  const before = readRole(cachedStorage, name);
  const certificate = fields.certificate ?? before?.certificate ?? "";
  if (certificate !== before?.certificate) requireTrustworthy(certificate);
  const role: Role = {
    certificate,
    displayName: (fields.display_name ?? before?.displayName) || name,
    constraints: constraintsAfter(before, fields),
    ...((fields.require_cn ?? before?.requiresCommonName) && { requiresCommonName: true }),
    metadataExtensions: fields.allowed_metadata_extensions ?? before?.metadataExtensions ?? [],
    ocsp: ocspAfter(before?.ocsp ?? OCSP_DEFAULTS, fields),
    ...tokensAfter(before ?? NEW_ROLE_TOKENS, given),
  };
  cachedStorage.write(roleRecord, ROLES + name, role);
}

const MAX_RETRIES = 20;

function ocspAfter(before: OcspSettings, given: ReadCall<typeof OCSP_FIELDS>["fields"]): OcspSettings {
  const ocsp = withSent(before, given);
  const { ocsp_max_retries: retries, ocsp_servers_override: servers } = ocsp;
  if (retries < 0 || retries > MAX_RETRIES) throwInvalid(`ocsp_max_retries must be from 0 to ${MAX_RETRIES}`);
  if (!servers.every((server) => isWebAddress(ocspAddress(server))))
    throwInvalid("ocsp_servers_override: expected http or https addresses");
  if (ocsp.ocsp_ca_certificates !== "" && !holdsCertificates(ocsp.ocsp_ca_certificates))
    throwInvalid("ocsp_ca_certificates: expected certificates in PEM form");
  return ocsp;
}

function deleteRole(
  _cert: Cert,
  { cachedStorage, fields }: WriteCall<{ name: typeof roleNameField }>,
): undefined {
  cachedStorage.delete(ROLES + (fields.name ?? ""));
}

function requireTrustworthy(pem: string): void {
  for (const { der } of pemBlocks(pem)) requireCertificateSize("certificate", der.length);
  const certificates = readCertificates(pem);
  if (certificates.length === 0)
    throwInvalid("failed to parse certificate: expected PEM that begins with -----BEGIN CERTIFICATE-----");
  for (const [at, certificate] of certificates.entries()) {
    const which = certificates.length > 1 ? `certificate ${at + 1} of ${certificates.length}` : "certificate";
    if (!certificate) throwInvalid(`failed to parse certificate: ${which} cannot be read`);
  }
  const [first] = certificates;
  if (first?.isForClients === false && !first.isCa)
    throwInvalid("nonCA certificates should have TLS client authentication set as an extended key usage");
}

const EXTENSION = /^(?:hex:)?\d+(?:\.\d+)+:/;

const NO_CONSTRAINTS = Object.fromEntries(
  Object.keys(CONSTRAINT_FIELDS).map((name) => [name, []]),
) as unknown as Constraints;

function constraintsAfter(
  before: Role | undefined,
  fields: ReadCall<typeof CONSTRAINT_FIELDS>["fields"],
): Constraints {
  const constraints = withSent({ ...NO_CONSTRAINTS, ...before?.constraints }, fields);
  if (!constraints.required_extensions.every((one) => EXTENSION.test(one)))
    throwInvalid("required_extensions: expected extensions like 1.2.3.4:text or hex:1.2.3.4:0c0474657874");
  return constraints;
}
