// The cert auth method: logins with TLS client certificates.
import type { Connection } from "#lib/base/connection.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { type Certificate, extensionText, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { isValidAt } from "#lib/crypto/x509/trusted-chain.ts";
import { grantedRoles } from "#sdk/framework/granted-roles.ts";
import { requireSamePolicies, settingsAt, tokenParameters } from "#sdk/framework/token-settings.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AuthGrant } from "#sdk/logical/grants.ts";
import { definePath, type ReadCall, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { VaultImport, VaultRecord } from "#sdk/logical/vault-import.ts";
import { secondsOf } from "#sdk/vault-format/values.ts";
import type { Cert } from "./cert.ts";
import { configPath, readConfig } from "./config-path.ts";
import { matchingRole, type NamedRole, type Presented } from "./matching-role.ts";
import { OcspStatuses } from "./ocsp-statuses.ts";
import { importList, refreshLists } from "./revocation-lists.ts";
import { revocationListPath, revocationListsPath } from "./revocation-paths.ts";
import { readRole } from "./role.ts";
import { rolePath, rolesPath } from "./role-paths.ts";

// auth/<mount>/login: with the connection's certificate, or the one that a trusted proxy passes on.
const loginFields = {
  name: text("The role to log in with. Default: the first role that matches the certificate."),
};

const loginPath = definePath<Cert>()(loginFields, {
  pattern: "login",
  loginRole: { parameter: "name" },
  access: "none",
  summary: "Log in with a TLS client certificate.",
  operations: { update: writes(login, { summary: "Log in." }) },
});

/** Names that `snake` would convert incorrectly. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  AllowedDNSSANs: "allowed_dns_sans",
  AllowedEmailSANs: "allowed_email_sans",
  AllowedURISANs: "allowed_uri_sans",
  OcspCaCertificates: "ocsp_ca_certificates",
  RequiredExtensions: "required_extensions",
};
const OF_TOKENS = new Set(["Policies", "TTL", "MaxTTL", "Period", "BoundCIDRs", "Name"]);

const vaultImport: VaultImport = {
  async fill(mount) {
    const config = mount.data.json("config");
    // Vault stores 0 for a cache size that was never set.
    if (config)
      await mount.write(
        "config",
        namedAsInApi({ ...config, ocsp_cache_size: config.ocsp_cache_size || null }),
      );
    for await (const [name, record] of mount.data.records("cert/")) {
      await mount.write(`certs/${name}`, {
        ...namedAsInApi(record),
        ...tokenParameters(record),
        // Vault denies a login that has no name for its alias.
        require_cn: true,
      });
      mount.imported("certificate auth roles");
    }
    for await (const [name, record] of mount.data.records("crls/")) await importList(mount, name, record);
  },
  login: ({ metadata, policies }) =>
    metadata.cert_name && metadata.serial_number
      ? { role: metadata.cert_name.toLowerCase(), policies, holder: importedHolder(metadata) }
      : undefined,
};

export const certEngine = defineEngine<Cert>({
  type: "cert",
  kind: "auth",
  isTransactional: true,
  grantedLogins: [grantedRoles({ folder: "certs", storedBelow: "role/", read: readRole })],
  paths: [rolesPath, rolePath, revocationListsPath, revocationListPath, configPath, loginPath],
  vaultImport,
  open: ({ egress, logger, commitPart, wallMs }) => ({
    egress,
    logger,
    commitPart,
    wallMs,
    statuses: new OcspStatuses(egress, logger),
  }),
  renew: renewLogin,
  periodicTask: { step: refreshLists },
});

async function login(cert: Cert, call: WriteCall<typeof loginFields>): Promise<Response> {
  const { cachedStorage, fields, request } = call;
  const presented = presentedBy(request.connection, cert.wallMs());
  const named = await requireRole(cert, call, { presented, name: (fields.name ?? "").toLowerCase() });
  const grant = grantOf(named, presented.client, request.connection.remoteAddress);
  const { enable_identity_alias_metadata: keepsMetadata } = readConfig(cachedStorage);
  const alias = { ...grant.alias, metadata: keepsMetadata ? grant.metadata : {} };
  return { auth: { ...grant, alias } };
}

function presentedBy({ clientCertificate, clientIntermediates = [] }: Connection, nowMs: number): Presented {
  if (!clientCertificate) {
    throw new VaultError("invalid_request", "client certificate must be supplied", {
      cause: "the client sent no certificate, or the listener does not request one",
    });
  }
  const client = readCertificate(clientCertificate);
  if (!client) throwInvalid("the client certificate cannot be read");
  if (!isValidAt(client, nowMs))
    throwInvalid("failed to verify client's certificate: x509: certificate has expired or is not yet valid");
  return {
    client,
    intermediates: clientIntermediates.map(readCertificate).filter((one) => one !== undefined),
  };
}

async function requireRole(
  cert: Cert,
  call: Pick<ReadCall, "storage" | "cachedStorage">,
  wanted: { presented: Presented; name: string },
): Promise<NamedRole> {
  const found = await matchingRole(cert, call, wanted);
  if ("role" in found) return found;
  const message = found.isTrusted
    ? "no chain matching all constraints could be found for this login certificate"
    : "invalid certificate or no client certificate supplied";
  const { enable_metadata_on_failures: tells } = readConfig(call.cachedStorage);
  const cause = tells ? `${found.reasons} (${describe(wanted.presented.client)})` : found.reasons;
  throw new VaultError("invalid_credentials", message, { cause });
}

function describe({ commonName, serialNumber, subjectKeyId }: Certificate): string {
  const name = JSON.stringify(commonName);
  return `certificate of ${name}, serial number ${BigInt(`0x${serialNumber}`)}, subject key id ${withColons(subjectKeyId)}`;
}

function grantOf({ name, role }: NamedRole, client: Certificate, address: string): AuthGrant {
  return {
    settings: settingsAt(role.settings, address),
    displayName: role.displayName,
    metadata: metadataOf(name, role.metadataExtensions, client),
    alias: { name: aliasOf(client), metadata: {} },
    renewable: true,
    internal: { role: name, policies: role.settings.policies, holder: holderOf(client) },
  };
}

/** Certificates of workloads often have no common name, but a URI (SPIFFE) or a DNS name. */
function aliasOf({ commonName, uris, dnsNames, emailAddresses }: Certificate): string {
  return commonName || (uris[0] ?? dnsNames[0] ?? emailAddresses[0] ?? "");
}

function metadataOf(
  role: string,
  metadataExtensions: readonly string[],
  client: Certificate,
): Record<string, string> {
  const extensions = client.extensions
    .filter(({ oid }) => metadataExtensions.includes(oid))
    // Policy templates do not allow dots in names.
    .map((extension) => [extension.oid.replaceAll(".", "-"), extensionText(extension)]);
  return {
    cert_name: role,
    common_name: client.commonName,
    serial_number: String(BigInt(`0x${client.serialNumber}`)),
    subject_key_id: withColons(client.subjectKeyId),
    authority_key_id: withColons(client.authorityKeyId),
    ...Object.fromEntries(extensions),
  };
}

function withColons(bytes: Uint8Array): string {
  return [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join(":");
}

/**
 * A renewed certificate keeps its subject and key; another one from the same CA does not (CVE-2026-39388).
 */
function holderOf({ subject, publicKey }: Certificate): string {
  return [subject, publicKey].map((part) => sha256(part).toHex()).join(" ");
}

/** Vault stores no public key, and key IDs may be absent or chosen, so only the same certificate counts. */
function importedHolder(metadata: Readonly<Record<string, string>>): string {
  return JSON.stringify(
    ["authority_key_id", "serial_number", "subject_key_id", "common_name"].map(
      (name) => metadata[name] ?? "",
    ),
  );
}

/**
 * Renews for the holder of the certificate that logged in, while it still fits the role.
 * @throws VaultError permission_denied for another holder; invalid_request when the policies have changed
 */
async function renewLogin(cert: Cert, internal: JsonObject, call: ReadCall): Promise<AuthGrant | undefined> {
  const { cachedStorage, request } = call;
  const { role: name, policies, holder } = internal as { role: string; policies: string[]; holder: string };
  const role = readRole(cachedStorage, name);
  if (!role) return undefined;
  if (!readConfig(cachedStorage).disable_binding) {
    const presented = presentedBy(request.connection, cert.wallMs());
    await requireRole(cert, call, { presented, name });
    if (
      ![holderOf(presented.client), importedHolder(metadataOf(name, [], presented.client))].includes(holder)
    ) {
      throw new VaultError(
        "permission_denied",
        "client identity during renewal not matching client identity used during login",
      );
    }
  }
  requireSamePolicies(policies, role.settings.policies);
  return {
    settings: settingsAt(role.settings, request.connection.remoteAddress),
    displayName: role.displayName,
    metadata: {},
    alias: { name: "", metadata: {} },
    renewable: true,
    internal,
  };
}

function namedAsInApi(record: VaultRecord): JsonObject {
  const named = Object.entries(record)
    .filter(([name, value]) => value !== null && !OF_TOKENS.has(name) && !name.startsWith("token_"))
    .map(([name, value]) => [OTHER_NAMES[name] ?? snake(name), isDuration(name) ? secondsOf(value) : value]);
  return Object.fromEntries(named);
}

function isDuration(name: string): boolean {
  return /max_?age$/i.test(name);
}

function snake(name: string): string {
  return name.replaceAll(/([a-z0-9])([A-Z])/g, "$1_$2").toLowerCase();
}
