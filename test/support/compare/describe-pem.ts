// Describes certificates, revocation lists, signing requests and keys as a client finds them, without what differs from
// server to server: key material, serial numbers, and times of day.
import { spawnSync } from "node:child_process";
import { createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { pemBlocks, pemOf } from "#lib/base/pem.ts";
import { type Certificate, type Extension, readCertificate } from "#lib/crypto/x509/certificate.ts";
import { derValue, derValues } from "#lib/crypto/x509/der.ts";
import { nameText, readName } from "#lib/crypto/x509/name.ts";
import { readOcspResponse } from "#lib/crypto/x509/ocsp.ts";
import { readRevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import { readCertificateRequest } from "#lib/crypto/x509/request.ts";
import { sequence } from "#lib/crypto/x509/write-der.ts";

const LABELS: readonly [RegExp, string][] = [
  [/^application\/pkix-cert/, "CERTIFICATE"],
  [/^application\/pkix-crl/, "X509 CRL"],
  [/^application\/ocsp-response/, "OCSP RESPONSE"],
];
/** Ids of keys, and numbers of revocation lists. */
const DIFFERING: readonly string[] = ["2.5.29.14", "2.5.29.35", "2.5.29.20", "2.5.29.27"];
const ALTERNATIVE_NAMES = "2.5.29.17";
/** Longer than a key for the barrier or a share of it, whose random bytes may begin like DER. */
const DER_IN_BASE64 = /^M[A-I][\w+/=]{60,}$/;
/** Both servers are not asked in the same second. */
const EVEN_SECONDS = 10;

/** The text of a body: DER as PEM. */
export function textOfBody(contentType: string, body: Buffer): string {
  const label = LABELS.find(([type]) => type.test(contentType))?.[1];
  const isDer = label !== undefined && body[0] === 0x30;
  return isDer ? `DER\n${pemOf(label, body)}` : body.toString();
}

/** `undefined`: the text holds nothing of this kind. */
export function describePem(text: string): string[] | undefined {
  if (/^(ssh|ecdsa|sk)-\S+-cert-v01@openssh\.com /.test(text)) return describeSshCertificate(text);
  if (DER_IN_BASE64.test(text)) return describeDer(Buffer.from(text, "base64"));
  const blocks = pemBlocks(text);
  if (blocks.length === 0) return undefined;
  const around = text.replaceAll(/-----BEGIN ([A-Z0-9 ]+)-----[^-]*-----END \1-----/g, "<$1>");
  return [JSON.stringify(around), ...blocks.flatMap(({ label, der }) => describeBlock(label, der))];
}

/** DER in base64 does not say what it is. */
function describeDer(der: Buffer): string[] {
  const kind = readCertificate(der)
    ? "CERTIFICATE"
    : readCertificateRequest(der)
      ? "CERTIFICATE REQUEST"
      : undefined;
  if (kind) return [`DER of ${kind}`, ...describeBlock(kind, der)];
  for (const type of ["pkcs8", "pkcs1", "sec1"] as const) {
    try {
      return [`DER of ${type}`, keyText(createPrivateKey({ key: der, format: "der", type }))];
    } catch {
      // Another type.
    }
  }
  return ["DER of something else"];
}

function describeBlock(label: string, der: Uint8Array): string[] {
  if (label === "CERTIFICATE") return describeCertificate(readCertificate(der));
  if (label === "X509 CRL") return describeList(der);
  if (label === "CERTIFICATE REQUEST") return describeRequest(der);
  if (label === "OCSP RESPONSE") {
    const response = readOcspResponse(der);
    if (!response) return [`OCSP ${Buffer.from(der).toString("hex")}`];
    return response.statuses.map(({ status, thisUpdateMs, nextUpdateMs }) =>
      [
        `OCSP ${status.kind}`,
        lifeOf(thisUpdateMs, nextUpdateMs),
        `${response.certificates.length} certificates`,
      ].join(", "),
    );
  }
  // Node reads no keys of OpenSSH.
  if (label === "OPENSSH PRIVATE KEY") return [];
  const key = { key: Buffer.from(pemOf(label, der)), format: "pem" } as const;
  return [label.endsWith("PRIVATE KEY") ? keyText(createPrivateKey(key)) : keyText(createPublicKey(key))];
}

function describeCertificate(certificate: Certificate | undefined): string[] {
  if (!certificate) return ["no certificate"];
  const { native, notBeforeMs, notAfterMs, extensions } = certificate;
  return [
    `subject ${nameText(readName(sequence(certificate.subject)))}`,
    `issuer ${nameText(readName(sequence(certificate.issuer)))}`,
    lifeOf(notBeforeMs, notAfterMs),
    `${keyText(native.publicKey)}, signed by ${native.signatureAlgorithm}`,
    ...describeExtensions(extensions),
  ];
}

function describeList(der: Uint8Array): string[] {
  const list = readRevocationList(der);
  if (!list) return ["no revocation list"];
  return [
    `of ${nameText(readName(sequence(list.issuer)))}`,
    lifeOf(list.thisUpdateMs, list.nextUpdateMs),
    `${[...list.serials()].length} entries`,
    ...describeExtensions(list.extensions),
  ];
}

function describeRequest(der: Uint8Array): string[] {
  const request = readCertificateRequest(der);
  if (!request) return ["no signing request"];
  return [
    `subject ${nameText(request.subjectAttributes)}`,
    keyText(createPublicKey({ key: Buffer.from(request.publicKey), format: "der", type: "spki" })),
    ...describeExtensions(request.extensions),
  ];
}

/** In the order of their types: no client minds another one. */
function describeExtensions(extensions: readonly Extension[]): string[] {
  return extensions
    .map(({ oid, isCritical, value }) => {
      const shown = DIFFERING.includes(oid)
        ? ""
        : oid === ALTERNATIVE_NAMES
          ? sortedNames(value)
          : value.toHex();
      return `${oid}${isCritical ? " critical" : ""} ${shown}`;
    })
    .sort();
}

function sortedNames(value: Uint8Array): string {
  const names = [...derValues(derValue(value).content)].map(({ tag, content }) =>
    tag === 0x87 || tag === 0xa0 ? content.toHex() : Buffer.from(content).toString(),
  );
  return names.sort().join(", ");
}

function lifeOf(fromMs: number, untilMs: number | undefined): string {
  if (untilMs === undefined) return "without an end";
  return `for ${Math.round((untilMs - fromMs) / 1000 / EVEN_SECONDS) * EVEN_SECONDS} s`;
}

function keyText({ type, asymmetricKeyType, asymmetricKeyDetails }: KeyObject): string {
  const { modulusLength, namedCurve } = asymmetricKeyDetails ?? {};
  return `${type} key ${asymmetricKeyType} ${modulusLength ?? namedCurve ?? ""}`;
}

function describeSshCertificate(text: string): string[] {
  const { stdout } = spawnSync("ssh-keygen", ["-L", "-f", "-"], { input: text, env: { TZ: "UTC" } });
  const [, ...lines] = String(stdout).split("\n");
  return lines.map((line) =>
    line
      .trim()
      .replaceAll(/SHA256:\S+/g, "<fingerprint>")
      .replace(/^Serial: \d+/, "Serial")
      .replace(/from (\S+) to (\S+)/, (_, from: string, to: string) =>
        lifeOf(Date.parse(`${from}Z`), Date.parse(`${to}Z`)),
      ),
  );
}
