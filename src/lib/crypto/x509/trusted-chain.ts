// Builds and validates the chains from a client certificate to a trust anchor (RFC 5280 §6).
import { sameBytes } from "#lib/base/bytes.ts";
import type { MatchBudget } from "#lib/base/match-budget.ts";
import { type Certificate, EXTENSIONS } from "./certificate.ts";
import { hasValidPolicies } from "./certificate-policies.ts";
import { allowsNames, constraintBudget } from "./name-constraints.ts";

export interface ChainSearch {
  readonly client: Certificate;
  /** A chain ends at the first of these. */
  readonly trusted: readonly Certificate[];
  /** Whether a trusted version 1 root counts as a CA, as in OpenSSL and Go. */
  readonly acceptsVersion1Roots?: boolean;
  /** Sent by the client: they may be in a chain, but nothing is trusted because of them. */
  readonly intermediates: readonly Certificate[];
  readonly nowMs: number;
  /** Awaited before each signature check, which takes milliseconds with some keys. */
  readonly pause?: () => Promise<void> | undefined;
}

export const MAX_CHAIN_LENGTH = 8;
/** These bound the CPU time that crafted certificates can consume. */
const MAX_LINKS = 100;
const MAX_SIGNATURE_CHECKS = 100;

interface Work {
  links: number;
  signatureChecks: number;
  readonly constraints: MatchBudget;
}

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

/**
 * Chains with the client's certificate first and a trusted one last.
 * @throws VaultError invalid_request if checking name constraints takes too many steps
 */
export async function* trustedChains(search: ChainSearch): AsyncGenerator<readonly Certificate[], void> {
  const { client, trusted, nowMs } = search;
  if (!isUsable(client, nowMs)) return;
  // A self-signed certificate of `openssl req -x509` is its own CA.
  if (trusted.some(({ der }) => sameBytes(der, client.der))) yield [client];
  yield* longer(search, [client], { links: 0, signatureChecks: 0, constraints: constraintBudget() });
}

async function* longer(
  search: ChainSearch,
  chain: readonly Certificate[],
  work: Work,
): AsyncGenerator<readonly Certificate[], void> {
  const last = chain.at(-1);
  if (!last || chain.length >= MAX_CHAIN_LENGTH) return;
  // Self-issued certificates do not count toward the path length (§4.2.1.9).
  const casBelow = chain.filter((below, at) => at > 0 && !isSelfIssued(below)).length;
  const next = (issuer: Certificate): boolean => {
    if (chain.includes(issuer) || !mayIssue(issuer, casBelow, search.nowMs)) return false;
    return last.native.checkIssued(issuer.native) && work.links++ < MAX_LINKS;
  };
  for (const issuer of search.trusted) {
    const whole = [...chain, issuer];
    const isCa = issuer.isCa || (search.acceptsVersion1Roots && isVersion1Root(issuer));
    if (isCa && next(issuer) && (await isValid(search, whole, work))) yield whole;
  }
  for (const issuer of search.intermediates) {
    if (issuer.isCa && next(issuer)) yield* longer(search, [...chain, issuer], work);
  }
}

/**
 * Verifies signatures from the trust anchor down, and constraints last. The client's certificates can have
 * keys and constraints that are slow to evaluate, so they are used only once a trusted CA has signed them.
 */
async function isValid({ pause }: ChainSearch, chain: readonly Certificate[], work: Work): Promise<boolean> {
  for (let at = chain.length - 1; at > 0; at--) {
    if (work.signatureChecks++ >= MAX_SIGNATURE_CHECKS) return false;
    await pause?.();
    if (!isSignedBy(chain[at - 1] as Certificate, chain[at] as Certificate)) return false;
  }
  return meetsConstraints(chain, work);
}

/**
 * Validates a chain of any length. Like OpenSSL, it tries only the first issuer that fits, and so checks each
 * signature at most once.
 * @throws VaultError invalid_request if checking name constraints takes too many steps
 */
export function directChain({
  client,
  trusted,
  intermediates,
  nowMs,
}: ChainSearch): Certificate[] | undefined {
  if (!isUsable(client, nowMs)) return undefined;
  const unused = new Set([
    ...trusted.filter((one) => one.isCa || isVersion1Root(one)),
    ...intermediates.filter((one) => one.isCa),
  ]);
  const chain = [client];
  for (let last = client, casBelow = 0; !trusted.includes(last);) {
    const issuer = unused
      .values()
      .find((one) => last.native.checkIssued(one.native) && mayIssue(one, casBelow, nowMs));
    if (!issuer) return undefined;
    unused.delete(issuer);
    chain.push(issuer);
    if (!isSelfIssued(issuer)) casBelow++;
    last = issuer;
  }
  for (let at = chain.length - 1; at > 0; at--)
    if (!isSignedBy(chain[at - 1] as Certificate, chain[at] as Certificate)) return undefined;
  const work = { links: 0, signatureChecks: 0, constraints: constraintBudget() };
  return meetsConstraints(chain, work) ? chain : undefined;
}

function meetsConstraints(chain: readonly Certificate[], work: Work): boolean {
  return chain.every((issuer, at) => allowsAll(issuer, chain.slice(0, at), work)) && hasValidPolicies(chain);
}

export function isValidAt({ notBeforeMs, notAfterMs }: Certificate, nowMs: number): boolean {
  return notBeforeMs <= nowMs && nowMs <= notAfterMs;
}

export function isUsable(certificate: Certificate, nowMs: number): boolean {
  const { extensions, isForClients } = certificate;
  const isUnderstood = extensions.every(({ oid, isCritical }) => !isCritical || UNDERSTOOD.has(oid));
  return isForClients && isUnderstood && isValidAt(certificate, nowMs);
}

function mayIssue(issuer: Certificate, casBelow: number, nowMs: number): boolean {
  return casBelow <= issuer.maxPathLength && isUsable(issuer, nowMs);
}

/** Constraints apply to all certificates below, except self-issued CAs (§6.1.3). */
function allowsAll(issuer: Certificate, chain: readonly Certificate[], work: Work): boolean {
  return chain.every(
    (below, at) => (at > 0 && isSelfIssued(below)) || allowsNames(issuer, below, work.constraints),
  );
}

const version1Roots = new WeakMap<Certificate, boolean>();

/** The signature matters, because OpenSSL's default prompts give a device the subject of its CA. */
export function isVersion1Root(certificate: Certificate): boolean {
  if (!certificate.isVersion1 || !isSelfIssued(certificate)) return false;
  const { native } = certificate;
  if (!version1Roots.has(certificate)) version1Roots.set(certificate, native.verify(native.publicKey));
  return version1Roots.get(certificate) === true;
}

function isSelfIssued({ subject, issuer }: Certificate): boolean {
  return sameBytes(subject, issuer);
}

/** Signatures over MD5 and SHA-1 can be forged. */
function isSignedBy(certificate: Certificate, { native: issuer }: Certificate): boolean {
  const { native } = certificate;
  return !/md\d|sha-?1(?!\d)/i.test(native.signatureAlgorithm ?? "") && native.verify(issuer.publicKey);
}
