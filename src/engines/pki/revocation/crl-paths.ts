// Serves CRLs as DER, PEM or JSON, without a token.

import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { CONDITIONAL_HEADERS, rawResponse, unlessNotModified } from "../certificates/fetch-paths.ts";
import { catalogueOf } from "../issuers/catalog.ts";
import { revocationAuthorityOf } from "../issuers/issuer-signer.ts";
import { allIssuers, findIssuer, type Issuer, requireIssuer } from "../issuers/stored-issuers.ts";
import { keyById } from "../keys/stored-keys.ts";
import type { PkiMount } from "../pki-mount.ts";
import { currentContents, currentList, LATE_MS } from "./crl-builder.ts";
import { crlConfigOf, type ListKind, rotateLists } from "./crl-config.ts";
import { clockSkewMs } from "./crl-times.ts";
import { storedCrl } from "./stored-crls.ts";

type Form = "der" | "pem" | "certificate" | "crl";

const issuerField = { issuer_ref: text('Issuer ID, issuer name or "default".') };
const LIST_TYPE = "application/pkix-crl";
const PEM_TYPE = "application/x-pem-file";

const ofDefault: readonly (readonly [pattern: string, kind: ListKind, form: Form])[] = [
  ["crl", "complete", "der"],
  ["crl/pem", "complete", "pem"],
  ["crl/delta", "delta", "der"],
  ["crl/delta/pem", "delta", "pem"],
  ["cert/crl", "complete", "certificate"],
  ["cert/crl/raw", "complete", "der"],
  ["cert/crl/raw/pem", "complete", "pem"],
  ["cert/delta-crl", "delta", "certificate"],
  ["cert/delta-crl/raw", "delta", "der"],
  ["cert/delta-crl/raw/pem", "delta", "pem"],
];
const ofIssuer: typeof ofDefault = [
  ["issuer/:issuer_ref/crl", "complete", "crl"],
  ["issuer/:issuer_ref/crl/der", "complete", "der"],
  ["issuer/:issuer_ref/crl/pem", "complete", "pem"],
  ["issuer/:issuer_ref/crl/delta", "delta", "crl"],
  ["issuer/:issuer_ref/crl/delta/der", "delta", "der"],
  ["issuer/:issuer_ref/crl/delta/pem", "delta", "pem"],
];

const about = (kind: ListKind): string =>
  kind === "complete" ? "The complete CRL." : "The delta CRL: certificates revoked since the complete CRL.";

const readPaths = [
  ...ofDefault.map(([pattern, kind, form]) =>
    definePath<PkiMount>()({
      pattern,
      access: "none",
      supportsHead: true,
      ...CONDITIONAL_HEADERS,
      summary: about(kind),
      operations: { read: reads((mount, call) => showList(mount, call, { kind, form }), { usesKey: true }) },
    }),
  ),
  ...ofIssuer.map(([pattern, kind, form]) =>
    definePath<PkiMount>()(issuerField, {
      pattern,
      access: "none",
      supportsHead: true,
      ...CONDITIONAL_HEADERS,
      summary: about(kind),
      operations: {
        read: reads((mount, call) => showList(mount, call, { kind, form }), { usesKey: true }),
      },
    }),
  ),
];

const rotatePaths = [
  { pattern: "crl/rotate", kind: "complete" as const },
  { pattern: "crl/rotate-delta", kind: "delta" as const },
].map(({ pattern, kind }) =>
  definePath<PkiMount>()({
    pattern,
    summary: "Rebuild each CRL at its next read.",
    operations: {
      read: writes(
        async (mount, { cachedStorage, storage, warn }) => {
          await requireHsmSigners(mount, cachedStorage);
          if (kind === "delta" && !crlConfigOf(cachedStorage).enable_delta)
            warn("No CRL was built: config/crl has enable_delta = false");
          rotateLists(storage, kind);
          return { data: { success: true } };
        },
        { freesSpace: true },
      ),
    },
  }),
);

/** A rotation discards the current CRLs, which an unavailable HSM could not replace. */
async function requireHsmSigners(mount: PkiMount, cachedStorage: ReadStorageView): Promise<void> {
  for (const issuer of allIssuers(cachedStorage)) {
    if (!issuer.usage.includes("crl-signing") || !keyById(cachedStorage, issuer.keyId)?.managed) continue;
    try {
      await revocationAuthorityOf(mount, cachedStorage, issuer).signer.sign(utf8("CRL rotation test"));
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      const remedy = "restore its key, or remove its crl-signing usage";
      throw new VaultError(
        error.code,
        `issuer ${issuer.name || issuer.id} cannot sign (${error.message}): ${remedy}`,
      );
    }
  }
}

export const listPaths = [...rotatePaths, ...readPaths];

interface Wanted {
  readonly kind: ListKind;
  readonly form: Form;
}

async function showList(
  mount: PkiMount,
  call: ReadCall<typeof issuerField>,
  { kind, form }: Wanted,
): Promise<Response | undefined> {
  const { cachedStorage, storage, nowMs, fields, request: asked } = call;
  const reference = fields.issuer_ref ?? "default";
  // No content without an issuer, or if delta CRLs are disabled.
  if (reference === "default" && !findIssuer(cachedStorage, reference)) return { status: 204 };
  const issuer = issuerOfLists(cachedStorage, reference);
  const request = { cachedStorage, storage, nowMs, issuer, kind };
  const contents = await currentContents(request);
  const { completeMs, deltaMs = completeMs } = contents;
  const { changedMs } = catalogueOf(cachedStorage);
  const leadMs = clockSkewMs(mount.wallMs(), nowMs);
  const modifiedMs = changedMs && leadMs + (kind === "delta" ? deltaMs : completeMs);
  const now = { request: asked, nowMs: nowMs + leadMs };
  // Per-issuer CRLs have a trailing newline, like certificates, so they can be concatenated.
  const end = fields.issuer_ref === undefined ? "" : "\n";
  try {
    return await unlessNotModified(now, { modifiedMs, lateMs: LATE_MS }, async () =>
      shown(await currentList(mount, request, contents), form, end),
    );
  } catch (error) {
    const stored =
      error instanceof VaultError && error.code === "upstream_failed" && storedCrl(request, contents);
    if (!stored) throw error;
    return shown(stored, form, end);
  }
}

/** `vault pki health-check` skips issuers without CRLs by this message's prefix. */
function issuerOfLists(cachedStorage: ReadStorageView, reference: string): Issuer {
  try {
    return requireIssuer(cachedStorage, reference, "crl-signing");
  } catch (error) {
    if (!(error instanceof VaultError)) throw error;
    return throwInvalid(`unable to find a CRL: ${error.message}`);
  }
}

/** A CRL of 20,000 entries takes 20 ms to encode, so its PEM is kept for as long as its DER is cached. */
const pems = new WeakMap<Uint8Array, Uint8Array>();

function pemWithNewline(der: Uint8Array): Uint8Array {
  const pem = pems.get(der) ?? utf8(`${pemOf("X509 CRL", der)}\n`);
  pems.set(der, pem);
  return pem;
}

function shown(der: Uint8Array | undefined, form: Form, end: string): Response {
  if (!der) return { status: 204 };
  if (form === "der") return rawResponse(LIST_TYPE, der);
  const bytes = pemWithNewline(der).subarray(0, end === "" ? -1 : undefined);
  if (form === "pem") return rawResponse(PEM_TYPE, bytes);
  const pem = utf8Text(bytes);
  return {
    data:
      form === "crl" ? { crl: pem } : { certificate: pem, revocation_time: 0, revocation_time_rfc3339: "" },
  };
}
