// Signs certificates with an issuer of the mount, or with their own key.
import { encodeHex } from "#lib/base/bytes.ts";
import { EXTENSIONS } from "#lib/crypto/x509/certificate.ts";
import {
  authorityInfoExtension,
  authorityKeyIdExtension,
  basicConstraintsExtension,
  crlPointsExtension,
  extendedKeyUsageExtension,
  type KeyUsage,
  keyUsageExtension,
  type NameLimits,
  nameConstraintsExtension,
  type Policy,
  policiesExtension,
  subjectKeyIdExtension,
  subjectNamesExtension,
} from "#lib/crypto/x509/extensions.ts";
import type { SubjectNames } from "#lib/crypto/x509/general-names.ts";
import { signCertificate } from "#lib/crypto/x509/sign-certificate.ts";
import { keyIdOf, type Signer } from "#lib/crypto/x509/signer.ts";
import type { UrlSettings } from "../issuers/authority-urls.ts";
import type { PkiMount } from "../pki-mount.ts";
import type { Validity } from "./validity.ts";

export interface CaConstraints {
  /** Absent: any number of CAs may follow. */
  readonly maxPathLength?: number | undefined;
  readonly permitted: NameLimits;
  readonly excluded: NameLimits;
}

export interface CertificatePlan extends Validity {
  readonly serialNumber: Uint8Array;
  /** DER of the name. */
  readonly subject: Uint8Array;
  readonly names: SubjectNames;
  /** DER. */
  readonly publicKey: Uint8Array;
  readonly keyUsages: readonly KeyUsage[];
  readonly extendedUsages: readonly string[];
  readonly policies: readonly Policy[];
  readonly urls: UrlSettings;
  /** Absent: not a CA certificate. */
  readonly ca?: CaConstraints | undefined;
  /** Add basic constraints with CA:FALSE. */
  readonly deniesCa?: boolean;
  /** Default: the SHA-1 of the key. */
  readonly subjectKeyId?: Uint8Array | undefined;
  /** DER extensions from a CSR; they replace those of the same type. */
  readonly further?: ReadonlyMap<string, Uint8Array>;
}

export interface Authority {
  /** DER of the name. */
  readonly name: Uint8Array;
  readonly keyId: Uint8Array;
  readonly signer: Signer;
}

const EMPTY_NAME_BYTES = 2;
const SUBJECT_INFO = "1.3.6.1.5.5.7.1.1";
const CRL_POINTS = "2.5.29.31";
const FRESHEST_CRL = "2.5.29.46";

/** @returns DER */
export function buildCertificate(plan: CertificatePlan, authority: Authority): Promise<Uint8Array> {
  const { serialNumber, subject, notBeforeMs, notAfterMs, publicKey } = plan;
  const own = new Map(ownExtensions(plan, authority).flatMap(([oid, der]) => (der ? [[oid, der]] : [])));
  return signCertificate(
    {
      serialNumber,
      issuer: authority.name,
      subject,
      notBeforeMs,
      notAfterMs,
      publicKey,
      extensions: [...new Map([...own, ...(plan.further ?? [])]).values()],
    },
    authority.signer,
  );
}

/** Like `buildCertificate`, with a new serial number, which is returned in hexadecimal. */
export async function newCertificate(
  mount: PkiMount,
  plan: Omit<CertificatePlan, "serialNumber">,
  authority: Authority,
): Promise<{ readonly der: Uint8Array; readonly serial: string }> {
  const serialNumber = mount.newSerialNumber();
  const der = await buildCertificate({ ...plan, serialNumber }, authority);
  return { der, serial: encodeHex(serialNumber) };
}

type NamedExtension = readonly [oid: string, der: Uint8Array | undefined];

function ownExtensions(plan: CertificatePlan, authority: Authority): NamedExtension[] {
  const { keyUsages, extendedUsages, policies, urls, ca, names, publicKey } = plan;
  const saysCa = ca !== undefined || plan.deniesCa === true;
  const hasEmptySubject = plan.subject.length <= EMPTY_NAME_BYTES;
  return [
    [EXTENSIONS.keyUsage, keyUsages.length > 0 ? keyUsageExtension(keyUsages) : undefined],
    [
      EXTENSIONS.extendedKeyUsage,
      extendedUsages.length > 0 ? extendedKeyUsageExtension(extendedUsages) : undefined,
    ],
    [
      EXTENSIONS.basicConstraints,
      saysCa ? basicConstraintsExtension(ca !== undefined, ca?.maxPathLength) : undefined,
    ],
    [EXTENSIONS.subjectKeyId, subjectKeyIdExtension(plan.subjectKeyId ?? keyIdOf(publicKey))],
    [EXTENSIONS.authorityKeyId, authorityKeyIdExtension(authority.keyId)],
    [
      SUBJECT_INFO,
      authorityInfoExtension({
        ocspServers: urls.ocsp_servers,
        issuingCertificates: urls.issuing_certificates,
      }),
    ],
    [EXTENSIONS.subjectAltName, subjectNamesExtension(names, hasEmptySubject)],
    [CRL_POINTS, crlPointsExtension(urls.crl_distribution_points)],
    [FRESHEST_CRL, crlPointsExtension(urls.delta_crl_distribution_points, "delta")],
    [EXTENSIONS.certificatePolicies, policies.length > 0 ? policiesExtension(policies) : undefined],
    [EXTENSIONS.nameConstraints, ca && nameConstraintsExtension(ca.permitted, ca.excluded)],
  ];
}
