// The messages in which CEL programs describe a certificate (with OpenBao's names), and their conversion.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { EXTENSIONS } from "#lib/crypto/x509/certificate.ts";
import { extension, KEY_USAGES, type KeyUsage, type Policy } from "#lib/crypto/x509/extensions.ts";
import { NO_NAMES, type SubjectNames } from "#lib/crypto/x509/general-names.ts";
import { ATTRIBUTES, writeName } from "#lib/crypto/x509/name.ts";
import type { MessageTypes } from "#sdk/framework/cel/message-types.ts";
import type { CaConstraints } from "../certificates/build-certificate.ts";
import { requireFewNames } from "../names/requested-names.ts";
import { extendedUsagesOf, purposeNamed } from "../roles/key-usages.ts";

const USAGES = [
  "DigitalSignature",
  "ContentCommitment",
  "KeyEncipherment",
  "DataEncipherment",
  "KeyAgreement",
  "CertSign",
  "CRLSign",
  "EncipherOnly",
  "DecipherOnly",
] as const;
const EXTENDED_USAGES = [
  "Any",
  "ServerAuth",
  "ClientAuth",
  "CodeSigning",
  "EmailProtection",
  "IPSECEndSystem",
  "IPSECTunnel",
  "IPSECUser",
  "TimeStamping",
  "OCSPSigning",
  "MicrosoftServerGatedCrypto",
  "NetscapeServerGatedCrypto",
  "MicrosoftCommercialCodeSigning",
  "MicrosoftKernelCodeSigning",
] as const;

export const CERTIFICATE_TYPES: MessageTypes = {
  package: "openbao.pki",
  result: "ValidationOutput",
  messages: {
    ValidationOutput: {
      template: "CertTemplate",
      issuer_ref: "string",
      use_pss: "bool",
      signature_bits: "uint",
      generate_lease: "bool",
      no_store: "bool",
      warnings: "string[]",
      subject_key_id: "bytes",
      key_type: "string",
      key_bits: "uint",
    },
    CertTemplate: {
      Subject: "PKIX.Name",
      NotBefore: "timestamp",
      NotAfter: "timestamp",
      KeyUsage: "KeyUsage",
      ExtKeyUsage: "ExtKeyUsage[]",
      UnknownExtKeyUsage: "ObjectIdentifier[]",
      ExtraExtensions: "PKIX.Extension[]",
      BasicConstraintsValid: "bool",
      IsCA: "bool",
      MaxPathLen: "int",
      MaxPathLenZero: "bool",
      DNSNames: "string[]",
      EmailAddresses: "string[]",
      IPAddresses: "net.IP[]",
      URIs: "url.URL[]",
      PermittedDNSDomains: "string[]",
      PolicyIdentifiers: "ObjectIdentifier[]",
      Policies: "OID[]",
    },
    "PKIX.Name": {
      Country: "string[]",
      Organization: "string[]",
      OrganizationUnit: "string[]",
      Locality: "string[]",
      Province: "string[]",
      StreetAddress: "string[]",
      PostalCode: "string[]",
      SerialNumber: "string",
      CommonName: "string",
    },
    "PKIX.Extension": { Id: "int[]", Critical: "bool", Value: "bytes" },
    ObjectIdentifier: { arc: "uint[]" },
    OID: { arc: "uint[]" },
    "net.IP": { IP: "bytes" },
    "url.URL": { Scheme: "string", Opaque: "string", Host: "string", Path: "string", RawQuery: "string" },
  },
  enums: {
    // Bit flags, as in Go.
    KeyUsage: {
      KeyUsageUnspecified: 0,
      ...Object.fromEntries(USAGES.map((name, bit) => [`KeyUsage${name}`, 1 << bit])),
    },
    ExtKeyUsage: Object.fromEntries(EXTENDED_USAGES.map((name, at) => [`ExtKeyUsage${name}`, at])),
  },
};

interface ObjectIdentifier {
  readonly arc?: readonly number[];
}

/** The fields of a `ValidationOutput` that the program has set. */
export interface OutputMessage {
  readonly template?: TemplateMessage;
  readonly issuer_ref?: string;
  readonly use_pss?: boolean;
  readonly signature_bits?: number;
  readonly generate_lease?: boolean;
  readonly no_store?: boolean;
  readonly warnings?: readonly string[];
  readonly subject_key_id?: Uint8Array;
  readonly key_type?: string;
  readonly key_bits?: number;
}

export interface TemplateMessage {
  readonly Subject?: NameMessage;
  readonly NotBefore?: Date;
  readonly NotAfter?: Date;
  readonly KeyUsage?: number;
  readonly ExtKeyUsage?: readonly number[];
  readonly UnknownExtKeyUsage?: readonly ObjectIdentifier[];
  readonly ExtraExtensions?: readonly {
    readonly Id?: readonly number[];
    readonly Critical?: boolean;
    readonly Value?: Uint8Array;
  }[];
  readonly BasicConstraintsValid?: boolean;
  readonly IsCA?: boolean;
  readonly MaxPathLen?: number;
  readonly MaxPathLenZero?: boolean;
  readonly DNSNames?: readonly string[];
  readonly EmailAddresses?: readonly string[];
  readonly IPAddresses?: readonly { readonly IP?: Uint8Array }[];
  readonly URIs?: readonly UrlMessage[];
  readonly PermittedDNSDomains?: readonly string[];
  readonly PolicyIdentifiers?: readonly ObjectIdentifier[];
  readonly Policies?: readonly ObjectIdentifier[];
}
interface NameMessage {
  readonly Country?: readonly string[];
  readonly Organization?: readonly string[];
  readonly OrganizationUnit?: readonly string[];
  readonly Locality?: readonly string[];
  readonly Province?: readonly string[];
  readonly StreetAddress?: readonly string[];
  readonly PostalCode?: readonly string[];
  readonly SerialNumber?: string;
  readonly CommonName?: string;
}
interface UrlMessage {
  readonly Scheme?: string;
  readonly Opaque?: string;
  readonly Host?: string;
  readonly Path?: string;
  readonly RawQuery?: string;
}

const ATTRIBUTE_OF: Readonly<Record<keyof NameMessage, keyof typeof ATTRIBUTES>> = {
  Country: "country",
  Organization: "organization",
  OrganizationUnit: "ou",
  Locality: "locality",
  Province: "province",
  StreetAddress: "street_address",
  PostalCode: "postal_code",
  CommonName: "common_name",
  SerialNumber: "serial_number",
};

/** DER of the name. */
export function subjectOfMessage(name: NameMessage = {}): Uint8Array {
  const fields = Object.entries(ATTRIBUTE_OF) as [keyof NameMessage, keyof typeof ATTRIBUTES][];
  return writeName(
    fields.flatMap(([field, attribute]) =>
      [name[field] ?? []].flat().map((value) => ({ type: ATTRIBUTES[attribute], value })),
    ),
  );
}

export function namesOfMessage(template: TemplateMessage): SubjectNames {
  const { DNSNames = [], EmailAddresses = [], IPAddresses = [], URIs = [] } = template;
  requireFewNames([DNSNames, EmailAddresses, IPAddresses, URIs]);
  const uris = URIs.map(urlText);
  if (![...DNSNames, ...EmailAddresses, ...uris].every((name) => /^\p{ASCII}*$/u.test(name)))
    throwInvalid("the role's program returned an alternative name that is not ASCII");
  const addresses = IPAddresses.flatMap(({ IP }) => IP ?? []);
  if (addresses.some(({ length }) => length !== 4 && length !== 16))
    throwInvalid("the role's program returned an IP address that is not 4 or 16 bytes long");
  return { ...NO_NAMES, dns: DNSNames, emails: EmailAddresses, addresses, uris };
}

/** As in Go, a value from the request cannot end its part of the URL and start another. */
function urlText({ Scheme = "", Opaque = "", Host = "", Path = "", RawQuery = "" }: UrlMessage): string {
  const host = Host.replaceAll(/[/?#@%\\]/g, encodeURIComponent);
  const path = encodeURI(Path.toWellFormed()).replaceAll(/[?#]/g, encodeURIComponent);
  const place = Opaque === "" ? `//${host}${path === "" || path.startsWith("/") ? "" : "/"}${path}` : Opaque;
  return `${Scheme}:${place}${RawQuery === "" ? "" : `?${RawQuery}`}`;
}

export function usagesOfMessage({
  KeyUsage = 0,
  ExtKeyUsage = [],
  UnknownExtKeyUsage = [],
}: TemplateMessage): {
  readonly keyUsages: readonly KeyUsage[];
  readonly extendedUsages: readonly string[];
} {
  const bits = Object.entries(KEY_USAGES) as [KeyUsage, number][];
  return {
    keyUsages: bits.filter(([, bit]) => (KeyUsage & (1 << bit)) !== 0).map(([usage]) => usage),
    extendedUsages: extendedUsagesOf(
      [],
      [
        ...ExtKeyUsage.map((number) => purposeNamed(EXTENDED_USAGES[number] ?? "") ?? ""),
        ...UnknownExtKeyUsage.map(oidOf),
      ],
    ),
  };
}

/** `undefined`: not a CA certificate. As in Go, a CA also requires `BasicConstraintsValid`. */
export function constraintsOfMessage(
  template: TemplateMessage,
  isSigning: boolean,
): CaConstraints | undefined {
  const { BasicConstraintsValid, IsCA, MaxPathLen = 0, MaxPathLenZero, PermittedDNSDomains = [] } = template;
  if (!BasicConstraintsValid || !IsCA) return undefined;
  // As in OpenBao, a CA that is signed from a CSR has a path length of 0 by default.
  const isLimited = MaxPathLen > 0 || (MaxPathLen === 0 && (isSigning || MaxPathLenZero === true));
  return {
    permitted: { domains: PermittedDNSDomains },
    excluded: {},
    ...(isLimited && { maxPathLength: MaxPathLen }),
  };
}

export function policiesOfMessage({ PolicyIdentifiers = [], Policies = [] }: TemplateMessage): Policy[] {
  const oids = new Set([...PolicyIdentifiers, ...Policies].map(oidOf));
  return [...oids].map((oid) => ({ oid }));
}

/** By object identifier. The issuer's own name and key cannot be replaced. */
export function extensionsOfMessage({
  ExtraExtensions = [],
}: TemplateMessage): ReadonlyMap<string, Uint8Array> {
  const extensions = ExtraExtensions.map(({ Id, Critical, Value }) => {
    const oid = oidOf({ arc: Id ?? [] });
    return [oid, extension(oid, Value ?? new Uint8Array(), Critical)] as const;
  });
  return new Map(extensions.filter(([oid]) => oid !== EXTENSIONS.authorityKeyId));
}

function oidOf({ arc = [] }: ObjectIdentifier): string {
  return arc.join(".");
}
