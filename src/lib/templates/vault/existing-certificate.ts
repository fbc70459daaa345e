// Finds an earlier `pkiCert` certificate in the rendered file, so that a restart does not issue another.
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { inspectCertificatePair } from "#lib/crypto/certificate-check.ts";
import { type Certificate, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { addressBytes, addressText } from "#lib/crypto/x509/ip-address.ts";
import { valuesOf } from "#lib/crypto/x509/name.ts";
import { readCertificateRequest } from "#lib/crypto/x509/request.ts";
import { toBytes } from "../text/byte-text.ts";
import { anyDict, JsonNumber } from "../values/value.ts";
import type { VaultDependency, VaultResponse } from "./dependency.ts";

export interface ExistingCertificate {
  readonly response: VaultResponse & { readonly kind: "certificate" };
  /** Hexadecimal. */
  readonly serialNumber: string;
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
  const keys = blocks
    .filter(({ label }) => label.endsWith("PRIVATE KEY"))
    .map(({ label, der }) => pemOf(label, der));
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
  return { response, serialNumber: native.serialNumber, notBeforeMs, notAfterMs };
}

function isPair(certificate: string, key: string): boolean {
  const pair = { certificatePem: certificate, keyPem: key, passphrase: undefined };
  return typeof inspectCertificatePair(pair) !== "string";
}

/** If the template now requests other names, it needs a new certificate. */
function isFor(facts: Certificate, data: Readonly<Record<string, string>>): boolean {
  return facts.commonName === (data.common_name?.trim() ?? "") && hasSans(facts, data);
}

/** Whether it has exactly these SANs, apart from the common name, which the server may add. */
function hasSans(facts: Certificate, data: Readonly<Record<string, string>>): boolean {
  const { commonName, dnsNames, emailAddresses, uris, native } = facts;
  const names = new Set([commonName, ...dnsNames, ...emailAddresses, ...uris]);
  const wanted = new Set([commonName, ...namesIn(data.alt_names), ...namesIn(data.uri_sans)]);
  const addresses = namesIn(data.ip_sans);
  return (
    names.symmetricDifference(wanted).size === 0 &&
    (native.subjectAltName?.match(/IP Address:/g)?.length ?? 0) <= addresses.length &&
    addresses.every((address) => addressBytes(address) !== undefined && native.checkIP(address))
  );
}

/**
 * The role decides, separately for the common name and the SANs, whether the CSR or the parameters supply
 * them. Requiring both would reject every certificate that such a role issues.
 */
function isForRequest(facts: Certificate, csr: string, data: Readonly<Record<string, string>>): boolean {
  const request = readCertificateRequest(csr);
  if (!request) return false;
  const commonNames = [...valuesOf(request.subjectAttributes, "common_name"), data.common_name?.trim() ?? ""];
  const { dns, emails, uris, addresses } = request.names;
  const csrSans = {
    alt_names: [...dns, ...emails].join(),
    uri_sans: uris.join(),
    ip_sans: addresses.map(addressText).join(),
  };
  const hasCsrSans = Object.values(csrSans).some((list) => list !== "") && hasSans(facts, csrSans);
  return (
    (facts.commonName === "" || commonNames.includes(facts.commonName)) &&
    (hasCsrSans || hasSans(facts, data))
  );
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
