// Verifies that an OCSP response is current, covers the certificate and has an authorized signer.
import { AsymmetricKey } from "../asymmetric-key.ts";
import { type Certificate, extensionValue, readCertificate } from "./certificate.ts";
import { derValue, derValues, oidText } from "./der.ts";
import {
  type CertificateStatus,
  isIssuedBy,
  type OcspIssuer,
  type OcspResponse,
  readOcspResponse,
  writeOcspRequest,
} from "./ocsp.ts";
import { isSignedAllowingSha1 } from "./signer.ts";
import { isValidAt } from "./trusted-chain.ts";
import { sequence } from "./write-der.ts";

export interface OcspQuery {
  readonly certificate: Certificate;
  readonly issuer: Certificate;
  /** Trusted responders, in addition to the issuer and its delegates. */
  readonly responders: readonly Certificate[];
  readonly nowMs: number;
  /** Awaited before each signature check, since there can be hundreds of slow ones. */
  readonly pause?: () => Promise<void> | undefined;
}

export interface ProvenStatus {
  readonly kind: CertificateStatus["kind"];
  readonly thisUpdateMs: number;
  /** Absent if newer information is always available. */
  readonly nextUpdateMs: number | undefined;
}

const OCSP_SIGNING = "1.3.6.1.5.5.7.3.9";
const AUTHORITY_INFO = "1.3.6.1.5.5.7.1.1";
const OCSP_SERVER = "1.3.6.1.5.5.7.48.1";
const URI = 0x86;
const SKEW_MS = 300_000;

/** @returns DER */
export function ocspRequestFor({
  certificate,
  issuer,
}: Pick<OcspQuery, "certificate" | "issuer">): Uint8Array {
  return writeOcspRequest(issuerOf(issuer), Uint8Array.fromHex(evenHex(certificate.serialNumber)));
}

/** @returns the status, or why the response proves nothing */
export async function provenStatus(result: Uint8Array, query: OcspQuery): Promise<ProvenStatus | string> {
  const response = readOcspResponse(result);
  if (!response) return "the response is malformed or unsuccessful";
  const { certificate, issuer, nowMs } = query;
  const own = response.statuses.find(
    ({ id }) => id.serialNumber === certificate.serialNumber && isIssuedBy(id, issuerOf(issuer)),
  );
  if (!own) return "the response is for another certificate";
  if (!(await isProven(response, query)))
    return "the response is not signed by the issuer or its delegated responder";
  const { status, thisUpdateMs, nextUpdateMs } = own;
  if (thisUpdateMs > nowMs + SKEW_MS) return "the response is dated in the future";
  if (nextUpdateMs !== undefined && nextUpdateMs + SKEW_MS < nowMs) return "the response is too old";
  return { kind: status.kind, thisUpdateMs, nextUpdateMs };
}

async function isProven({ signature, certificates }: OcspResponse, query: OcspQuery): Promise<boolean> {
  const { issuer, responders, nowMs, pause } = query;
  const isSigner = ({ native }: Certificate): boolean =>
    isSignedAllowingSha1(signature, AsymmetricKey.ofCertificate(native));
  for (const trusted of [issuer, ...responders]) {
    await pause?.();
    if (isSigner(trusted)) return true;
  }
  for (const der of certificates) {
    await pause?.();
    const sent = readCertificate(der);
    if (sent && isDelegate(sent, issuer, nowMs) && isSigner(sent)) return true;
  }
  return false;
}

/** The OCSP URLs in a certificate (RFC 5280 §4.2.2.1). */
export function ocspServersOf({ extensions }: Certificate): string[] {
  const extension = extensions.find(({ oid }) => oid === AUTHORITY_INFO);
  if (!extension) return [];
  try {
    return [...derValues(derValue(extension.value).content)].flatMap(({ content }) => {
      const [method, place] = derValues(content);
      if (!method || place?.tag !== URI || oidText(method.content) !== OCSP_SERVER) return [];
      return [Buffer.from(place.content).toString("latin1")];
    });
  } catch {
    return [];
  }
}

/** Whether the issuer has authorized it as an OCSP signer (RFC 6960 §4.2.2.2). */
function isDelegate(certificate: Certificate, issuer: Certificate, nowMs: number): boolean {
  const { native, extensions } = certificate;
  const usages = extensionValue(extensions, "extendedKeyUsage");
  const maySign =
    usages &&
    [...derValues(derValue(usages).content)].some(({ content }) => oidText(content) === OCSP_SIGNING);
  if (!maySign || !isValidAt(certificate, nowMs)) return false;
  return native.checkIssued(issuer.native) && native.verify(issuer.native.publicKey);
}

function issuerOf({ subject, publicKey }: Certificate): OcspIssuer {
  return { name: sequence(subject), publicKey: sequence(publicKey) };
}

function evenHex(hex: string): string {
  return hex.length % 2 === 0 ? hex : `0${hex}`;
}
