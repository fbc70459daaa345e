// Builds and validates the chains from a client certificate to a trust anchor (RFC 5280 §6).
import { sameBytes } from "#lib/base/bytes.ts";
import { type Certificate, EXTENSIONS } from "./certificate.ts";
import { hasValidPolicies } from "./certificate-policies.ts";
import { allowsNames } from "./name-constraints.ts";

export interface ChainSearch {
  readonly client: Certificate;
  /** A chain ends at the first of these. */
  readonly trusted: readonly Certificate[];
  /** Sent by the client: they may be in a chain, but nothing is trusted because of them. */
  readonly intermediates: readonly Certificate[];
  readonly nowMs: number;
}

const MAX_CHAIN_LENGTH = 8;
/** Bounds the CPU time that crafted certificates can consume. */
const MAX_SIGNATURE_CHECKS = 100;

/** A critical extension that is not understood makes a certificate invalid (RFC 5280 §4.2). */
const UNDERSTOOD: ReadonlySet<string> = new Set([
  EXTENSIONS.subjectKeyId,
  EXTENSIONS.keyUsage,
  EXTENSIONS.subjectAltName,
  EXTENSIONS.basicConstraints,
  EXTENSIONS.nameConstraints,
  // CRLs are checked where the mount has them.
  EXTENSIONS.revocationListPlaces,
  EXTENSIONS.certificatePolicies,
  EXTENSIONS.policyMappings,
  EXTENSIONS.authorityKeyId,
  EXTENSIONS.policyConstraints,
  EXTENSIONS.extendedKeyUsage,
  EXTENSIONS.inhibitAnyPolicy,
]);

/** Chains with the client's certificate first and a trusted one last. */
export function* trustedChains(search: ChainSearch): Generator<readonly Certificate[], void> {
  const { client, trusted, nowMs } = search;
  if (!isUsable(client, nowMs)) return;
  // A self-signed certificate of `openssl req -x509` is its own CA.
  if (trusted.some(({ der }) => sameBytes(der, client.der))) yield [client];
  yield* longer(search, [client], { signatureChecks: 0 });
}

function* longer(
  search: ChainSearch,
  chain: readonly Certificate[],
  work: { signatureChecks: number },
): Generator<readonly Certificate[], void> {
  const last = chain.at(-1);
  if (!last || chain.length >= MAX_CHAIN_LENGTH) return;
  // Self-issued certificates do not count toward the path length (§4.2.1.9).
  const casBelow = chain.filter((below, at) => at > 0 && !isSelfIssued(below)).length;
  const next = (issuer: Certificate): boolean => {
    if (chain.includes(issuer) || !mayIssue(issuer, casBelow, search.nowMs)) return false;
    if (!last.native.checkIssued(issuer.native) || !allowsAll(issuer, chain)) return false;
    return work.signatureChecks++ < MAX_SIGNATURE_CHECKS && isSignedBy(last, issuer);
  };
  for (const issuer of search.trusted) {
    const whole = [...chain, issuer];
    if (next(issuer) && hasValidPolicies(whole)) yield whole;
  }
  for (const issuer of search.intermediates) {
    if (next(issuer)) yield* longer(search, [...chain, issuer], work);
  }
}

export function isValidAt({ notBeforeMs, notAfterMs }: Certificate, nowMs: number): boolean {
  return notBeforeMs <= nowMs && nowMs <= notAfterMs;
}

function isUsable(certificate: Certificate, nowMs: number): boolean {
  const { extensions, isForClients } = certificate;
  const isUnderstood = extensions.every(({ oid, isCritical }) => !isCritical || UNDERSTOOD.has(oid));
  return isForClients && isUnderstood && isValidAt(certificate, nowMs);
}

function mayIssue(issuer: Certificate, casBelow: number, nowMs: number): boolean {
  return issuer.isCa && casBelow <= issuer.maxPathLength && isUsable(issuer, nowMs);
}

/** Constraints apply to all certificates below, except self-issued CAs (§6.1.3). */
function allowsAll(issuer: Certificate, chain: readonly Certificate[]): boolean {
  return chain.every((below, at) => (at > 0 && isSelfIssued(below)) || allowsNames(issuer, below));
}

function isSelfIssued({ subject, issuer }: Certificate): boolean {
  return sameBytes(subject, issuer);
}

/** Signatures over MD5 and SHA-1 can be forged. */
function isSignedBy(certificate: Certificate, { native: issuer }: Certificate): boolean {
  const { native } = certificate;
  return !/md\d|sha-?1(?!\d)/i.test(native.signatureAlgorithm ?? "") && native.verify(issuer.publicKey);
}
