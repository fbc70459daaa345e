// Issues a leaf certificate within the limits of a role.
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import type { KeyUsage } from "#lib/crypto/x509/extensions.ts";
import { addressBytes } from "#lib/crypto/x509/ip-address.ts";
import type { CertificateRequest } from "#lib/crypto/x509/request.ts";
import { type KeyShape, type PublicKeyType, shapeOf } from "#lib/crypto/x509/signer.ts";
import type { FieldValues } from "#sdk/logical/fields/field.ts";
import type { Caller, Request } from "#sdk/logical/request.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { urlsFor } from "../issuers/authority-urls.ts";
import { authorityOf } from "../issuers/issuer-signer.ts";
import { certificateOf, type Issuer, type LeafNotAfterBehavior } from "../issuers/stored-issuers.ts";
import { signatureChoice } from "../keys/key-shape.ts";
import { type NameValues, type RequestedNames, requestedNames } from "../names/requested-names.ts";
import type { PkiMount } from "../pki-mount.ts";
import { usagesOfRole } from "../roles/key-usages.ts";
import { policiesOf, type Role } from "../roles/role.ts";
import { newCertificate } from "./build-certificate.ts";
import { verbatimExtensions } from "./csr.ts";
import { requireNamesOfIssuer } from "./issuer-limits.ts";
import { storeCertificate } from "./stored-certificates.ts";
import { subjectOf } from "./subject.ts";
import { hasLatestEnd, type Validity, type validityFields, validityFor } from "./validity.ts";

/** The parts of a request that issuing needs. Requests of the API and of ACME both have them. */
export interface IssueCall {
  readonly cachedStorage: ReadStorageView;
  readonly storage: StorageView;
  readonly caller: Caller | undefined;
  readonly fields: NameValues & FieldValues<typeof validityFields>;
  readonly request?: Request;
  warn(warning: string): void;
}

export interface LeafRequest {
  readonly role: Role;
  /** "": none. */
  readonly roleName: string;
  readonly issuer: Issuer;
  /** The client's public key, or the type of key to generate. */
  readonly key: AsymmetricKey | KeyShape;
  readonly csr?: CertificateRequest | undefined;
  /** Copy the subject and extensions from the CSR. */
  readonly isVerbatim?: boolean;
  /** The recorded requester; default: the caller. */
  readonly requestedBy?: string;
  /** Truncate to the issuer's expiration instead of rejecting, for clients that cannot set a TTL. */
  readonly endsWithIssuer?: boolean;
}

export interface Leaf extends Validity {
  readonly der: Uint8Array;
  readonly key: AsymmetricKey;
  /** Hexadecimal. */
  readonly serial: string;
}

/** Signing takes under a millisecond, but reads of the same event loop turn respond first. */
const othersResponded = () => new Promise<void>((resolve) => process.nextTick(resolve));

/** It is stored unless the role says otherwise. @throws VaultError invalid_request, naming the rule */
export async function issueLeaf(mount: PkiMount, call: IssueCall, request: LeafRequest): Promise<Leaf> {
  const { cachedStorage, fields, caller } = call;
  const { role, roleName, issuer, csr } = request;
  const isVerbatim = csr !== undefined && request.isVerbatim === true;
  await othersResponded();
  const names = isVerbatim ? { ...fields, exclude_cn_from_sans: true } : fields;
  const requested = requestedNames({ role, roleName, caller, fields: names, csr });
  if (role.server_flag && requested.names.addresses.length === 0 && addressBytes(requested.commonName))
    call.warn("common_name is an IP address, but clients check ip_sans for addresses: add it there too");
  const validity = validityFor({
    fields,
    role,
    limits: mount.limits,
    issuer: { notAfterMs: certificateOf(issuer).notAfterMs, behavior: behaviorFor(request) },
    isUncapped: !isVerbatim && hasLatestEnd(role),
    nowMs: mount.wallMs(),
    warn: call.warn,
  });
  const { keyUsages, extendedUsages } = usagesOfRole(role);
  const urls = urlsFor(cachedStorage, issuer);
  // Last, since new keys may take long.
  const key =
    request.key instanceof AsymmetricKey ? request.key : await mount.makeKey(request.key, call.request);
  const { der, serial } = await newCertificate(
    mount,
    {
      ...validity,
      subject: isVerbatim ? csr.subject : subjectOf(role, requested),
      names: requested.names,
      publicKey: key.publicDer(),
      keyUsages: usagesForKey(keyUsages, shapeOf(key)?.type),
      extendedUsages,
      policies: policiesOf(role.policy_identifiers),
      urls,
      deniesCa: role.basic_constraints_valid_for_non_ca,
      ...(isVerbatim && { further: verbatimExtensions(csr) }),
    },
    authorityOf(mount, cachedStorage, issuer, signatureChoice(role)),
  );
  requireNamesOfIssuer(issuer, der);
  const leaf = { ...validity, der, serial, key };
  if (!role.no_store) storeLeaf(call, request, requested, leaf);
  return leaf;
}

function storeLeaf(
  { storage, caller }: IssueCall,
  { roleName, issuer, requestedBy }: LeafRequest,
  { commonName, names }: RequestedNames,
  { serial, notAfterMs, der }: Leaf,
): void {
  const holder = {
    common_name: commonName || (names.dns[0] ?? ""),
    role: roleName,
    // Only a node that requests its listener certificate has no token.
    requested_by: requestedBy ?? caller?.displayName ?? "tls_issuer",
    entity_id: caller?.entityId ?? "",
  };
  storeCertificate(storage, { serial, notAfterMs, holder, issuerId: issuer.id, der });
}

function behaviorFor({ issuer, endsWithIssuer = false }: LeafRequest): LeafNotAfterBehavior {
  return endsWithIssuer && issuer.leafNotAfterBehavior === "err" ? "truncate" : issuer.leafNotAfterBehavior;
}

const IMPOSSIBLE: Readonly<Record<PublicKeyType, readonly KeyUsage[]>> = {
  rsa: ["keyagreement", "encipheronly", "decipheronly"],
  ec: ["keyencipherment", "dataencipherment"],
  ed25519: ["keyencipherment", "dataencipherment", "keyagreement", "encipheronly", "decipheronly"],
  mldsa: ["keyencipherment", "dataencipherment", "keyagreement", "encipheronly", "decipheronly"],
};

/** Keeps the usages that the key type supports (RFC 3279 §2.3.1, RFC 5480 §3, RFC 8410 §5, RFC 9881 §5). */
function usagesForKey(usages: readonly KeyUsage[], type: PublicKeyType | undefined): KeyUsage[] {
  const impossible = type ? IMPOSSIBLE[type] : [];
  const supported = usages.filter((usage) => !impossible.includes(usage));
  // A certificate without the extension would allow every usage.
  return supported.length > 0 ? supported : [...usages];
}
