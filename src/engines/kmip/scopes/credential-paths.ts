// <mount>/scope/:scope/role/:role/credential: client certificates.
import { encodeBase64 } from "#lib/base/bytes.ts";
import { pemOf, readPem } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { hasWeakNumbers } from "#lib/crypto/x509/new-key.ts";
import { readCertificateRequest } from "#lib/crypto/x509/request.ts";
import { shapeOf } from "#lib/crypto/x509/signer.ts";
import { OncePerRequest } from "#sdk/framework/once-per-request.ts";
import { filterInSlices } from "#sdk/framework/time-slices.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { choice } from "#sdk/logical/fields/form.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { type AnyPath, definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { OWN, requireAuthority } from "../certificates/authorities.ts";
import { shapeFor } from "../certificates/certificate-key.ts";
import { commonName, issue, keyPem, newKey } from "../certificates/issue.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { requireConfig } from "../listeners/config-path.ts";
import {
  type Credential,
  decimalSerial,
  listCredentials,
  readCredential,
  requireSerial,
  writeCredential,
} from "./credentials.ts";
import { type Role, readRole, touchRole } from "./role.ts";

const FORMATS = ["pem", "pem_bundle", "der"] as const;
type Format = (typeof FORMATS)[number];

const roleFields = { scope: text("Name of the scope."), role: text("Name of the role.") };
const format = choice(
  ["pem", "pem_bundle", "der"],
  '"pem" (default), "pem_bundle" (one PEM string) or "der" (base64).',
);
const ca = text("Name of a CA created with ca/:name/generate. Default: the role's CA.");
const serial = text("Serial number of the certificate, in decimal.");

const generateFields = { ...roleFields, format, ca };
const signFields = {
  ...generateFields,
  csr: holdingPem(text("PEM-encoded CSR. The client keeps its private key.")),
};
const lookupFields = { ...roleFields, format, serial_number: serial };

const PATTERN = "scope/:scope/role/:role/credential";

export const credentialPaths: readonly AnyPath<KmipMount>[] = [
  definePath<KmipMount>()(roleFields, {
    pattern: PATTERN,
    summary: "Serial numbers of a role's certificates.",
    operations: { list: reads(listAll) },
  }),
  definePath<KmipMount>()(generateFields, {
    pattern: `${PATTERN}/generate`,
    summary: "A client certificate and its private key.",
    operations: {
      update: writes(generate, {
        summary: "Generate a certificate and its private key. The key is returned only once.",
      }),
    },
  }),
  definePath<KmipMount>()(signFields, {
    pattern: `${PATTERN}/sign`,
    summary: "A certificate for a client that generated its own key.",
    operations: { update: writes(sign, { summary: "Sign a CSR." }) },
  }),
  definePath<KmipMount>()(lookupFields, {
    pattern: `${PATTERN}/lookup`,
    summary: "Look up a certificate by serial number.",
    operations: { read: reads(lookUp) },
  }),
];

async function listAll(
  _mount: KmipMount,
  { cachedStorage, fields: { scope = "", role = "" } }: ReadCall<typeof roleFields>,
): Promise<Response> {
  const keys = await filterInSlices(
    await listCredentials(cachedStorage, { scope, role }),
    (serial) => readCredential(cachedStorage, serial)?.foundExpiredMs === undefined,
  );
  return { data: { keys } };
}

function requireRole(cachedStorage: ReadStorageView, scope: string, role: string): Role {
  return readRole(cachedStorage, scope, role) ?? throwInvalid("role not found: create it first");
}

/** Concurrent requests for one role conflict, and generating an RSA key again would take too long. */
const generated = new OncePerRequest();

async function generate(mount: KmipMount, call: WriteCall<typeof generateFields>): Promise<Response> {
  const { cachedStorage, fields } = call;
  const { scope = "", role: name = "" } = fields;
  const role = requireRole(cachedStorage, scope, name);
  const config = requireConfig(cachedStorage);
  const shape = role.keyType
    ? shapeFor(role.keyType, role.keyBits)
    : shapeFor(config.clientKeyType, role.keyBits || config.clientKeyBits);
  const key = await generated.run(call.request, () => newKey(mount, shape), JSON.stringify(shape));
  const client = { subject: commonName(name, scope), publicKey: key.publicDer() };
  return issueTo(mount, call, { role, client, privateKey: keyPem(key) });
}

async function sign(mount: KmipMount, call: WriteCall<typeof signFields>): Promise<Response> {
  const { scope = "", role: name = "", csr = "" } = call.fields;
  const role = requireRole(call.cachedStorage, scope, name);
  const request = readCertificateRequest(csr, throwInvalid);
  if (!request?.isSigned) throwInvalid("csr must be one PEM-encoded CSR with a valid signature");
  const shape = shapeOf(request.key);
  const isAllowed = shape && shape.type !== "mldsa" && (shape.type !== "rsa" || shape.bits >= 2048);
  if (!isAllowed || hasWeakNumbers(request.key))
    throwInvalid("csr: the key must be ec, ed25519, or rsa with at least 2048 bits");
  return issueTo(mount, call, { role, client: request });
}

interface NewClient {
  readonly role: Role;
  /** DER of each. */
  readonly client: { readonly subject: Uint8Array; readonly publicKey: Uint8Array };
  /** PEM. Absent: the client has it. */
  readonly privateKey?: string;
}

async function issueTo(
  mount: KmipMount,
  { cachedStorage, fields }: WriteCall<typeof generateFields>,
  { role, client: { subject, publicKey }, privateKey }: NewClient,
): Promise<Response> {
  const { scope = "", role: name = "", ca: authorityName = role.ca || OWN } = fields;
  if (role.ca && authorityName !== role.ca) throwInvalid(`ca must be the role's CA, ${role.ca}`);
  const kind = formatOf(fields.format);
  const authority = requireAuthority(cachedStorage, authorityName);
  if (authority.key === "") throwInvalid("ca must be a generated CA: an imported CA has no private key");
  const ttlSeconds = role.ttlSeconds || requireConfig(cachedStorage).clientTtlSeconds;
  const der = await issue(mount, authority, { subject, publicKey, ttlSeconds });
  const made = readCertificate(der);
  if (!made) throw new TypeError("cannot parse the new certificate");
  const credential = {
    scope,
    role: name,
    certificate: pemOf("CERTIFICATE", der),
    issuer: authority.certificate,
    endMs: made.notAfterMs,
  };
  const serialNumber = decimalSerial(made);
  writeCredential(cachedStorage, serialNumber, credential);
  touchRole(cachedStorage, credential);
  return { data: { ...written(credential, kind, privateKey), serial_number: serialNumber } };
}

function lookUp(
  _mount: KmipMount,
  { cachedStorage, fields }: ReadCall<typeof lookupFields>,
): Response | undefined {
  const { serial_number: serialNumber = "" } = fields;
  const credential = ownCredential(cachedStorage, fields, serialNumber);
  if (!credential) return undefined;
  return { data: { ...written(credential, formatOf(fields.format)), serial_number: serialNumber } };
}

/** Finds only this role's credentials: access to its paths must not affect other roles. */
function ownCredential(
  cachedStorage: ReadStorageView,
  { scope, role }: { readonly scope?: string; readonly role?: string },
  serialNumber: string,
): Credential | undefined {
  const found = readCredential(cachedStorage, requireSerial(serialNumber));
  return found?.scope === scope && found?.role === role ? found : undefined;
}

function formatOf(given = "pem"): Format {
  return (
    FORMATS.find((known) => known === given) ?? throwInvalid(`format must be one of ${FORMATS.join(", ")}`)
  );
}

function written({ certificate, issuer }: Credential, kind: Format, privateKey?: string) {
  const inBase64 = (pem: string) => encodeBase64(readPem(pem)[0]?.der ?? new Uint8Array());
  if (kind === "pem_bundle")
    return { certificate: [privateKey, certificate, issuer].filter((part) => part !== undefined).join("\n") };
  const write = kind === "der" ? inBase64 : (pem: string) => pem;
  return {
    ca_chain: [write(issuer)],
    certificate: write(certificate),
    ...(privateKey !== undefined && { private_key: write(privateKey) }),
  };
}
