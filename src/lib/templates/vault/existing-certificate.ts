// Finds an earlier `pkiCert` certificate in the rendered file, so that a restart does not issue another.
import { domainToASCII } from "node:url";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { type SubjectNames, subjectNamesOf } from "#lib/crypto/x509/general-names.ts";
import { addressBytes } from "#lib/crypto/x509/ip-address.ts";
import { valuesOf } from "#lib/crypto/x509/name.ts";
import { readCertificateRequest } from "#lib/crypto/x509/request.ts";
import { toBytes } from "../text/byte-text.ts";
import { anyDict, JsonNumber } from "../values/value.ts";
import type { VaultDependency, VaultResponse } from "./dependency.ts";

export interface ExistingCertificate {
  readonly response: VaultResponse & { readonly kind: "certificate" };
  /** Hexadecimal, with colons. */
  readonly serial: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

interface Found {
  readonly pem: string;
  readonly facts: Certificate;
}

/**
 * @returns undefined unless the file contains exactly one certificate for the requested names, and its key.
 * With a CSR no key is needed, and its public key is not compared: the CSR may be that of the next renewal.
 */
export function certificateIn(
  file: string,
  dependency: VaultDependency & { kind: "certificate" },
): ExistingCertificate | undefined {
  const blocks = pemBlocks(file);
  const certificates = blocks.flatMap(({ label, der }): Found[] => {
    const facts = label === "CERTIFICATE" ? readCertificate(der) : undefined;
    return facts === undefined ? [] : [{ pem: pemOf(label, der), facts }];
  });
  const keyLabel = dependency.data.private_key_format === "pkcs8" ? /^PRIVATE KEY$/ : /PRIVATE KEY$/;
  const keys = blocks.filter(({ label }) => keyLabel.test(label)).map(({ label, der }) => pemOf(label, der));
  const { csr } = dependency.data;
  const [own, ...others] = certificates.filter(
    ({ facts }) =>
      !facts.isCa && (csr ? isForRequest(facts, csr, dependency.data) : isFor(facts, dependency.data)),
  );
  // A certificate does not say which role issued it.
  if (own === undefined || others.some(({ pem }) => pem !== own.pem)) return undefined;
  const key = csr ? "" : keys.find((pem) => isPair(own.pem, pem));
  if (key === undefined) return undefined;
  const { notBeforeMs, notAfterMs, native } = own.facts;
  const response = responseOf(own, key, issuersOf(own, certificates));
  const serial = native.serialNumber.toLowerCase().replace(/..(?!$)/g, "$&:");
  return { response, serial, notBeforeMs, notAfterMs };
}

function isPair(certificate: string, key: string): boolean {
  const pair = { certificatePem: certificate, keyPem: key, passphrase: undefined };
  return typeof inspectCertificatePair(pair) !== "string";
}

/** If the template now requests other names, it needs a new certificate. */
function isFor(facts: Certificate, data: Readonly<Record<string, string>>): boolean {
  return facts.commonName === (data.common_name?.trim() ?? "") && hasSans(facts, requestedSans(data));
}

/** Whether it has exactly these SANs, apart from the common name, which the server may add. */
function hasSans({ commonName, extensions }: Certificate, wanted: readonly string[]): boolean {
  const own = encodedName(commonName);
  const names = new Set([own, ...sansOf(subjectNamesOf(extensions))]);
  return names.symmetricDifference(new Set([own, ...wanted])).size === 0;
}

function sansOf({ dns, emails, uris, addresses, others }: SubjectNames): string[] {
  const otherNames = others.map(({ oid, value }) => `${oid};${value}`);
  return [...dns, ...emails, ...uris, ...addresses.map((bytes) => `IP:${bytes.toHex()}`), ...otherNames];
}

/** In the form of `sansOf`. */
function requestedSans(data: Readonly<Record<string, string>>): string[] {
  return [
    ...namesIn(data.alt_names).map(encodedName),
    ...namesIn(data.uri_sans),
    ...namesIn(data.ip_sans).map((address) => `IP:${addressBytes(address)?.toHex()}`),
    ...namesIn(data.other_sans).map((name) => name.replace(/;utf-?8:/i, ";")),
  ];
}

/**
 * The role decides, separately for the common name and the SANs, whether the CSR or the parameters supply
 * them. Requiring both would reject every certificate that such a role issues.
 */
function isForRequest(facts: Certificate, csr: string, data: Readonly<Record<string, string>>): boolean {
  const request = readCertificateRequest(csr);
  if (!request) return false;
  const commonNames = [...valuesOf(request.subjectAttributes, "common_name"), data.common_name?.trim() ?? ""];
  const sources = [sansOf(request.names), requestedSans(data)];
  const given = sources.filter((sans) => sans.length > 0);
  return (
    (facts.commonName === "" || commonNames.includes(facts.commonName)) &&
    (given.length === 0 ? hasSans(facts, []) : given.some((sans) => hasSans(facts, sans))) &&
    !given.some((sans) => addsSans(facts, sans))
  );
}

/** Names that were added to only one of the two sources need a new certificate. */
function addsSans({ commonName, extensions }: Certificate, wanted: readonly string[]): boolean {
  const own = encodedName(commonName);
  const [names, all] = [new Set([own, ...sansOf(subjectNamesOf(extensions))]), new Set([own, ...wanted])];
  return all.size > names.size && all.isSupersetOf(names);
}

/** Equal for calls whose CSRs differ in their key, but not in their names. Undefined without a valid CSR. */
export function signingRequestOf({
  path,
  data,
}: VaultDependency & { kind: "certificate" }): string | undefined {
  const { csr = "", ...parameters } = data;
  const request = readCertificateRequest(csr);
  return request && JSON.stringify([path, parameters, request.subject.toHex(), sansOf(request.names).sort()]);
}

/** SANs contain internationalized domain names as Punycode. */
function encodedName(name: string): string {
  return /^\p{ASCII}*$/u.test(name) ? name : domainToASCII(name) || name;
}

function namesIn(list = ""): string[] {
  return list.split(",").flatMap((name) => name.trim() || []);
}

/**
 * Every CA above the certificate, once, including cross-signed ones. Keeps the order of the file, so that a
 * rendered chain does not change, except that an issuer always follows a certificate that it issued.
 */
function issuersOf(own: Found, all: readonly Found[]): string[] {
  const unused = new Map(all.filter(({ facts }) => facts.isCa).map((one) => [one.pem, one]));
  const chain = [own];
  const isIssuer = ({ facts: issuer }: Found): boolean =>
    chain.some(({ facts }) => facts.native.checkIssued(issuer.native));
  for (let next = unused.values().find(isIssuer); next; next = unused.values().find(isIssuer)) {
    unused.delete(next.pem);
    chain.push(next);
  }
  return chain.slice(1).map(({ pem }) => `${pem}\n`);
}

function responseOf(
  { pem, facts }: Found,
  key: string,
  caChain: readonly string[],
): ExistingCertificate["response"] {
  const certificate = `${pem}\n`;
  const expiration = new JsonNumber(String(Math.floor(facts.notAfterMs / 1000)));
  const data = anyDict([
    ["certificate", toBytes(certificate)],
    ["expiration", expiration],
  ]);
  return {
    kind: "certificate",
    certificate,
    privateKey: key && `${key}\n`,
    caChain,
    secret: {
      requestId: "",
      leaseId: "",
      leaseDurationSeconds: 0,
      isRenewable: false,
      data,
      warnings: [],
      auth: undefined,
      wrapping: undefined,
    },
  };
}
