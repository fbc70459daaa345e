// revoke, revoke-with-key, issuer/:issuer_ref/revoke, certs/revoked.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { requireSerialSize } from "#lib/crypto/x509/submitted-certificates.ts";
import { namesPath } from "#sdk/framework/list-names.ts";
import { findInSlices } from "#sdk/framework/time-slices.ts";
import { defineStoredSecret } from "#sdk/logical/effects/leased-secret.ts";
import { holdingPem } from "#sdk/logical/fields/field.ts";
import { secretText, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { pageFrom } from "../certificates/list-paths.ts";
import {
  findCertificate,
  plainSerial,
  requesterFor,
  serialOfKey,
  serialWithColons,
  storeCertificate,
} from "../certificates/stored-certificates.ts";
import { describeIssuer } from "../issuers/issuer-paths.ts";
import {
  allIssuers,
  certificateOf,
  type Issuer,
  issuerById,
  parsedIssuers,
  requireIssuer,
  writeIssuer,
} from "../issuers/stored-issuers.ts";
import { requirePrivateKey } from "../keys/stored-keys.ts";
import type { PkiMount } from "../pki-mount.ts";
import { crlConfigOf } from "./crl-config.ts";
import { absentCaIdOf, caIdOf, findRevocation, listRevoked, writeRevocation } from "./revoked.ts";

const revokeFields = {
  serial_number: text("Serial number in hexadecimal, with colons or hyphens."),
  certificate: holdingPem(text("The certificate in PEM, for one that was not stored.")),
};
const withKeyFields = {
  ...revokeFields,
  private_key: holdingPem(secretText("The certificate's private key, in PEM.")),
};
const issuerField = { issuer_ref: text('Issuer ID, issuer name or "default".') };

const revokePath = definePath<PkiMount>()(revokeFields, {
  pattern: "revoke",
  writeEffect: "destroys",
  summary: "Revoke a certificate.",
  operations: {
    update: writes((mount, call) => revoke(mount, call, certificateFor(call)), { freesSpace: true }),
  },
});

const revokeWithKeyPath = definePath<PkiMount>()(withKeyFields, {
  pattern: "revoke-with-key",
  writeEffect: "destroys",
  summary: "Revoke a certificate by proving possession of its private key.",
  operations: {
    update: writes(
      (mount, call) => {
        const certificate = certificateFor(call);
        requireItsKey(certificate, call.fields.private_key ?? "");
        return revoke(mount, call, certificate);
      },
      { freesSpace: true },
    ),
  },
});

const revokeIssuerPath = definePath<PkiMount>()(issuerField, {
  pattern: "issuer/:issuer_ref/revoke",
  writeEffect: "destroys",
  summary: "Revoke an issuer.",
  operations: {
    update: writes(revokeIssuer, {
      summary: "It can no longer issue certificates, and is added to the CRL of its parent CA in this mount.",
      freesSpace: true,
    }),
  },
});

const revokedPath = namesPath<PkiMount>({
  pattern: "certs/revoked",
  summary: "Serial numbers of revoked certificates.",
  list: async ({ storage, fields }) => (await listRevoked(storage, pageFrom(fields))).map(serialOfKey),
});

export const revokePaths = [revokePath, revokeWithKeyPath, revokeIssuerPath, revokedPath];

type RevokeCall = WriteCall<typeof revokeFields>;

/** @throws VaultError invalid_request when the mount has not issued it */
function certificateFor({ storage, fields }: RevokeCall): Certificate {
  const { serial_number: serial = "", certificate: pem = "" } = fields;
  if ((serial === "") === (pem === "")) throwInvalid("set either serial_number or certificate");
  if (pem !== "") {
    // No limit on the size: every certificate that the mount can issue must be revocable.
    const given = readCertificate(pem) ?? throwInvalid("certificate must be one certificate in PEM");
    requireSerialSize(given);
    return given;
  }
  const plain = plainSerial(serial) ?? throwInvalid("serial_number must be hexadecimal, like 17:a4:0c");
  const stored =
    findCertificate(storage, plain) ?? throwInvalid("certificate with this serial number not found");
  return readCertificate(stored.der) ?? throwInvalid("the stored certificate is corrupt");
}

function requireItsKey({ native }: Certificate, pem: string): void {
  const key = requirePrivateKey(pem, "private_key must be a private key in PEM, without a passphrase");
  if (!AsymmetricKey.ofSubmittedCertificate(native)?.matches(key))
    throwInvalid("private_key does not belong to the certificate");
}

async function revoke(
  mount: PkiMount,
  call: Omit<RevokeCall, "fields">,
  certificate: Certificate,
): Promise<Response> {
  const isIssuer = (await parsedIssuers(call.cachedStorage)).some(
    (one) => certificateOf(one).serialNumber === certificate.serialNumber,
  );
  if (isIssuer) throwInvalid("this is an issuer's certificate: revoke it with issuer/<ref>/revoke");
  const revoked = await revokeCertificate(mount, call, { certificate, reason: 0 });
  if (revoked !== undefined) return { data: revocationResponse(revoked) };
  return {
    warnings: [
      "The certificate has expired, so it is not revoked: see allow_expired_cert_revocation of config/crl",
    ],
  };
}

function revocationResponse(revokedAtMs: number): JsonObject {
  return {
    revocation_time: Math.floor(revokedAtMs / 1000),
    revocation_time_rfc3339: formatRfc3339(revokedAtMs),
    state: "revoked",
  };
}

/**
 * Idempotent. @returns the revocation time; `undefined`: the certificate has expired
 * @throws VaultError invalid_request when the mount has not issued it
 */
export async function revokeCertificate(
  mount: PkiMount,
  { cachedStorage, storage, nowMs }: Pick<RevokeCall, "cachedStorage" | "storage" | "nowMs">,
  { certificate, reason }: { readonly certificate: Certificate; readonly reason: number },
): Promise<number | undefined> {
  const { serialNumber: serial, notAfterMs, der } = certificate;
  const before = findRevocation(storage, serial);
  if (before) return before.revokedAtMs;
  const stored = findCertificate(storage, serial);
  const issuer =
    (stored && issuerById(cachedStorage, stored.issuerId)) ?? (await issuerOf(cachedStorage, certificate));
  if (stored && !Buffer.from(stored.der).equals(der))
    throwInvalid("another certificate has this serial number");
  if (!issuer && !stored) throwInvalid("certificate was not issued by an issuer of this mount");
  const issuerId = issuer?.id ?? "";
  const revokedAtMs = mount.wallMs();
  if (notAfterMs < revokedAtMs && !crlConfigOf(cachedStorage).allow_expired_cert_revocation) return undefined;
  if (!stored) {
    const holder = requesterFor(undefined, { commonName: certificate.commonName, role: "" });
    storeCertificate(storage, { serial, notAfterMs, holder, issuerId, der });
  }
  const caId = issuer ? caIdOf(certificateOf(issuer)) : absentCaIdOf(certificate);
  storage.noteTarget("serial_number", serialWithColons(serial.toLowerCase()));
  writeRevocation(storage, { serial, issuerId, caId, notAfterMs, revokedAtMs, reason }, nowMs);
  return revokedAtMs;
}

function issuerOf(cachedStorage: ReadStorageView, { native }: Certificate): Promise<Issuer | undefined> {
  return findInSlices(allIssuers(cachedStorage), (issuer) => {
    const other = certificateOf(issuer).native;
    return native.checkIssued(other) && native.verify(other.publicKey);
  });
}

async function revokeIssuer(mount: PkiMount, call: WriteCall<typeof issuerField>): Promise<Response> {
  const { cachedStorage, fields } = call;
  await parsedIssuers(cachedStorage);
  const issuer = requireIssuer(cachedStorage, fields.issuer_ref ?? "");
  if (issuer.revokedAtMs > 0) return { data: describeRevoked(cachedStorage, issuer) };
  const certificate = certificateOf(issuer);
  const above = await issuerOf(cachedStorage, certificate);
  // A root cannot be in its own CRL: clients must remove it from their trust stores.
  const isInList = above !== undefined && caIdOf(certificateOf(above)) !== caIdOf(certificate);
  if (isInList) await revokeCertificate(mount, call, { certificate, reason: 0 });
  const revoked: Issuer = {
    ...issuer,
    revokedAtMs: mount.wallMs(),
    usage: issuer.usage.filter((usage) => usage !== "issuing-certificates"),
  };
  writeIssuer(cachedStorage, revoked);
  const warnings = isInList
    ? []
    : ["This issuer was not signed in this mount: also revoke it at the CA that signed it"];
  return { data: describeRevoked(cachedStorage, revoked), warnings };
}

/** The Quarkus client expects a string as this response's `manual_chain`. It parses only Vault's `null`. */
function describeRevoked(cachedStorage: ReadStorageView, issuer: Issuer): JsonObject {
  const described = describeIssuer(cachedStorage, issuer);
  return issuer.manualChain.length === 0 ? { ...described, manual_chain: null } : described;
}

// A leased certificate (`generate_lease`) is revoked with its lease or token.
export const certificateSecret = defineStoredSecret<PkiMount>({
  name: "pki",
  async revoke(mount, { serial }, views) {
    // The TTL is rounded down and counted in log time, so the certificate may still look valid.
    if (views.hasOutlivedTtl) return;
    await parsedIssuers(views.cachedStorage);
    const stored = findCertificate(views.storage, String(serial));
    const certificate = stored && readCertificate(stored.der);
    // An expired or tidied certificate needs no CRL entry.
    if (certificate && certificate.notAfterMs > mount.wallMs())
      await revokeCertificate(mount, views, { certificate, reason: 0 });
  },
});
