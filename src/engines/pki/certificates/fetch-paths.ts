// Serves issuer and leaf certificates as JSON, PEM or DER, mostly without a token.
import { utf8 } from "#lib/base/bytes.ts";
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { pemOf } from "#lib/base/pem.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { readCertificate } from "#lib/crypto/x509/certificate.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { catalogueOf } from "../issuers/catalog.ts";
import {
  certificateOf,
  chainOf,
  findIssuer,
  type Issuer,
  requireIssuer,
  unknownIssuer,
} from "../issuers/stored-issuers.ts";
import type { PkiMount } from "../pki-mount.ts";
import { findRevocation } from "../revocation/revoked.ts";
import { findCertificate, keyIdWithColons, plainSerial } from "./stored-certificates.ts";

// Clients poll CA certificates and CRLs, so conditional requests are supported (RFC 9110 §13.1.3).
const IF_MODIFIED_SINCE = "if-modified-since";
const LAST_MODIFIED = "Last-Modified";

/** For paths that support conditional requests. */
export const CONDITIONAL_HEADERS = {
  requestHeaders: [IF_MODIFIED_SINCE],
  responseHeaders: [LAST_MODIFIED],
} as const;

const SECOND_MS = 1000;

const serialField = { serial: text("Serial number in hexadecimal, with colons or hyphens.") };
const issuerField = { issuer_ref: text('Issuer ID, issuer name or "default".') };

const DER_TYPE = "application/pkix-cert";
const CHAIN_TYPE = "application/pem-certificate-chain";

/** An unauthenticated, read-only path. */
function openPath(pattern: string, summary: string, read: (cachedStorage: ReadStorageView) => Response) {
  return definePath<PkiMount>()({
    pattern,
    access: "none",
    supportsHead: true,
    ...CONDITIONAL_HEADERS,
    summary,
    operations: {
      read: reads((_mount, call) =>
        unlessNotModified(call, lastChange(call.cachedStorage), () => read(call.cachedStorage)),
      ),
    },
  });
}

/** Any issuer change may affect another issuer's name, default status or chain. */
function lastChange(cachedStorage: ReadStorageView): { modifiedMs: number | undefined } {
  return { modifiedMs: catalogueOf(cachedStorage).changedMs };
}

export function rawResponse(contentType: string, body: Uint8Array | string): Response {
  return { raw: { contentType, body: typeof body === "string" ? utf8(body) : body } };
}

const NOTHING: Response = { status: 204 };

/** Returns no content while the mount has no CA, as in Vault. */
function ofDefault(cachedStorage: ReadStorageView, show: (issuer: Issuer) => Response): Response {
  const issuer = findIssuer(cachedStorage, "default");
  return issuer ? show(issuer) : NOTHING;
}

function chainText(cachedStorage: ReadStorageView, issuer: Issuer): string {
  return chainOf(cachedStorage, issuer)
    .map(({ certificate }) => certificate)
    .join("\n");
}

const asDer = (cachedStorage: ReadStorageView) =>
  ofDefault(cachedStorage, (issuer) => rawResponse(DER_TYPE, certificateOf(issuer).der));
const asPem = (cachedStorage: ReadStorageView) =>
  ofDefault(cachedStorage, ({ certificate }) => rawResponse(CHAIN_TYPE, certificate));

const caPaths = [
  ...["ca", "cert/ca/raw"].map((pattern) =>
    openPath(pattern, "The default issuer's certificate as DER.", asDer),
  ),
  ...["ca/pem", "cert/ca/raw/pem"].map((pattern) =>
    openPath(pattern, "The default issuer's certificate as PEM.", asPem),
  ),
  openPath("ca_chain", "The default issuer's certificate and its chain, as PEM.", (cachedStorage) =>
    ofDefault(cachedStorage, (issuer) => rawResponse(DER_TYPE, chainText(cachedStorage, issuer))),
  ),
  openPath("cert/ca", "The default issuer's certificate.", (cachedStorage) => {
    const issuer = requireIssuer(cachedStorage, "default");
    return { data: shown(issuer.certificate) };
  }),
  openPath("cert/ca_chain", "The default issuer's certificate and its chain.", (cachedStorage) => {
    const chain = chainText(cachedStorage, requireIssuer(cachedStorage, "default"));
    return { data: { ...shown(chain), ca_chain: chain } };
  }),
];

function shown(certificate: string): JsonObject {
  return { certificate, ...authorityOf(certificate), revocation_time: 0, revocation_time_rfc3339: "" };
}

/** Empty for a bundle of several certificates. */
function authorityOf(certificate: string): JsonObject {
  const authorityKeyId = readCertificate(certificate)?.authorityKeyId;
  return authorityKeyId ? { authority_key_id: keyIdWithColons(authorityKeyId) } : {};
}

type SerialCall = ReadCall<typeof serialField>;

const certificatePath = definePath<PkiMount>()(serialField, {
  pattern: "cert/:serial",
  access: "none",
  supportsHead: true,
  colons: ["serial"],
  summary: "A certificate of this mount, and the time of its revocation.",
  operations: { read: reads(showCertificate) },
});

const rawPaths = [
  { pattern: "cert/:serial/raw", isPem: false },
  { pattern: "cert/:serial/raw/pem", isPem: true },
].map(({ pattern, isPem }) =>
  definePath<PkiMount>()(serialField, {
    pattern,
    access: "none",
    supportsHead: true,
    colons: ["serial"],
    summary: `A certificate that this mount has issued, as ${isPem ? "PEM" : "DER"}.`,
    operations: {
      read: reads((_mount, call) => {
        const der = findCertificate(call.storage, serialOf(call))?.der;
        if (!der) return NOTHING;
        return isPem ? rawResponse(CHAIN_TYPE, pemOf("CERTIFICATE", der)) : rawResponse(DER_TYPE, der);
      }),
    },
  }),
);

function serialOf({ fields }: SerialCall): string {
  return (
    plainSerial(fields.serial ?? "") ?? throwInvalid("the serial number must be hexadecimal, like 17:a4:0c")
  );
}

function showCertificate(_mount: PkiMount, call: SerialCall): Response | undefined {
  const serial = serialOf(call);
  const stored = findCertificate(call.storage, serial);
  if (!stored) return undefined;
  const revocation = findRevocation(call.storage, serial);
  const certificate = pemOf("CERTIFICATE", stored.der);
  if (!revocation) return { data: shown(certificate) };
  return {
    data: {
      certificate,
      ...authorityOf(certificate),
      revocation_time: Math.floor(revocation.revokedAtMs / 1000),
      revocation_time_rfc3339: formatRfc3339(revocation.revokedAtMs),
      issuer_id: revocation.issuerId,
    },
  };
}

const issuerForms = [
  {
    form: "json",
    show: (cachedStorage: ReadStorageView, issuer: Issuer): Response => ({
      data: {
        issuer_id: issuer.id,
        issuer_name: issuer.name,
        certificate: `${issuer.certificate}\n`,
        ca_chain: chainOf(cachedStorage, issuer).map(({ certificate }) => `${certificate}\n`),
      },
    }),
  },
  {
    form: "der",
    show: (_: ReadStorageView, issuer: Issuer) => rawResponse(DER_TYPE, certificateOf(issuer).der),
  },
  {
    form: "pem",
    show: (_: ReadStorageView, issuer: Issuer) => rawResponse(CHAIN_TYPE, `${issuer.certificate}\n`),
  },
].map(({ form, show }) =>
  definePath<PkiMount>()(issuerField, {
    pattern: `issuer/:issuer_ref/${form}`,
    access: "none",
    supportsHead: true,
    ...CONDITIONAL_HEADERS,
    summary: `An issuer's certificate as ${form.toUpperCase()}.`,
    operations: {
      read: reads((_mount, call) => {
        const { cachedStorage, fields } = call;
        const issuer = findIssuer(cachedStorage, fields.issuer_ref ?? "") ?? unknownIssuer();
        return unlessNotModified(call, lastChange(cachedStorage), () => show(cachedStorage, issuer));
      }),
    },
  }),
);

export const fetchPaths = [...caPaths, ...rawPaths, certificatePath, ...issuerForms];

interface LastChange {
  /** Log time; `undefined`: it is not known. */
  readonly modifiedMs: number | undefined;
  /** How long changes with an earlier timestamp may still commit. */
  readonly lateMs?: number;
}

/** @param make builds the full response */
export function unlessNotModified(
  { request, nowMs }: Pick<ReadCall, "request" | "nowMs">,
  { modifiedMs, lateMs = 0 }: LastChange,
  make: () => MaybePromise<Response | undefined>,
): MaybePromise<Response | undefined> {
  const shownMs = Math.ceil((modifiedMs ?? 0) / SECOND_MS) * SECOND_MS;
  // The header has one-second resolution, and the content may change again within that second.
  if (modifiedMs === undefined || nowMs <= shownMs + lateMs) return make();
  const headers = { [LAST_MODIFIED]: new Date(shownMs).toUTCString() };
  const knownMs = Date.parse(request.headers.get(IF_MODIFIED_SINCE) ?? "");
  if (knownMs >= shownMs) return { status: 304, headers };
  return andThen(make(), (response) => response && { ...response, headers });
}
