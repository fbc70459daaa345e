// Renewal of certificates (RFC 9773): when it is due, and orders that name the certificate that they replace.
import type { JsonValue } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { findCertificate, plainSerial } from "../certificates/stored-certificates.ts";
import { findRevocation } from "../revocation/revoked.ts";
import { findOrder, type Identifier, issuedTo, namesIn, noteIssued, statusOf } from "./orders.ts";
import { AcmeProblem } from "./problem.ts";
import { type AcmeCall, type AcmeResponse, accountOf } from "./signed-request.ts";

/** A certificate ID is two 20-byte numbers in base64url, joined by a dot. */
const MAX_ID_LENGTH = 100;

/** The serial number in a renewal information certificate ID. */
function serialIn(id: string): string | undefined {
  const [, serialText = ""] = id.split(".");
  return plainSerial(Buffer.from(serialText, "base64url").toString("hex"));
}

/** Due in the last third of the validity, or immediately if revoked. @param id key ID and serial number */
export function renewalInfo(storage: ReadStorageView, id: string): AcmeResponse {
  const serial = serialIn(id);
  const stored = serial === undefined ? undefined : findCertificate(storage, serial);
  const certificate = stored && readCertificate(stored.der);
  if (!certificate) throw new AcmeProblem("malformed", "this mount has not issued the certificate", 404);
  const { notBeforeMs, notAfterMs, serialNumber } = certificate;
  const lifeMs = notAfterMs - notBeforeMs;
  const revocation = findRevocation(storage, serialNumber);
  const startMs = revocation ? revocation.revokedAtMs - lifeMs / 100 : notAfterMs - lifeMs / 3;
  const endMs = revocation ? revocation.revokedAtMs : notAfterMs - lifeMs / 4;
  const suggestedWindow = { start: formatRfc3339(startMs), end: formatRfc3339(endMs) };
  return { body: { suggestedWindow }, headers: { "Retry-After": "21600" } };
}

export interface Replaced {
  /** As the client wrote it. */
  readonly id: string;
  /** Hexadecimal. */
  readonly serial: string;
}

/** @throws AcmeProblem if the account may not replace the certificate with these names, or already has */
export function replacedBy(call: AcmeCall, id: JsonValue, identifiers: readonly Identifier[]): Replaced {
  const { storage, nowMs } = call;
  const serial = typeof id === "string" && id.length <= MAX_ID_LENGTH ? serialIn(id) : undefined;
  if (typeof id !== "string" || serial === undefined)
    throw new AcmeProblem(
      "malformed",
      "replaces must be a certificate ID in the renewal information (ARI) format",
    );
  const issued = issuedTo(storage, serial);
  const { id: accountId } = accountOf(call);
  // A certificate that was not stored, or was tidied, has no known owner.
  if (issued && issued.accountId !== accountId)
    throw new AcmeProblem("unauthorized", "replaces names a certificate of another account");
  const stored = findCertificate(storage, serial);
  const certificate = stored && readCertificate(stored.der);
  const names = certificate && namesIn(certificate);
  if (names && !identifiers.some(({ value }) => names.includes(value)))
    throw new AcmeProblem("malformed", "replaces names a certificate that has none of the order's names");
  const before =
    issued?.replacedBy === undefined ? undefined : findOrder(storage, accountId, issued.replacedBy);
  if (before && statusOf(storage, accountId, before, nowMs) !== "invalid")
    throw new AcmeProblem("alreadyReplaced", `order ${before.id} already replaces this certificate`);
  return { id, serial };
}

/** Blocks other replacements unless this order fails. */
export function noteReplaced(storage: StorageView, { serial }: Replaced, orderId: string): void {
  const issued = issuedTo(storage, serial);
  if (issued) noteIssued(storage, serial, { ...issued, replacedBy: orderId });
}
