// <mount>/issuers, issuer/:issuer_ref, and DELETE root, which deletes all issuers.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { listFields } from "#sdk/framework/list-names.ts";
import { filterInSlices, mapInSlices } from "#sdk/framework/time-slices.ts";
import { textList } from "#sdk/logical/fields/collections.ts";
import { choice, withChoices } from "#sdk/logical/fields/form.ts";
import { boolean, ignored, text } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { ReadStorageView } from "#sdk/logical/storage-view.ts";
import { serialWithColons } from "../certificates/stored-certificates.ts";
import { deleteKey } from "../keys/stored-keys.ts";
import type { PkiMount } from "../pki-mount.ts";
import { rotateAfterChange } from "../revocation/crl-config.ts";
import { storedRoles } from "../roles/role.ts";
import { changedUrls, hasUrls, NO_URLS, urlFields } from "./authority-urls.ts";
import { catalogueOf, pageOfEntries, writeCatalogue } from "./catalog.ts";
import { requireManagedPadding, revocationAlgorithms } from "./issuer-signer.ts";
import {
  certificateOf,
  chainOf,
  deleteIssuer,
  findIssuer,
  type Issuer,
  issuerById,
  NOT_AFTER_BEHAVIORS,
  renameIssuer,
  renewChains,
  requireIssuer,
  USAGES,
  type Usage,
  unknownIssuer,
  usagesOfCertificate,
  writeIssuer,
} from "./stored-issuers.ts";

const LICENSED = "Vault Enterprise only";

const issuerFields = {
  issuer_ref: text('Issuer ID, issuer name or "default".'),
  issuer_name: text("New name of the issuer."),
  leaf_not_after_behavior: choice(
    ["err", "truncate", "permit", "always_enforce_err"],
    "Handling of certificates that would expire after the issuer: err (default), truncate, permit, or always_enforce_err, which also rejects CA and ACME certificates.",
  ),
  manual_chain: withChoices(
    ["self"],
    textList(
      'IDs or names of the certificates in ca_chain, overriding the computed chain. The first is the issuer itself, or "self".',
    ),
  ),
  usage: textList("Allowed usages: read-only, issuing-certificates, crl-signing, ocsp-signing."),
  revocation_signature_algorithm: text(
    "Signature algorithm of CRLs, like SHA256WithRSA; default: depends on the key.",
  ),
  enable_aia_url_templating: boolean(
    "The URLs contain templates, such as {{cluster_path}} and {{issuer_id}}.",
  ),
  ...urlFields,
  // The Terraform provider sends these, and Vault Community ignores them.
  disable_critical_extension_checks: ignored(LICENSED),
  disable_path_length_checks: ignored(LICENSED),
  disable_name_checks: ignored(LICENSED),
  disable_name_constraint_checks: ignored(LICENSED),
};
type IssuerWrite = WriteCall<typeof issuerFields>;

const issuersPath = definePath<PkiMount>()(listFields, {
  pattern: "issuers",
  access: "none",
  summary: "All issuers.",
  operations: { list: reads(listIssuers, { summary: "List IDs, names and serial numbers of all issuers." }) },
});

const issuerPath = definePath<PkiMount>()(issuerFields, {
  pattern: "issuer/:issuer_ref",
  takesBounds: true,
  summary: "An issuer.",
  operations: {
    read: reads((_mount, { cachedStorage, fields }) => {
      const issuer = findIssuer(cachedStorage, fields.issuer_ref ?? "") ?? unknownIssuer();
      return { data: describeIssuer(cachedStorage, issuer) };
    }),
    update: writes((mount, call) => changeIssuer(mount, call, false), {
      summary: "Set the issuer's name and settings.",
    }),
    patch: writes((mount, call) => changeIssuer(mount, call, true), {
      summary: "Change some settings.",
    }),
    delete: writes(removeIssuer, { summary: "Delete the issuer, but not its key." }),
  },
});

const rootPath = definePath<PkiMount>()({
  pattern: "root",
  access: "sudo",
  summary: "All issuers and keys.",
  operations: { delete: writes(deleteAll, { summary: "Delete all issuers and all keys." }) },
});

export const issuerPaths = [issuersPath, issuerPath, rootPath];

async function listIssuers(
  _mount: PkiMount,
  { cachedStorage, fields }: ReadCall<typeof listFields>,
): Promise<Response> {
  const { issuers, defaultIssuer } = catalogueOf(cachedStorage);
  const page = pageOfEntries(issuers, fields).map(({ id }) => id);
  const infos = await mapInSlices(page, (id) => {
    const issuer = issuerById(cachedStorage, id);
    if (!issuer) return [];
    const certificate = certificateOf(issuer);
    const info = {
      issuer_name: issuer.name,
      is_default: id === defaultIssuer,
      serial_number: serialWithColons(certificate.serialNumber),
      key_id: issuer.keyId,
      not_after: formatRfc3339(certificate.notAfterMs),
      revoked: issuer.revokedAtMs > 0,
    };
    return [[id, info]];
  });
  return { data: { keys: page, key_info: Object.fromEntries(infos.flat()) } };
}

export function describeIssuer(cachedStorage: ReadStorageView, issuer: Issuer): JsonObject {
  const urls = issuer.urls ?? NO_URLS;
  const isRevoked = issuer.revokedAtMs > 0;
  return {
    issuer_id: issuer.id,
    issuer_name: issuer.name,
    key_id: issuer.keyId,
    certificate: `${issuer.certificate}\n`,
    ca_chain: chainOf(cachedStorage, issuer).map(({ certificate }) => `${certificate}\n`),
    manual_chain: issuer.manualChain,
    leaf_not_after_behavior: issuer.leafNotAfterBehavior,
    usage: issuer.usage.toSorted().join(),
    revocation_signature_algorithm: issuer.revocationAlgorithm,
    revoked: isRevoked,
    issuing_certificates: urls.issuing_certificates,
    crl_distribution_points: urls.crl_distribution_points,
    delta_crl_distribution_points: urls.delta_crl_distribution_points,
    ocsp_servers: urls.ocsp_servers,
    enable_aia_url_templating: urls.enable_templating,
    ...(isRevoked && {
      revocation_time: Math.floor(issuer.revokedAtMs / 1000),
      revocation_time_rfc3339: formatRfc3339(issuer.revokedAtMs),
    }),
  };
}

/** @param isPatch omitted fields are kept instead of reset */
async function changeIssuer(mount: PkiMount, call: IssuerWrite, isPatch: boolean): Promise<Response> {
  const { cachedStorage, storage, fields } = call;
  const before = findIssuer(cachedStorage, fields.issuer_ref ?? "");
  if (!before) throw new VaultError("not_found", "issuer_ref names no issuer of this mount");
  const name = fields.issuer_name ?? (isPatch ? before.name : "");
  const algorithm = fields.revocation_signature_algorithm ?? (isPatch ? before.revocationAlgorithm : "");
  const urls = changedUrls(isPatch ? before.urls : null, fields, fields.enable_aia_url_templating);
  const renamed = renameIssuer(cachedStorage, before, name);
  const isRenamed = before.name !== "" && name !== before.name;
  const warnings = isRenamed ? await stranded(call, [before.name]) : [];
  const issuer: Issuer = {
    ...renamed,
    leafNotAfterBehavior: behaviorOf(fields, isPatch ? before.leafNotAfterBehavior : "err"),
    manualChain: chainFrom(cachedStorage, before, fields.manual_chain ?? (isPatch ? before.manualChain : [])),
    usage: usageFor(before, fields.usage, isPatch),
    revocationAlgorithm: requireAlgorithm(before, algorithm),
    urls: hasUrls(urls) ? urls : null,
  };
  if (algorithm !== before.revocationAlgorithm) requireManagedPadding(mount, cachedStorage, issuer);
  writeIssuer(cachedStorage, issuer);
  rotateAfterChange(storage, before.urls, issuer.urls);
  // Updates the modification time for clients that cache the chain.
  writeCatalogue(cachedStorage, catalogueOf(cachedStorage));
  return { data: describeIssuer(cachedStorage, issuer), warnings };
}

function behaviorOf(
  { leaf_not_after_behavior: value }: IssuerWrite["fields"],
  otherwise: Issuer["leafNotAfterBehavior"],
): Issuer["leafNotAfterBehavior"] {
  if (value === undefined || value === "") return otherwise;
  return (
    NOT_AFTER_BEHAVIORS.find((one) => one === value) ??
    throwInvalid("leaf_not_after_behavior must be err, truncate, permit or always_enforce_err")
  );
}

/** @throws VaultError invalid_request unless the chain begins with the issuer itself */
function chainFrom(
  cachedStorage: ReadStorageView,
  { id }: Issuer,
  references: readonly string[],
): readonly string[] {
  const ids = references.map((reference, at) =>
    at === 0 && reference === "self" ? id : requireIssuer(cachedStorage, reference).id,
  );
  if (ids.length > 0 && ids[0] !== id) throwInvalid("manual_chain must begin with the issuer itself");
  return ids;
}

/** @throws VaultError invalid_request for a usage that the issuer cannot have */
function usageFor(issuer: Issuer, names: readonly string[] | undefined, isPatch: boolean): readonly Usage[] {
  const wanted = usageOf(names ?? (isPatch ? issuer.usage : USAGES));
  const possible = usagesOfCertificate(certificateOf(issuer));
  const isRevoked = issuer.revokedAtMs > 0;
  if (names && isRevoked && wanted.includes("issuing-certificates"))
    throwInvalid(
      "usage must not include issuing-certificates: the issuer is revoked. Generate a new issuer with " +
        "a new key",
    );
  const missing = names && wanted.find((usage) => !possible.includes(usage));
  if (missing)
    throwInvalid(`usage must not include ${missing}: the issuer's certificate does not have that key usage`);
  return wanted.filter(
    (usage) => possible.includes(usage) && !(isRevoked && usage === "issuing-certificates"),
  );
}

function usageOf(names: readonly string[]): readonly Usage[] {
  const known = names.map(
    (name) =>
      USAGES.find((usage) => usage === name) ??
      throwInvalid(`usage must include one or more of ${USAGES.join(", ")}`),
  );
  return USAGES.filter((usage) => usage === "read-only" || known.includes(usage));
}

/** @throws VaultError invalid_request if the issuer's key does not support the algorithm */
function requireAlgorithm(issuer: Issuer, value: string): string {
  const known = revocationAlgorithms(certificateOf(issuer));
  if (value === "" || known.includes(value)) return value;
  return throwInvalid(`revocation_signature_algorithm must be one of ${known.join(", ")}`);
}

async function removeIssuer(_mount: PkiMount, call: IssuerWrite): Promise<Response | undefined> {
  const { cachedStorage, fields } = call;
  const issuer = findIssuer(cachedStorage, fields.issuer_ref ?? "");
  if (!issuer) return undefined;
  const warnings = await stranded(call, [issuer.id, issuer.name]);
  const wasDefault = deleteIssuer(cachedStorage, issuer.id);
  await renewChains(cachedStorage);
  if (wasDefault) {
    warnings.push(
      "This was the default issuer: roles that use it cannot sign until config/issuers names another one",
    );
  }
  return warnings.length > 0 ? { warnings } : undefined;
}

const SHOWN_ROLES = 5;

/** A warning if there are roles whose issuer is not found any more. It names only readable ones. */
async function stranded(call: IssuerWrite, references: readonly string[]): Promise<string[]> {
  const { cachedStorage, request } = call;
  const names = await storedRoles.list(cachedStorage);
  const users = await filterInSlices(names, (name) =>
    references.includes(storedRoles.find(cachedStorage, name)?.issuer_ref || "default"),
  );
  if (users.length === 0) return [];
  const others = call.subRequests();
  const folder = `${others.mountOf(request.path)?.path}roles/`;
  const shown = users.slice(0, SHOWN_ROLES).filter((name) => others.may("read", folder + name));
  const warning = `${users.length} roles can no longer sign, because their issuer_ref names this issuer`;
  return [shown.length > 0 ? `${warning}: ${shown.join(", ")}` : warning];
}

async function deleteAll(_mount: PkiMount, { cachedStorage }: ReadCall & WriteCall): Promise<Response> {
  const { issuers, keys } = catalogueOf(cachedStorage);
  await mapInSlices(issuers, ({ id }) => deleteIssuer(cachedStorage, id));
  await mapInSlices(keys, ({ id }) => deleteKey(cachedStorage, id));
  return {
    warnings: ["All issuers and keys are deleted. To delete a single one, use issuer/<ref> or key/<ref>"],
  };
}
