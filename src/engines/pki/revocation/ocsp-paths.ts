// The OCSP responder (RFC 6960), which needs no token. It signs with the issuers' own keys.
import { decodeBase64 } from "#lib/base/bytes.ts";
import {
  type CertificateId,
  type CertificateStatus,
  isIssuedBy,
  ocspFailure,
  readOcspRequest,
  signOcspResponse,
} from "#lib/crypto/x509/ocsp.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { rawResponse } from "../certificates/fetch-paths.ts";
import { DEFAULT_REFERENCE } from "../issuers/catalog.ts";
import { revocationAuthorityOf } from "../issuers/issuer-signer.ts";
import { certificateOf, findIssuer, type Issuer, parsedIssuers } from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import { crlConfigOf, durationMs } from "./crl-config.ts";
import { caIdsOf, findRevocation } from "./revoked.ts";

const requestField = { req: text("The OCSP request, in base64.") };
type OcspCall = ReadCall<typeof requestField>;

const RESPONSE_TYPE = "application/ocsp-response";
/** A request for one certificate has about 100 bytes. */
const MAX_REQUEST_LENGTH = 2048;
const MAX_CERTIFICATES = 10;

const postPath = definePath<PkiMount>()(requestField, {
  pattern: "ocsp",
  access: "none",
  rawBody: { contentType: "application/ocsp-request", field: "req" },
  summary: "Check whether a certificate is revoked.",
  operations: { update: reads(respond) },
});

const getPath = definePath<PkiMount>()(requestField, {
  pattern: "ocsp/:req*",
  restIsBase64: true,
  access: "none",
  summary: "Check whether a certificate is revoked, with a response that can be cached.",
  operations: { read: reads(respond, { usesKey: true }) },
});

export const ocspPaths = [postPath, getPath];

/** As in Vault. */
const STATUS = { malformed: 400, unauthorized: 401 } as const;

const failed = (failure: keyof typeof STATUS): Response => ({
  status: STATUS[failure],
  ...rawResponse(RESPONSE_TYPE, ocspFailure(failure)),
});

async function respond(mount: PkiMount, { cachedStorage, storage, fields }: OcspCall): Promise<Response> {
  const config = crlConfigOf(cachedStorage);
  if (config.ocsp_disable) return failed("unauthorized");
  const { req: text = "" } = fields;
  const bytes = text.length <= MAX_REQUEST_LENGTH ? decodeBase64(text) : undefined;
  const question = bytes && readOcspRequest(bytes);
  const [first] = question?.certificates ?? [];
  if (!question || !first || question.certificates.length > MAX_CERTIFICATES) return failed("malformed");
  const issuer = await responderFor(cachedStorage, first);
  if (!issuer) return failed("unauthorized");
  const { keyId, signer } = revocationAuthorityOf(mount, cachedStorage, issuer);
  const thisUpdateMs = mount.wallMs();
  const lifeMs = durationMs("ocsp_expiry", config.ocsp_expiry);
  const der = await signOcspResponse(
    {
      statuses: question.certificates.map((id) => ({ id, status: statusOf(storage, issuer, id) })),
      responderKeyId: keyId,
      thisUpdateMs,
      nextUpdateMs: lifeMs > 0 ? thisUpdateMs + lifeMs : undefined,
      nonce: question.nonce,
    },
    signer,
  );
  return rawResponse(RESPONSE_TYPE, der);
}

/** The named issuer, if it may respond. For an unknown CA, the default issuer responds "unknown". */
async function responderFor(cachedStorage: ReadStorageView, id: CertificateId): Promise<Issuer | undefined> {
  const named = (await parsedIssuers(cachedStorage)).filter(
    (issuer) => issuer.keyId !== "" && isAbout(issuer, id),
  );
  const candidates = named.length > 0 ? named : [findIssuer(cachedStorage, DEFAULT_REFERENCE)];
  return candidates.find((issuer) => issuer?.keyId && issuer.usage.includes("ocsp-signing"));
}

function isAbout(issuer: Issuer, id: CertificateId): boolean {
  const { subject, publicKey } = certificateOf(issuer);
  return isIssuedBy(id, { name: sequence(subject), publicKey: sequence(publicKey) });
}

/** Unstored and never-issued certificates look alike, so anything not revoked is "good". */
function statusOf(storage: ReadStorageView, issuer: Issuer, id: CertificateId): CertificateStatus {
  if (!isAbout(issuer, id)) return { kind: "unknown" };
  const revocation = findRevocation(storage, id.serialNumber);
  if (!revocation || !caIdsOf(certificateOf(issuer)).includes(revocation.caId)) return { kind: "good" };
  return { kind: "revoked", atMs: revocation.revokedAtMs, reason: revocation.reason };
}
