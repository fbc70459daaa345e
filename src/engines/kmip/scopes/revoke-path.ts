// <mount>/scope/:scope/role/:role/credential/revoke. A revocation applies to the whole mount, so the caller
// must control every role that the certificate can have.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { type Certificate, readCertificate, readCertificates } from "#lib/crypto/x509/certificate.ts";
import { requireChainSize } from "#lib/crypto/x509/submitted-certificates.ts";
import { findInSlices } from "#sdk/framework/time-slices.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import {
  canIssue,
  deny,
  type Import,
  isSameHolder,
  isSameMapping,
  isShared,
  readImports,
  serializeCaChange,
} from "../certificates/authorities.ts";
import { type ImportedClient, importedClientOf, roleOf } from "../clients.ts";
import type { KmipMount } from "../kmip-mount.ts";
import { credentialOf, decimalSerial, readCredential, requireSerial } from "./credentials.ts";
import { hasTrustedImportsBelow, mayBeCa, revokeImported, revokeIssued } from "./revocation.ts";
import { isSameRole, type RoleName, readRole } from "./role.ts";

const fields = {
  scope: text("Name of the scope."),
  role: text("Name of the role."),
  serial_number: text("Serial number of the certificate, in decimal."),
  certificate: holdingPem(
    text("PEM-encoded certificate, instead of serial_number. Required for clients of imported CAs."),
  ),
};
type RevokeCall = WriteCall<typeof fields>;

const MAX_CHAIN = 100;

export const revokePath = definePath<KmipMount>()(fields, {
  pattern: "scope/:scope/role/:role/credential/revoke",
  writeEffect: "destroys",
  summary: "Revocation of a client certificate.",
  operations: {
    update: writes(revoke, {
      summary: "Revoke a certificate. This takes effect immediately.",
      freesSpace: true,
    }),
  },
});

/** Succeeds only if the certificate is rejected from then on. */
async function revoke(mount: KmipMount, call: RevokeCall): Promise<undefined> {
  const { cachedStorage } = call;
  const { scope = "", role = "", serial_number: given = "", certificate = "" } = call.fields;
  if ((given === "") === (certificate === ""))
    throwInvalid("exactly one of serial_number and certificate is required");
  const shown = certificate === "" ? undefined : requireCertificate(certificate);
  const named = { scope, role };
  const serialNumber = shown ? decimalSerial(shown) : requireSerial(given);
  const issued = shown ? credentialOf(cachedStorage, shown) : readCredential(cachedStorage, serialNumber);
  if (issued && isSameRole(issued, named)) revokeIssued(cachedStorage, serialNumber, issued);
  // A record without an issuer is of an imported CA, whose serial numbers other CAs may use too.
  if (issued?.issuer && isSameRole(issued.revokedFrom ?? issued, named)) return;
  serializeCaChange(cachedStorage);
  const client = shown && !issued?.issuer && (await ownerOf(mount, call, shown));
  if (!shown || !client || !belongsToPath(call, shown, client))
    throwInvalid(
      "nothing was revoked: the role has no such certificate; for a client of an imported CA, send certificate with its intermediate CAs",
    );
  if (mayBeCa(shown) && isShared(client.ca.clients)) requireSharedCaControl(mount, call, client.ca.name);
  const imports = await readImports(cachedStorage);
  if (!client.isOwnerProven) await requireControlOfRivals(mount, call, rivalsOf(imports, shown, named));
  const isImported = imports.some((one) => isSameHolder(one.certificate, shown));
  revokeImported(cachedStorage, shown, isImported ? undefined : client.chain[1], named);
  if (
    mayBeCa(shown) &&
    !isImported &&
    imports.filter((one) => canIssue(one.certificate, one.clients)).length > 1
  )
    call.warn("if another issuer has also signed this CA, that certificate stays valid: revoke it too");
  if (await hasTrustedImportsBelow(cachedStorage, shown))
    call.warn("separately imported certificates below this CA stay trusted: revoke or delete each of them");
}

function requireCertificate(pem: string): Certificate {
  if (pem.split("-----BEGIN ").length - 1 > MAX_CHAIN)
    throwInvalid(`certificate: contains more than ${MAX_CHAIN} certificates`);
  requireChainSize("certificate", pem);
  return (
    readCertificate(pem) ??
    throwInvalid(
      "certificate must be one PEM-encoded client certificate, followed by those of its CAs that have another subject",
    )
  );
}

async function ownerOf(
  mount: KmipMount,
  call: RevokeCall,
  shown: Certificate,
): Promise<ImportedClient | undefined> {
  const chain = readCertificates(call.fields.certificate ?? "").filter((one) => one !== undefined);
  const at = (ms: number) => importedClientOf(call.cachedStorage, shown, chain, ms);
  // The device of an expired CA regains access when that is renewed.
  return (await at(mount.context.wallMs())) ?? (await at(shown.notBeforeMs));
}

function belongsToPath(
  { cachedStorage, fields: { scope = "", role = "" } }: RevokeCall,
  shown: Certificate,
  { owner, ca }: ImportedClient,
): boolean {
  if (isSameRole(owner, { scope, role })) return true;
  // A shared CA's own subject usually names no role.
  return mayBeCa(shown) && isShared(ca.clients) && !readRole(cachedStorage, owner.scope, owner.role);
}

function requireSharedCaControl(mount: KmipMount, call: RevokeCall, name: string | undefined): void {
  if (name === undefined)
    throwInvalid("nothing was revoked: the import of this CA is gone, so import it again first");
  if (!mayDelete(mount, call, name))
    deny(
      "this CA certificate may have clients in other roles, so revoking it requires delete on its imported CA",
    );
}

/** The imported CAs that would give the certificate, or its clients, another role if it chained to them. */
function rivalsOf(imports: readonly Import[], shown: Certificate, named: RoleName): Import[] {
  const fixed = { scope: { name: named.scope }, role: { name: named.role } };
  const agrees = ({ clients }: Import): boolean =>
    mayBeCa(shown) ? isSameMapping(clients, fixed) : isSameRole(roleOf(clients, shown), named);
  return imports.filter((one) => canIssue(one.certificate, one.clients) && !agrees(one));
}

/** The caller may have cross-signed the issuer, so the certificate can belong to any imported CA. */
async function requireControlOfRivals(
  mount: KmipMount,
  call: RevokeCall,
  rivals: readonly Import[],
): Promise<void> {
  if (await findInSlices(rivals, ({ name }) => !mayDelete(mount, call, name)))
    deny(
      "the issuer of this certificate is not imported, so it may also belong to another role: import the issuer for this role, or use a token with delete on the imported CAs of the other roles",
    );
}

function mayDelete({ context }: KmipMount, call: RevokeCall, name: string): boolean {
  return call.subRequests().mayWithApprovals("delete", `${context.path}ca/${name}`);
}
