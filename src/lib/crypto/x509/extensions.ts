// Writes the extensions of certificates (RFC 5280 §4.2).
import { EXTENSIONS } from "./certificate.ts";
import { type SubjectNames, writeSubjectNames, writeUri } from "./general-names.ts";
import {
  explicit,
  ia5String,
  implicit,
  integer,
  namedBits,
  objectId,
  octetString,
  sequence,
  TRUE,
  utf8String,
  writeDer,
} from "./write-der.ts";

const AUTHORITY_INFO = "1.3.6.1.5.5.7.1.1";
const OCSP = "1.3.6.1.5.5.7.48.1";
const CA_ISSUERS = "1.3.6.1.5.5.7.48.2";
const CRL_POINTS = "2.5.29.31";
const FRESHEST_CRL = "2.5.29.46";
const CPS = "1.3.6.1.5.5.7.2.1";
const USER_NOTICE = "1.3.6.1.5.5.7.2.2";

/** Bits of the key usage extension. */
export const KEY_USAGES = {
  digitalsignature: 0,
  contentcommitment: 1,
  keyencipherment: 2,
  dataencipherment: 3,
  keyagreement: 4,
  certsign: 5,
  crlsign: 6,
  encipheronly: 7,
  decipheronly: 8,
} as const;
export type KeyUsage = keyof typeof KEY_USAGES;

export function extension(oid: string, value: Uint8Array, isCritical = false): Uint8Array {
  return isCritical
    ? sequence(objectId(oid), TRUE, octetString(value))
    : sequence(objectId(oid), octetString(value));
}

export function keyUsageExtension(usages: readonly KeyUsage[]): Uint8Array {
  return extension(EXTENSIONS.keyUsage, namedBits(usages.map((usage) => KEY_USAGES[usage])), true);
}

export function extendedKeyUsageExtension(oids: readonly string[]): Uint8Array {
  return extension(EXTENSIONS.extendedKeyUsage, sequence(...oids.map(objectId)));
}

/** @param maxPathLength how many further CAs may follow; absent: any number */
export function basicConstraintsExtension(isCa: boolean, maxPathLength?: number): Uint8Array {
  const length = isCa && maxPathLength !== undefined ? [integer(maxPathLength)] : [];
  return extension(EXTENSIONS.basicConstraints, isCa ? sequence(TRUE, ...length) : sequence(), true);
}

export function subjectKeyIdExtension(keyId: Uint8Array): Uint8Array {
  return extension(EXTENSIONS.subjectKeyId, octetString(keyId));
}

export function authorityKeyIdExtension(keyId: Uint8Array): Uint8Array {
  return extension(EXTENSIONS.authorityKeyId, sequence(implicit(0, keyId)));
}

/** Critical where the subject's name is empty (§4.2.1.6). `undefined`: there are no names. */
export function subjectNamesExtension(names: SubjectNames, hasEmptySubject: boolean): Uint8Array | undefined {
  const value = writeSubjectNames(names);
  return value && extension(EXTENSIONS.subjectAltName, value, hasEmptySubject);
}

export interface AuthorityAddresses {
  readonly issuingCertificates: readonly string[];
  readonly ocspServers: readonly string[];
}

/** `undefined`: there are no addresses. */
export function authorityInfoExtension(addresses: AuthorityAddresses): Uint8Array | undefined {
  const places = [
    ...addresses.ocspServers.map((uri) => sequence(objectId(OCSP), writeUri(uri))),
    ...addresses.issuingCertificates.map((uri) => sequence(objectId(CA_ISSUERS), writeUri(uri))),
  ];
  return places.length === 0 ? undefined : extension(AUTHORITY_INFO, sequence(...places));
}

/** CRL distribution points; `undefined` if there are none. */
export function crlPointsExtension(
  uris: readonly string[],
  kind: "complete" | "delta" = "complete",
): Uint8Array | undefined {
  if (uris.length === 0) return undefined;
  // Each URI is a separate distribution point for the same CRL.
  const points = uris.map((uri) => sequence(explicit(0, explicit(0, writeUri(uri)))));
  return extension(kind === "complete" ? CRL_POINTS : FRESHEST_CRL, sequence(...points));
}

export interface Policy {
  readonly oid: string;
  readonly notice?: string | undefined;
  readonly cps?: string | undefined;
}

export function policiesExtension(policies: readonly Policy[]): Uint8Array {
  const written = policies.map(({ oid, notice, cps }) => {
    const qualifiers = [
      ...(cps ? [sequence(objectId(CPS), ia5String(cps))] : []),
      ...(notice ? [sequence(objectId(USER_NOTICE), sequence(utf8String(notice)))] : []),
    ];
    return qualifiers.length === 0
      ? sequence(objectId(oid))
      : sequence(objectId(oid), sequence(...qualifiers));
  });
  return extension(EXTENSIONS.certificatePolicies, sequence(...written));
}

/** Permitted or excluded names (§4.2.1.10). Names of an absent type are unrestricted. */
export interface NameLimits {
  readonly domains?: readonly string[];
  /** Mailboxes, hosts, or domains after a dot. */
  readonly emails?: readonly string[];
  /** Hosts, or domains after a dot. */
  readonly uriDomains?: readonly string[];
  /** An address and its mask, one after the other. */
  readonly networks?: readonly Uint8Array[];
}

/** `undefined`: there are no limits. */
export function nameConstraintsExtension(
  permitted: NameLimits,
  excluded: NameLimits,
): Uint8Array | undefined {
  const parts = [permitted, excluded].flatMap((limits, tag) => {
    const subtrees = subtreesOf(limits);
    return subtrees.length === 0 ? [] : [writeDer(0xa0 | tag, ...subtrees)];
  });
  return parts.length === 0 ? undefined : extension(EXTENSIONS.nameConstraints, sequence(...parts), true);
}

function subtreesOf({ domains = [], emails = [], uriDomains = [], networks = [] }: NameLimits): Uint8Array[] {
  const texts = (tag: number, names: readonly string[]) =>
    names.map((name) => implicit(tag, new TextEncoder().encode(name)));
  const bases = [...texts(2, domains), ...texts(1, emails), ...texts(6, uriDomains)];
  return [...bases, ...networks.map((network) => implicit(7, network))].map((base) => sequence(base));
}
